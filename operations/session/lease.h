/* lease.h - takes, renews and releases a deployment's lease */
#ifndef OPERATIONS_SESSION_LEASE_H
#define OPERATIONS_SESSION_LEASE_H

#include "operations/session/session.h"

/* Stores a new deployment and takes its lease in one transaction, so that no other process can work on it first. */
int session_begin(struct session *session, json_object *record, memories_error **error);
/* Takes the lease, after waiting for another process if the context allows that, and reads the record again. */
int session_lock(struct session *session, memories_error **error);

/* Releases the lease, if the session has it. */
void session_unlock(struct session *session);
/* Stores the last changes of the record and releases the lease in one transaction. */
int session_unlock_with(struct session *session, json_object *changes, memories_error **error);

/* Whether the loss of the lease has been detected. */
bool session_has_lost_lease(const struct session *session);
/* Asks the store whether the lease is lost, and cancels the work if so. Safe from any thread. */
bool session_detect_lease_loss(struct session *session);

#endif
