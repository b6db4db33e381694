/* filler.h - gives the notes that lack an embedding theirs, step by step. One thread uses it. */
#ifndef SERVER_EMBEDDING_FILLER_H
#define SERVER_EMBEDDING_FILLER_H

#include "server/log/log.h"
#include "server/log/wire.h"
#include "server/notes/note.h"
#include "server/relay/relay.h"

/* ---- model.c: asks the worker for its embedding model, and for that model's vectors ---- */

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

/* ---- filler.c ---- */

/* The first four members are given, and the rest is zero at first. */
struct filler {
    struct store *store;
    struct log *log;
    struct relay *relay;
    struct model model;

    struct log_place behind;  /* of its sweep */
    struct batch made;        /* embeddings that are paid for, and not in the log yet */
    size_t batch_notes;       /* how many go to the model at once */
    bool doubts_model;        /* its last call has failed: by its own fault, or by that of a text */
    struct log_place suspect; /* the last note that has failed alone, */
    size_t strikes;           /* and how often */
    int64_t pause_ms;         /* after the last failure; 0: it is not failing */
};

void filler_clear(struct filler *filler);

#define FILLER_IS_DONE ((int64_t)-1)

/* Calls the model once at most. Returns the milliseconds until the next step, or FILLER_IS_DONE until the store
 * changes. A failure is in the problem, whose status is 0 otherwise. */
int64_t filler_step(struct filler *filler, struct problem *problem);

#endif
