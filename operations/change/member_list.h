/* member_list.h - which nodes a cluster counts as its members: after an unfinished change, not all that are on record
 */
#ifndef OPERATIONS_CHANGE_MEMBER_LIST_H
#define OPERATIONS_CHANGE_MEMBER_LIST_H

#include "operations/change/update.h"
#include "operations/session/session.h"

/* Asks the topology if nodes join on the way to `spec`, and fails if none can now. Changes nothing. *listed: the names,
 * as a new reference; NULL: no node joins, or the topology does not tell. */
int member_list_ask(struct session *session, const struct update *update, json_object *spec, json_object **listed,
                    memories_error **error);

#endif
