/*
 * kernels.c - dot products of 8-bit codes, see kernels.h
 *
 * A scan waits for memory, not for arithmetic, and a filter leaves gaps that the processor can't foresee. So each
 * kernel asks for a later row while it multiplies one.
 */
#include "server/index/kernels.h"

#include "common/base/cleanup.h"

#define PREFETCH_BYTES 4096

static size_t rows_ahead(size_t row_bytes)
{
    return (PREFETCH_BYTES + row_bytes - 1) / row_bytes;
}

static const int8_t *row_or_last(const int8_t *const *rows, size_t count, size_t row)
{
    return rows[row < count ? row : count - 1];
}

#ifdef __x86_64__
#include <immintrin.h>

static bool has_avx512_vnni(void)
{
    return __builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512vnni");
}

/* VPDPBUSD takes one side without sign. Flipping the top bit adds 128 to each code of a row, and so 128 times the
 * query's sum to the product. */
__attribute__((target("avx512f,avx512vnni"))) static void
multiply_avx512_vnni(const int8_t *query, const int8_t *const *rows, size_t count, size_t row_bytes, int32_t *products)
{
    const __m512i top_bits = _mm512_set1_epi8(INT8_MIN);
    __m512i excess = _mm512_setzero_si512();
    for (size_t at = 0; at < row_bytes; at += sizeof(__m512i))
        excess = _mm512_dpbusd_epi32(excess, top_bits, _mm512_loadu_si512(query + at));

    size_t ahead = rows_ahead(row_bytes);
    for (size_t row = 0; row < count; row++) {
        const int8_t *later = row_or_last(rows, count, row + ahead);
        __m512i sums = _mm512_setzero_si512();
        for (size_t at = 0; at < row_bytes; at += sizeof(__m512i)) {
            __builtin_prefetch(later + at);
            __m512i codes = _mm512_xor_si512(_mm512_loadu_si512(rows[row] + at), top_bits);
            sums = _mm512_dpbusd_epi32(sums, codes, _mm512_loadu_si512(query + at));
        }
        products[row] = _mm512_reduce_add_epi32(_mm512_sub_epi32(sums, excess));
    }
}

static bool has_avx2(void)
{
    return __builtin_cpu_supports("avx2");
}

/* VPMADDUBSW takes one side without sign too, and saturates at 16 bits. With the query's signs moved to the row, two
 * products are at most 2 * 127 * 127, which fits. */
__attribute__((target("avx2"))) static __m256i multiply_32(const int8_t *query, const int8_t *row)
{
    __m256i asked = _mm256_loadu_si256((const void *)query), codes = _mm256_loadu_si256((const void *)row);
    __m256i pairs = _mm256_maddubs_epi16(_mm256_abs_epi8(asked), _mm256_sign_epi8(codes, asked));
    return _mm256_madd_epi16(pairs, _mm256_set1_epi16(1));
}

__attribute__((target("avx2"))) static void multiply_avx2(const int8_t *query, const int8_t *const *rows, size_t count,
                                                          size_t row_bytes, int32_t *products)
{
    size_t ahead = rows_ahead(row_bytes);
    for (size_t row = 0; row < count; row++) {
        const int8_t *later = row_or_last(rows, count, row + ahead);
        __m256i sums = _mm256_setzero_si256();
        for (size_t at = 0; at < row_bytes; at += 2 * sizeof(__m256i)) {
            __builtin_prefetch(later + at);
            sums = _mm256_add_epi32(sums, multiply_32(query + at, rows[row] + at));
            sums = _mm256_add_epi32(sums, multiply_32(query + at + sizeof(__m256i), rows[row] + at + sizeof(__m256i)));
        }
        __m128i four = _mm_add_epi32(_mm256_castsi256_si128(sums), _mm256_extracti128_si256(sums, 1));
        __m128i two = _mm_add_epi32(four, _mm_unpackhi_epi64(four, four));
        products[row] = _mm_cvtsi128_si32(two) + _mm_extract_epi32(two, 1);
    }
}
#endif

static bool always(void)
{
    return true;
}

/* Compilers turn the inner loop, whose length is fixed, into SSE2 or NEON. */
static void multiply_plain(const int8_t *query, const int8_t *const *rows, size_t count, size_t row_bytes,
                           int32_t *products)
{
    size_t ahead = rows_ahead(row_bytes);
    for (size_t row = 0; row < count; row++) {
        const int8_t *later = row_or_last(rows, count, row + ahead);
        int32_t sum = 0;
        for (size_t at = 0; at < row_bytes; at += CODE_STEP_BYTES) {
            __builtin_prefetch(later + at);
            for (size_t i = 0; i < CODE_STEP_BYTES; i++)
                sum += query[at + i] * rows[row][at + i];
        }
        products[row] = sum;
    }
}

const struct kernel kernels[] = {
#ifdef __x86_64__
    { "AVX-512 VNNI", has_avx512_vnni, multiply_avx512_vnni },
    { "AVX2", has_avx2, multiply_avx2 },
#endif
    { "plain", always, multiply_plain },
};
const size_t kernel_count = ARRAY_COUNT(kernels);

const struct kernel *kernel_best(void)
{
    const struct kernel *kernel = kernels;
    while (!kernel->is_supported())
        kernel++;
    return kernel;
}
