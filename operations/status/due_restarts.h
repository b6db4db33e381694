/*
 * due_restarts.h - tells in a status which nodes have installed updates that take effect only with a restart
 *
 * Nodes do not restart by themselves, because those of a cluster would do so at the same time.
 */
#ifndef OPERATIONS_STATUS_DUE_RESTARTS_H
#define OPERATIONS_STATUS_DUE_RESTARTS_H

#include <json-c/json.h>

/* Adds a warning if some of `programs` have "restart_due". They are those of a few nodes, node after node. 0 or
 * MEMORIES_NO_MEMORY. */
int due_restarts_warn(json_object *status, const char *id, json_object *programs);

#endif
