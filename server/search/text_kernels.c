/*
 * text_kernels.c - see text_kernels.h
 *
 * Compilers turn the plain loops of a fixed length into SSE2 or NEON, and into AVX2 where a caller allows it.
 */
#include "server/search/text_kernels.h"

#include <string.h>

#include "server/index/segment/bits.h"

#define INLINE __attribute__((always_inline)) static inline
#define LANES 16

static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__,
              "the CPU must be little-endian, because parts of a bitmap's words are read separately");

/* The bits that the mask has, moved together: by a step for each of them, or for each gap if these are fewer. */
static inline uint64_t extract_plain(uint64_t bits, uint64_t mask)
{
    bits &= mask;
    if (count_bits(~mask) <= count_bits(bits)) {
        for (uint64_t gaps = ~mask; gaps; gaps = (gaps & (gaps - 1)) >> 1) {
            uint64_t below = (gaps & -gaps) - 1;
            bits = (bits & below) | (bits & ~below) >> 1;
        }
        return bits;
    }
    uint64_t extracted = 0;
    for (; bits; bits &= bits - 1)
        extracted |= (uint64_t)1 << count_bits(mask & ((bits & -bits) - 1));
    return extracted;
}

INLINE uint64_t shifted(uint64_t before, uint64_t word, uint64_t shift)
{
    return word << shift | before >> 1 >> (63 - shift);
}

INLINE void pack_all(const uint64_t *restrict bits, size_t words, uint64_t *restrict packed, uint64_t shift)
{
    packed[0] |= shifted(0, bits[0], shift);
    size_t at = 1;
    for (; at + LANES <= words; at += LANES)
        for (size_t i = 0; i < LANES; i++)
            packed[at + i] |= shifted(bits[at + i - 1], bits[at + i], shift);
    for (; at <= words; at++)
        packed[at] |= shifted(bits[at - 1], at < words ? bits[at] : 0, shift);
}

INLINE void pack_by(uint64_t (*extract)(uint64_t, uint64_t), const uint64_t *restrict bits, const uint64_t *passing,
                    size_t words, uint64_t *restrict packed, size_t first)
{
    packed += first / 64;
    size_t used = first % 64;
    if (!passing) {
        pack_all(bits, words, packed, used);
        return;
    }
    uint64_t pending = 0;
    for (size_t i = 0; i < words; i++) {
        uint64_t mask = passing[i], word = extract(bits[i], mask);
        size_t end = used + (size_t)count_bits(mask);
        pending |= word << used;
        if (end >= 64) {
            *packed++ |= pending;
            pending = shifted(word, 0, used);
        }
        used = end % 64;
    }
    *packed |= pending;
}

static void pack_plain(const uint64_t *bits, const uint64_t *passing, size_t words, uint64_t *packed, size_t first)
{
    pack_by(extract_plain, bits, passing, words, packed, first);
}

INLINE size_t count_plain(const uint64_t *some, const uint64_t *others, size_t words)
{
    size_t count = 0;
    for (size_t i = 0; i < words; i++)
        count += (size_t)count_bits(some[i] | others[i]);
    return count;
}

/* The bits of the LANES notes from this one on. */
INLINE uint16_t lanes_at(const uint64_t *bits, size_t note)
{
    uint16_t lanes;
    memcpy(&lanes, (const char *)bits + note / 8, sizeof lanes);
    return lanes;
}

static const uint16_t lane_bits[LANES] = {
    0x1, 0x2, 0x4, 0x8, 0x10, 0x20, 0x40, 0x80, 0x100, 0x200, 0x400, 0x800, 0x1000, 0x2000, 0x4000, 0x8000,
};

INLINE int16_t if_in(uint16_t lanes, size_t lane, int16_t level)
{
    return (int16_t)(-((uint16_t)(lanes & lane_bits[lane]) == lane_bits[lane]) & level);
}

