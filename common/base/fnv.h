/*
 * fnv.h - the hash FNV-1a, for values that need not be secret
 *
 * Names of accounts and networks, and the ids of accounts, follow from these values, so they must never change.
 */
#ifndef COMMON_BASE_FNV_H
#define COMMON_BASE_FNV_H

#include <stddef.h>
#include <stdint.h>

static inline uint32_t fnv1a_32(const char *text)
{
    uint32_t hash = 2166136261U;
    for (; *text; text++)
        hash = (hash ^ (unsigned char)*text) * 16777619U;
    return hash;
}

#define FNV1A_64_START UINT64_C(0xcbf29ce484222325)

/* Continues `hash`, which is FNV1A_64_START or an earlier result. */
static inline uint64_t fnv1a_64(uint64_t hash, const void *bytes, size_t count)
{
    const unsigned char *at = bytes;
    for (size_t i = 0; i < count; i++)
        hash = (hash ^ at[i]) * UINT64_C(0x100000001b3);
    return hash;
}

#endif
