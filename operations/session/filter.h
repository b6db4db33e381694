/* filter.h - removes a deployment's secrets from text */
#ifndef OPERATIONS_SESSION_FILTER_H
#define OPERATIONS_SESSION_FILTER_H

#include "operations/record/register.h"
#include "operations/session/session.h"

static inline struct secret_register session_register(const struct session *session)
{
    return (struct secret_register){ session->context, session->store, session->record };
}

/* These add to the values that are removed: the register's entries, and an array of others (non-zero: no memory).
 * REGISTER_WITH_RELEASES, which is for logs, fails if a row is damaged. */
int filter_learn(struct session *session, enum register_extent extent, memories_error **error);
int filter_add(struct session *session, json_object *values);
/* Learns the whole register, and warns if lines from that time on (0: all) may have secrets that it lacks. */
int filter_prepare_logs(struct session *session, int64_t since_ms, memories_error **error);
/* Learns the secrets that other processes have recorded since the session began. For a log that is followed: calls must
 * not overlap. */
void filter_catch_up(struct session *session);
/* Such a reader sees shared state with a delay. So a writer whose `changes` have a new secret waits after recording
 * them, before a node can log that secret. */
bool filter_has_late_readers(const struct session *session, json_object *changes);
int filter_await_readers(struct session *session, memories_error **error);

/* Whether a log may have secrets, so that only its whole lines can be passed on. */
bool filter_has_secrets(const struct session *session);

/* These work in place, from any thread; all but the error may be NULL. filter_document changes only prose. */
size_t filter_bytes(const struct session *session, char *bytes, size_t count);
char *filter_text(const struct session *session, char *text);
json_object *filter_document(const struct session *session, json_object *document);
void filter_error(const struct session *session, memories_error *error);

#endif
