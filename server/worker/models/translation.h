/* translation.h - makes the answer for a client of the reply of an endpoint, which may be anything */
#ifndef SERVER_WORKER_MODELS_TRANSLATION_H
#define SERVER_WORKER_MODELS_TRANSLATION_H

#include "common/base/buffer.h"
#include "common/service/json/json_reader.h"
#include "server/worker/settings/settings.h"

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

#endif
