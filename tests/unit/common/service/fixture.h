/* fixture.h - what the tests of the services' parsers share: seeded random numbers, and the running of a suite */
#ifndef TESTS_UNIT_COMMON_SERVICE_FIXTURE_H
#define TESTS_UNIT_COMMON_SERVICE_FIXTURE_H

#include <check.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/support/problem.h"

#define TEST_TIMEOUT_S 120

/* Check writes a record for each assertion that holds, which is too slow for those of a property test. */
#define REQUIRE(condition, ...)        \
    do {                               \
        if (!(condition))              \
            ck_abort_msg(__VA_ARGS__); \
    } while (0)

/* xorshift64; each test begins with the same seed. */
static inline uint64_t random_bits(void)
{
    static uint64_t state = 88172645463325252;
    state ^= state << 13;
    state ^= state >> 7;
    return state ^= state << 17;
}

static inline int random_between(int least, int most)
{
    return least + (int)(random_bits() % (uint64_t)(most - least + 1));
}

/* Tables of cases write ' for ". The result lasts until the next call. */
static inline const char *quoted(const char *text)
{
    static char copy[2000];
    ck_assert_uint_lt(strlen(text), sizeof copy);
    for (size_t i = 0; i <= strlen(text); i++)
        copy[i] = text[i] == '\'' ? '"' : text[i];
    return copy;
}

struct refusal {
    const char *input, *where, *words;
};

static inline void assert_refused(int status, const struct problem *problem, const struct refusal *refusal)
{
    ck_assert_msg(status == 400, "%s gives %d", refusal->input, status);
    ck_assert_msg(strstr(problem->message, refusal->words), "%s: %s", refusal->input, problem->message);
    ck_assert_str_eq(problem->where, refusal->where);
}

static inline int run_tests(TCase *tests)
{
    Suite *suite = suite_create("server");
    tcase_set_timeout(tests, TEST_TIMEOUT_S);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}

#endif
