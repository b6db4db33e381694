/* bits.h - sets of slots as bitmaps: slot s is bit s % 64 of word s / 64. Bits behind the last slot are zero. */
#ifndef SERVER_INDEX_BITS_H
#define SERVER_INDEX_BITS_H

#include <stddef.h>
#include <stdint.h>

static inline size_t bits_words(size_t slots)
{
    return (slots + 63) / 64;
}

static inline bool bits_has(const uint64_t *bits, size_t slot)
{
    return bits[slot / 64] >> slot % 64 & 1;
}

static inline void bits_add(uint64_t *bits, size_t slot)
{
    bits[slot / 64] |= (uint64_t)1 << slot % 64;
}

static inline void bits_remove(uint64_t *bits, size_t slot)
{
    bits[slot / 64] &= ~((uint64_t)1 << slot % 64);
}

/* For x86-64's baseline, __builtin_popcountll is a call. */
static inline int count_bits(uint64_t bits)
{
    bits -= bits >> 1 & 0x5555555555555555;
    bits = (bits & 0x3333333333333333) + (bits >> 2 & 0x3333333333333333);
    return (int)(((bits + (bits >> 4)) & 0x0F0F0F0F0F0F0F0F) * 0x0101010101010101 >> 56);
}

static inline uint32_t bits_count(const uint64_t *bits, size_t slots)
{
    uint32_t count = 0;
    for (size_t word = 0; word < bits_words(slots); word++)
        count += (uint32_t)count_bits(bits[word]);
    return count;
}

/* NULL has all. */
static inline void bits_copy(uint64_t *copy, const uint64_t *bits, size_t slots)
{
    for (size_t word = 0; word < bits_words(slots); word++)
        copy[word] = bits ? bits[word] : UINT64_MAX;
    if (slots % 64)
        copy[slots / 64] &= ((uint64_t)1 << slots % 64) - 1;
}

/* Tells for each word how many members lie before it. Returns the count of all. */
static inline uint32_t bits_rank(const uint64_t *bits, size_t slots, uint32_t *ranks)
{
    uint32_t count = 0;
    for (size_t word = 0; word < bits_words(slots); word++) {
        ranks[word] = count;
        count += (uint32_t)count_bits(bits[word]);
    }
    return count;
}

/* The first member from `slot` on, or else `count`, the number of slots. NULL has all. */
static inline uint32_t bits_next(const uint64_t *bits, uint32_t slot, uint32_t count)
{
    for (; bits && slot < count; slot = (slot | 63) + 1) {
        uint64_t rest = bits[slot / 64] >> slot % 64;
        if (rest)
            return slot + (uint32_t)__builtin_ctzll(rest);
    }
    return slot < count ? slot : count;
}

/* The results for 0, 1, 2, … are scattered below `count`, and all come once before one comes again. */
static inline uint32_t scattered(uint32_t number, uint32_t count)
{
    const uint64_t prime = 2654435761;
    return (uint32_t)(number * prime % count);
}

#define FOR_EACH_SLOT(slot, bits, count) \
    for (uint32_t slot = bits_next(bits, 0, count); slot < (count); slot = bits_next(bits, slot + 1, count))

#endif
