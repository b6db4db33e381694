/* test_lego.c - what lego's output tells of a failed order, and the steps that version 5 needs */
#include <check.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/service/program/daemon.h"
#include "node/acme/renewer.h"

#define AT "2027/01/15 08:00:00 "
#define ERROR(status, type) "acme: error: " status " :: urn:ietf:params:acme:error:" type " :: "
#define BEGUN AT "[INFO] [a.test] acme: Obtaining bundled SAN certificate given a CSR\n"
#define SOLVING BEGUN AT "[INFO] [a.test] acme: Trying to solve HTTP-01\n"
#define VALIDATED SOLVING AT "[INFO] [a.test] acme: Validations succeeded; requesting certificates\n"
#define RETRY AT "[INFO] retry due to: " ERROR("400", "badNonce") "stale\n"
#define FAILED AT "Could not obtain certificates:\n\t"
#define CAA ERROR("403", "caa") "While processing CAA for www.a.test: CAA record for a.test prevents issuance\n"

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
    { AT "Server requires External Account Binding.\n", OUTCOME_UNSENT, CAUSE_AUTHORITY, "not supported" },
    { BEGUN FAILED ERROR("400", "rejectedIdentifier") "no\n", OUTCOME_REFUSED, CAUSE_AUTHORITY, "that you own" },
    { VALIDATED FAILED ERROR("500", "serverInternal") "oh\n", OUTCOME_UNKNOWN, CAUSE_AUTHORITY, "is unavailable" },
    { VALIDATED RETRY, OUTCOME_UNKNOWN, CAUSE_AUTHORITY, "stale" },
    { VALIDATED AT "Unable to save: no space\n", OUTCOME_UNKNOWN, CAUSE_AUTHORITY, "says: Unable to save: no space" },
    { "time=x level=INFO msg=\"Obtaining SAN\"\ntime=x level=ERROR msg=Error error=\"" ERROR("400",
                                                                                             "dns") "NXDOMAIN\"\n",
      OUTCOME_REFUSED, CAUSE_DNS, "NXDOMAIN" },
};

START_TEST(a_failure_is_understood)
{
    struct diagnosis diagnosis;
    ck_assert_int_eq(lego_judge_failure(failures[_i].output, &diagnosis), failures[_i].outcome);
    ck_assert_int_eq(diagnosis.cause, failures[_i].cause);
    ck_assert_msg(strstr(diagnosis.text, failures[_i].words), "%s", diagnosis.text);
}
END_TEST

START_TEST(a_refusal_is_about_the_names_that_it_lists)
{
    static const char *const outputs[] = {
        SOLVING FAILED
        "error: one or more domains had a problem:\n[www.a.test] " ERROR("403", "unauthorized") "https://a.test/x\n",
        BEGUN FAILED ERROR("400", "rejectedIdentifier") "Cannot issue for \"www.a.test\": forbidden\n",
        "level=ERROR msg=Error error=\"a problem: [www.a.test: invalid] [a.test.example: invalid]\"\n",
        VALIDATED FAILED "error: one or more domains had a problem:\n[a.test] " CAA "[www.a.test] " CAA,
        VALIDATED FAILED "error: one or more domains had a problem:\na.test: " CAA "www.a.test: " CAA,
    };
    for (size_t i = 0; i < ARRAY_COUNT(outputs); i++)
        ck_assert(lego_blames(outputs[i], "www.a.test") && !lego_blames(outputs[i], "a.test"));
    ck_assert(!lego_blames(BEGUN FAILED ERROR("429", "rateLimited") "50 already issued for \"a.test\"\n", "a.test"));
}
END_TEST

/* The key that its authority knows lies beside it. */
static const char stand_in_for_5[] =
    "#!/bin/sh -e\n"
    "case \"$1 $2\" in\n"
    "'--version ') echo lego version dev ;;\n"
    "'run --help') echo --http.webroot ;;\n"
    "'accounts register') mkdir \"$4\" ;;\n"
    "'accounts keyrollover') read -r answer; rmdir \"$4\"; cp \"${10}\" \"$0.key\" ;;\n"
    "'run --path') cd \"$3/accounts/ca.test_444/a@a.test\"; test -s account.json\n"
    "    cmp a@a.test.key \"$0.key\" || { echo urn:ietf:params:acme:error:accountDoesNotExist; exit 1; }\n"
    "    mkdir \"$3/certificates\"; cd \"$3/certificates\"; echo issuer >a.issuer.crt; echo chain >a.crt ;;\n"
    "esac\n";

START_TEST(version_5_gets_an_account_with_our_key)
{
    const struct acme_settings settings = { .directory = "https://ca.test:444/dir",
                                            .email = "a@a.test",
                                            .account_key = "key" };
    const struct wanted_certificate wanted = { .names = { (const char *[]){ "a.test" }, 1 }, .request = "request" };
    const atomic_int cancel = 0;
    struct scratch scratch = { 0 };
    struct diagnosis diagnosis;
    struct lego lego;
    ck_assert_int_eq(scratch_ensure(&scratch, &(struct problem){ 0 }), 0);
    AUTO_FREE char *program = text_format("%s/lego", scratch.path), *chain = NULL;
    ck_assert_int_eq(fs_replace(program, stand_in_for_5, strlen(stand_in_for_5), 0700, 0, NULL), 0);
    setenv("PATH", scratch.path, true);
    ck_assert(lego_find(&lego, &cancel, &diagnosis));
    ck_assert_int_eq(lego.major_version, 5);
    ck_assert_int_eq(lego_order(&lego, &settings, &wanted, &cancel, &chain, NULL, &diagnosis), OUTCOME_ISSUED);
    ck_assert_str_eq(chain, "chain\n");

    static const char stopped[] = "#!/bin/sh\necho '" SOLVING "'\nkill $$\n";
    bool is_refused = false;
    AUTO_FREE char *none = NULL;
    ck_assert_int_eq(fs_replace(program, stopped, strlen(stopped), 0700, 0, NULL), 0);
    lego_order(&lego, &settings, &wanted, &cancel, &none, &is_refused, &diagnosis);
    ck_assert(!is_refused);
    ck_assert_msg(strstr(diagnosis.text, "was stopped during the certificate order"), "%s", diagnosis.text);
    scratch_remove(&scratch);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("lego");
    TCase *tests = tcase_create("lego");
    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, a_failure_is_understood, 0, ARRAY_COUNT(failures));
    tcase_add_test(tests, a_refusal_is_about_the_names_that_it_lists);
    tcase_add_test(tests, version_5_gets_an_account_with_our_key);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
