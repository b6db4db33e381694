/* filler.h - gives the notes that lack an embedding theirs, step by step. One thread uses it. */
#ifndef SERVER_EMBEDDING_FILLER_H
#define SERVER_EMBEDDING_FILLER_H

#include "server/embedding/model.h"
#include "server/log/batch.h"
#include "server/log/log.h"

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