INLINE void add_plain(int16_t *restrict levels, size_t words, const struct addends *addends)
{
    const struct addends a = *addends;
    for (size_t note = 0; note < 64 * words; note += LANES, levels += LANES) {
        uint16_t x = lanes_at(a.bits[0], note), y = lanes_at(a.bits[1], note), z = lanes_at(a.bits[2], note);
        for (size_t i = 0; i < LANES; i++)
            levels[i] += if_in(x, i, a.levels[0]) + if_in(y, i, a.levels[1]) + if_in(z, i, a.levels[2]);
    }
}

INLINE void raise_plain(int16_t *restrict levels, size_t words, const uint64_t *bits, uint16_t share)
{
    for (size_t note = 0; note < 64 * words; note += LANES, levels += LANES) {
        uint16_t lanes = lanes_at(bits, note);
        for (size_t i = 0; i < LANES; i++)
            levels[i] += if_in(lanes, i, -1) & (((uint32_t)(uint16_t)levels[i] * share >> SHARE_BITS) + 1);
    }
}

INLINE void find_peaks_plain(const int16_t *levels, size_t blocks, int16_t *peaks)
{
    for (size_t block = 0; block < blocks; block++, levels += BLOCK_NOTES) {
        int16_t peak = 0;
#pragma GCC unroll 16
        for (size_t i = 0; i < BLOCK_NOTES; i++)
            peak = levels[i] > peak ? levels[i] : peak;
        peaks[block] = peak;
    }
}

static void rate_plain(const int16_t *restrict levels, size_t words, const uint64_t *bits, unsigned shift,
                       uint8_t *restrict ratings)
{
    for (size_t note = 0; note < 64 * words; note += LANES, levels += LANES, ratings += LANES) {
        uint16_t lanes = lanes_at(bits, note);
        for (size_t i = 0; i < LANES; i++)
            ratings[i] = (uint8_t)if_in(lanes, i, (int16_t)rating_of(levels[i], shift));
    }
}

/* One multiplication gathers eight results. */
static uint64_t find_reaching_plain(const uint8_t *ratings, uint8_t rating)
{
    uint8_t reaches[64];
    for (size_t note = 0; note < 64; note++)
        reaches[note] = ratings[note] >= rating;
    uint64_t bits = 0, eight;
    for (size_t note = 0; note < 64; note += 8) {
        memcpy(&eight, reaches + note, sizeof eight);
        bits |= eight * 0x0102040810204080 >> 56 << note;
    }
    return bits;
}

#ifdef __x86_64__
#include <immintrin.h>

#define WITH_AVX512 __attribute__((target("avx512bw")))

WITH_AVX2 static inline uint64_t extract_bmi2(uint64_t bits, uint64_t mask)
{
    return _pext_u64(bits, mask);
}

WITH_AVX2 static void pack_avx2(const uint64_t *bits, const uint64_t *passing, size_t words, uint64_t *packed,
                                size_t first)
{
    if (__builtin_cpu_is("amdfam17h")) /* up to Zen 2, pext takes hundreds of cycles */
        pack_plain(bits, passing, words, packed, first);
    else
        pack_by(extract_bmi2, bits, passing, words, packed, first);
}

WITH_AVX2 static size_t count_avx2(const uint64_t *some, const uint64_t *others, size_t words)
{
    return count_plain(some, others, words);
}

/* All ones for each of the LANES notes that the bitmap has. */
WITH_AVX2 static inline __m256i mask_16(const uint64_t *bits, size_t note)
{
    __m256i own = _mm256_loadu_si256((const void *)lane_bits), lanes = _mm256_set1_epi16((int16_t)lanes_at(bits, note));
    return _mm256_cmpeq_epi16(lanes & own, own);
}

WITH_AVX2 static inline __m256i add_16(__m256i sums, const uint64_t *bits, size_t note, int16_t level)
{
    return _mm256_add_epi16(sums, mask_16(bits, note) & _mm256_set1_epi16(level));
}

