/* support.h - seeded random numbers, and the main function of the search's tests */
#ifndef TESTS_UNIT_SERVER_SEARCH_SUPPORT_H
#define TESTS_UNIT_SERVER_SEARCH_SUPPORT_H

#include <check.h>
#include <math.h>
#include <stdint.h>
#include <stdlib.h>

#define PATIENCE_S 600

/* SplitMix64. */
static inline uint64_t random_bits(uint64_t *seed)
{
    uint64_t bits = *seed += 0x9E3779B97F4A7C15;
    bits = (bits ^ bits >> 30) * 0xBF58476D1CE4E5B9;
    bits = (bits ^ bits >> 27) * 0x94D049BB133111EB;
    return bits ^ bits >> 31;
}

static inline size_t random_below(uint64_t *seed, size_t limit)
{
    return (size_t)(random_bits(seed) % limit);
}

/* Between -1 and 1, and never 0. */
static inline float random_float(uint64_t *seed)
{
    return ((float)random_below(seed, 1 << 20) + 0.5f) / (1 << 19) - 1;
}

static inline double true_cosine(const float *a, const float *b, size_t dimensions)
{
    double product = 0, a_length = 0, b_length = 0;
    for (size_t i = 0; i < dimensions; i++) {
        product += (double)a[i] * b[i];
        a_length += (double)a[i] * a[i];
        b_length += (double)b[i] * b[i];
    }
    return product / sqrt(a_length) / sqrt(b_length);
}

static inline int run_tests(const char *name, TCase *tests)
{
    Suite *suite = suite_create(name);
    tcase_set_timeout(tests, PATIENCE_S);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}

#endif
