/*
 * kernels.c - the inner loops of a search by vector, see kernels.h
 *
 * A scan waits for memory, not for arithmetic, and a filter leaves gaps that the processor can't foresee. So each
 * kernel asks for a later row while it multiplies one.
 */
#include "server/index/vectors/kernels.h"

#include <string.h>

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

/* VPMADDUBSW takes one side without sign too, and saturates at 16 bits. With the query's signs moved to the row, two
 * products are at most 2 * 127 * 127, which fits. */
WITH_AVX2 static __m256i multiply_32(const int8_t *query, const int8_t *row)
{
    __m256i asked = _mm256_loadu_si256((const void *)query), codes = _mm256_loadu_si256((const void *)row);
    __m256i pairs = _mm256_maddubs_epi16(_mm256_abs_epi8(asked), _mm256_sign_epi8(codes, asked));
    return _mm256_madd_epi16(pairs, _mm256_set1_epi16(1));
}

WITH_AVX2 static __m256i add_64(__m256i sums, const int8_t *query, const int8_t *row)
{
    return _mm256_add_epi32(sums, _mm256_add_epi32(multiply_32(query, row), multiply_32(query + 32, row + 32)));
}

/* Two rows at a time share the work on the query, and the adding up of their lanes. */
WITH_AVX2 static void multiply_avx2(const int8_t *query, const int8_t *const *rows, size_t count, size_t row_bytes,
                                    int32_t *products)
{
    size_t ahead = rows_ahead(row_bytes) + 1;
    for (size_t row = 0; row < count; row += 2) {
        const int8_t *even = rows[row], *later_even = row_or_last(rows, count, row + ahead);
        const int8_t *odd = row_or_last(rows, count, row + 1), *later_odd = row_or_last(rows, count, row + 1 + ahead);
        __m256i even_sums = _mm256_setzero_si256(), odd_sums = even_sums;
        for (size_t at = 0; at < row_bytes; at += CODE_STEP_BYTES) {
            __builtin_prefetch(later_even + at);
            __builtin_prefetch(later_odd + at);
            even_sums = add_64(even_sums, query + at, even + at);
            odd_sums = add_64(odd_sums, query + at, odd + at);
        }
        __m256i eight = _mm256_hadd_epi32(even_sums, odd_sums);
        __m128i four = _mm_add_epi32(_mm256_castsi256_si128(eight), _mm256_extracti128_si256(eight, 1));
        __m128i two = _mm_hadd_epi32(four, four);
        products[row] = _mm_cvtsi128_si32(two);
        if (row + 1 < count)
            products[row + 1] = _mm_extract_epi32(two, 1);
    }
}

WITH_AVX2 static __m256i look_up_32(const uint8_t *table, __m256i bytes)
{
    __m256i twice = _mm256_broadcastsi128_si256(_mm_loadu_si128((const void *)table));
    return _mm256_shuffle_epi8(twice, _mm256_and_si256(bytes, _mm256_set1_epi8(0x0F)));
}

WITH_AVX2 static __m256i look_up_halves(const struct nibble_table *table, const uint8_t *bytes)
{
    __m256i low = _mm256_loadu_si256((const void *)bytes), high = _mm256_srli_epi16(low, 4);
    return _mm256_add_epi8(look_up_32(table->low, low), look_up_32(table->high, high));
}

/* Two lanes are added as one number of 16 bits. What the odd one has put into it is taken out in the end. */
WITH_AVX2 static void look_up_avx2(const struct nibble_table *tables, size_t count, const uint8_t *bytes,
                                   const uint8_t *later, uint16_t *sums)
{
    __m256i pairs = _mm256_setzero_si256(), odd = pairs;
    for (size_t i = 0; i < count; i += 2, bytes += 2 * LOOKUP_LANES) {
        __builtin_prefetch(later + i * LOOKUP_LANES);
        __m256i front = look_up_halves(&tables[i], bytes), back = look_up_halves(&tables[i + 1], bytes + LOOKUP_LANES);
        __m256i both = _mm256_add_epi8(front, back);
        pairs = _mm256_add_epi16(pairs, both);
        odd = _mm256_add_epi16(odd, _mm256_srli_epi16(both, 8));
    }
    __m256i even = _mm256_sub_epi16(pairs, _mm256_slli_epi16(odd, 8));
    __m256i low = _mm256_unpacklo_epi16(even, odd), high = _mm256_unpackhi_epi16(even, odd);
    _mm256_storeu_si256((void *)sums, _mm256_permute2x128_si256(low, high, 0x20));
    _mm256_storeu_si256((void *)(sums + 16), _mm256_permute2x128_si256(low, high, 0x31));
}
#endif

#ifdef __aarch64__
#include <arm_neon.h>
#include <sys/auxv.h>

/* Two products fit into 16 bits. */
static int32x4_t add_16_neon(int32x4_t sums, int8x16_t a, int8x16_t b)
{
    return vpadalq_s16(sums, vmlal_high_s8(vmull_s8(vget_low_s8(a), vget_low_s8(b)), a, b));
}

