/* release.h - nodes that leave: the topology releases them before the engine deletes them */
#ifndef OPERATIONS_REALIZE_RELEASE_H
#define OPERATIONS_REALIZE_RELEASE_H

#include "operations/session/session.h"

/* Lets the topology release the nodes that leave or are replaced, and deletes them. */
int session_release(struct session *session, memories_error **error);
/* Whether nodes leave or are replaced. */
int session_has_leaving(struct session *session, bool *has, memories_error **error);
/* Asks the topology whether the recorded nodes that are not in `spec`, and those in `replaced` (array of
 * names, or NULL), can leave. force_new_cluster: as in memories_heal, or NULL; keep_data: they may only leave if no
 * data are lost with them. losses (may be NULL) gets {"node", "reason"} for what is lost. Changes nothing. */
int session_release_check(struct session *session, json_object *spec, json_object *replaced,
                          const char *force_new_cluster, bool keep_data, json_object *losses, memories_error **error);
/* For an error that advises to replace lost nodes: if the topology can never release them, its advice takes the place
 * of that. */
void session_advise_on_lost(struct session *session, memories_error **error);

#endif
