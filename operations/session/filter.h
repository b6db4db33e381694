/* filter.h - removes a deployment's secrets from text */
#ifndef OPERATIONS_SESSION_FILTER_H
#define OPERATIONS_SESSION_FILTER_H

#include "operations/session/session.h"

/* Adds the record's secrets, its tokens and `more` (an array, or NULL) to the values that are removed. Previous values
 * stay. Non-zero: no memory. */
int filter_learn(struct session *session, json_object *more);
/* Adds the secrets of earlier releases, which old log lines may contain. No other thread may use the session yet. */
int filter_learn_former(struct session *session, memories_error **error);

/* These work in place, from any thread; all but the error may be NULL. In a document, only prose is filtered. */
size_t filter_bytes(const struct session *session, char *bytes, size_t count);
char *filter_text(const struct session *session, char *text);
json_object *filter_document(const struct session *session, json_object *document);
void filter_error(const struct session *session, memories_error *error);

#endif
