/* array.h - arrays: walks, searches and sorts them, and lets them grow at their end */
#ifndef COMMON_BASE_ARRAY_H
#define COMMON_BASE_ARRAY_H

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* Loops over an array, with the address of each item in a variable of the loop. `condition`, `count` and `items` are
 * evaluated before each item, so the array may grow meanwhile. The outer `for` runs once: `break` works as usual. */
#define array_each(items, count, item) array_each_while(items, count, item, true)
#define array_each_while(items, count, item, condition)                     \
    for (size_t at_##item = 0; at_##item != SIZE_MAX; at_##item = SIZE_MAX) \
        for (typeof(*(items)) *item; (condition) && at_##item < (count) && (item = &(items)[at_##item++], true);)

/* The address of the first item whose `member` is this text; NULL if there is none, or the text is NULL. */
#define ARRAY_FIND(items, count, member, text)                      \
    __extension__({                                                 \
        const char *sought_ = (text);                               \
        typeof(*(items)) *found_ = NULL;                            \
        array_each_while(items, count, item_, sought_ && !found_)   \
            found_ = strcmp(item_->member, sought_) ? NULL : item_; \
        found_;                                                     \
    })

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
/* Adds an item to a short array that keeps no capacity. False as above. */
#define ARRAY_APPEND(items, count, ...) \
    (ARRAY_RESERVE(items, (size_t){ 0 }, (count) + 1) && ((items)[(count)++] = (__VA_ARGS__), true))

/* As qsort, but quick for an array that is in order already; an empty one may be NULL. */
static inline void array_sort(void *items, size_t count, size_t item_bytes, int (*compare)(const void *, const void *))
{
    for (size_t i = 1; i < count; i++) {
        const char *item = (const char *)items + i * item_bytes;
        if (compare(item - item_bytes, item) > 0) {
            qsort(items, count, item_bytes, compare);
            return;
        }
    }
}

/* Sorts, and keeps one of the items that compare as equal. Returns how many are left. */
static inline size_t array_sort_unique(void *items, size_t count, size_t item_bytes,
                                       int (*compare)(const void *, const void *))
{
    array_sort(items, count, item_bytes, compare);
    char *bytes = items;
    size_t kept = 0;
    for (size_t i = 0; i < count; i++)
        if (!kept || compare(bytes + (kept - 1) * item_bytes, bytes + i * item_bytes))
            memmove(bytes + kept++ * item_bytes, bytes + i * item_bytes, item_bytes);
    return kept;
}

static inline int compare_int64(const void *left, const void *right)
{
    int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

static inline int compare_uint64(const void *left, const void *right)
{
    uint64_t a = *(const uint64_t *)left, b = *(const uint64_t *)right;
    return (a > b) - (a < b);
}

#endif
