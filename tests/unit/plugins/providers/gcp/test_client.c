/* test_client.c - requests to Google Cloud, their replies, renewed tokens, lists in pages, operations */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/api/client.h"
#include "plugins/providers/gcp/api/request.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

#define COMPUTE "https://compute.googleapis.com/compute/v1/projects/p1/"
#define TOKENS "http://127.0.0.1:1/token"
#define TOKEN(name) "{\"access_token\": \"" name "\", \"expires_in\": 3600, \"token_type\": \"Bearer\"}"
#define REFUSED "{\"error\": {\"code\": 401, \"message\": \"invalid\", \"status\": \"UNAUTHENTICATED\"}}"

/* Tokens that can be renewed: those of a user. */
static void log_in(void)
{
    unsetenv("GOOGLE_OAUTH_ACCESS_TOKEN");
    setenv("CLOUDSDK_AUTH_TOKEN_HOST", TOKENS, 1);
    cloud_write(
        ".config/gcloud/application_default_credentials.json",
        "{\"type\": \"authorized_user\", \"client_id\": \"i\", \"client_secret\": \"s\", \"refresh_token\": \"r\"}");
}

static const struct rest_request get = { GCP_COMPUTE, "GET", "projects/p1/regions/r", NULL, NULL, 0 };

static struct rest_reply send_one(const struct rest_request *request)
{
    struct rest_reply reply;
    ck_assert_int_eq(gcp_send(&provider.client, call, request, 1, &reply), 0);
    cloud_script_done();
    return reply;
}

/* ---- Requests ---- */

START_TEST(requests_have_token_and_body)
{
    static const struct cloud_step steps[] = {
        { COMPUTE "global/networks?requestId=a%20b",
          "\nAuthorization: Bearer secret0\nX-Goog-User-Project: q1\n",
          NULL,
          200,
          "{\"name\": \"operation-1\"}",
          { 0 } },
        { COMPUTE "global/networks?requestId=a%20b", "\n\n{\"name\":\"a/b\"}", NULL, 200, "", { 0 } },
        { "https://monitoring.googleapis.com/v3/projects/p1", "GET", "\nContent-Type", 200, "{}", { 0 } },
    };
    AUTO_JSON json_object *body = json_tokener_parse("{\"name\": \"a/b\"}");
    const struct rest_request requests[] = {
        { GCP_COMPUTE, "POST", url_query(call, "projects/p1/global/networks", "requestId", "a b", NULL), body, NULL,
          0 },
        { GCP_COMPUTE, "POST", url_query(call, "projects/p1/global/networks", "requestId", "a b", NULL), body, NULL,
          0 },
        { GCP_MONITORING, "GET", "projects/p1", NULL, NULL, 0 },
    };
    struct rest_reply replies[3];
    setenv("GOOGLE_CLOUD_QUOTA_PROJECT", "q1", 1);
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(gcp_send(&provider.client, call, requests, 3, replies), 0);
    cloud_script_done();
    ck_assert_uint_eq(fake_host_http_batches(), 1);
    ck_assert_str_eq(json_get_string(replies[0].document, "name"), "operation-1");
    ck_assert_str_eq(json_object_to_json_string(replies[1].document), "{ }");
    rest_replies_clear(replies, 3);
}
END_TEST

START_TEST(one_token_of_an_operation_gives_one_request_id)
{
    const char *id = gcp_request_id(call, "dep/node/1"), *same = gcp_request_id(call, "dep/node/1");
    ck_assert_str_eq(id, same);
    ck_assert_str_ne(id, gcp_request_id(call, "dep/node/2"));
    ck_assert_uint_eq(strlen(id), 36);
    for (size_t i = 0; i < 36; i++)
        ck_assert(i == 8 || i == 13 || i == 18 || i == 23 ? id[i] == '-' : strchr("0123456789abcdef", id[i]) != NULL);
    ck_assert(id[14] == '8' && id[19] == 'a');
}
END_TEST

/* ---- Replies ---- */

static const struct {
    const char *method;
    int status;
    const char *body;
    int32_t code;
    uint32_t effect;
} answers[] = {
    { "POST", 0, NULL, MEMORIES_TRANSIENT, MEMORIES_EFFECT_NONE },
    { "POST", CLOUD_SILENT, NULL, MEMORIES_TIMEOUT, MEMORIES_EFFECT_UNKNOWN },
    { "GET", CLOUD_SILENT, NULL, MEMORIES_TIMEOUT, MEMORIES_EFFECT_NONE },
    { "POST", 200, "<html>", MEMORIES_TRANSIENT, MEMORIES_EFFECT_UNKNOWN },
    { "POST", 500, "{}", MEMORIES_TRANSIENT, MEMORIES_EFFECT_UNKNOWN },
    { "POST", 502, "<html>", MEMORIES_TRANSIENT, MEMORIES_EFFECT_UNKNOWN },
    { "POST", 503, "{\"error\": {\"errors\": [{\"reason\": \"insufficientCapacity\"}]}}", MEMORIES_CAPACITY,
      MEMORIES_EFFECT_NONE },
    { "POST", 400, "{\"error\": {\"errors\": [{\"reason\": \"resourceNotReady\"}]}}", MEMORIES_TRANSIENT,
      MEMORIES_EFFECT_NONE },
    { "DELETE", 404, "{\"error\": {\"errors\": [{\"reason\": \"notFound\"}]}}", MEMORIES_NOT_FOUND,
      MEMORIES_EFFECT_NONE },
};

