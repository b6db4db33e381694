/* setup.h - how far a running node is with its bootstrap, at its first start and after an update */
#ifndef LOCAL_SETUP_H
#define LOCAL_SETUP_H

#include <json-c/json.h>
#include <stdbool.h>

#include "plugins/providers/local/problem.h"

/* MEMORIES_STATE_PENDING, _READY, or _BROKEN with the reason in `problem`. A node that was set up once is not broken by
 * a later failure, since it would be replaced for that: the failure is among the states of its programs. */
uint32_t setup_state(const char *directory, json_object *definition, struct problem *problem);

/* To be called before a definition is replaced by one that needs a restart. former: NULL if it is not known. */
int32_t setup_prepare_change(const char *directory, json_object *former, json_object *wanted, struct problem *problem);
/* Whether that was called since the node's last start. */
bool setup_is_outdated(const char *directory);

#endif
