/* restart.h - switches machines off and on again */
#ifndef OPERATIONS_CONVERGE_RESTART_H
#define OPERATIONS_CONVERGE_RESTART_H

#include "operations/session/session.h"

/* Fails if nodes on this machine could not start again as recorded, because a program is missing. Call it before
 * recording work that switches nodes off and on. Work with a new design must not call it: `prepare` checks that design,
 * which may no longer need the program. */
int session_require_restartable(struct session *session, memories_error **error);

/* Switches these nodes ({name: true}) off and on again, and says so in an event: "restarting: node1". */
int session_restart_nodes(struct session *session, json_object *chosen, const char *doing, memories_error **error);

/* The same with the machines as they are: it creates, updates and deletes nothing. */
int session_restart_at_once(struct session *session, json_object *chosen, memories_error **error);

/* The same for resources that belong to no node: {key: true}. */
int session_restart_keys(struct session *session, json_object *keys, const char *doing, memories_error **error);

#endif
