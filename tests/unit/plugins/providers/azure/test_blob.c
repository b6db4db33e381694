/* test_blob.c - Blob Storage, in what Azurite does not show: endpoints, tokens, a wrong clock, unusual answers */
#include <string.h>
#include <sys/mman.h>

#include "common/base/cleanup.h"
#include "plugins/common/cloud/slots.h"
#include "plugins/providers/azure/azure.h"
#include "plugins/providers/azure/bucket/blob.h"
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

#define CONTAINER "https://acme.blob.core.windows.net/state"
#define TOKENS "https://login.microsoftonline.com/t1/oauth2/v2.0/token"
#define TOKEN(name) "{\"access_token\": \"" name "\", \"expires_in\": 3599}"
#define NEXT_DAY "Thu, 26 Feb 2026 12:34:56 GMT"
#define CODE(name) "x-ms-error-code: " name
#define GET "{\"operation\": \"get\", \"name\": \"a\"}"
#define CREATE "{\"operation\": \"create\", \"name\": \"a\", \"content\": \"YQ==\"}"
#define LIST "{\"operation\": \"list\", \"prefix\": \"\", \"limit\": 5, \"cursor\": \"2!a=\"}"
#define BLOB(name, type)                                                                              \
    "<Blob>" name "</Name><Properties><Last-Modified>" NEXT_DAY "</Last-Modified><ResourceType>" type \
    "</ResourceType><Content-Length>7</Content-Length></Properties></Blob>"

static const struct cloud_ops ops = { .bucket = &blob_ops };
static struct azure azure = { .cloud.ops = &ops };

static void set_up(void)
{
    azure_set_up();
    setenv("AZURE_ACCESS_TOKEN", "token0", 1);
    ck_assert_int_eq(azure_client_init(&azure.client, NULL), 0);
    ck_assert_int_eq(bucket_address_parse(&azure.cloud.bucket, call, "azblob://state/team?storage_account=acme",
                                          blob_ops.scheme, blob_ops.options),
                     0);
}

static void tear_down(void)
{
    bucket_address_clear(&azure.cloud.bucket);
    azure_client_clear(&azure.client);
    cloud_tear_down();
}

/* The operation's result; NULL if the call has failed. */
static json_object *ask(const char *operation, const struct cloud_step *steps, size_t count)
{
    cloud_script(steps, count);
    bucket_slot(&azure, call, plugin_format(call, "{\"version\": 1, \"operations\": [%s]}", operation));
    cloud_script_done();
    return json_at(json_get(fake_call_result(call), "results"), 0);
}

static const struct {
    const char *variable, *value, *url, *wants;
} settings[] = {
    { "AZURE_ENVIRONMENT", "china", "https://acme.blob.core.chinacloudapi.cn/state/team/a", "Bearer token0" },
    { "AZURE_STORAGE_KEY", "a2V5", CONTAINER, "SharedKey acme:" },
    { "AZURE_STORAGE_SAS_TOKEN", "?sv=1&sig=x", CONTAINER "/team/a?sv=1&sig=x", NULL },
    { "AZURE_STORAGE_CONNECTION_STRING", "AccountName=acme;AccountKey=a2V5;EndpointSuffix=example",
      "https://acme.blob.example/", "SharedKey acme:" },
    /* The settings of another account */
    { "AZURE_STORAGE_CONNECTION_STRING", "AccountName=other;AccountKey=a2V5", CONTAINER, "Bearer token0" },
    { "AZURE_STORAGE_CONNECTION_STRING", "BlobEndpoint=https://other.example;SharedAccessSignature=sig=x", CONTAINER,
      "Bearer token0" },
    /* Refused */
    { "AZURE_STORAGE_SERVICE_ENDPOINT", "http://acme.example", NULL, "not a plain https URL" },
    { "AZURE_STORAGE_KEY", "secret!", NULL, "not base64" },
    { "AZURE_STORAGE_SAS_TOKEN", "https://acme.example/?sig=secret", NULL, "can't be parsed" },
};

