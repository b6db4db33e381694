/* test_text_kernels.c - each kernel that this processor has gives what a loop over single notes gives */
#include <string.h>

#include "server/index/segment/bits.h"
#include "server/search/text_kernels.h"
#include "tests/unit/server/search/support.h"
#include "tests/unit/support/skip.h"

#define WORDS 22
#define NOTES (64 * WORDS)
#define ROUNDS 200

/* With empty, sparse, nearly full and full words. */
static void random_bitmap(uint64_t *seed, uint64_t bits[WORDS])
{
    for (size_t i = 0; i < WORDS; i++) {
        bits[i] = UINT64_MAX;
        for (size_t halvings = random_below(seed, 7); halvings; halvings--)
            bits[i] &= random_bits(seed);
        bits[i] = random_below(seed, 2) ? bits[i] : ~bits[i];
    }
}

static void check_bitmaps(const struct text_kernel *kernel, uint64_t seed)
{
    uint64_t bits[WORDS], passing[WORDS], packed[WORDS + 4] = { 1, 2, 3 }, expected[WORDS + 4] = { 1, 2, 3 };
    random_bitmap(&seed, bits);
    random_bitmap(&seed, passing);
    bool has_filter = random_below(&seed, 2);
    size_t first = random_below(&seed, 4) ? random_below(&seed, 128) : 0, words = 1 + random_below(&seed, WORDS);
    size_t count = 0;
    for (size_t note = 0, to = first; note < 64 * words; note++) {
        bool passes = !has_filter || bits_has(passing, note);
        if (passes && bits_has(bits, note))
            bits_add(expected, to);
        to += passes;
        count += bits_has(bits, note) || bits_has(passing, note);
    }
    kernel->pack(bits, has_filter ? passing : NULL, words, packed, first);
    ck_assert_mem_eq(packed, expected, sizeof packed);
    ck_assert_uint_eq(kernel->count(bits, passing, words), count);
}

static void check_levels(const struct text_kernel *kernel, uint64_t seed)
{
    uint64_t bits[ADDENDS][WORDS], raised[WORDS];
    struct addends addends;
    for (size_t i = 0; i < ADDENDS; i++) {
        random_bitmap(&seed, bits[i]);
        addends.bits[i] = bits[i];
        addends.levels[i] = (int16_t)random_below(&seed, 4096);
    }
    random_bitmap(&seed, raised);
    uint16_t share = (uint16_t)random_bits(&seed);
    struct {
        int16_t levels[NOTES], peaks[NOTES / BLOCK_NOTES];
    } got, expected = { 0 };
    for (size_t note = 0; note < NOTES; note++) {
        int level = got.levels[note] = (int16_t)random_below(&seed, 4096);
        for (size_t i = 0; i < ADDENDS; i++)
            level += bits_has(bits[i], note) ? addends.levels[i] : 0;
        level += bits_has(raised, note) ? (level * share >> SHARE_BITS) + 1 : 0;
        expected.levels[note] = (int16_t)level;
        if (level > expected.peaks[note / BLOCK_NOTES])
            expected.peaks[note / BLOCK_NOTES] = (int16_t)level;
    }
    kernel->add(got.levels, WORDS, &addends);
    kernel->raise(got.levels, WORDS, raised, share);
    kernel->find_peaks(got.levels, NOTES / BLOCK_NOTES, got.peaks);
    ck_assert_mem_eq(&got, &expected, sizeof got);
}

static void check_rating(const struct text_kernel *kernel, uint64_t seed)
{
    uint64_t bits[WORDS];
    random_bitmap(&seed, bits);
    unsigned shift = (unsigned)random_below(&seed, 9);
    int16_t levels[NOTES];
    uint8_t ratings[NOTES], expected[NOTES];
    for (size_t note = 0; note < NOTES; note++) {
        levels[note] = (int16_t)(random_below(&seed, UINT8_MAX << shift) & INT16_MAX);
        expected[note] = bits_has(bits, note) ? (uint8_t)(levels[note] / (1 << shift) + 1) : 0;
    }
    kernel->rate(levels, WORDS, bits, shift, ratings);
    ck_assert_mem_eq(ratings, expected, sizeof ratings);
}

static void check_finding(const struct text_kernel *kernel, uint64_t seed)
{
    static const uint8_t edges[] = { 0, 1, 2, INT8_MAX, INT8_MAX + 1, UINT8_MAX - 1, UINT8_MAX };
    uint8_t ratings[64], rating = edges[random_below(&seed, sizeof edges)];
    uint64_t expected = 0;
    for (size_t note = 0; note < 64; note++) {
        ratings[note] = edges[random_below(&seed, sizeof edges)];
        expected |= (uint64_t)(ratings[note] >= rating) << note;
    }
    ck_assert_uint_eq(kernel->find_reaching(ratings, rating), expected);
}

START_TEST(a_kernel_agrees_with_loops_over_single_notes)
{
    if (skip_part_if(!text_kernels[_i].is_supported(), "this CPU lacks the instructions of a kernel"))
        return;
    for (uint64_t seed = 0; seed < ROUNDS; seed++) {
        check_bitmaps(&text_kernels[_i], seed);
        check_levels(&text_kernels[_i], seed);
        check_rating(&text_kernels[_i], seed);
        check_finding(&text_kernels[_i], seed);
    }
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("text_kernels");
    tcase_add_loop_test(tests, a_kernel_agrees_with_loops_over_single_notes, 0, (int)text_kernel_count);
    return run_tests("text_kernels", tests);
}
