/* restart.h - switches machines off and on again */
#ifndef OPERATIONS_CONVERGE_RESTART_H
#define OPERATIONS_CONVERGE_RESTART_H

#include "operations/session/session.h"

/* Switches these nodes ({name: true}) off and on again, and says so in an event: "restarting: node1". */
int session_restart_nodes(struct session *session, json_object *chosen, const char *doing, memories_error **error);

/* The same with the machines as they are: it creates, updates and deletes nothing. */
int session_restart_at_once(struct session *session, json_object *chosen, memories_error **error);

/* The same for resources that belong to no node: {key: true}. */
int session_restart_keys(struct session *session, json_object *keys, const char *doing, memories_error **error);

#endif
