/* user_data.h - what an instance is given to do at its first boot */
#ifndef AWS_USER_DATA_H
#define AWS_USER_DATA_H

#include <json-c/json.h>

#include "plugins/common/cloud/nodes/user_data.h"

/* The device name under which the data volume is attached. The name inside of the machine depends on its type. */
#define USER_DATA_DEVICE "/dev/sdf"

/* The bootstrap of a node's inputs, as RunInstances takes it: base64 of at most 16,384 bytes, compressed when it has to
 * be; for one node, or for several alike in the order of their launch. In the call's memory. Failures are reported. */
int32_t user_data_render(struct memories_call *call, json_object *inputs, const char *const *nodes, size_t count,
                         enum user_data_form form, const char **data);

/* Whether it will be small enough, before there are secrets. Failures are reported. */
int32_t user_data_check(struct memories_call *call, json_object *inputs, const char *node);

/* A fingerprint of what a node's inputs tell it to run, for the mark by which a change is seen. NULL: no memory. */
const char *user_data_fingerprint(struct memories_call *call, json_object *inputs);
/* Whether a planned update gives the node other user data. */
bool user_data_will_change(json_object *recorded, json_object *planned);

#endif
