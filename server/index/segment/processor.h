/* processor.h - what the kernels of both kinds of search ask of the processor that runs them */
#ifndef SERVER_INDEX_PROCESSOR_H
#define SERVER_INDEX_PROCESSOR_H

#include <stddef.h>
#include <stdint.h>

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

/* For plain C that the compiler vectorizes: it is compiled twice, and the loader chooses. Both give the same numbers.
 * The choice is made too early for ThreadSanitizer, and for the stack protector of a static program. */
#if defined __x86_64__ && !defined __clang__ && !defined __SANITIZE_THREAD__ && !defined __SSP_ALL__
#define ALSO_WITH_AVX2 __attribute__((target_clones("avx2", "default"), flatten))
#else
#define ALSO_WITH_AVX2
#endif

/* At -O2, GCC leaves a loop alone that reads only some members of each struct. */
#ifdef __clang__
#define VECTORIZED_WITH_GAPS
#else
#define VECTORIZED_WITH_GAPS __attribute__((optimize("vect-cost-model=dynamic")))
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

/* ---- checksum.c: CRC-32C (RFC 3720, B.4), by the processor's instruction where it has one ---- */

uint32_t checksum(const void *bytes, size_t length);
/* The same number, without that instruction. */
uint32_t checksum_plain(const void *bytes, size_t length);

#define CHECKSUM_LANES 4

/* Those of CHECKSUM_LANES blocks in a row, whose length is a multiple of 8. It is faster than one after the other. */
void checksum_blocks(const uint8_t *bytes, size_t length, uint32_t sums[CHECKSUM_LANES]);

#endif