START_TEST(settings_choose_endpoint_and_credentials)
{
    const struct cloud_step step = { settings[_i].url, settings[_i].wants, NULL, 200, "a", { 0 } };
    setenv(settings[_i].variable, settings[_i].value, 1);
    json_object *result = ask(GET, &step, step.url ? 1 : 0);
    if (step.url)
        ck_assert(json_says(result, "content", "YQ=="));
    else
        ck_assert(strstr(cloud_error()->message, step.wants) && !strstr(cloud_error()->message, "secret"));
}
END_TEST

START_TEST(the_endpoint_in_the_address_wins_but_gets_no_token_in_clear)
{
    const struct cloud_step step = { "https://far.example/acme/state/team/a", "Bearer token0", NULL, 200, "a", { 0 } };
    setenv("AZURE_STORAGE_SERVICE_ENDPOINT", "https://acme.near.example", 1);
    json_set_string(azure.cloud.bucket.options, BUCKET_ENDPOINT, "https://far.example/acme");
    ck_assert(json_says(ask(GET, &step, 1), "content", "YQ=="));
    json_set_string(azure.cloud.bucket.options, BUCKET_ENDPOINT, "http://far.example/acme");
    ask(GET, NULL, 0);
    cloud_has(cloud_error()->message, "unencrypted");
}
END_TEST

START_TEST(the_account_has_to_be_named)
{
    json_object_object_del(azure.cloud.bucket.options, "storage_account");
    if (_i)
        setenv("AZURE_STORAGE_ACCOUNT", "other.example/", 1);
    ck_assert_ptr_null(ask(GET, NULL, 0));
    cloud_has(cloud_error()->hint, "?storage_account=NAME");
}
END_TEST

static void use_application(void)
{
    unsetenv("AZURE_ACCESS_TOKEN");
    setenv("AZURE_TENANT_ID", "t1", 1);
    setenv("AZURE_CLIENT_ID", "app1", 1);
    setenv("AZURE_CLIENT_SECRET", "secret", 1);
}

START_TEST(requests_that_go_together_share_a_token_near_its_end)
{
    static const struct cloud_step steps[] = {
        { TOKENS, NULL, NULL, 200, "{\"access_token\": \"brief\", \"expires_in\": 20}", { 0 } },
        { CONTAINER, "Bearer brief", NULL, 200, "a", { 0 } },
        { CONTAINER, "Bearer brief", NULL, 200, "a", { 0 } },
    };
    use_application();
    ck_assert(json_says(ask(GET "," GET, steps, ARRAY_COUNT(steps)), "outcome", "done"));
}
END_TEST

START_TEST(an_upload_whose_blocks_were_discarded_may_be_repeated)
{
    static const struct cloud_step steps[] = {
        { CONTAINER, NULL, NULL, 201, "", { 0 } },
        { CONTAINER, NULL, NULL, 201, "", { 0 } },
        { CONTAINER "/team/a?comp=blocklist", NULL, NULL, 400, "", { CODE("InvalidBlockList") } },
    };
    AUTO_FD int file = memfd_create("two parts", MFD_CLOEXEC);
    ck_assert_int_eq(ftruncate(file, 9 << 20), 0);
    const char *upload =
        plugin_format(call, "{\"operation\": \"upload\", \"name\": \"a\", \"file\": \"/proc/self/fd/%d\"}", file);
    ck_assert(json_says(ask(upload, steps, ARRAY_COUNT(steps)), "outcome", "unknown"));
}
END_TEST

