/* test_codes.c - each kernel gives the true product, and the true cosine lies within the estimate's error */
#include <float.h>
#include <stdio.h>

#include "common/base/cleanup.h"
#include "server/index/codes.h"
#include "server/notes/note.h"
#include "tests/unit/server/search/support.h"

#define ROWS 24

static const size_t lengths[] = { 1, 2, 3, 63, 64, 65, 384, 1000, NOTE_DIMENSIONS_MAX };

/* The first two kinds are those with which a sum would overflow first. */
static int8_t *new_codes(uint64_t *seed, size_t bytes, size_t kind)
{
    int8_t *codes = malloc(bytes);
    for (size_t i = 0; i < bytes; i++)
        codes[i] = (int8_t)(kind == 0 ? CODE_MAX : kind == 1 ? -CODE_MAX : (int)random_below(seed, 255) - CODE_MAX);
    return codes;
}

static void check_kernel(const struct kernel *kernel, size_t bytes, uint64_t *seed)
{
    int8_t *rows[ROWS];
    for (size_t row = 0; row < ROWS; row++)
        rows[row] = new_codes(seed, bytes, row);
    for (size_t kind = 0; kind < 4; kind++) {
        AUTO_FREE int8_t *query = new_codes(seed, bytes, kind);
        int32_t products[ROWS];
        kernel->multiply(query, (const int8_t *const *)rows, ROWS, bytes, products);
        for (size_t row = 0; row < ROWS; row++) {
            int64_t expected = 0;
            for (size_t i = 0; i < bytes; i++)
                expected += query[i] * rows[row][i];
            ck_assert_msg(products[row] == expected, "%s is wrong at %zu bytes", kernel->name, bytes);
        }
    }
    for (size_t row = 0; row < ROWS; row++)
        free(rows[row]);
}

START_TEST(a_kernel_gives_the_true_products)
{
    if (!kernels[_i].is_supported()) {
        printf("skipped: this processor has no %s\n", kernels[_i].name);
        return;
    }
    uint64_t seed = 1;
    for (size_t i = 0; i < ARRAY_COUNT(lengths); i++)
        check_kernel(&kernels[_i], codes_bytes(lengths[i]), &seed);
}
END_TEST

static void fill(uint64_t *seed, float *vector, size_t dimensions)
{
    static const float sizes[] = { 1, 1, FLT_MAX, 1e-38f };
    float size = sizes[random_below(seed, ARRAY_COUNT(sizes))];
    size_t shape = random_below(seed, 4);
    for (size_t i = 0; i < dimensions; i++) {
        float value = random_float(seed);
        if (shape == 1) /* what rounding loses most of */
            value = i ? copysignf(0.499f / CODE_MAX, value) : 1;
        else if (shape == 2) /* what it loses nothing of */
            value = copysignf(1, value);
        vector[i] = value * size;
    }
}

START_TEST(the_true_cosine_is_within_the_error)
{
    static float note[NOTE_DIMENSIONS_MAX], query[NOTE_DIMENSIONS_MAX];
    static int8_t note_codes[NOTE_DIMENSIONS_MAX], query_codes[NOTE_DIMENSIONS_MAX];
    uint64_t seed = 2;
    size_t dimensions = lengths[_i];
    for (int round = 0; round < 200; round++) {
        fill(&seed, note, dimensions);
        fill(&seed, query, dimensions);
        /* Along what the note's codes lose, the bound is reached. */
        for (size_t i = 0; round % 2 && dimensions > 1 && i < dimensions; i++)
            query[i] = i ? copysignf(1, note[i]) : 0;
        struct coding of_note = codes_make(note, dimensions, note_codes);
        struct coding of_query = codes_make(query, dimensions, query_codes);
        int32_t product;
        kernel_best()->multiply(query_codes, (const int8_t *[]){ note_codes }, 1, codes_bytes(dimensions), &product);

        struct estimate estimate = codes_estimate(of_note, of_query, product);
        double cosine = true_cosine(note, query, dimensions);
        ck_assert_double_le(fabs(estimate.cosine - cosine), estimate.error);
        ck_assert_double_eq_tol(exact_cosine(note, query, dimensions), cosine, 1e-12);
    }
}
END_TEST

START_TEST(the_error_is_small_enough_to_be_of_use)
{
    float vector[384];
    int8_t codes[384];
    uint64_t seed = 3;
    for (size_t i = 0; i < ARRAY_COUNT(vector); i++)
        vector[i] = random_float(&seed);
    struct coding coding = codes_make(vector, ARRAY_COUNT(vector), codes);
    ck_assert_float_lt(codes_estimate(coding, coding, 0).error, 0.01f);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("codes");
    tcase_add_loop_test(tests, a_kernel_gives_the_true_products, 0, (int)kernel_count);
    tcase_add_loop_test(tests, the_true_cosine_is_within_the_error, 0, ARRAY_COUNT(lengths));
    tcase_add_test(tests, the_error_is_small_enough_to_be_of_use);
    return run_tests("codes", tests);
}
