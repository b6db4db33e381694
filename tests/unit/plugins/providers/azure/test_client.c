/* test_client.c - requests to Azure, their replies, renewed tokens, lists in pages, changes that go on */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

#define GROUP AZURE_S "/resourceGroups/g?api-version=2022-09-01"
#define TOKENS "https://login.microsoftonline.com/t1/oauth2/v2.0/token"
#define TOKEN(name) "{\"access_token\": \"" name "\", \"expires_in\": 3599, \"token_type\": \"Bearer\"}"
#define REFUSED "{\"error\": {\"code\": \"ExpiredAuthenticationToken\", \"message\": \"The access token expired.\"}}"
#define OPERATION AZURE_ARM AZURE_S "/providers/Microsoft.Compute/locations/l/operations/1?p=x&api-version=1"

/* Tokens that can be renewed: those of an application. */
static void log_in(void)
{
    unsetenv("AZURE_ACCESS_TOKEN");
    setenv("AZURE_TENANT_ID", "t1", 1);
    setenv("AZURE_CLIENT_ID", "app1", 1);
    setenv("AZURE_CLIENT_SECRET", "a+b/c d", 1);
}

static const struct rest_request get = { .method = "GET", .path = GROUP };

static struct rest_reply send_one(const struct rest_request *request)
{
    struct rest_reply reply;
    ck_assert_int_eq(azure_send(&provider.client, call, request, 1, &reply), 0);
    cloud_script_done();
    return reply;
}

/* ---- Requests ---- */

START_TEST(requests_have_token_and_body)
{
    static const struct cloud_step steps[] = {
        { AZURE_ARM GROUP, "PUT", "If-None-Match", 201, "{\"name\": \"g\"}", { 0 } },
        { AZURE_ARM GROUP, "\nAuthorization: Bearer secret0\n", NULL, 200, "", { 0 } },
        { AZURE_ARM GROUP, "\nIf-Match: e1\n\n{\"location\":\"a/b\"}", NULL, 200, "{}", { 0 } },
        { "https://api.loganalytics.io/v1/x", "GET", "\nContent-Type", 200, "{}", { 0 } },
    };
    AUTO_JSON json_object *body = json_tokener_parse("{\"location\": \"a/b\"}");
    const struct rest_request requests[] = {
        { .method = "PUT", .path = GROUP, .body = body },
        { .method = "DELETE", .path = GROUP },
        { .method = "PUT", .path = GROUP, .body = body, .etag = "e1" },
        { .service = AZURE_LOGS, .method = "GET", .path = "/v1/x" },
    };
    struct rest_reply replies[4];
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(azure_send(&provider.client, call, requests, 4, replies), 0);
    cloud_script_done();
    ck_assert_uint_eq(fake_host_http_batches(), 1);
    ck_assert_str_eq(json_get_string(replies[0].document, "name"), "g");
    ck_assert_str_eq(json_object_to_json_string(replies[1].document), "{ }");
    rest_replies_clear(replies, 4);
}
END_TEST

START_TEST(queries_are_quoted)
{
    ck_assert_str_eq(url_query(call, "/a?b=c", "$filter", "tagName eq 'x&y'", NULL),
                     "/a?b=c&%24filter=tagName%20eq%20%27x%26y%27");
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
    { "PUT", 0, NULL, MEMORIES_TRANSIENT, MEMORIES_EFFECT_NONE },
    { "PUT", CLOUD_SILENT, NULL, MEMORIES_TIMEOUT, MEMORIES_EFFECT_UNKNOWN },
    { "GET", CLOUD_SILENT, NULL, MEMORIES_TIMEOUT, MEMORIES_EFFECT_NONE },
    { "PUT", 200, "<html>", MEMORIES_TRANSIENT, MEMORIES_EFFECT_UNKNOWN },
    { "PUT", 500, "{}", MEMORIES_TRANSIENT, MEMORIES_EFFECT_UNKNOWN },
    { "PUT", 409, "{\"error\": {\"code\": \"AllocationFailed\"}}", MEMORIES_CAPACITY, MEMORIES_EFFECT_NONE },
    { "PUT", 429, "{}", MEMORIES_THROTTLED, MEMORIES_EFFECT_NONE },
    { "DELETE", 404, "\xef\xbb\xbf{\"error\": {\"code\": \"ResourceNotFound\"}}", MEMORIES_NOT_FOUND,
      MEMORIES_EFFECT_NONE },
};

