/* test_recorder.c - what a trial's report keeps of calls to a cloud, and what it must never have */
#include <check.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/http/http.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "operations/context/context.h"
#include "operations/tools/trial/anonymous.h"
#include "operations/tools/trial/recorder.h"
#include "tests/unit/support/valgrind.h"

#define LIMIT_BYTES (1u << 20)

static memories_context *context;
static struct recorder *recorder;

static void set_up(void)
{
    const struct memories_context_options options = { .size = sizeof options, .state_dir = "/nonexistent/state" };
    AUTO_JSON json_object *given = json_tokener_parse("{'region': 'us-west1', 'network': {'name': 'payroll'}}");
    context = memories_context_new(&options, NULL);
    recorder = recorder_new(given, LIMIT_BYTES);
    ck_assert_int_eq(recorder_attach(recorder, context), 0);
}

static void tear_down(void)
{
    memories_context_free(context);
    recorder_free(recorder);
}

/* A body that begins with "Action=" is a form. */
struct example {
    const char *path, *body, *reply, *reply_header, *authorization;
    int status;
};

/* With `planted` in place of each "$". */
static char *fill(const char *pattern, const char *planted)
{
    struct buffer text = { 0 };
    for (; pattern && *pattern; pattern++)
        buffer_add_bytes(&text, *pattern == '$' ? planted : pattern, *pattern == '$' ? strlen(planted) : 1);
    return buffer_take(&text);
}

static void record(struct example example, const char *planted)
{
    AUTO_FREE char *path = fill(example.path, planted), *url = text_format("https://%s.invalid/%s", planted, path);
    AUTO_FREE char *body = fill(example.body, planted), *reply = fill(example.reply, planted);
    AUTO_FREE char *header = fill(example.reply_header, planted);
    AUTO_FREE char *who = fill(example.authorization ? example.authorization : "Authorization: Bearer pass", planted);
    const char *form = text_begins_with(body, "Action=") ? "Content-Type: application/x-www-form-urlencoded" : NULL;
    const char *const headers[] = { who, form, NULL }, *const reply_headers[] = { header, NULL };
    const struct memories_http_request request = {
        .method = "POST", .url = url, .headers = headers, .body = body, .body_bytes = (uint32_t)strlen(body)
    };
    const struct memories_http_response response = { .status = example.status ? example.status : 200,
                                                     .headers = reply_headers,
                                                     .body = reply,
                                                     .body_bytes = (uint32_t)strlen(reply) };
    const struct invocation invocation = { .request = "{}" };
    const struct memories_call call = { .slot = "discover", .invocation = &invocation };
    struct http_observer *observer = http_observer(context->http);
    observer->on_exchange(observer, &call, &request, &response, 0);
    observer->on_return(observer, &call, 0);
}

static json_object *report(void)
{
    AUTO_JSON json_object *empty = json_object_new_object();
    return recorder_report(recorder, empty);
}

static const char *text_at(json_object *document, const char *pointer)
{
    json_object *value;
    ck_assert_msg(!json_pointer_get(document, pointer, &value), "there is no %s", pointer);
    return json_object_get_string(value);
}

