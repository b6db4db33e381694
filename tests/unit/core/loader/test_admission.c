/* test_admission.c - what errors tell of whom a deployment's nodes let in */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/admission.h"

#define SPEC(operators, public_ip) \
    "\"spec\": {\"nodes\": [{\"public_ip\": " public_ip "}], \"operators\": {" operators "}}"
#define CHOICES(blocks) "\"choices\": {\"operators\": [" blocks "]}"
#define HOME "\"198.51.100.7/32\""

static struct admission learnt(const char *record, bool is_new)
{
    struct admission admission = { .is_new = is_new };
    json_object *document = json_tokener_parse(record);
    ck_assert_ptr_nonnull(document);
    admission_learn(&admission, document);
    json_object_put(document);
    return admission;
}

/* What becomes of the error of one request to a node. New string. */
static char *explained(struct admission *admission, struct memories_http_response response)
{
    const struct memories_http_request request = { .size = sizeof request, .identity = "deployment" };
    const struct memories_http_request *requests[] = { &request };
    response.error = strdup("no connection");
    admission_explain(admission, requests, &response, 1);
    return (char *)(uintptr_t)response.error;
}

static const struct memories_http_response silence = { .error_code = MEMORIES_TIMEOUT };

static const struct {
    const char *record, *error;
} records[] = {
    { "{\"id\": \"one\", " SPEC("", "true") ", " CHOICES(HOME) "}",
      "no connection; the firewall allows access from 198.51.100.7/32 only (run `memories update one` to allow access "
      "from this machine)" },
    { "{\"id\": \"one\", " SPEC("\"source_ranges\": [" HOME "]", "true") ", " CHOICES(HOME) "}",
      "no connection; the firewall allows access from 198.51.100.7/32 only (add this machine's IP address to "
      "`network.operators`)" },
    { "{\"id\": \"one\", " SPEC("", "false") ", " CHOICES("\"10.0.0.0/8\", \"172.16.0.0/12\"") "}",
      "no connection; the firewall allows access from 10.0.0.0/8, 172.16.0.0/12 only" },
    { "{\"id\": \"one\", " SPEC("", "true") ", " CHOICES("\"0.0.0.0/0\"") "}", "no connection" },
    { "{\"id\": \"one\", " SPEC("", "true") ", \"choices\": {}}", "no connection" },
};

START_TEST(advice_is_what_lets_this_machine_in)
{
    unsetenv("MEMORIES_ADDRESS_URL"); /* an empty one changes the advice; nothing is asked here */
    struct admission admission = learnt(records[_i].record, false);
    char *error = explained(&admission, silence);
    ck_assert_str_eq(error, records[_i].error);
    ck_assert_ptr_null(admission_reason(&admission));
    free(error);
    admission_clear(&admission);
}
END_TEST

START_TEST(an_update_lets_in_nobody_whose_address_is_not_asked_for)
{
    setenv("MEMORIES_ADDRESS_URL", "", 1);
    struct admission admission = learnt(records[0].record, false);
    char *error = explained(&admission, silence);
    ck_assert_str_eq(error, records[1].error);
    free(error);
    admission_clear(&admission);
}
END_TEST

START_TEST(who_took_a_request_is_reached)
{
    static const struct memories_http_response answers[] = {
        { .error_code = MEMORIES_TIMEOUT, .sent = 1 },
        { .error_code = MEMORIES_TRANSIENT },
        { .status = 503 },
    };
    for (size_t i = 0; i < ARRAY_COUNT(answers); i++) {
        struct admission admission = learnt(records[0].record, false);
        char *error = explained(&admission, answers[i]);
        ck_assert_str_eq(error, "no connection");
        free(error);
        /* One that is silent later has a trouble of its own. */
        error = explained(&admission, silence);
        ck_assert_str_eq(error, "no connection");
        free(error);
        admission_clear(&admission);
    }
}
END_TEST

START_TEST(a_first_deployment_tells_at_its_end)
{
    struct admission admission = learnt(records[0].record, true);
    ck_assert_ptr_null(admission_reason(&admission)); /* nobody was asked */
    char *error = explained(&admission, silence);
    ck_assert_str_eq(error, "no connection");
    free(error);
    char *reason = admission_reason(&admission);
    ck_assert_str_eq(reason, "no node has responded to this machine; the firewall allows access from 198.51.100.7/32 "
                             "only (add this machine's IP address to `network.operators`)");
    free(reason);
    free(explained(&admission, (struct memories_http_response){ .status = 200 }));
    ck_assert_ptr_null(admission_reason(&admission));
    admission_clear(&admission);
}
END_TEST

START_TEST(a_silent_health_check_is_explained_at_the_end_of_its_step)
{
    struct admission admission = learnt(records[1].record, false);
    const struct memories_http_request check = { .size = sizeof check };
    const struct memories_http_request *requests[] = { &check };
    struct memories_http_response response = silence;
    admission_explain(&admission, requests, &response, 1);

    char *reason = admission_reason(&admission);
    ck_assert_str_eq(reason, "the firewall allows access to non-public ports from 198.51.100.7/32 only "
                             "(add this machine's IP address to `network.operators`)");
    free(reason);

    admission_begin_step(&admission);
    response = (struct memories_http_response){ .status = 503 };
    admission_explain(&admission, requests, &response, 1);
    ck_assert_ptr_null(admission_reason(&admission));
    admission_clear(&admission);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("admission");
    TCase *tests = tcase_create("admission");
    tcase_add_loop_test(tests, advice_is_what_lets_this_machine_in, 0, (int)ARRAY_COUNT(records));
    tcase_add_test(tests, an_update_lets_in_nobody_whose_address_is_not_asked_for);
    tcase_add_test(tests, who_took_a_request_is_reached);
    tcase_add_test(tests, a_first_deployment_tells_at_its_end);
    tcase_add_test(tests, a_silent_health_check_is_explained_at_the_end_of_its_step);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
