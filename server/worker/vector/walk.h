/* walk.h - a walk over those features of a map that a client asks for, in the order of their ids */
#ifndef SERVER_WORKER_VECTOR_WALK_H
#define SERVER_WORKER_VECTOR_WALK_H

#include <pthread.h>
#include <stdint.h>

#include "common/service/support/problem.h"
#include "server/notes/place.h"
#include "server/worker/vector/layer.h"

struct row {
    int64_t id;
    const char *values; /* as in fields.h */
    const char *shape;  /* as in layer.h */
};

struct condition {
    size_t field;
    const char *line; /* of the values, with its end */
};

struct walk {
    int64_t first_id, last_id;
    const struct box *box; /* or NULL */
    const struct condition *conditions;
    size_t condition_count;
    int64_t deadline_ms; /* of the monotonic clock */

    /* Gets each feature that passes, which lasts for the call. False ends the walk. */
    bool (*take)(const struct row *row, void *context);
    void *context;
    bool is_over;
};

bool walk_admits_values(const struct walk *walk, const char *values);
/* For a row whose values are admitted: hands it on if its shape meets the box. */
void walk_offer(struct walk *walk, const struct row *row);
/* 504 after the deadline. */
int walk_check_time(const struct walk *walk, struct problem *problem);

/* ---- candidates.c: the ids that a file's spatial index gives for a box, sorted ----
 *
 * An index has an order of its own, so a page needs all of them. They are kept for the pages that follow, which would
 * otherwise take quadratic time together. */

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