static const struct example places[] = {
    { .authorization = "Authorization: Bearer $", .reply = "{'message': 'the token $ has expired'}" },
    { .authorization = "Authorization: AWS4-HMAC-SHA256 Credential=$/2026", .reply = "<Message>no key $</Message>" },
    { .authorization = "Accept: */*", .path = "$?x=$", .body = "{'assertion': '$'}", .reply = "{'type': '$'}" },
    { .body = "Action=AssumeRole&ExternalId=$" },
    { .path = "v1/$:generateAccessToken" },
    { .body = "Action=RunInstances&UserData=$", .reply = "<a><userData><value>$</value></userData></a>" },
    { .body = "Action=ModifyInstanceAttribute&UserData.Value=$" },
    { .body = "{'metadata': {'items': [{'key': 'user-data', 'value': '$'}]}}" },
    { .body = "{'osProfile': {'customData': '$', 'adminPassword': '$', 'publicKeys': [{'keyData': '$'}]}}" },
    { .body = "{'files': [{'content': '$'}], 'keys': ['ssh-ed25519 $']}" },
    { .reply = "{'message': 'Invalid value: #cloud-config $'}" },
    { .reply = "{'message': 'Invalid value: H4sIAAAAAAACA+1YbW/bNhD+K4Q+FNUCy3bSdqmB/$'}" },
    { .reply = "{'message': 'see https://$.blob.example/$?sig=$'}" },
    { .path = "operations?s=$", .reply_header = "location: https://$/operations?s=$" },
    { .reply_header = "set-cookie: $" },
    { .reply = "{'AlarmActions': ['arn:aws:sns:us-west-2:123456789012:$'], 'location': 'https://$.example/'}" },
    { .reply = "login: $" },
    { .reply = "<a><output>$</output></a>" },
    { .reply = "{'events': [{'message': '$'}], 'entries': [{'jsonPayload': {'message': '$'}}], 'rows': [['$']]}" },
    { .reply = "<a><tagSet><item><key>$</key><value>a $</value></item></tagSet><groupName>$</groupName></a>" },
    { .reply = "{'name': '$', 'labels': {'$': 'x', 'type': '$'}, 'neverHeardOf': ['$'], 'deviceName': '$'}" },
    { .reply = "{'identities': {'/subscriptions/1/resourceGroups/$/providers/A.B/things/$': {}}}" },
    { .reply = "{'message': 'used by projects/shop/global/images/family/$'}" },
    { .reply = "{'message': 'denied by /providers/Microsoft.Management/managementGroups/$/providers/A.B/rules/$'}" },
    { .reply = "{'instanceView': {'extensions': [{'statuses': [{'message': 'Enable succeeded: [stdout] $'}]}]}}" },
    { .reply = "<Message>The group &apos;$&apos; is in use</Message>" },
    { .reply = "<Message>User: arn:aws:sts::123456789012:assumed-role/$/$ is not authorized</Message>" },
    { .path = "v1/projects/$:getIamPolicy", .reply = "{'message': 'not in project $.'}" },
    { .path = "v1/projects/example.com%3A$/zones" },
    { .path = "v1/projects/$.com:shop/zones" },
    { .body = "{'members': ['user:$@$.org']}" },
    { .reply = "--b\r\nContent-ID: <response-part-0>\r\n\r\nHTTP/1.1 200 OK\r\n\r\n{'user': '$'}\r\n--b--\r\n" },
};

/* _i is the seed. Each reply is also cut off somewhere. */
START_TEST(what_is_planted_is_never_reported)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
    unsigned seed = (unsigned)_i;
    char planted[ARRAY_COUNT(places)][32] = { "" };
    for (size_t i = 0; i < ARRAY_COUNT(places); i++) {
        for (int at = 10 + rand_r(&seed) % 20; at >= 0; at--)
            planted[i][at] = letters[rand_r(&seed) % (at ? 64 : 26)];
        struct example example = places[(i + (size_t)_i) % ARRAY_COUNT(places)];
        record(example, planted[i]);
        AUTO_FREE char *cut =
            example.reply ? strndup(example.reply, (size_t)rand_r(&seed) % strlen(example.reply)) : NULL;
        example.reply = cut;
        record(example, planted[i]);
    }
    AUTO_JSON json_object *found = report();
    AUTO_FREE char *text = json_text(found);
    ck_assert_uint_eq(json_count(json_get(found, "calls")), 2 * ARRAY_COUNT(places));
    for (size_t i = 0; i < ARRAY_COUNT(places); i++)
        ck_assert_msg(!strcasestr(text, planted[i]), "place %zu is reported", (i + (size_t)_i) % ARRAY_COUNT(places));
}
END_TEST

