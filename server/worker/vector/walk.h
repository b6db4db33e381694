/* walk.h - a walk over those features of a map that a client asks for, in the order of their ids */
#ifndef SERVER_WORKER_VECTOR_WALK_H
#define SERVER_WORKER_VECTOR_WALK_H

#include <stdint.h>

#include "common/service/support/problem.h"
#include "server/notes/place.h"

struct row {
    int64_t id;
    const char *values; /* as in fields.h */
    const char *shape;  /* as in shape.h */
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

#endif