START_TEST(failures_tell_what_may_have_come_of_it)
{
    const struct cloud_step step = { AZURE_ARM, NULL, NULL, answers[_i].status, answers[_i].body, { 0 } };
    const struct rest_request request = { .method = answers[_i].method, .path = "/a/b?secret=1" };
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&request);
    ck_assert_int_eq(reply.error.code, answers[_i].code);
    ck_assert_uint_eq(reply.error.effect, answers[_i].effect);
    ck_assert_ptr_null(reply.document);
    ck_assert_ptr_nonnull(strstr(reply.error.message, " /a/b "));
    ck_assert_ptr_null(strstr(reply.error.message, "secret"));
}
END_TEST

START_TEST(the_time_that_azure_names_is_waited)
{
    static const struct cloud_step step = { AZURE_ARM, NULL, NULL, 429, "{}", { "retry-after: 7", NULL } };
    static const struct cloud_step dated = {
        AZURE_ARM, NULL, NULL,
        503,       "{}", { "retry-after: Wed, 25 Feb 2026 12:35:01 GMT", "date: Wed, 25 Feb 2026 12:34:56 GMT", NULL }
    };
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&get);
    ck_assert_uint_eq(reply.error.retry_after_ms, 7000);
    cloud_script(&dated, 1);
    ck_assert_uint_eq(send_one(&get).error.retry_after_ms, 5000);
}
END_TEST

/* ---- Changes that go on ---- */

/* What is answered, and where it is asked for then. */
static const struct {
    const char *method, *path;
    int status;
    const char *body;
    const char *headers[3];
    const char *poll;
    uint32_t after_ms;
} changes[] = {
    { "PUT", GROUP, 201, "{}", { "azure-asyncoperation: " OPERATION, "retry-after: 10" }, OPERATION, 10000 },
    { "DELETE", GROUP, 202, "", { "location: " AZURE_ARM "/l" }, AZURE_ARM "/l", 0 },
    { "DELETE", GROUP, 202, "", { "location: /l", "azure-asyncoperation: " OPERATION }, OPERATION, 0 },
    /* Regions have hosts of their own. */
    { "DELETE",
      GROUP,
      202,
      "",
      { "location: https://westus.management.azure.com:443/l" },
      "https://westus.management.azure.com:443/l",
      0 },
    /* No token goes anywhere else. */
    { "DELETE", GROUP, 202, "", { "location: https://management.azure.com.example.org/l" }, NULL, 0 },
    { "DELETE", GROUP, 202, "", { "location: http://management.azure.com/l" }, NULL, 0 },
    /* Without a place to ask at it is the object. */
    { "PUT", GROUP, 200, "{\"properties\": {\"provisioningState\": \"Updating\"}}", { 0 }, AZURE_ARM GROUP, 0 },
    { "PUT", GROUP, 200, "{\"properties\": {\"provisioningState\": \"Succeeded\"}}", { 0 }, NULL, 0 },
    { "DELETE", GROUP, 204, "", { 0 }, NULL, 0 },
    /* A look at an object is none at a change. */
    { "GET", GROUP, 200, "{\"properties\": {\"provisioningState\": \"Updating\"}}", { 0 }, NULL, 0 },
    { "GET", OPERATION, 200, "{\"status\": \"InProgress\"}", { "retry-after: 5" }, OPERATION, 5000 },
    { "GET", OPERATION, 200, "{\"status\": \"InProgress\"}", { "x-ms-retry-after-ms: 250" }, OPERATION, 250 },
    { "GET",
      OPERATION,
      200,
      "{\"status\": \"InProgress\"}",
      { "retry-after-ms: 20", "retry-after: 1" },
      OPERATION,
      1000 },
    { "GET", OPERATION, 200, "{\"status\": \"Succeeded\"}", { "azure-asyncoperation: " OPERATION }, NULL, 0 },
    { "GET", AZURE_ARM "/l", 202, "", { 0 }, AZURE_ARM "/l", 0 },
    { "GET", AZURE_ARM "/l", 202, "", { "location: " AZURE_ARM "/m" }, AZURE_ARM "/m", 0 },
    { "GET", AZURE_ARM "/l", 200, "", { "location: " AZURE_ARM "/l" }, NULL, 0 },
};

