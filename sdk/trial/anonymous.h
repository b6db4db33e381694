/*
 * anonymous.h - texts without what identifies an account or a person, for reports that others read
 *
 * ARNs, e-mail addresses, GUIDs, numbers of AWS accounts, IPv4 addresses, the names of projects and subscriptions in
 * paths, and words that the caller knows are replaced.
 */
#ifndef SDK_TRIAL_ANONYMOUS_H
#define SDK_TRIAL_ANONYMOUS_H

#include <json-c/json.h>

/* words: {word: what stands in its place}, or NULL. */

/* `text` without what identifies anybody. New string; NULL without memory. */
char *anonymous_text(const char *text, json_object *words);

/* The same for all texts in a document except "request_id", which only the provider's support can resolve. New
 * reference; NULL without memory. */
json_object *anonymous_document(json_object *document, json_object *words);

#endif
