/*
 * user_data.h - what a cloud's machine is given to do at its boots: whether the cloud takes so much, and what the
 * machine was given, out of what the cloud tells
 *
 * What stands in it is the provider's affair (cloud_config.h).
 */
#ifndef PLUGINS_COMMON_CLOUD_USER_DATA_H
#define PLUGINS_COMMON_CLOUD_USER_DATA_H

#include <json-c/json.h>
#include <stddef.h>

#include "plugins/common/cloud/lower/resources.h"
#include "sdk/kit/machine/cloud_config.h"

/* A mark of a machine: whether its user data have secrets. Where an earlier version made the machine there is none, and
 * its user data stay as they are until the machine is told something else. */
#define USER_DATA_MARK "memories-secrets"
#define USER_DATA_HELD "in-user-data"
#define USER_DATA_FORGOTTEN "gone"

/* What stands in the place of a node's secrets. */
enum user_data_form {
    USER_DATA_WITH_SECRETS,
    USER_DATA_WITHOUT_SECRETS, /* for a node that has stored its files */
    USER_DATA_WITH_STAND_INS,  /* before there are secrets, to see how large it will be */
};

/* The part of a configuration that follows from a node's inputs on every cloud; the provider adds its own. nodes: the
 * names of those that have these inputs, and share the user data. It borrows from its arguments. */
struct cloud_config user_data_config(json_object *inputs, const char *const *nodes, size_t count,
                                     enum user_data_form form);

struct user_data_limit {
    const char *cloud; /* "AWS", for messages */
    size_t bytes;
    bool takes_gzip; /* what is larger is compressed, which cloud-init unpacks: on this cloud it gets it as it is */
};

/* Renders the configuration of a node, compressed and then compact when it has to be; in the call's memory. That it is
 * too large is reported, and what of it is large. */
int32_t user_data_fit(struct memories_call *call, const struct cloud_config *config, const char *node,
                      const struct user_data_limit *limit, const char **data, size_t *count);

/* The same in base64, for the node that the configuration names first. */
int32_t user_data_fit_base64(struct memories_call *call, const struct cloud_config *config,
                             const struct user_data_limit *limit, const char **data);

/* A provider's own check of whether its cloud takes the user data of a node with these inputs. Failures are reported.
 */
typedef int32_t user_data_check_fn(struct memories_call *call, json_object *inputs, const char *node);
/* Nodes of a role are told much the same: of each role the one that is told most is checked, up to the first failure.
 * nodes: of the spec. is_first: the deployment is new, and has to fit after a heal and during a rotation too. */
int32_t user_data_check_longest(const struct resources *resources, json_object *nodes, bool is_first,
                                user_data_check_fn *check);

/* A fingerprint of the inputs' members that tell a node what to run, for the mark by which a change is seen. `members`
 * ends with NULL; "access_address" and "gpu_driver" count without being named. NULL: no memory. */
const char *user_data_hash(struct memories_call *call, json_object *inputs, const char *const *members);

/* Puts the secrets that a machine was given into {reference: text}: `data` is its user data in base64, compressed or
 * not. What is none of ours has none. 0, or MEMORIES_NO_MEMORY. */
int user_data_secrets(struct memories_call *call, const char *data, json_object *inputs, json_object *secrets);

#endif
