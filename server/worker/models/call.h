/* call.h - sends a request to a model's endpoint, and answers the client with what comes back */
#ifndef SERVER_WORKER_MODELS_CALL_H
#define SERVER_WORKER_MODELS_CALL_H

#include "common/base/buffer.h"
#include "common/service/http/request.h"
#include "common/service/json/json_reader.h"
#include "server/worker/settings/settings.h"

/* ---- translation.c: makes the answer for a client of the reply of an endpoint, which may be anything ---- */

#define EVENT_LINE_BYTES_MAX ((size_t)1 << 20)

struct translation {
    const struct model_settings *model;
    bool wants_base64;         /* for embeddings */
    struct json_span memories; /* JSON for this member of a chat's answer; or none */
};

/* Each adds to the answer, or fails with 502. */

int translate_whole(const struct translation *translation, struct json_span reply, struct buffer *answer,
                    struct problem *problem);

/* The next piece of a stream of server-sent events. `line` keeps a line whose end is yet to come. */
int translate_events(const struct translation *translation, struct json_span piece, struct buffer *line,
                     struct buffer *answer, struct problem *problem);
/* Adds that line as it is now, and empties it. */
void translate_line(const struct translation *translation, struct buffer *line, struct buffer *answer);

/* ---- call.c ---- */

/* It takes the body. The connection to the endpoint is closed when the client leaves. */
int call_model(struct request *request, const struct translation *translation, struct buffer *body, bool is_stream);

/* ---- key.c: keeps a model's key out of what its endpoint says ---- */

/* Whether it is a word such as "EMPTY" or "anything", for an endpoint that needs no key. Answers may have that too. */
bool key_is_placeholder(const char *key);

/* Each adds the text with "[key]" in place of the key, which may be NULL. */
void key_hide_in_text(struct buffer *buffer, struct json_span text, const char *key);
/* In the strings of valid JSON, however they are escaped. All else stays as it is written. */
void key_hide_in_json(struct buffer *buffer, struct json_span json, const char *key);

/* ---- refusal.c: makes a problem for the client of an endpoint's error ---- */

/* Whether a reply is an error, as some endpoints send it with the status 200. */
bool refusal_is_in(struct json_span reply);

/* `reply` may be any bytes. The problem has the endpoint's words without the key, and its code may lie in the arena. */
int refusal_explain(const struct model_settings *model, int status, struct json_span reply, struct arena *arena,
                    struct problem *problem);

#endif
