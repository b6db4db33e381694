/* batch.c - changes that are collected, see wire.h */
#include "server/log/wire.h"

#include <stdlib.h>

#include "common/base/array.h"

void batch_clear(struct batch *batch)
{
    free(batch->changes);
    arena_clear(&batch->arena);
    *batch = (struct batch){ 0 };
}

int batch_add(struct batch *batch, const struct change *change, struct problem *problem)
{
    if (!ARRAY_RESERVE(batch->changes, batch->capacity, batch->count + 1))
        return problem_no_memory(problem);
    batch->changes[batch->count++] = *change;
    return 0;
}
