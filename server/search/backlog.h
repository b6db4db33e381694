/* backlog.h - the effects that have come while an index is built, with copies of their notes */
#ifndef SERVER_SEARCH_BACKLOG_H
#define SERVER_SEARCH_BACKLOG_H

#include "server/store/inside.h"

/* All zero is an empty one. */
struct backlog {
    struct deferred {
        struct effect effect;
        int64_t generation;
    } * items;
    size_t count, capacity;
    struct arena arena;
};

void backlog_clear(struct backlog *backlog);
#define AUTO_BACKLOG __attribute__((cleanup(backlog_clear)))

/* False if memory runs out. */
bool backlog_add(struct backlog *backlog, const struct effect *effect, int64_t generation);

#endif
