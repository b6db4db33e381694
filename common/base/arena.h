/* arena.h - memory that is given back all at once, such as that of one request */
#ifndef COMMON_BASE_ARENA_H
#define COMMON_BASE_ARENA_H

#include <stddef.h>

/* All zero is an empty one. */
struct arena {
    struct arena_block *blocks;
};

void arena_clear(struct arena *arena);
#define AUTO_ARENA __attribute__((cleanup(arena_clear)))

/* Each gives NULL if memory runs out. The memory is aligned for any type, and not cleared. */
void *arena_take(struct arena *arena, size_t count, size_t item_bytes);
/* A copy, with a NUL behind it. */
char *arena_copy(struct arena *arena, const void *bytes, size_t count);
/* Stores a copy in *kept, unless the text is NULL. false: no memory. */
bool arena_keep(struct arena *arena, const char *text, const char **kept);

#endif
