/*
 * lineages.h - reads and changes what is on record of a deployment's data
 *
 * That is {"sets": {name: set}, "losses": how many were given up}; operations/record/lineage.h describes a set. Whoever
 * looks at the deployment may write it, without a lease, as long as nobody else works on the deployment.
 */
#ifndef OPERATIONS_SESSION_LINEAGES_H
#define OPERATIONS_SESSION_LINEAGES_H

#include "operations/session/session.h"

/* Whether the data are being replaced by a backup's, so that what is on record says nothing about them. */
bool lineages_are_suspended(const struct session *session);

/* Reads session->command.lineages, and adds them to a request to the topology. So they are older than its answer, and a
 * revision in them that the answer lacks is a loss. */
int lineages_tell(struct session *session, json_object *request, memories_error **error);
/* The sets in session->command.lineages. Borrowed; NULL if there are none. */
json_object *lineages_sets(const struct session *session);

/* Reads session->command.lineages, and returns a copy. */
json_object *lineages_edit(struct session *session, memories_error **error);
/* Records `changed`, an edited copy of session->command.lineages, if it differs. MEMORIES_BUSY: somebody has begun to
 * work on the deployment since its record was read. MEMORIES_CONFLICT: another process has looked at the same time. */
int lineages_keep(struct session *session, json_object *changed, memories_error **error);

/* After a restore, whose data the next look adopts. with_lost: also for those sets that were lost. origin: the
 * backup that has the data, or NULL; it is on record as "origin" until that look. */
int lineages_forget(struct session *session, bool with_lost, json_object *origin, memories_error **error);
/* Before a backup is restored that was made after so many losses: it undoes none of them. */
int lineages_count_losses(struct session *session, int64_t losses, memories_error **error);
/* A person has allowed the loss of these sets. names: {name: anything}. */
int lineages_give_up(struct session *session, json_object *names, memories_error **error);

#endif
