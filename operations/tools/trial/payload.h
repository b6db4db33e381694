/* payload.h - reads what requests and replies carry as documents, so that each value can be judged by its name */
#ifndef OPERATIONS_TOOLS_TRIAL_PAYLOAD_H
#define OPERATIONS_TOOLS_TRIAL_PAYLOAD_H

#include <json-c/json.h>

/* All results are new; NULL if the text is something else, or without memory. */

/* Without percent-encoding. */
char *payload_decode(const char *text, size_t length);

/* "a=1&b=2&b=3" as {"a": "1", "b": ["2", "3"]}. */
json_object *payload_form(const char *text);

/*
 * A body. *format becomes one of:
 *   "json"
 *   "xml"        {root: {element: …}} without attributes; "item", "member" and repeated elements are arrays
 *   "multipart"  a batch of HTTP messages: [{"part", "method" and "path" or "status", "body"}]
 */
json_object *payload_read(const char *text, const char **format);

#endif
