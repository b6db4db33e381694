/*
 * incidents.h - what people are told of: once when it begins, and once when it is over
 *
 * An incident has a key that is unique within its deployment: the name of a duty, or that name with a slash and more.
 * The functions may be called at each visit and from any thread: they cost next to nothing unless something changes,
 * and never wait for a webhook or for sendmail.
 */
#ifndef AGENT_NOTICES_INCIDENTS_H
#define AGENT_NOTICES_INCIDENTS_H

#include <json-c/json.h>
#include <stdbool.h>

#include "agent/base/settings.h"
#include "agent/base/text.h"

/* What an incident is about. */
struct subject {
    memories_context *context; /* for the remark in the deployment's events */
    json_object *record;       /* the entry of memories_records; NULL: the agent as a whole */
    json_object *care;         /* who is told; may be NULL */
};

/* Reads those that were open when the agent ended, and goes on telling. false: the log says why it can't. */
bool incidents_start(const struct settings *settings);
void incidents_stop(void);

/* Does nothing if it is open. The text must not contain secrets. */
void incident_begin(struct subject subject, const char *key, const char *format, ...) PRINTF_LIKE(3, 4);
/* Does nothing unless it is open. */
void incident_end(struct subject subject, const char *key);
/* Ends those of deployments that have been deleted. records: {id: anything} of all that exist. */
void incidents_end_deleted(json_object *records);

/* All that are open: [{"deployment_id" or null, "key", "text", "since"}]. New reference. */
json_object *incidents_list(void);

#endif
