/* test_lego.c - lego's output tells why an order has failed, and which limits it may have counted for */
#include <check.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "node/acme/lego.h"

#define AT "2027/01/15 08:00:00 "
#define ERROR(status, type) "acme: error: " status " :: urn:ietf:params:acme:error:" type " :: "
#define BEGUN AT "[INFO] [a.test] acme: Obtaining bundled SAN certificate given a CSR\n"
#define SOLVING BEGUN AT "[INFO] [a.test] acme: Trying to solve HTTP-01\n"
#define VALIDATED SOLVING AT "[INFO] [a.test] acme: Validations succeeded; requesting certificates\n"
#define RETRY AT "[INFO] retry due to: " ERROR("400", "badNonce") "stale\n"
#define FAILED AT "Could not obtain certificates:\n\t"

static const struct {
    const char *output;
    enum outcome outcome;
    enum cause cause;
    const char *words;
} failures[] = {
    { AT "Could not create client: get directory at 'x': refused\n", OUTCOME_UNSENT, CAUSE_AUTHORITY, "can't reach" },
    { AT "Could not create client: get directory at 'x': x509: unknown\n", OUTCOME_UNSENT, CAUSE_AUTHORITY,
      "acme.root" },
    { AT "Could not complete registration\n\t" ERROR("400", "invalidContact"), OUTCOME_UNSENT, CAUSE_AUTHORITY,
      "acme.email" },
    { BEGUN FAILED ERROR("503", "serverInternal") "a\033[2J\n\tb\n", OUTCOME_UNSENT, CAUSE_AUTHORITY, "a?[2J b" },
    { BEGUN FAILED ERROR("429", "rateLimited") "too many\n", OUTCOME_REFUSED, CAUSE_AUTHORITY, "rate limits" },
    { SOLVING RETRY FAILED ERROR("400", "connection") "timeout\n", OUTCOME_REFUSED, CAUSE_PORT,
      "connection :: timeout" },
    { VALIDATED FAILED ERROR("403", "caa") "no\n", OUTCOME_REFUSED, CAUSE_AUTHORITY, "CAA records" },
    { VALIDATED RETRY, OUTCOME_UNKNOWN, CAUSE_AUTHORITY, "stale" },
    { VALIDATED AT "Unable to save: no space\n", OUTCOME_UNKNOWN, CAUSE_AUTHORITY, "says: Unable to save: no space" },
    { "time=x level=INFO msg=\"Obtaining SAN\"\ntime=x level=ERROR msg=Error error=\"" ERROR("400",
                                                                                             "dns") "NXDOMAIN\"\n",
      OUTCOME_REFUSED, CAUSE_DNS, "NXDOMAIN" },
};

START_TEST(a_failure_is_understood)
{
    struct trouble trouble;
    ck_assert_int_eq(lego_judge_failure(failures[_i].output, &trouble), failures[_i].outcome);
    ck_assert_int_eq(trouble.cause, failures[_i].cause);
    ck_assert_msg(strstr(trouble.text, failures[_i].words), "%s", trouble.text);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("lego");
    TCase *tests = tcase_create("lego");
    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, a_failure_is_understood, 0, ARRAY_COUNT(failures));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
