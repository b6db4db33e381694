/* batch.h - changes that are collected, to be applied together */
#ifndef SERVER_LOG_BATCH_H
#define SERVER_LOG_BATCH_H

#include "server/store/store.h"

/* All zero is an empty one. */
struct batch {
    struct change *changes;
    size_t count, capacity;
    struct arena arena; /* for the parts of their notes */
};

void batch_clear(struct batch *batch);
#define AUTO_BATCH __attribute__((cleanup(batch_clear)))

int batch_add(struct batch *batch, const struct change *change, struct problem *problem);

#endif