START_TEST(a_change_is_followed_to_its_end)
{
    struct cloud_step step = { AZURE_ARM, NULL, NULL, changes[_i].status, changes[_i].body, { 0 } };
    const struct rest_request request = { .method = changes[_i].method, .path = changes[_i].path };
    memcpy(step.headers, changes[_i].headers, sizeof step.headers);
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&request);
    ck_assert_int_eq(reply.error.code, 0);
    if (changes[_i].poll)
        ck_assert_str_eq(reply.poll, changes[_i].poll);
    else
        ck_assert_ptr_null(reply.poll);
    ck_assert_uint_eq(reply.poll_after_ms, changes[_i].after_ms);
    rest_replies_clear(&reply, 1);
}
END_TEST

START_TEST(a_change_that_fails_is_an_error_although_http_says_200)
{
    static const struct cloud_step step = { OPERATION,
                                            NULL,
                                            NULL,
                                            200,
                                            "{\"status\": \"Failed\", \"error\": {\"code\": \"ZonalAllocationFailed\", "
                                            "\"message\": \"no room\"}}",
                                            { 0 } };
    const struct rest_request request = { .method = "GET", .path = OPERATION };
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&request);
    ck_assert_int_eq(reply.error.code, MEMORIES_CAPACITY);
    ck_assert_str_eq(reply.error.cause, "ZonalAllocationFailed: no room");
    ck_assert_ptr_null(reply.document);
    ck_assert_ptr_null(reply.poll);
}
END_TEST

START_TEST(no_token_goes_to_another_host)
{
    static const struct cloud_step step = { AZURE_ARM "/a", NULL, NULL, 200, "{\"n\": 1}", { 0 } };
    static const struct rest_request requests[] = { { .method = "GET", .path = "https://example.org/b?c=d" },
                                                    { .method = "GET", .path = "/a" } };
    struct rest_reply replies[2];
    cloud_script(&step, 1);
    ck_assert_int_eq(azure_send(&provider.client, call, requests, 2, replies), 0);
    cloud_script_done();
    ck_assert_int_eq(replies[0].error.code, MEMORIES_DENIED);
    ck_assert_str_eq(replies[0].error.cause, "https://example.org/b is not at https://management.azure.com");
    ck_assert(!replies[0].was_sent);
    ck_assert_int_eq(json_get_int(replies[1].document, "n", 0), 1);
    rest_replies_clear(replies, 2);
}
END_TEST

/* ---- Tokens ---- */

START_TEST(a_token_is_renewed_before_it_expires)
{
    static const struct cloud_step steps[] = {
        { TOKENS,
          "\n\ngrant_type=client_credentials&client_id=app1&scope=https%3A%2F%2Fmanagement.azure.com%2F.default&"
          "client_secret=a%2Bb%2Fc%20d",
          NULL,
          200,
          TOKEN("t1"),
          { 0 } },
        { AZURE_ARM, "Bearer t1", NULL, 200, "{}", { 0 } },
        { AZURE_ARM, "Bearer t1", NULL, 200, "{}", { 0 } },
        { TOKENS, NULL, NULL, 200, TOKEN("t2"), { 0 } },
        { AZURE_ARM, "Bearer t2", NULL, 200, "{}", { 0 } },
    };
    struct rest_reply reply;
    log_in();
    cloud_script(steps, ARRAY_COUNT(steps));
    for (int minute = 0; minute <= 56; minute += 28) {
        fake_host_set_now(CLOUD_TEST_NOW_MS + minute * 60000LL);
        ck_assert_int_eq(azure_send(&provider.client, call, &get, 1, &reply), 0);
        rest_replies_clear(&reply, 1);
    }
    cloud_script_done();
}
END_TEST

