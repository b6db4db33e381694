/* test_s3.c - the slot `objects`: addresses, AWS's own hosts, answers that no sound service gives, lack of memory */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/bucket/exchange.h"
#include "plugins/providers/aws/aws.h"
#include "tests/unit/plugins/providers/aws/aws_fixture.h"

#define HOST "https://bkt.s3.us-east-1.amazonaws.com/"
#define DATE "date: Wed, 25 Feb 2026 12:34:56 GMT"
#define GET "{\"operation\": \"get\", \"name\": \"k\"}"
#define LIST "{\"operation\": \"list\", \"prefix\": \"log/\", \"limit\": 5}"
#define CREATE "{\"operation\": \"create\", \"name\": \"k\", \"content\": \"YQ==\"}"
#define DOWNLOAD "{\"operation\": \"download\", \"name\": \"k\", \"file\": \"/dev/null\"}"
#define PAGE(truncated, object) "<R><IsTruncated>" truncated "</IsTruncated><Contents>" object "</Contents></R>"
#define OBJECT(key) "<Key>" key "</Key><Size>7</Size><LastModified>2026-02-25T12:34:55.250Z</LastModified>"

extern const struct memories_plugin_descriptor *provider_aws_LTX_memories_plugin_query(void);

static void set_up(void)
{
    aws_set_up();
    setenv("AWS_ACCESS_KEY_ID", "KEY", 1);
    setenv("AWS_SECRET_ACCESS_KEY", "secret", 1);
}

static int32_t ask(const char *place, const char *operations)
{
    const struct memories_provider_ops *ops = provider_aws_LTX_memories_plugin_query()->ops;
    AUTO_FREE char *opening = text_format("{\"version\": 1, \"config\": {}, \"place\": \"%s\"}", place);
    AUTO_FREE char *request = text_format("{\"version\": 1, \"operations\": [%s]}", operations);
    void *instance;
    int32_t code = ops->open(call, opening, &instance);
    if (code)
        return code;
    code = ops->objects(instance, call, request);
    ops->close(instance);
    return code;
}

static json_object *result(size_t index)
{
    return json_at(json_get_array(fake_call_result(call), "results"), index);
}

static const char *const wrong_addresses[] = {
    "s3://",
    "s3:///a",
    "gs://bkt",
    "s3://..",
    "s3://me:hunter2@bkt",
    "s3://bkt:9000",
    "s3://bkt//a",
    "s3://bkt/a/..",
    "s3://bkt/./a",
    "s3://bkt/a#b",
    "s3://bkt/a\\nb",
    "s3://bkt?key=hunter2",
    "s3://bkt?region",
    "s3://bkt?region=",
    "s3://bkt?region=a&region=b",
    "s3://bkt?region=a.example/",
    "s3://bkt?endpoint=ftp://store.example",
    "s3://bkt?endpoint=https://",
    "s3://bkt/a?endpoint=https://me:hunter2@store.example",
};

START_TEST(a_wrong_address_is_refused_and_not_repeated)
{
    aws_script(NULL, 0);
    ck_assert_int_eq(ask(wrong_addresses[_i], GET), MEMORIES_INVALID);
    ck_assert_ptr_null(strstr(aws_error()->message, "hunter2"));
}
END_TEST

/* The URLs without an endpoint of one's own are those of botocore 1.43. */
static const struct {
    const char *place, *variable, *value, *url;
} hosts[] = {
    { "s3://bkt/", "AWS_REGION", "", HOST "k" },
    { "s3://a.b.c", "AWS_REGION", "eu-west-1", "https://s3.eu-west-1.amazonaws.com/a.b.c/k" },
    { "s3://bkt?region=cn-north-1", "AWS_USE_DUALSTACK_ENDPOINT", "true",
      "https://bkt.s3.dualstack.cn-north-1.amazonaws.com.cn/k" },
    { "s3://bkt?region=us-gov-west-1", "AWS_USE_FIPS_ENDPOINT", "true",
      "https://bkt.s3-fips.us-gov-west-1.amazonaws.com/k" },
    { "s3://bkt/a/", "AWS_ENDPOINT_URL_S3", "https://store.example/v1/s3", "https://store.example/v1/s3/bkt/a/k" },
    { "s3://bkt?endpoint=http://far.example:9000/", "AWS_ENDPOINT_URL_S3", "https://near.example",
      "http://far.example:9000/bkt/k" },
    { "s3://bkt/a?endpoint=far.example", "AWS_USE_FIPS_ENDPOINT", "true", "https://far.example/bkt/a/k" },
    { "s3://bkt?endpoint=https%3A%2f%2Ffar.example%2Fs3", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true",
      "https://far.example/s3/bkt/k" },
};

START_TEST(a_bucket_is_where_the_vendors_client_finds_it)
{
    setenv(hosts[_i].variable, hosts[_i].value, 1);
    aws_script(&(struct aws_step){ .url = hosts[_i].url, .status = 200, .body = "a" }, 1);
    ck_assert_int_eq(ask(hosts[_i].place, GET), 0);
    ck_assert_str_eq(json_get_string(result(0), "content"), "YQ==");
}
END_TEST

START_TEST(a_path_is_signed_as_botocore_does)
{
    const struct aws_step step = { .url = HOST "a%20b%2B%C3%A9/k",
                                   .wants = "ecc244517aab163e16dc22d5f4e333d22214c9a397750baadf5e04adfbdc4d8d",
                                   .status = 200 };
    setenv("AWS_SESSION_TOKEN", "session", 1);
    aws_script(&step, 1);
    ck_assert_int_eq(ask("s3://bkt/a b+é", GET), 0);
    aws_script_done();
}
END_TEST

