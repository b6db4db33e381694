/* verdict.h - lowers what a topology has said in a status, where the core knows better; 0 or MEMORIES_NO_MEMORY */
#ifndef OPERATIONS_SESSION_VERDICT_H
#define OPERATIONS_SESSION_VERDICT_H

#include <json-c/json.h>

/* A status that is "running" becomes `word`, with `why` as its message. Another one stays, and `why` is put before its
 * message. why: NULL if there was no memory for it. */
int verdict_lower(json_object *status, const char *word, const char *why);

/* The member is not healthy, and `why` is put before its message. */
int verdict_blame(json_object *member, const char *why);

/* Adds to the "warnings" of a status, which stays as it is. text: NULL if there was no memory for it. */
int verdict_warn(json_object *status, const char *text);

#endif
