/* model.h - asks the worker for its embedding model, and for that model's vectors */
#ifndef SERVER_EMBEDDING_MODEL_H
#define SERVER_EMBEDDING_MODEL_H

#include "server/notes/note.h"
#include "server/relay/relay.h"

struct model {
    char name[NOTE_NAME_BYTES_MAX + 1]; /* in the configuration, for messages; empty if there is none */
    char mark[NOTE_NAME_BYTES_MAX + 1]; /* under which its vectors are stored */
};

/* The first one for embeddings. */
int model_find(struct relay *relay, struct model *model, struct problem *problem);

struct embedding_call {
    struct note *notes; /* each has a text that is not empty, and gets its vector */
    size_t count;
    size_t text_bytes_max; /* the rest of a text is left out */
    int64_t timeout_ms;
    bool is_background;    /* as an errand's */
    int64_t retry_after_s; /* a result: what a refusal has asked for, up to an hour; or 0 */
};

/* The vectors lie in the arena. Fails as the worker does, with 409 if that has another model by now; and with 422 for a
 * vector that can't be compared, such as one of zeros. */
int model_embed(struct relay *relay, const struct model *model, struct embedding_call *call, struct arena *arena,
                struct problem *problem);

/* The readers of the two answers. */
int model_read_list(const char *json, size_t length, struct model *model, struct problem *problem);
int model_read_vectors(const char *json, size_t length, struct note *notes, size_t count, struct arena *arena,
                       struct problem *problem);

#endif