START_TEST(the_region_in_an_error_is_followed)
{
    const struct aws_step steps[] = {
        { .url = HOST "?list-type=2", .status = 400, .body = "<Error><Region>eu-west-1</Region></Error>" },
        { .url = "https://bkt.s3.eu-west-1.amazonaws.com/?",
          .wants = "/eu-west-1/s3/",
          .status = 200,
          .body = PAGE("false", OBJECT("log/a")),
          .headers = { DATE } },
    };
    aws_script(steps, ARRAY_COUNT(steps));
    ck_assert_int_eq(ask("s3://bkt", LIST), 0);
    ck_assert_int_eq(json_get_int(result(0), "now_ms", 0), AWS_TEST_NOW_MS);
    ck_assert_int_eq(json_get_int(json_at(json_get(result(0), "objects"), 0), "modified_ms", 0), AWS_TEST_NOW_MS - 750);
}
END_TEST

/* code 0: the outcome is unknown. */
static const struct {
    const char *operation;
    int status;
    const char *body, *header;
    int32_t code;
} strange[] = {
    { GET, 404, "<html>no such page</html>", NULL, MEMORIES_NOT_FOUND },
    { GET, 301, "", "x-amz-bucket-region: a.example/", MEMORIES_INVALID },
    { CREATE, 200, "<html>log in first</html>", NULL, 0 },
    { CREATE, 501, "<Error><Code>NotImplemented</Code></Error>", NULL, MEMORIES_UNSUPPORTED },
    { LIST, 200, "<html>log in first</html>", DATE, 0 },
    { LIST, 200, PAGE("true", OBJECT("log/a")), DATE, 0 },
    { LIST, 200, PAGE("false", OBJECT("other/a")), DATE, 0 },
    { LIST, 200, PAGE("false", "<Key>log/a</Key>"), DATE, 0 },
    { LIST, 200, PAGE("false", OBJECT("log/a")), NULL, MEMORIES_UNSUPPORTED },
    { DOWNLOAD, 206, "abc", NULL, 0 },
    { DOWNLOAD, 206, "abc", "content-range: bytes 1-3/4", 0 },
    { DOWNLOAD, 206, "abc", "content-range: bytes 0-3/4", 0 },
};

START_TEST(a_strange_answer_is_neither_done_nor_absent)
{
    const struct aws_step step = {
        .url = HOST, .status = strange[_i].status, .body = strange[_i].body, .headers = { strange[_i].header }
    };
    aws_script(&step, 1);
    ck_assert_int_eq(ask("s3://bkt", strange[_i].operation), strange[_i].code);
    if (!strange[_i].code)
        ck_assert_str_eq(json_get_string(result(0), "outcome"), "unknown");
}
END_TEST

START_TEST(a_lack_of_memory_sends_nothing_incomplete)
{
    const struct aws_step steps[] = {
        { .url = HOST "a/k", .wants = "If-None-Match: *", .status = 412, .body = "<Error><Code>C</Code></Error>" },
        { .url = HOST "a/k", .wants = "Range: bytes=0-", .status = 416 },
        { .url = HOST "?",
          .wants = "prefix=a%2Flog%2F",
          .status = 200,
          .body = PAGE("false", OBJECT("a/log/a")),
          .headers = { DATE } },
    };
    for (size_t nth = 1;; nth++) {
        size_t batches = fake_host_http_batches();
        fake_call_free(call);
        call = fake_call_new();
        aws_script(steps, ARRAY_COUNT(steps));
        fake_host_fail_allocation(nth);
        int32_t code = ask("s3://bkt/a?region=us-east-1", CREATE "," DOWNLOAD "," LIST);
        if (fake_host_fail_allocation(0) && code) {
            ck_assert_int_eq(aws_error()->code, MEMORIES_NO_MEMORY);
            continue;
        }
        ck_assert_int_eq(code, 0);
        ck_assert_uint_gt(nth, 100);
        ck_assert_uint_eq(fake_host_http_batches(), batches + 1);
        ck_assert_str_eq(json_get_string(result(0), "outcome"), "exists");
        break;
    }
}
END_TEST

START_TEST(a_file_has_at_most_1000_parts_while_they_fit_into_memory)
{
    const int64_t mib = 1 << 20;
    for (int64_t bytes = 1; bytes < 5000000 * mib; bytes += bytes / 7 + 1) {
        int64_t part = bucket_part_bytes(&s3_ops, bytes), count = (bytes + part - 1) / part;
        ck_assert_int_le(count, bytes <= 256000 * mib ? 1000 : 10000);
        ck_assert(part % mib == 0 && part >= 5 * mib && (part <= 256 * mib || count > 9900));
    }
    ck_assert_int_eq(bucket_part_bytes(&s3_ops, 8000 * mib), 8 * mib);
    ck_assert_int_eq(bucket_part_bytes(&s3_ops, 8000 * mib + 1), 9 * mib);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("aws_s3");
    TCase *cases = tcase_create("s3");
    tcase_add_checked_fixture(cases, set_up, aws_tear_down);
    tcase_add_loop_test(cases, a_wrong_address_is_refused_and_not_repeated, 0, ARRAY_COUNT(wrong_addresses));
    tcase_add_loop_test(cases, a_bucket_is_where_the_vendors_client_finds_it, 0, ARRAY_COUNT(hosts));
    tcase_add_test(cases, a_path_is_signed_as_botocore_does);
    tcase_add_test(cases, the_region_in_an_error_is_followed);
    tcase_add_loop_test(cases, a_strange_answer_is_neither_done_nor_absent, 0, ARRAY_COUNT(strange));
    tcase_add_test(cases, a_lack_of_memory_sends_nothing_incomplete);
    tcase_add_test(cases, a_file_has_at_most_1000_parts_while_they_fit_into_memory);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
