/*
 * candidates.h - the ids that a file's spatial index gives for a box, sorted
 *
 * An index has an order of its own, so a page needs all of them. They are kept for the pages that follow, which would
 * otherwise take quadratic time together.
 */
#ifndef SERVER_WORKER_VECTOR_CANDIDATES_H
#define SERVER_WORKER_VECTOR_CANDIDATES_H

#include <pthread.h>

#include "server/worker/vector/layer.h"
#include "server/worker/vector/walk.h"

#define KEPT_LISTS_MAX 64

struct candidates {
    struct box box;
    int64_t *ids;
    size_t count, capacity;
    atomic_int references;
};

/* Many threads may use it at once. At first all zero, but for the mutex. */
struct kept_candidates {
    pthread_mutex_t mutex;
    struct candidates *lists[KEPT_LISTS_MAX]; /* the one that was used last comes first */
    size_t count;
};

/* Those for the walk's box, which these rectangles of the layer hold. The caller releases them. */
int candidates_find(struct kept_candidates *kept, struct layer *layer, const struct walk *walk,
                    const OGREnvelope *rectangles, size_t rectangle_count, struct candidates **candidates,
                    struct problem *problem);
void candidates_release(struct candidates **candidates);
#define AUTO_CANDIDATES __attribute__((cleanup(candidates_release)))

/* The index of the first id that is not less than this one. */
size_t candidates_seek(const struct candidates *candidates, int64_t id);

void candidates_clear_kept(struct kept_candidates *kept);

#endif
