/* roles.h - the leader and the followers in a command's result
 *
 * A record has the roles of the last `converge`. A cluster may have elected another leader since then. */
#ifndef OPERATIONS_STATUS_ROLES_H
#define OPERATIONS_STATUS_ROLES_H

#include <json-c/json.h>

bool roles_are_recorded(json_object *record);

/* Replaces the roles in this copy of a record with the current roles. If no leader is known, a strict status removes
 * them. status: the topology's status; NULL: the request for it has failed. Returns 0 or MEMORIES_NO_MEMORY. */
int roles_refresh(json_object *record, json_object *status);

#endif
