/* arena.c - memory that is given back all at once, see arena.h */
#include "common/base/arena.h"

#include <stdckdint.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* With AddressSanitizer each piece is a block of its own, so that it sees accesses beyond one. */
#ifdef __SANITIZE_ADDRESS__
#define FIRST_BLOCK_BYTES 0
#define BLOCK_BYTES 0
#else
#define FIRST_BLOCK_BYTES 1000 /* many need no more, and malloc has such blocks at hand */
#define BLOCK_BYTES ((size_t)16 << 10)
#endif

struct arena_block {
    struct arena_block *next;
    size_t used, size;
    alignas(max_align_t) char bytes[];
};

void arena_clear(struct arena *arena)
{
    for (struct arena_block *next; arena->blocks; arena->blocks = next) {
        next = arena->blocks->next;
        free(arena->blocks);
    }
}

void *arena_take(struct arena *arena, size_t count, size_t item_bytes)
{
    size_t bytes;
    if (ckd_mul(&bytes, count, item_bytes) || bytes > SIZE_MAX / 2)
        return NULL;
    struct arena_block *block = arena->blocks;
    size_t start = block ? (block->used + alignof(max_align_t) - 1) & -alignof(max_align_t) : 0;
    if (!block || start + bytes > block->size) {
        size_t usual = block ? BLOCK_BYTES : FIRST_BLOCK_BYTES, size = bytes > usual ? bytes : usual;
        if (!(block = malloc(sizeof *block + size)))
            return NULL;
        *block = (struct arena_block){ .next = arena->blocks, .size = size };
        arena->blocks = block;
        start = 0;
    }
    block->used = start + bytes;
    return block->bytes + start;
}

char *arena_copy(struct arena *arena, const void *bytes, size_t count)
{
    char *copy = arena_take(arena, count + 1, 1);
    if (!copy)
        return NULL;
    if (count)
        memcpy(copy, bytes, count);
    copy[count] = '\0';
    return copy;
}

bool arena_keep(struct arena *arena, const char *text, const char **kept)
{
    return !text || (*kept = arena_copy(arena, text, strlen(text)));
}
