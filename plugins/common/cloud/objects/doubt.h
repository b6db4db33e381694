/*
 * doubt.h - creations whose result is not known
 *
 * A request without an answer may have created an object nevertheless, and a cloud may show a new object, or accept its
 * id, only seconds or minutes later. This remembers by an operation's token what is known, as long as the process
 * lives; the core has on record what earlier processes left in doubt. Any number of threads may use it.
 *
 * A provider that creates something:
 *     before the first try                     doubts_begin
 *     before another one, when doubts_is_open  look for the object by its marks, and adopt it; when there is none, wait
 *                                              for doubts_wait_ms, or if that is 0 fail with MEMORIES_EFFECT_HIDDEN
 *     after each request                       doubts_note_request; without an answer fail with MEMORIES_EFFECT_UNKNOWN
 *     whenever the cloud shows it              doubts_note_seen
 * A service that takes tokens itself can be sent the same request again at once.
 * An id that the cloud does not know is one of a deleted object only when doubts_may_be_hidden is false.
 */
#ifndef PLUGINS_COMMON_CLOUD_DOUBT_H
#define PLUGINS_COMMON_CLOUD_DOUBT_H

#include <stdint.h>

/* The interval at which an object in doubt is looked for. */
#define DOUBTS_LOOK_MS 1000

struct doubts;

/* consistent_after_ms: for how long the cloud may hide what it has made. NULL: no memory. */
struct doubts *doubts_new(int64_t consistent_after_ms);
void doubts_free(struct doubts *doubts);

/* Try number `attempt` begins (struct memories_operation): before the first nothing was sent. */
void doubts_begin(struct doubts *doubts, const char *token, uint32_t attempt);
/* A request was sent at now_ms (of a clock that never jumps) that may have made it, or surely has not. */
void doubts_note_request(struct doubts *doubts, const char *token, bool may_have_made, int64_t now_ms);
/* The cloud has shown the object, or named it in an answer to a later request. */
void doubts_note_seen(struct doubts *doubts, const char *token);

/* Whether this process has seen every try, and each was refused. */
bool doubts_is_not_made(struct doubts *doubts, const char *token);
/* Whether an earlier try, of this process or another one, may have created the object. */
bool doubts_is_open(struct doubts *doubts, const char *token, uint32_t attempt);
/* How long to wait before the object is looked for again. 0: it was looked for long enough. Another one can be created,
 * and the first stays in doubt. */
uint32_t doubts_wait_ms(struct doubts *doubts, const char *token, int64_t now_ms);
/* Whether an object that was created at created_ms may exist although the cloud does not know it, since it is new and
 * was never shown. Both times are in ms since 1970. */
bool doubts_may_be_hidden(struct doubts *doubts, const char *token, int64_t created_ms, int64_t now_ms);

#endif