__attribute__((always_inline)) static inline void multiply_with(int32x4_t (*add_16)(int32x4_t, int8x16_t, int8x16_t),
                                                                const int8_t *query, const int8_t *const *rows,
                                                                size_t count, size_t row_bytes, int32_t *products)
{
    size_t ahead = rows_ahead(row_bytes);
    for (size_t row = 0; row < count; row++) {
        const int8_t *codes = rows[row], *later = row_or_last(rows, count, row + ahead);
        int32x4_t even = vdupq_n_s32(0), odd = even;
        for (size_t at = 0; at < row_bytes; at += CODE_STEP_BYTES) {
            __builtin_prefetch(later + at);
            even = add_16(even, vld1q_s8(query + at), vld1q_s8(codes + at));
            odd = add_16(odd, vld1q_s8(query + at + 16), vld1q_s8(codes + at + 16));
            even = add_16(even, vld1q_s8(query + at + 32), vld1q_s8(codes + at + 32));
            odd = add_16(odd, vld1q_s8(query + at + 48), vld1q_s8(codes + at + 48));
        }
        products[row] = vaddvq_s32(vaddq_s32(even, odd));
    }
}

static void multiply_neon(const int8_t *query, const int8_t *const *rows, size_t count, size_t row_bytes,
                          int32_t *products)
{
    multiply_with(add_16_neon, query, rows, count, row_bytes, products);
}

static bool has_sdot(void)
{
    return getauxval(AT_HWCAP) & HWCAP_ASIMDDP;
}

#ifdef __clang__
#define WITH_SDOT __attribute__((target("dotprod")))
#else
#define WITH_SDOT __attribute__((target("arch=armv8.2-a+dotprod")))
#endif

/* Older releases of clang have vdotq_s32 only if the whole file is compiled for it. */
WITH_SDOT static int32x4_t add_16_sdot(int32x4_t sums, int8x16_t a, int8x16_t b)
{
    __asm__("sdot %0.4s, %1.16b, %2.16b" : "+w"(sums) : "w"(a), "w"(b));
    return sums;
}

WITH_SDOT static void multiply_sdot(const int8_t *query, const int8_t *const *rows, size_t count, size_t row_bytes,
                                    int32_t *products)
{
    multiply_with(add_16_sdot, query, rows, count, row_bytes, products);
}

static uint8x16_t look_up_16(const struct nibble_table *table, uint8x16_t bytes)
{
    return vaddq_u8(vqtbl1q_u8(vld1q_u8(table->low), vandq_u8(bytes, vdupq_n_u8(0x0F))),
                    vqtbl1q_u8(vld1q_u8(table->high), vshrq_n_u8(bytes, 4)));
}

static void look_up_neon(const struct nibble_table *tables, size_t count, const uint8_t *bytes, const uint8_t *later,
                         uint16_t *sums)
{
    uint16x8_t first = vdupq_n_u16(0), second = first, third = first, fourth = first;
    for (size_t i = 0; i < count; i++, bytes += LOOKUP_LANES) {
        __builtin_prefetch(later + i * LOOKUP_LANES);
        uint8x16_t front = look_up_16(&tables[i], vld1q_u8(bytes)), back = look_up_16(&tables[i], vld1q_u8(bytes + 16));
        first = vaddw_u8(first, vget_low_u8(front));
        second = vaddw_high_u8(second, front);
        third = vaddw_u8(third, vget_low_u8(back));
        fourth = vaddw_high_u8(fourth, back);
    }
    vst1q_u16_x4(sums, ((uint16x8x4_t){ { first, second, third, fourth } }));
}
#endif

/* Compilers turn the inner loop, whose length is fixed, into vector instructions. */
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

static void look_up_plain(const struct nibble_table *tables, size_t count, const uint8_t *bytes, const uint8_t *later,
                          uint16_t *sums)
{
    memset(sums, 0, LOOKUP_LANES * sizeof *sums);
    for (size_t i = 0; i < count; i++, bytes += LOOKUP_LANES) {
        __builtin_prefetch(later + i * LOOKUP_LANES);
        for (size_t lane = 0; lane < LOOKUP_LANES; lane++)
            sums[lane] += tables[i].low[bytes[lane] & 0x0F] + tables[i].high[bytes[lane] >> 4];
    }
}

const struct kernel kernels[] = {
#ifdef __x86_64__
    { "AVX-512 VNNI", has_avx512_vnni, multiply_avx512_vnni, look_up_avx2 },
    { "AVX2", has_avx2, multiply_avx2, look_up_avx2 },
#endif
#ifdef __aarch64__
    { "NEON with SDOT", has_sdot, multiply_sdot, look_up_neon },
    { "NEON", always, multiply_neon, look_up_neon },
#endif
    { "plain", always, multiply_plain, look_up_plain },
};
const size_t kernel_count = sizeof kernels / sizeof *kernels;

const struct kernel *kernel_best(void)
{
    const struct kernel *kernel = kernels;
    while (!kernel->is_supported())
        kernel++;
    return kernel;
}