START_TEST(each_service_has_a_token_of_its_own)
{
    static const struct cloud_step steps[] = {
        { TOKENS, "scope=https%3A%2F%2Fmanagement.azure.com%2F.default", NULL, 200, TOKEN("t1"), { 0 } },
        { TOKENS, "scope=https%3A%2F%2Fapi.loganalytics.io%2F.default", NULL, 200, TOKEN("t2"), { 0 } },
        { AZURE_ARM, "Bearer t1", NULL, 200, "{}", { 0 } },
        { "https://api.loganalytics.io/v1/x", "Bearer t2", NULL, 200, "{}", { 0 } },
    };
    static const struct rest_request requests[] = { { .method = "GET", .path = GROUP },
                                                    { .service = AZURE_LOGS, .method = "GET", .path = "/v1/x" } };
    struct rest_reply replies[2];
    log_in();
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(azure_send(&provider.client, call, requests, 2, replies), 0);
    cloud_script_done();
    rest_replies_clear(replies, 2);
}
END_TEST

START_TEST(what_was_refused_for_its_token_is_sent_again_with_another)
{
    static const struct cloud_step steps[] = {
        { TOKENS, NULL, NULL, 200, TOKEN("t1"), { 0 } },
        { AZURE_ARM "/a", "Bearer t1", NULL, 200, "{\"n\": 1}", { 0 } },
        { AZURE_ARM "/b", "Bearer t1", NULL, 401, REFUSED, { 0 } },
        { TOKENS, NULL, NULL, 200, TOKEN("t2"), { 0 } },
        { AZURE_ARM "/b", "Bearer t2", NULL, 200, "{\"n\": 2}", { 0 } },
    };
    static const struct rest_request requests[] = { { .method = "PUT", .path = "/a" },
                                                    { .method = "PUT", .path = "/b" } };
    struct rest_reply replies[2];
    log_in();
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(azure_send(&provider.client, call, requests, 2, replies), 0);
    cloud_script_done();
    ck_assert_int_eq(json_get_int(replies[0].document, "n", 0), 1);
    ck_assert_int_eq(json_get_int(replies[1].document, "n", 0), 2);
    rest_replies_clear(replies, 2);
}
END_TEST

START_TEST(a_token_that_stays_the_same_is_not_tried_again)
{
    static const struct cloud_step step = { AZURE_ARM, NULL, NULL, 401, REFUSED, { 0 } };
    cloud_script(&step, 1);
    struct rest_reply reply = send_one(&get);
    ck_assert_int_eq(reply.error.code, MEMORIES_DENIED);
    ck_assert_ptr_nonnull(strstr(reply.error.hint, "memories doctor azure"));
}
END_TEST

/* ---- Resource providers ---- */

#define UNREGISTERED                                                                                                 \
    "{\"error\": {\"code\": \"MissingSubscriptionRegistration\", \"message\": \"The subscription is not registered " \
    "to "                                                                                                            \
    "use namespace 'Microsoft.Compute'. See https://aka.ms/rps-not-found\"}}"

START_TEST(resource_providers_are_registered_when_that_is_wanted)
{
    static const struct cloud_step steps[] = {
        { AZURE_ARM GROUP, NULL, NULL, 409, UNREGISTERED, { 0 } },
        { AZURE_ARM GROUP, NULL, NULL, 409, UNREGISTERED, { 0 } },
        { AZURE_ARM AZURE_S "/providers/Microsoft.Compute/register?api-version=", "POST", NULL, 200, "{}", { 0 } },
        { AZURE_ARM GROUP, NULL, NULL, 409, UNREGISTERED, { 0 } },
        { AZURE_ARM AZURE_S "/providers/Microsoft.Compute/register", NULL, NULL, 403, "{}", { 0 } },
    };
    cloud_script(steps, 1);
    ck_assert_int_eq(send_one(&get).error.code, MEMORIES_DENIED);
    provider.client.may_register = true;
    cloud_script(steps + 1, 2);
    struct rest_reply reply = send_one(&get);
    ck_assert_int_eq(reply.error.code, MEMORIES_THROTTLED);
    ck_assert_uint_gt(reply.error.retry_after_ms, 0);
    ck_assert_str_eq(reply.error.message, "Microsoft.Compute is being registered in the subscription");
    cloud_script(steps + 3, 2);
    reply = send_one(&get);
    ck_assert_int_eq(reply.error.code, MEMORIES_DENIED);
    ck_assert_ptr_nonnull(strstr(reply.error.hint, "az provider register --namespace Microsoft.Compute"));
}
END_TEST

/* ---- Memory ---- */

