/* batch.c - changes that are collected, see batch.h */
#include "server/log/batch.h"

#include <stdlib.h>

void batch_clear(struct batch *batch)
{
    free(batch->changes);
    arena_clear(&batch->arena);
    *batch = (struct batch){ 0 };
}

int batch_add(struct batch *batch, const struct change *change, struct problem *problem)
{
    if (batch->count == batch->capacity) {
        size_t capacity = 2 * batch->capacity + 1;
        struct change *changes = reallocarray(batch->changes, capacity, sizeof *changes);
        if (!changes)
            return problem_no_memory(problem);
        batch->changes = changes;
        batch->capacity = capacity;
    }
    batch->changes[batch->count++] = *change;
    return 0;
}
