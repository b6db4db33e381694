/* options.h - what the caller has asked of a session */
#ifndef OPERATIONS_SESSION_OPTIONS_H
#define OPERATIONS_SESSION_OPTIONS_H

#include "operations/session/session.h"

/* Must be called before a change begins. */
void session_set_reason(struct session *session, enum reason reason);
const struct reason_traits *session_traits(const struct session *session);

/* Marks the call as made for another deployment, so that the revision which the caller expects does not apply. */
void session_act_on_behalf(struct session *session);
/* Lets it lock a deployment that `migrate` works on, or has retired. */
void session_pass_migration(struct session *session);
/* Limits an update to reading `uses` again. */
void session_keep_design(struct session *session);

/* PENDING_FORGETTING, or NULL in an automated call. Borrowed. */
json_object *session_forgetting(const struct session *session);

/* All sessions of a call share its time limit. */
void session_adopt_limit(struct session *session);
/* Replaces that limit, counted from now, for this session and for those that the call opens later; 0: none. */
void session_set_timeout(struct session *session, int64_t timeout_ms);
int64_t session_elapsed_ms(const struct session *session);
/* The end of the time limit on the monotonic clock. Meaningful only if there is a limit. */
int64_t session_deadline_ms(const struct session *session);
bool session_is_out_of_time(const struct session *session);
/* For the slots `backup` and `restore`, which the limit ends only under RULE_LIMIT_TRANSFERS. */
struct call_environment session_transfer_environment(const struct session *session);

#endif