/* Whichever allocation fails, it ends in an error, and nothing is lost or used after it was freed. */
START_TEST(want_of_memory_is_an_error)
{
    static const struct cloud_step steps[] = {
        { TOKENS, NULL, NULL, 200, TOKEN("t1"), { 0 } },
        { AZURE_ARM, NULL, NULL, 200, "{\"value\": [{}], \"nextLink\": \"https://management.azure.com/c\"}", { 0 } },
        { AZURE_ARM "/c", NULL, NULL, 409, UNREGISTERED, { 0 } },
    };
    bool failed = true;
    log_in();
    for (size_t nth = 1; failed; nth++) {
        struct rest_list list = { .request = get, .member = "value" };
        azure_client_clear(&provider.client);
        ck_assert_int_eq(azure_client_init(&provider.client, "1"), 0);
        cloud_script(steps, ARRAY_COUNT(steps));
        plugin_begin();
        fake_host_fail_allocation(nth);
        int32_t code = azure_collect(&provider.client, call, &list, 1);
        failed = fake_host_fail_allocation(0);
        ck_assert_msg(code || list.error.code, "allocation %zu", nth);
        ck_assert_msg(failed || list.error.code == MEMORIES_DENIED, "%d without a failure", list.error.code);
        rest_lists_clear(&list, 1);
    }
}
END_TEST

/* ---- Lists ---- */

START_TEST(lists_are_read_to_their_end_and_side_by_side)
{
    static const struct cloud_step steps[] = {
        { AZURE_ARM "/a",
          NULL,
          NULL,
          200,
          "{\"value\": [{\"n\": 1}], \"nextLink\": \"https://management.azure.com:443/a?t=2\"}",
          { 0 } },
        { AZURE_ARM "/b", NULL, NULL, 200, "{\"value\": [{\"n\": 3}], \"nextLink\": null}", { 0 } },
        { AZURE_ARM ":443/a?t=2",
          "Bearer secret0",
          NULL,
          200,
          "{\"value\": [{\"n\": 2}], \"nextLink\": \"https://management.azure.com:443/a?t=2\"}",
          { 0 } },
    };
    struct rest_list lists[] = { azure_list_at("/a"), azure_list_at("/b") };
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(azure_collect(&provider.client, call, lists, 2), 0);
    cloud_script_done();
    ck_assert_uint_eq(fake_host_http_batches(), 2);
    ck_assert_str_eq(json_object_to_json_string_ext(lists[0].items, JSON_C_TO_STRING_PLAIN), "[{\"n\":1},{\"n\":2}]");
    ck_assert_str_eq(json_object_to_json_string_ext(lists[1].items, JSON_C_TO_STRING_PLAIN), "[{\"n\":3}]");
    ck_assert_uint_eq(lists[0].pages, 2);
    rest_lists_clear(lists, 2);
}
END_TEST

START_TEST(a_list_that_fails_half_way_gives_its_error)
{
    static const struct cloud_step steps[] = {
        { AZURE_ARM,
          NULL,
          NULL,
          200,
          "{\"value\": [{\"n\": 1}], \"nextLink\": \"https://management.azure.com/c\"}",
          { 0 } },
        { AZURE_ARM "/c", NULL, NULL, 404, "{\"error\": {\"code\": \"ResourceGroupNotFound\"}}", { 0 } },
    };
    struct rest_list list = { .request = get, .member = "value" };
    cloud_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(azure_collect(&provider.client, call, &list, 1), 0);
    cloud_script_done();
    ck_assert_int_eq(list.error.code, MEMORIES_NOT_FOUND);
    ck_assert_uint_eq(list.reason, REASON_NOT_FOUND);
    ck_assert_ptr_null(list.items);
}
END_TEST

/* ---- The subscription ---- */

#define PROFILE                                                                                                    \
    "\xef\xbb\xbf{\"subscriptions\": [{\"id\": \"1\", \"isDefault\": false, \"environmentName\": \"AzureCloud\"}," \
    " {\"id\": \"2\", \"isDefault\": true, \"environmentName\": \"AzureChinaCloud\"},"                             \
    " {\"id\": \"3\", \"isDefault\": true, \"environmentName\": \"AzureCloud\"}]}"