static const struct {
    const char *one, *other, *form;
} forms[] = {
    { "vpc-0a1b2c3d", "vpc-0a1b2c3e", "vpc-+([0-9a-f])" },
    { "123456789012", "123456789013", "+([0-9])" },
    { "11111111-aaaa-3333-4444-555555555555", "11111111-aaaa-3333-4444-555555555556", "+([0-9])-+([a-f])-+([0-9-])" },
    { "projects/example.com:shop/zones/a", "projects/example.com:warehouse/zones/a",
      "projects/+([a-z]).com:+([a-z])/zones/a" },
    { "ann@example.com", "robert@example.com", "+([a-z])@+([a-z]).com" },
    { "203.0.113.7/32", "203.0.113.8/32", "198.18.0.1/32" },
    { "172.31.16.0/20", "172.30.16.0/20", "10.254.16.0/20" },
    { "2600:1f14::7", "2600:1f14::8", "2001:db8:1::" },
};

START_TEST(a_substitute_is_stable_and_has_the_form)
{
    struct anonymous *anonymous = anonymous_new();
    AUTO_FREE char *first = anonymous_text(anonymous, forms[_i].one, ANONYMOUS_SENT);
    AUTO_FREE char *other = anonymous_text(anonymous, forms[_i].other, ANONYMOUS_SENT);
    ck_assert_str_ne(first, forms[_i].one);
    ck_assert_str_ne(first, other);
    ck_assert_msg(!fnmatch(forms[_i].form, first, FNM_EXTMATCH), "%s", first);
    for (enum anonymous_kind kind = ANONYMOUS_TERM; kind <= ANONYMOUS_TAG; kind++) {
        AUTO_FREE char *again = anonymous_text(anonymous, forms[_i].one, kind);
        ck_assert_str_eq(again, first);
    }
    anonymous_free(anonymous);
}
END_TEST

START_TEST(own_names_stay_and_others_are_replaced_in_requests_too)
{
    record((struct example){ .body = "{'name': 'node1', 'network': 'a-payroll-1'}",
                             .reply =
                                 "{'names': ['node1', 'billing'], 'status': 'RUNNING', 'description': 'the server'}" },
           "");
    record((struct example){ .body = "{'name': 'billing'}", .reply = "{'message': 'the server is busy'}" }, "");
    AUTO_JSON json_object *found = report();
    ck_assert_str_ne(text_at(found, "/calls/0/body/network"), "a-payroll-1");
    ck_assert_str_eq(text_at(found, "/calls/0/reply/names/0"), "node1");
    ck_assert_str_eq(text_at(found, "/calls/0/reply/status"), "RUNNING");
    ck_assert_str_ne(text_at(found, "/calls/1/body/name"), "billing");
    ck_assert_str_eq(text_at(found, "/calls/1/body/name"), text_at(found, "/calls/0/reply/names/1"));
    ck_assert_str_eq(text_at(found, "/calls/1/reply/message"), "the server is busy");
}
END_TEST

/* The reply to a login is not recorded, so its names were not seen before. */
START_TEST(the_cause_of_an_error_is_a_message_of_the_cloud)
{
    AUTO_JSON json_object *step = json_tokener_parse("{'error': {'cause': \"not in the directory 'Contoso'\"}}");
    AUTO_JSON json_object *found = recorder_report(recorder, step);
    const char *cause = text_at(found, "/error/cause");
    ck_assert_msg(!fnmatch("not in the directory '!(Contoso)'", cause, FNM_EXTMATCH), "%s", cause);
}
END_TEST

START_TEST(the_case_does_not_change_a_substitute_in_any_script)
{
    struct anonymous *anonymous = anonymous_new();
    AUTO_FREE char *given = anonymous_text(anonymous, "Склад", ANONYMOUS_RECEIVED);
    ck_assert_int_eq(anonymous_replace_as_stems(anonymous), 0);
    AUTO_FREE char *listed = anonymous_text(anonymous, "СКЛАД", ANONYMOUS_RECEIVED);
    AUTO_FREE char *derived = anonymous_text(anonymous, "склад-1", ANONYMOUS_SENT);
    ck_assert_str_eq(listed, given);
    ck_assert(text_begins_with(derived, given));
    anonymous_free(anonymous);
}
END_TEST