START_TEST(a_token_is_for_storage_and_is_renewed)
{
    static const struct cloud_step steps[] = {
        { TOKENS, "storage.azure.com", NULL, 200, TOKEN("first"), { 0 } },
        { CONTAINER, "Bearer first", NULL, 401, "", { CODE("InvalidAuthenticationInfo") } },
        { TOKENS, NULL, NULL, 200, TOKEN("second"), { 0 } },
        { CONTAINER, "Bearer second", NULL, 201, "", { 0 } },
    };
    use_application();
    ck_assert(json_says(ask(CREATE, steps, ARRAY_COUNT(steps)), "outcome", "done"));
}
END_TEST

START_TEST(a_clock_that_is_a_day_off_is_corrected)
{
    static const struct cloud_step steps[] = {
        { CONTAINER, "x-ms-date: Wed, 25 Feb", NULL, 403, "", { CODE("AuthenticationFailed"), "date: " NEXT_DAY } },
        { CONTAINER, "x-ms-date: " NEXT_DAY, NULL, 201, "", { 0 } },
    };
    setenv("AZURE_STORAGE_KEY", "a2V5", 1);
    ck_assert(json_says(ask(CREATE, steps, ARRAY_COUNT(steps)), "outcome", "done"));
}
END_TEST

static const struct {
    const char *operation;
    int status;
    const char *header, *body, *outcome;
} answers[] = {
    { CREATE, 412, CODE("ConditionNotMet"), "", "exists" },
    { CREATE, 409, CODE("ContainerBeingDeleted"), "", NULL },
    { CREATE, 503, CODE("ServerBusy"), "", "unknown" },
    { CREATE, 200, NULL, "<html>", "unknown" },
    { GET, 404, NULL, "<Error><Code>BlobNotFound</Code></Error>", "absent" },
    { GET, 404, NULL, "<html>", NULL },
    { LIST, 200, "date: " NEXT_DAY, "<EnumerationResults><Blobs>", "unknown" },
};

START_TEST(only_clear_answers_count)
{
    const struct cloud_step step = {
        CONTAINER, NULL, NULL, answers[_i].status, answers[_i].body, { answers[_i].header }
    };
    ck_assert_pstr_eq(json_get_string(ask(answers[_i].operation, &step, 1), "outcome"), answers[_i].outcome);
}
END_TEST

START_TEST(a_listing_leaves_out_directories_and_foreign_names)
{
    const char *body = plugin_format(
        call, "<EnumerationResults><Blobs>%s%s%s</Blobs><NextMarker>b&amp;c</NextMarker></EnumerationResults>",
        BLOB("<Name>team/a", "directory"), BLOB("<Name>team/a/1", "file"), BLOB("<Name Encoded=\"true\">x", "file"));
    const struct cloud_step step = {
        CONTAINER "?comp=list&marker=2%21a%3D&", NULL, NULL, 200, body, { "date: " NEXT_DAY }
    };
    json_object *result = ask(LIST, &step, 1);
    ck_assert_str_eq(plugin_json_text(call, json_get(result, "objects")),
                     "[{\"name\":\"a/1\",\"bytes\":7,\"modified_ms\":1772109296000}]");
    ck_assert(json_says(result, "cursor", "b&c"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("azure blob");
    TCase *cases = tcase_create("blob");
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_set_timeout(cases, 60);
    tcase_add_test(cases, the_endpoint_in_the_address_wins_but_gets_no_token_in_clear);
    tcase_add_loop_test(cases, settings_choose_endpoint_and_credentials, 0, ARRAY_COUNT(settings));
    tcase_add_loop_test(cases, the_account_has_to_be_named, 0, 2);
    tcase_add_test(cases, requests_that_go_together_share_a_token_near_its_end);
    tcase_add_test(cases, an_upload_whose_blocks_were_discarded_may_be_repeated);
    tcase_add_test(cases, a_token_is_for_storage_and_is_renewed);
    tcase_add_test(cases, a_clock_that_is_a_day_off_is_corrected);
    tcase_add_loop_test(cases, only_clear_answers_count, 0, ARRAY_COUNT(answers));
    tcase_add_test(cases, a_listing_leaves_out_directories_and_foreign_names);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
