/*
 * incidents.h - what people are told of: once when it begins, and once when it is over
 *
 * An incident has a key that is unique within its deployment: the name of a duty, or that name with a slash and more.
 * The functions may be called at each visit and from any thread: they cost next to nothing unless something changes,
 * and never wait for a webhook or for sendmail. A change is in the log and on disk when they return; the remark in the
 * deployment's events and the notices follow (post.c).
 */
#ifndef AGENT_NOTICES_INCIDENTS_H
#define AGENT_NOTICES_INCIDENTS_H

#include <json-c/json.h>
#include <stdint.h>

#include "agent/base/settings.h"
#include "agent/base/text.h"

/* What an incident is about. */
struct subject {
    json_object *record;    /* the entry of memories_records; NULL: the agent as a whole */
    json_object *care;      /* who is told; may be NULL */
    json_object *addresses; /* an array of those who get a mail too; may be NULL */
};

/* Reads those that were open when the agent ended. Until then, and after incidents_close, there are none. false: the
 * log says why it can't. */
bool incidents_open(const struct settings *settings);
void incidents_close(void);

/* If it is open, only those are told who have not been yet. The text must not contain secrets. */
void incident_begin(struct subject subject, const char *key, const char *format, ...) PRINTF_LIKE(3, 4);
/* Does nothing unless it is open. Those are told who were told of its beginning. */
void incident_end(struct subject subject, const char *key);
/* Ends those whose keys begin with `prefix`, but for the keys of the object `kept`, which may be NULL. ending: why,
 * since their causes may still be there: "the deployment was stopped". */
void incidents_dismiss(struct subject subject, const char *prefix, json_object *kept, const char *ending);
/* Ends those of deployments that have been deleted. records: {id: anything} of all that exist. */
void incidents_end_deleted(json_object *records);

/* After the clock was set back: what seems to begin or end in the future does so now. */
void incidents_limit_times(void);

/* All that are open: [{"deployment_id" or null, "key", "text", "since"}]. New reference. */
json_object *incidents_list(void);

/* ---- For the one thread that delivers the notices ---- */

/* An eventfd that is written to when there may be more to deliver. */
int incidents_news_fd(void);

/* {route: {"notice", "id", "url"}}: the oldest notice of each route (routes.h). "url" is that of a webhook: null if
 * there is none any more, and missing while it is unknown. New reference; NULL: no memory. */
json_object *incidents_deliveries(void);
/* The notice with this id no longer waits for this route. */
void incidents_settle(const char *id, const char *route, bool is_delivered);
/* Begins an incident, of which the other routes tell, until a notice is delivered on this one, or none waits. */
void incidents_report_route(const char *route, json_object *notice, const char *text);
/* Writes what could not be written before. Returns whether all is on disk. */
bool incidents_save(void);

/* ---- ledger.c: a text that survives kills and power failures, and can be changed on a full disk ----
 *
 * It lies in two files, PATH.0 and PATH.1, whose room is reserved ahead, and which are overwritten in turn. Each begins
 * with a line that has a number, the text's length and its hash. The whole one with the higher number counts. */

struct ledger {
    char *path;
    uint64_t number; /* of the text that counts; 0: there is none */
};

/* The text, which the caller frees. NULL with errno: ENOENT if none was ever written, EBADMSG if none is whole. */
char *ledger_read(struct ledger *ledger);
/* Returns 0 when it is on disk, or an errno; then the former text still counts. */
int ledger_write(struct ledger *ledger, const char *text);

#endif
