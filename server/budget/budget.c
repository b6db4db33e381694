/* budget.c - divides the memory, and keeps malloc from hoarding it, see budget.h */
#include "server/budget/budget.h"

#include <malloc.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/param.h>

#define MIB ((size_t)1 << 20)
#define UNBOUNDED (SIZE_MAX / 4)
#define UNLIMITED_INDEXES_BYTES (128 * MIB) /* nobody has given the server the machine, and these would stay */
#define TRIMMED_SHARE 4                     /* of that of the indexes */

/* A search in a large space allocates megabytes. Left to itself, malloc would often return them to the kernel, and the
 * next search would wait for each page again. But each of its arenas keeps so much. */
#define REUSED_HEAP_BYTES_MAX (16 * MIB)
#define REUSED_HEAP_SHARE 64
#define BYTES_PER_ARENA (64 * MIB)
#define ARENAS_MAX 32

static const struct {
    size_t divisor, bytes_max;
} shares[SHARES] = {
    [SHARE_ALL] = { 1, UNBOUNDED },     [SHARE_INDEXES] = { 4, UNBOUNDED }, [SHARE_WORK] = { 4, UNBOUNDED },
    [SHARE_PAGE] = { 16, UNBOUNDED },   [SHARE_BODIES] = { 16, UNBOUNDED }, [SHARE_LISTING] = { 128, 4 * MIB },
    [SHARE_ANSWERS] = { 8, UNBOUNDED },
};

static atomic_size_t all_bytes = UNBOUNDED, indexes_bytes_max = UNBOUNDED, freed_bytes;

size_t budget_of(enum share share)
{
    size_t bytes = all_bytes / shares[share].divisor;
    size_t bytes_max = share == SHARE_INDEXES ? indexes_bytes_max : shares[share].bytes_max;
    return MIN(bytes, bytes_max);
}

void budget_set(size_t limit_bytes, size_t machine_bytes)
{
    bool is_limited = limit_bytes && limit_bytes < machine_bytes;
    size_t bytes = MAX(is_limited ? limit_bytes : machine_bytes, BUDGET_MIB_MIN * MIB);
    indexes_bytes_max = is_limited ? UNBOUNDED : UNLIMITED_INDEXES_BYTES;
    if (atomic_exchange(&all_bytes, bytes) == bytes)
        return;

    int reused_bytes = (int)MIN(bytes / REUSED_HEAP_SHARE, REUSED_HEAP_BYTES_MAX);
    mallopt(M_TRIM_THRESHOLD, reused_bytes);
    mallopt(M_MMAP_THRESHOLD, reused_bytes / 2);
    mallopt(M_ARENA_MAX, (int)MIN(bytes / BYTES_PER_ARENA, ARENAS_MAX)); /* only the first value counts */
}

void budget_note_freed(size_t bytes)
{
    freed_bytes += bytes;
}

void budget_trim_heap(void)
{
    if (freed_bytes >= budget_of(SHARE_INDEXES) / TRIMMED_SHARE && atomic_exchange(&freed_bytes, 0))
        malloc_trim(0);
}
