/* node_command.h - a command that this machine runs on a node, where nobody answers questions */
#ifndef OPERATIONS_NODE_NODE_COMMAND_H
#define OPERATIONS_NODE_NODE_COMMAND_H

#include "operations/node/enter.h"

/* MEMORIES_TRANSIENT when the login has failed, or the connection was lost; MEMORIES_FAILED when the command has
 * failed, with its last words. */
int node_command_run(struct session *session, const struct node_command *command, memories_error **error);
/* The same for a command that has ended with this result: tells a failure of the login from one of the command. */
int node_command_explain(struct session *session, const struct node_command *command, const struct login *login,
                         struct child_result *result, memories_error **error);

#endif
