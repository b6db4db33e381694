/* array.h - arrays that grow at their end */
#ifndef SERVER_INDEX_ARRAY_H
#define SERVER_INDEX_ARRAY_H

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* `pointer` is the address of the array's pointer. False if memory runs out; the array stays as it is then. */
static inline bool array_reserve(void *pointer, size_t *capacity, size_t wanted, size_t item_bytes)
{
    if (wanted <= *capacity)
        return true;
    size_t larger = wanted > 2 * *capacity ? wanted : 2 * *capacity;
    void *items;
    memcpy(&items, pointer, sizeof items);
    items = reallocarray(items, larger, item_bytes);
    if (!items)
        return false;
    memcpy(pointer, &items, sizeof items);
    *capacity = larger;
    return true;
}

#define ARRAY_RESERVE(items, capacity, wanted) array_reserve(&(items), &(capacity), wanted, sizeof *(items))

#endif
