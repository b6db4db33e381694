/*
 * notice.h - the words of a notice: as a line, for a webhook, and as a mail
 *
 * A notice is {"incident" (its id), "key", "text", "since_ms"}. One about a deployment has "deployment_id", and "name"
 * if that has one. One that tells of the end has "until_ms", and "ending" if there is more to say than that it is over.
 * The functions return new strings, or NULL without memory.
 */
#ifndef AGENT_NOTICES_NOTICE_H
#define AGENT_NOTICES_NOTICE_H

#include <json-c/json.h>
#include <time.h>

#include "agent/base/settings.h"
#include "agent/courier/order.h"
#include "common/base/buffer.h"

bool notice_is_over(json_object *notice);

/* The same at each attempt, and another for each notice. */
char *notice_id(json_object *notice);

/* "problem: TEXT" or "over after 5m: TEXT" */
char *notice_line(json_object *notice);

/* host: this machine's name. */
char *notice_json(json_object *notice, const char *host);
char *notice_mail(json_object *notice, const char *host, const char *address);

/* ---- mime.c: writes the parts of a mail so that any UTF-8 stays text. Lines end with LF, as sendmail takes
 * them. ---- */

/* Whether this is one mailbox, "name@host" or a local "name", that no sendmail takes for an option, a file, a command
 * or a list. */
bool mime_is_address(const char *text);

/* The text has a few hundred bytes at most. */
void mime_add_header(struct buffer *mail, const char *name, const char *text);
void mime_add_date(struct buffer *mail, time_t time);
/* Ends the header. */
void mime_add_body(struct buffer *mail, const char *text);

/* ---- outbox.c: the notices that wait: an array, the oldest first ----
 *
 * Each is a notice (notice.h) with "routes", on which it has not been delivered yet. */

#define OUTBOX_NOTICES_MAX 1000

/* Takes the notice over. A full outbox first loses its oldest incident that is over, or else its oldest notice. */
void outbox_add(json_object *outbox, json_object *notice);

/* {route: the oldest notice that waits for it}. New reference, which shares the notices. */
json_object *outbox_heads(json_object *outbox);

/* The notice with this id (notice_id) no longer waits for this route. */
void outbox_settle(json_object *outbox, const char *id, const char *route);

/* ---- remarks.c: delivers notices to the events of their deployments ---- */

struct remarks {
    const struct settings *settings;
    memories_context *context; /* from a delivery until remarks_rest */
    bool has_delivered;        /* until then the next one is in doubt: a former agent may have been killed after it */
};

/* reason: of a failure. */
enum outcome remarks_deliver(struct remarks *remarks, json_object *notice, char reason[static REASON_BYTES_MAX]);
/* Frees what the deliveries have needed. */
void remarks_rest(struct remarks *remarks);

#endif