WITH_AVX2 static void add_avx2(int16_t *levels, size_t words, const struct addends *addends)
{
    const struct addends a = *addends;
    for (size_t note = 0; note < 64 * words; note += LANES, levels += LANES) {
        __m256i sums = add_16(_mm256_loadu_si256((const void *)levels), a.bits[0], note, a.levels[0]);
        sums = add_16(sums, a.bits[1], note, a.levels[1]);
        _mm256_storeu_si256((void *)levels, add_16(sums, a.bits[2], note, a.levels[2]));
    }
}

WITH_AVX2 static void raise_avx2(int16_t *levels, size_t words, const uint64_t *bits, uint16_t share)
{
    raise_plain(levels, words, bits, share);
}

WITH_AVX2 static void find_peaks_avx2(const int16_t *levels, size_t blocks, int16_t *peaks)
{
    find_peaks_plain(levels, blocks, peaks);
}

WITH_AVX2 static inline __m256i rate_16(const int16_t *levels, const uint64_t *bits, size_t note, unsigned shift)
{
    __m256i coarse = _mm256_srli_epi16(_mm256_loadu_si256((const void *)(levels + note)), (int)shift);
    return _mm256_add_epi16(coarse, _mm256_set1_epi16(1)) & mask_16(bits, note);
}

WITH_AVX2 static void rate_avx2(const int16_t *levels, size_t words, const uint64_t *bits, unsigned shift,
                                uint8_t *ratings)
{
    for (size_t note = 0; note < 64 * words; note += 2 * LANES) {
        __m256i mixed =
            _mm256_packus_epi16(rate_16(levels, bits, note, shift), rate_16(levels, bits, note + LANES, shift));
        _mm256_storeu_si256((void *)(ratings + note), _mm256_permute4x64_epi64(mixed, _MM_SHUFFLE(3, 1, 2, 0)));
    }
}

WITH_AVX2 static inline uint64_t find_reaching_32(const uint8_t *ratings, uint8_t rating)
{
    __m256i least = _mm256_set1_epi8((char)rating), found = _mm256_loadu_si256((const void *)ratings);
    return (uint32_t)_mm256_movemask_epi8(_mm256_cmpeq_epi8(_mm256_min_epu8(found, least), least));
}

WITH_AVX2 static uint64_t find_reaching_avx2(const uint8_t *ratings, uint8_t rating)
{
    return find_reaching_32(ratings, rating) | find_reaching_32(ratings + 32, rating) << 32;
}

static bool has_avx512(void)
{
    return has_avx2() && __builtin_cpu_supports("avx512bw");
}

WITH_AVX512 static inline __m512i add_32(__m512i sums, const uint64_t *bits, size_t half, int16_t level)
{
    __mmask32 mask;
    memcpy(&mask, (const char *)bits + half * sizeof mask, sizeof mask);
    return _mm512_mask_add_epi16(sums, mask, sums, _mm512_set1_epi16(level));
}

WITH_AVX512 static void add_avx512(int16_t *levels, size_t words, const struct addends *addends)
{
    const struct addends a = *addends;
    for (size_t half = 0; half < 2 * words; half++, levels += 32) {
        __m512i sums = add_32(_mm512_loadu_si512(levels), a.bits[0], half, a.levels[0]);
        sums = add_32(sums, a.bits[1], half, a.levels[1]);
        _mm512_storeu_si512(levels, add_32(sums, a.bits[2], half, a.levels[2]));
    }
}
#endif

const struct text_kernel text_kernels[] = {
#ifdef __x86_64__
    { "avx512", has_avx512, pack_avx2, count_avx2, add_avx512, raise_avx2, find_peaks_avx2, rate_avx2,
      find_reaching_avx2 },
    { "avx2", has_avx2, pack_avx2, count_avx2, add_avx2, raise_avx2, find_peaks_avx2, rate_avx2, find_reaching_avx2 },
#endif
    { "plain", always, pack_plain, count_plain, add_plain, raise_plain, find_peaks_plain, rate_plain,
      find_reaching_plain },
};
const size_t text_kernel_count = sizeof text_kernels / sizeof *text_kernels;

const struct text_kernel *text_kernel_best(void)
{
    const struct text_kernel *kernel = text_kernels;
    while (!kernel->is_supported())
        kernel++;
    return kernel;
}
