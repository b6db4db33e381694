/* turns.h - what is done to nodes while the deployment goes on working: to some of them at a time */
#ifndef OPERATIONS_REALIZE_TURNS_H
#define OPERATIONS_REALIZE_TURNS_H

#include "operations/session/session.h"

/* chosen: {node: true} */
typedef int turn_fn(struct session *session, json_object *chosen, memories_error **error);

/* As many of these nodes (array of names) at a time as an update would take, and the next ones when all works again.
 * Those that do not work come first: a cluster that has lost one member can't spare another. is_first: false where
 * others have had their turn before, so that all has to work even before the first of these. */
int turns_take(struct session *session, json_object *names, bool is_first, turn_fn *take, memories_error **error);

#endif
