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
#include <stdbool.h>

bool notice_is_over(json_object *notice);

/* The same at each attempt, and another for each notice. */
char *notice_id(json_object *notice);

/* "problem: TEXT" or "over after 5m: TEXT" */
char *notice_line(json_object *notice);
/* Whether a text has that form. */
bool notice_is_line(const char *text);

/* host: this machine's name. */
char *notice_json(json_object *notice, const char *host);
char *notice_mail(json_object *notice, const char *host, const char *address);

#endif
