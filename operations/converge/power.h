/* power.h - switches the machines of a deployment on and off, also when some are lost or not wanted any more */
#ifndef OPERATIONS_CONVERGE_POWER_H
#define OPERATIONS_CONVERGE_POWER_H

#include "operations/session/session.h"

/* Adds the nodes that are there and are not wanted on record to `nodes`, as {node: true}. */
int session_add_unwanted(struct session *session, json_object *nodes, memories_error **error);

/* Switches the machines in `wanted` (array of lowered resources, which are made or changed where that is due) and all
 * others that are there, which else stay as they are: nothing is deleted but what `wanted` replaces. lost: {node: true}
 * of those that are left out, or NULL. */
int power_switch_with_others(struct session *session, json_object *wanted, json_object *lost, bool stopped,
                             memories_error **error);

/* Switches the machines of these nodes ({node: true}) as they are, and touches nothing else. */
int power_switch_only(struct session *session, json_object *nodes, bool stopped, memories_error **error);
/* The same for resources that belong to no node: {key: true}. */
int power_switch_keys(struct session *session, json_object *keys, bool stopped, memories_error **error);
/* MEMORIES_CONFLICT if one of these nodes would be left out, for example because it is lost. */
int power_require_switchable(struct session *session, json_object *nodes, memories_error **error);

/* Makes the record's resources and switches them. Nodes that are not wanted any more are switched too: only those that
 * the topology has released may be deleted, or the others could lose their majority. */
int power_switch_all(struct session *session, json_object *lost, bool stopped, memories_error **error);

/* Switches all nodes on or off, except those that are lost or broken. */
int power_switch_others(struct session *session, bool stopped, memories_error **error);

/* After a failure: switches the nodes that the work has not reached. left_out: {node: true}, or NULL. */
int power_switch_rest(struct session *session, json_object *left_out, bool stopped, memories_error **error);

/* Whether all machines are off, by the record. */
bool power_is_all_off(struct session *session);

#endif
