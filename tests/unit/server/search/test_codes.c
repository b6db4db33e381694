/* test_codes.c - the true cosine lies within the error of what codes estimate, and near what signs do */
#include <float.h>

#include "common/base/cleanup.h"
#include "server/index/vectors/signs.h"
#include "server/notes/note.h"
#include "tests/unit/server/search/support.h"
#include "tests/unit/support/valgrind.h"

static const size_t lengths[] = { 1, 2, 3, 63, 64, 65, 384, 1000, NOTE_DIMENSIONS_MAX };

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
    for (int round = 0; round < SAMPLE_SIZE(200); round++) {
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

struct owned_vector {
    float numbers[NOTE_DIMENSIONS_MAX];
    int8_t codes[NOTE_DIMENSIONS_MAX];
    struct coding coding;
};

/* All have a direction in common, and only eight numbers that differ: signs say little without the rotation. */
static struct coded_vector invent(uint64_t *seed, size_t dimensions, struct owned_vector *vector)
{
    for (size_t i = 0; i < dimensions; i++)
        vector->numbers[i] = i < 2;
    for (int i = 0; i < 8; i++)
        vector->numbers[random_below(seed, dimensions)] = random_float(seed);
    vector->coding = codes_make(vector->numbers, dimensions, vector->codes);
    return (struct coded_vector){ vector->codes, &vector->coding };
}

START_TEST(signs_err_as_much_as_they_say)
{
    static struct owned_vector note, centre, query;
    const int rounds = 300;
    uint64_t seed = 4;
    size_t dimensions = lengths[_i];
    AUTO_FREE struct sign_block *block = malloc(sign_block_bytes(dimensions));
    double sum = 0, squares = 0;
    for (int round = 0; round < rounds; round++) {
        struct coded_vector coded = invent(&seed, dimensions, &note);
        signs_make(&coded, 1, invent(&seed, dimensions, &centre), dimensions, block);
        struct sign_query signs;
        sign_query_init(&signs, invent(&seed, dimensions, &query), dimensions);
        float centre_cosine = (float)true_cosine(centre.numbers, query.numbers, dimensions);
        float estimates[LOOKUP_LANES], raised[LOOKUP_LANES];
        signs_estimate(&signs, block, block, centre_cosine, 0, estimates);
        signs_estimate(&signs, block, block, centre_cosine, 1, raised);
        double deviations =
            (*estimates - true_cosine(note.numbers, query.numbers, dimensions)) / (*raised - *estimates);
        sum += deviations;
        squares += deviations * deviations;
    }
    ck_assert_double_eq_tol(sum / rounds, 0, 0.3);
    ck_assert_double_eq_tol(sqrt(squares / rounds), 1, 0.2);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("codes");
    tcase_add_loop_test(tests, the_true_cosine_is_within_the_error, 0, ARRAY_COUNT(lengths));
    tcase_add_test(tests, the_error_is_small_enough_to_be_of_use);
    tcase_add_loop_test(tests, signs_err_as_much_as_they_say, 3, ARRAY_COUNT(lengths));
    return run_tests("codes", tests);
}
