/* recording.h - keeps a session's record equal to the stored one */
#ifndef OPERATIONS_SESSION_RECORDING_H
#define OPERATIONS_SESSION_RECORDING_H

#include "operations/session/session.h"

/* Sets the session's record, with its spec in the current form. Takes ownership of the record. */
int session_use_record(struct session *session, json_object *record, memories_error **error);

/* Changes fields of the record, in the store and in the session. Takes ownership of `changes`. */
int session_update(struct session *session, json_object *changes, memories_error **error);
/* Records pending work, or with NULL that the work is done. Takes ownership of `value`. */
int session_set_pending(struct session *session, enum pending work, json_object *value, memories_error **error);
/* Changes status and goal together. A goal of NULL stays unchanged. */
int session_set_goal(struct session *session, const char *goal, const char *status, memories_error **error);
/* Ends the work: sets the status and releases the lease in one transaction, so that a process which waits for this
 * status can begin other work at once. */
int session_settle(struct session *session, const char *status, memories_error **error);

/* Adds the files that this call has read to PENDING_SOURCES in `changes`, which may be a new record. 0 or non-zero. */
int session_put_sources(const struct session *session, json_object *changes);

/* MEMORIES_CONFLICT if the deployment is being deleted. */
int session_refuse_deleted(struct session *session, memories_error **error);
/* MEMORIES_CONFLICT if it is stopped: nodes can neither leave nor join while all are switched off. */
int session_require_running(struct session *session, memories_error **error);
/* Whether the deployment is a cluster whose nodes are updated and restarted in batches. */
bool session_has_turns(const struct session *session);

#endif
