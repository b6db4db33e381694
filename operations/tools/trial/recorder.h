/*
 * recorder.h - records a provider's calls to its cloud for the report of a trial (docs/internals/trial-report.md)
 *
 * It also records the calls of the provider's slots that have caused them, so that they can be replayed without the
 * core and without nodes. All is made anonymous before it is kept.
 */
#ifndef OPERATIONS_TOOLS_TRIAL_RECORDER_H
#define OPERATIONS_TOOLS_TRIAL_RECORDER_H

#include <json-c/json.h>

#include <memories/memories.h>
#include <memories/plugin.h>

#include "operations/tools/trial/anonymous.h"

/* About how much memory the record of a trial may take. */
#define RECORDER_BYTES (256u << 20)

/* given: what the user has configured, whose names are replaced; or NULL. NULL without memory. */
struct recorder *recorder_new(json_object *given, size_t limit_bytes);
void recorder_free(struct recorder *recorder);

/* Records what providers do in this context, until it is detached or freed. Not 0 without memory. */
int recorder_attach(struct recorder *recorder, memories_context *context);
void recorder_detach(memories_context *context);

/* Has this name replaced in the report, even if no call has shown it. Not while a slot runs. Not 0 without memory. */
int recorder_hide_account(struct recorder *recorder, const char *name);

/* An anonymous copy of `report`, with "calls", "slots" and "calls_omitted". New reference; NULL without memory. */
json_object *recorder_report(struct recorder *recorder, json_object *report);

/* ---- exchange.c: one request to a cloud with its reply, as a trial's report has it ---- */

/* Adds to `entry` what docs/internals/trial-report.md lists for a call, from "action" on. Not 0 without memory. */
int exchange_describe(json_object *entry, struct anonymous *anonymous, const struct memories_http_request *request,
                      const struct memories_http_response *response);

/* ---- payload.c: reads what requests and replies carry as documents, so that each value can be judged by its
 * name ---- */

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