static void expect_subscription(const char *id, const char *source)
{
    const char *found_source, *found = azure_subscription(&provider.client, call, &found_source);
    ck_assert_str_eq(found, id);
    ck_assert_str_eq(found_source, source);
}

START_TEST(the_subscription_is_that_of_the_configuration_the_environment_or_az)
{
    azure_client_clear(&provider.client);
    cloud_write(".azure/azureProfile.json", PROFILE);
    ck_assert_int_eq(azure_client_init(&provider.client, NULL), 0);
    expect_subscription("3", "az's login");
    setenv("AZURE_ENVIRONMENT", "china", 1);
    expect_subscription("2", "az's login");
    setenv("ARM_SUBSCRIPTION_ID", "4", 1);
    expect_subscription("4", "ARM_SUBSCRIPTION_ID");
    setenv("AZURE_SUBSCRIPTION_ID", "5", 1);
    expect_subscription("5", "AZURE_SUBSCRIPTION_ID");
    azure_client_clear(&provider.client);
    ck_assert_int_eq(azure_client_init(&provider.client, "6"), 0);
    expect_subscription("6", "the configuration");
}
END_TEST

START_TEST(the_only_subscription_need_not_be_named)
{
    static const struct cloud_step one = {
        AZURE_ARM "/subscriptions?", NULL, NULL, 200, "{\"value\": [{\"subscriptionId\": \"7\"}]}", { 0 }
    };
    static const struct cloud_step two = {
        AZURE_ARM "/subscriptions?", NULL, NULL, 200, "{\"value\": [{\"subscriptionId\": \"7\"}, {}]}", { 0 }
    };
    azure_client_clear(&provider.client);
    ck_assert_int_eq(azure_client_init(&provider.client, NULL), 0);
    cloud_script(&two, 1);
    ck_assert_ptr_null(azure_subscription(&provider.client, call, NULL));
    ck_assert_str_eq(cloud_error()->message,
                     "no Azure subscription is selected, and the credentials have access to 2 subscriptions");
    cloud_script(&one, 1);
    ck_assert_str_eq(azure_subscription(&provider.client, call, NULL), "7");
    expect_subscription("7", "the credentials"); /* without another request */
    cloud_script_done();
}
END_TEST

START_TEST(what_is_not_the_id_of_a_subscription_is_refused)
{
    azure_client_clear(&provider.client);
    ck_assert_int_eq(azure_client_init(&provider.client, "a/../b"), 0);
    ck_assert_ptr_null(azure_subscription(&provider.client, call, NULL));
    ck_assert_str_eq(cloud_error()->message, "\"a/../b\" is not the id of a subscription");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("azure_client");
    TCase *cases = tcase_create("client");
    tcase_add_checked_fixture(cases, azure_set_up_client, azure_tear_down_client);
    tcase_add_test(cases, requests_have_token_and_body);
    tcase_add_test(cases, queries_are_quoted);
    tcase_add_loop_test(cases, failures_tell_what_may_have_come_of_it, 0, ARRAY_COUNT(answers));
    tcase_add_test(cases, the_time_that_azure_names_is_waited);
    tcase_add_loop_test(cases, a_change_is_followed_to_its_end, 0, ARRAY_COUNT(changes));
    tcase_add_test(cases, a_change_that_fails_is_an_error_although_http_says_200);
    tcase_add_test(cases, no_token_goes_to_another_host);
    tcase_add_test(cases, a_token_is_renewed_before_it_expires);
    tcase_add_test(cases, each_service_has_a_token_of_its_own);
    tcase_add_test(cases, what_was_refused_for_its_token_is_sent_again_with_another);
    tcase_add_test(cases, a_token_that_stays_the_same_is_not_tried_again);
    tcase_add_test(cases, resource_providers_are_registered_when_that_is_wanted);
    tcase_add_test(cases, want_of_memory_is_an_error);
    tcase_add_test(cases, lists_are_read_to_their_end_and_side_by_side);
    tcase_add_test(cases, a_list_that_fails_half_way_gives_its_error);
    tcase_add_test(cases, the_subscription_is_that_of_the_configuration_the_environment_or_az);
    tcase_add_test(cases, the_only_subscription_need_not_be_named);
    tcase_add_test(cases, what_is_not_the_id_of_a_subscription_is_refused);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