START_TEST(failures_tell_what_may_have_come_of_it)
{
    const struct cloud_step step = { COMPUTE, NULL, NULL, answers[_i].status, answers[_i].body, { 0 } };
    const struct rest_request request = { GCP_COMPUTE, answers[_i].method, "projects/p1/a?secret=1", NULL, NULL, 0 };
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&request);
    ck_assert_int_eq(reply.error.code, answers[_i].code);
    ck_assert_uint_eq(reply.error.effect, answers[_i].effect);
    ck_assert_ptr_null(reply.document);
    ck_assert_ptr_nonnull(strstr(reply.error.message, " projects/p1/a "));
    ck_assert_ptr_null(strstr(reply.error.message, "secret"));
}
END_TEST

START_TEST(the_time_that_google_names_is_waited)
{
    static const struct cloud_step step = { COMPUTE, NULL, NULL, 503, "{}", { "retry-after: 7", NULL } };
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&get);
    ck_assert_uint_eq(reply.error.retry_after_ms, 7000);
}
END_TEST

/* ---- Tokens ---- */

START_TEST(a_token_is_renewed_before_it_expires)
{
    static const struct cloud_step steps[] = {
        { TOKENS, "refresh_token=r", NULL, 200, TOKEN("t1"), { 0 } },
        { COMPUTE, "Bearer t1", NULL, 200, "{}", { 0 } },
        { COMPUTE, "Bearer t1", NULL, 200, "{}", { 0 } },
        { TOKENS, NULL, NULL, 200, TOKEN("t2"), { 0 } },
        { COMPUTE, "Bearer t2", NULL, 200, "{}", { 0 } },
    };
    struct rest_reply reply;
    log_in();
    cloud_script(steps, ARRAY_COUNT(steps));
    for (int minute = 0; minute <= 58; minute += 29) {
        fake_host_set_now(CLOUD_TEST_NOW_MS + minute * 60000LL);
        ck_assert_int_eq(gcp_send(&provider.client, call, &get, 1, &reply), 0);
        rest_replies_clear(&reply, 1);
    }
    cloud_script_done();
}
END_TEST

START_TEST(what_was_refused_for_its_token_is_sent_again_with_another)
{
    static const struct cloud_step steps[] = {
        { TOKENS, NULL, NULL, 200, TOKEN("t1"), { 0 } },
        { COMPUTE "a", "Bearer t1", NULL, 200, "{\"n\": 1}", { 0 } },
        { COMPUTE "b", "Bearer t1", NULL, 401, REFUSED, { 0 } },
        { TOKENS, NULL, NULL, 200, TOKEN("t2"), { 0 } },
        { COMPUTE "b", "Bearer t2", NULL, 200, "{\"n\": 2}", { 0 } },
    };
    static const struct rest_request requests[] = { { GCP_COMPUTE, "POST", "projects/p1/a", NULL, NULL, 0 },
                                                    { GCP_COMPUTE, "POST", "projects/p1/b", NULL, NULL, 0 } };
    struct rest_reply replies[2];
    log_in();
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(gcp_send(&provider.client, call, requests, 2, replies), 0);
    cloud_script_done();
    ck_assert_int_eq(json_get_int(replies[0].document, "n", 0), 1);
    ck_assert_int_eq(json_get_int(replies[1].document, "n", 0), 2);
    rest_replies_clear(replies, 2);
}
END_TEST

START_TEST(a_token_that_stays_the_same_is_not_tried_again)
{
    static const struct cloud_step step = { COMPUTE, NULL, NULL, 401, REFUSED, { 0 } };
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&get);
    ck_assert_int_eq(reply.error.code, MEMORIES_DENIED);
    ck_assert_ptr_nonnull(strstr(reply.error.hint, "memories doctor gcp"));
}
END_TEST

/* ---- Lists ---- */

