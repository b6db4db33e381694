/* test_batch.c - many deletions on Google Cloud go in one request, and each gets its own answer */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/json.h"
#include "plugins/providers/gcp/api/client.h"
#include "plugins/providers/gcp/api/request.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

#define COUNT 10
#define SEED 20261223
#define PART(number, status, body)                                                                                  \
    "--batch_x\r\nContent-Type: application/http\r\nContent-ID: <response-part-" number ">\r\n\r\nHTTP/1.1 " status \
    "\r\nContent-Type: application/json; charset=UTF-8\r\n\r\n" body "\r\n"
#define DONE(number) PART(number, "200 OK", "{\"name\": \"operation-" number "\"}")
#define GONE(number) PART(number, "404 Not Found", "{\"error\": {\"code\": 404, \"message\": \"gone\"}}")
/* In another order than the requests, with one that is not there, and without an answer to the third. */
#define FIRST DONE("9") DONE("1") DONE("0") GONE("3")
#define ANSWER "\r\n" FIRST DONE("4") DONE("5") DONE("6") DONE("7") DONE("8") "--batch_x--\r\n"

static struct rest_request requests[COUNT];
static struct rest_reply replies[COUNT];

static void ask(const struct cloud_step *steps, size_t step_count, size_t count)
{
    for (size_t i = 0; i < count; i++)
        requests[i] =
            (struct rest_request){ .service = GCP_COMPUTE,
                                   .method = "DELETE",
                                   .path = plugin_format(call, "projects/p1/zones/z/instances/n%zu?requestId=r", i) };
    cloud_script(steps, step_count);
    ck_assert_int_eq(gcp_send(&provider.client, call, requests, count, replies), 0);
    cloud_script_done();
}

START_TEST(each_part_has_its_own_answer)
{
    static const struct cloud_step step = {
        "https://compute.googleapis.com/batch/compute/v1",
        "DELETE /compute/v1/projects/p1/zones/z/instances/n9?requestId=r HTTP/1.1\r\n",
        NULL,
        200,
        ANSWER,
        { 0 }
    };
    ask(&step, 1, COUNT);
    for (size_t i = 0; i < COUNT; i++) {
        if (i == 2 || i == 3)
            continue;
        char name[32];
        snprintf(name, sizeof name, "operation-%zu", i);
        ck_assert_int_eq(replies[i].error.code, 0);
        ck_assert_str_eq(json_get_string(replies[i].document, "name"), name);
    }
    ck_assert_int_eq(replies[2].error.code, MEMORIES_TRANSIENT);
    ck_assert_uint_eq(replies[2].error.effect, MEMORIES_EFFECT_UNKNOWN);
    cloud_has(replies[2].error.cause, "missing from the response");
    ck_assert_int_eq(replies[3].error.code, MEMORIES_NOT_FOUND);
    cloud_has(replies[3].error.message, "DELETE projects/p1/zones/z/instances/n3 was refused");
    rest_replies_clear(replies, COUNT);
}
END_TEST

START_TEST(a_refusal_of_the_whole_is_one_of_each)
{
    static const struct cloud_step step = {
        "https://compute.googleapis.com/batch/compute/v1", NULL, NULL, 403, "{\"error\": {\"code\": 403}}", { 0 }
    };
    ask(&step, 1, COUNT);
    for (size_t i = 0; i < COUNT; i++)
        ck_assert_int_eq(replies[i].error.code, MEMORIES_DENIED);
}
END_TEST

START_TEST(after_a_batch_that_is_not_understood_they_go_singly)
{
    const struct cloud_step steps[] = {
        { "https://compute.googleapis.com/batch/compute/v1", NULL, NULL, _i ? 404 : 200, "<html>", { 0 } },
        { "https://compute.googleapis.com/compute/v1/projects/p1/zones/z/instances/n0", NULL, NULL, 200, "{}", { 0 } },
        { "https://compute.googleapis.com/compute/v1/projects/p1/zones/z/instances/n1", NULL, NULL, 200, "{}", { 0 } },
    };
    ask(steps, 3, 2);
    ck_assert_int_eq(replies[0].error.code | replies[1].error.code, 0);
    rest_replies_clear(replies, 2);
}
END_TEST

START_TEST(one_goes_alone)
{
    static const struct cloud_step alone = {
        "https://compute.googleapis.com/compute/v1/projects/p1/zones/z/instances/n0", "DELETE", NULL, 200, "{}", { 0 }
    };
    ask(&alone, 1, 1);
    rest_replies_clear(replies, 1);
}
END_TEST

/* Every beginning of an answer, and answers with some bytes changed: a deletion is never taken for done that has no
 * whole answer of its own. */
START_TEST(damaged_answers_are_none)
{
    static char text[] = ANSWER;
    const size_t length = strlen(text);
    struct cloud_step step = { "https://compute.googleapis.com/batch", NULL, NULL, 200, text, { 0 } };
    for (size_t cut = strlen("\r\n" DONE("9") "--batch_x"); cut < length; cut += 7) {
        const char kept = text[cut];
        text[cut] = '\0';
        ask(&step, 1, COUNT);
        for (size_t i = 0; i < COUNT; i++) {
            char name[32];
            snprintf(name, sizeof name, "\"operation-%zu\"}\r\n", i);
            ck_assert(replies[i].error.code || strstr(text, name));
        }
        rest_replies_clear(replies, COUNT);
        text[cut] = kept;
    }
    srandom(SEED);
    for (size_t round = 0; round < 300; round++) {
        char kept[8];
        size_t intact = strlen("\r\n" DONE("9") "--batch_x"); /* without any answer the requests would go singly */
        size_t place = intact + (size_t)random() % (length - intact - sizeof kept);
        memcpy(kept, text + place, sizeof kept);
        for (size_t i = 0; i < sizeof kept; i++)
            text[place + i] = (char)(1 + random() % 255);
        ask(&step, 1, COUNT);
        rest_replies_clear(replies, COUNT);
        memcpy(text + place, kept, sizeof kept);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_batch");
    TCase *tests = tcase_create("batch");
    tcase_add_checked_fixture(tests, gcp_set_up_client, gcp_tear_down_client);
    tcase_add_test(tests, each_part_has_its_own_answer);
    tcase_add_test(tests, a_refusal_of_the_whole_is_one_of_each);
    tcase_add_loop_test(tests, after_a_batch_that_is_not_understood_they_go_singly, 0, 2);
    tcase_add_test(tests, one_goes_alone);
    tcase_add_test(tests, damaged_answers_are_none);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