static const struct {
    const char *text, *hidden; /* NULL: all of it stays */
} sentences[] = {
    { "no tenant 'contoso.onmicrosoft.com'", "contoso" },
    { "it's not in 'Contoso, Inc.'.", "Contoso" },
    { "not in 'O'Contoso & Sons (A/S)'", "Contoso" },
    { "can't resolve mirror.contoso.de.", "contoso" },
    { "host name n1.c.contoso.internal", "contoso" },
    { "host name ip-172-31-5-9", "172-31-5-9" },
    { "docs/providers/aws.md lists the permissions", NULL },
    { "Required 'compute.instances.create' or 'Microsoft.Compute/disks/write' for t2.small", NULL },
    { "the node's agent can't reach logging.googleapis.com, or the others' archive.ubuntu.com", NULL },
};

START_TEST(sentences_lose_hosts_and_quoted_names)
{
    for (enum anonymous_kind kind = ANONYMOUS_PROSE; kind <= ANONYMOUS_MESSAGE; kind++) {
        struct anonymous *anonymous = anonymous_new();
        AUTO_FREE char *text = anonymous_text(anonymous, sentences[_i].text, kind);
        if (sentences[_i].hidden)
            ck_assert_msg(!strstr(text, sentences[_i].hidden), "%s", text);
        else
            ck_assert_str_eq(text, sentences[_i].text);
        anonymous_free(anonymous);
    }
}
END_TEST

START_TEST(a_line_of_a_console_loses_its_urls)
{
    AUTO_JSON json_object *stage = json_tokener_parse("{'console': [{'line': 'failed: http://contoso/'}]}");
    AUTO_JSON json_object *found = recorder_report(recorder, stage);
    const char *line = text_at(found, "/console/0/line");
    ck_assert_msg(!fnmatch("failed: http://!(contoso)/", line, FNM_EXTMATCH), "%s", line);
}
END_TEST

START_TEST(replies_give_way_first_and_then_calls_are_counted)
{
    const struct example poll = { .reply = "[$, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}]" };
    for (int i = 0; i < 1000; i++) {
        AUTO_FREE char *number = text_format("%d", i / 2);
        record(i == 150 ? (struct example){ .status = 403, .reply = "{'code': 'Denied'}" } : poll, number);
    }
    AUTO_JSON json_object *found = report();
    size_t kept = json_count(json_get(found, "calls"));
    ck_assert_str_eq(text_at(found, "/calls/3/same_reply_as"), "2");
    ck_assert_str_eq(text_at(found, "/calls/149/omitted"), "size");
    ck_assert_str_eq(text_at(found, "/calls/150/reply/code"), "Denied");
    ck_assert_uint_lt(kept, 300);
    ck_assert_int_eq(json_get_int(found, "calls_omitted", 0), 1000 - (int)kept);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("recorder");
    TCase *tests = tcase_create("recorder");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 600);
    tcase_add_loop_test(tests, what_is_planted_is_never_reported, 0, SAMPLE_SIZE(50));
    tcase_add_loop_test(tests, a_substitute_is_stable_and_has_the_form, 0, (int)ARRAY_COUNT(forms));
    tcase_add_test(tests, own_names_stay_and_others_are_replaced_in_requests_too);
    tcase_add_test(tests, the_cause_of_an_error_is_a_message_of_the_cloud);
    tcase_add_test(tests, the_case_does_not_change_a_substitute_in_any_script);
    tcase_add_loop_test(tests, sentences_lose_hosts_and_quoted_names, 0, (int)ARRAY_COUNT(sentences));
    tcase_add_test(tests, a_line_of_a_console_loses_its_urls);
    tcase_add_test(tests, replies_give_way_first_and_then_calls_are_counted);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