START_TEST(lists_are_read_to_their_end_and_side_by_side)
{
    static const struct cloud_step steps[] = {
        { COMPUTE "global/networks?filter=a",
          NULL,
          "pageToken",
          200,
          "{\"items\": [{\"n\": 1}], \"nextPageToken\": \"x/y\"}",
          { 0 } },
        { COMPUTE "aggregated/instances?returnPartialSuccess=true",
          NULL,
          "pageToken",
          200,
          "{\"items\": {\"zones/a\": {\"instances\": [{\"n\": 3}]},"
          " \"zones/b\": {\"warning\": {\"code\": \"NO_RESULTS_ON_PAGE\", \"data\": [{\"key\": \"scope\"}]}},"
          " \"zones/c\": {\"warning\": {\"code\": \"UNREACHABLE\"}}}, \"unreachables\": [\"zones/d\"]}",
          { 0 } },
        { "https://logging.googleapis.com/v2/entries:list",
          "\"pageSize\":2",
          "pageToken",
          200,
          "{\"entries\": [{\"n\": 4}], \"nextPageToken\": \"t\"}",
          { 0 } },
        { COMPUTE "global/networks?filter=a&pageToken=x%2Fy", NULL, NULL, 200, "{\"items\": [{\"n\": 2}]}", { 0 } },
        { "https://logging.googleapis.com/v2/entries:list", "\"pageToken\":\"t\"", NULL, 200, "{}", { 0 } },
    };
    AUTO_JSON json_object *body = json_tokener_parse("{\"pageSize\": 2}");
    struct rest_list lists[] = {
        { .request = { GCP_COMPUTE, "GET", "projects/p1/global/networks?filter=a", NULL, NULL, 0 }, .member = "items" },
        { .request = { GCP_COMPUTE, "GET", "projects/p1/aggregated/instances", NULL, NULL, 0 }, .member = "items" },
        { .request = { GCP_LOGGING, "POST", "entries:list", .body = body }, .member = "entries" },
    };
    static const char *const items[] = { "[{\"n\":1},{\"n\":2}]", "[{\"n\":3}]", "[{\"n\":4}]" };
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(gcp_collect(&provider.client, call, lists, 3), 0);
    cloud_script_done();
    ck_assert_uint_eq(fake_host_http_batches(), 2);
    for (size_t i = 0; i < 3; i++)
        ck_assert_str_eq(json_object_to_json_string_ext(lists[i].items, JSON_C_TO_STRING_PLAIN), items[i]);
    ck_assert_ptr_null(lists[0].unreachable);
    ck_assert_str_eq(
        json_object_to_json_string_ext(lists[1].unreachable, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE),
        "[\"zones/c\",\"zones/d\"]");
    ck_assert_uint_eq(lists[0].pages, 2);
    ck_assert_str_eq(json_object_to_json_string_ext(body, JSON_C_TO_STRING_PLAIN), "{\"pageSize\":2}");
    rest_lists_clear(lists, 3);
}
END_TEST

START_TEST(a_list_that_fails_half_way_gives_its_error)
{
    static const struct cloud_step steps[] = {
        { COMPUTE, NULL, NULL, 200, "{\"items\": [{\"n\": 1}], \"nextPageToken\": \"x\"}", { 0 } },
        { COMPUTE, NULL, NULL, 404, "{\"error\": {\"errors\": [{\"reason\": \"notFound\"}]}}", { 0 } },
    };
    struct rest_list list = { .request = get, .member = "items" };
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(gcp_collect(&provider.client, call, &list, 1), 0);
    cloud_script_done();
    ck_assert_int_eq(list.error.code, MEMORIES_NOT_FOUND);
    ck_assert_uint_eq(list.reason, REASON_NOT_FOUND);
    ck_assert_ptr_null(list.items);
    rest_lists_clear(&list, 1);
}
END_TEST

/* ---- Operations ---- */

START_TEST(a_done_operation_can_hide_an_error)
{
    AUTO_JSON json_object *good =
        json_tokener_parse("{\"status\": \"DONE\", \"warnings\": [{\"code\": \"DEPRECATED\"}]}");
    AUTO_JSON json_object *bad = json_tokener_parse(
        "{\"status\": \"DONE\", \"operationType\": \"insert\", \"httpErrorStatusCode\": 503,"
        " \"targetLink\": \"https://www.googleapis.com/compute/v1/projects/p1/zones/z/instances/n1\","
        " \"error\": {\"errors\": [{\"code\": \"ZONE_RESOURCE_POOL_EXHAUSTED\", \"message\": \"no room in z\"}]}}");
    ck_assert_int_eq(gcp_operation_error(call, good).code, 0);
    struct memories_error_detail error = gcp_operation_error(call, bad);
    ck_assert_int_eq(error.code, MEMORIES_CAPACITY);
    ck_assert_str_eq(error.message, "insert of projects/p1/zones/z/instances/n1 failed");
    ck_assert_str_eq(error.cause, "ZONE_RESOURCE_POOL_EXHAUSTED: no room in z");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_client");
    TCase *cases = tcase_create("client");
    tcase_add_checked_fixture(cases, gcp_set_up_client, gcp_tear_down_client);
    tcase_add_test(cases, requests_have_token_and_body);
    tcase_add_test(cases, one_token_of_an_operation_gives_one_request_id);
    tcase_add_loop_test(cases, failures_tell_what_may_have_come_of_it, 0, ARRAY_COUNT(answers));
    tcase_add_test(cases, the_time_that_google_names_is_waited);
    tcase_add_test(cases, a_token_is_renewed_before_it_expires);
    tcase_add_test(cases, what_was_refused_for_its_token_is_sent_again_with_another);
    tcase_add_test(cases, a_token_that_stays_the_same_is_not_tried_again);
    tcase_add_test(cases, lists_are_read_to_their_end_and_side_by_side);
    tcase_add_test(cases, a_list_that_fails_half_way_gives_its_error);
    tcase_add_test(cases, a_done_operation_can_hide_an_error);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
