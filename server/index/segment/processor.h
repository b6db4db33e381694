/* processor.h - what the kernels of both kinds of search ask of the processor that runs them */
#ifndef SERVER_INDEX_PROCESSOR_H
#define SERVER_INDEX_PROCESSOR_H

#include <stdbool.h>
#include <stddef.h>

#define CACHE_LINE_BYTES 64

/* Compiles a function, and all that it calls in its file, for processors of which has_avx2 is true. */
#ifdef __x86_64__
#define WITH_AVX2 __attribute__((target("avx2,bmi,bmi2,popcnt"), flatten))
static inline bool has_avx2(void)
{
    return __builtin_cpu_supports("avx2") && __builtin_cpu_supports("bmi") && __builtin_cpu_supports("bmi2");
}
#else
#define WITH_AVX2
#define has_avx2() false
#endif

/* In place of such a test, for a kernel that needs nothing. */
static inline bool always(void)
{
    return true;
}

static inline void prefetch_bytes(const void *bytes, size_t count)
{
    for (size_t at = 0; at < count; at += CACHE_LINE_BYTES)
        __builtin_prefetch((const char *)bytes + at);
}

#endif
