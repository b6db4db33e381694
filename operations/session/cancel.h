/* cancel.h - cancellation, and the errors that end all work */
#ifndef OPERATIONS_SESSION_CANCEL_H
#define OPERATIONS_SESSION_CANCEL_H

#include "operations/session/session.h"

/* Whether the caller has cancelled the work. The loss of the lease also cancels it, but does not count. */
bool session_is_cancelled_by_caller(const struct session *session);
/* Sets the error of cancelled work: the caller has asked for that, or another process has the lease. */
int session_cancelled(struct session *session, memories_error **error);
/* Whether other work is worth trying after this error. */
bool session_can_go_on(const struct session *session, const memories_error *error);

#endif
