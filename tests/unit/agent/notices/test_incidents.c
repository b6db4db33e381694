/* test_incidents.c - what is kept of incidents, and who is to be told */
#include <check.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "agent/notices/incidents.h"
#include "agent/notices/notice.h"
#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "common/base/utf8.h"

static char directory[32];
static struct settings settings;
static struct subject one, other;

static struct subject subject_new(const char *record, const char *care)
{
    return (struct subject){ .record = json_tokener_parse(record), .care = json_tokener_parse(care) };
}

static void set_up(void)
{
    snprintf(directory, sizeof directory, "/tmp/incidents.XXXXXX");
    ck_assert(mkdtemp(directory) && !chdir(directory));
    settings = (struct settings){ .directory = directory };
    one = subject_new("{'id': 'one', 'revision': 5}", "{'notify': {'webhook': 'http://a', 'mail': ['a@x']}}");
    other = subject_new("{'id': 'other', 'revision': 1}", "{'notify': {'webhook': 'http://a', 'mail': ['b@x']}}");
    ck_assert(incidents_open(&settings));
}

static void tear_down(void)
{
    incidents_close();
    json_object_put(one.record);
    json_object_put(one.care);
    json_object_put(other.record);
    json_object_put(other.care);
    ck_assert_int_eq(fs_remove_tree(directory, NULL), 0);
}

static void restart(void)
{
    incidents_close();
    ck_assert(incidents_open(&settings));
}

/* Delivers all that can be on a route: "+key" for a beginning, "-key" for an end. */
static const char *drain(const char *route)
{
    static char told[256];
    for (int length = told[0] = 0;;) {
        AUTO_JSON json_object *deliveries = incidents_deliveries();
        json_object *delivery = json_get(deliveries, route), *notice = json_get(delivery, "notice");
        if (!delivery)
            return told;
        length += snprintf(told + length, sizeof told - (size_t)length, "%c%s", notice_is_over(notice) ? '-' : '+',
                           json_get_string(notice, "key"));
        incidents_settle(json_get_string(delivery, "id"), route, true);
    }
}

static const char *url_of(const char *route)
{
    static char text[64];
    AUTO_JSON json_object *deliveries = incidents_deliveries();
    json_object *url = NULL;
    bool is_known = json_object_object_get_ex(json_get(deliveries, route), "url", &url);
    snprintf(text, sizeof text, "%s", url ? json_object_get_string(url) : is_known ? "none" : "unknown");
    return text;
}

static size_t count_open(void)
{
    AUTO_JSON json_object *list = incidents_list();
    return json_count(list);
}

START_TEST(each_change_is_told_once_and_in_order)
{
    incident_end(one, "a");
    for (int round = 0; round < 2; round++) {
        incident_begin(one, "a", "first");
        incident_begin(one, "b", "second");
        restart();
    }
    ck_assert_uint_eq(count_open(), 2);
    ck_assert_str_eq(drain("mail a@x"), "+a+b");
    incident_end(other, "a");
    incident_end(one, "a");
    incident_end(one, "a");
    incident_begin(one, "a", "again");
    restart();
    ck_assert_str_eq(drain("mail a@x"), "-a+a");
    ck_assert_str_eq(drain("events"), "+a+b-a+a");
    ck_assert_str_eq(drain("mail b@x"), "");
}
END_TEST

START_TEST(the_url_is_that_of_the_newest_configuration)
{
    incident_begin(one, "a", "text");
    restart();
    ck_assert_str_eq(url_of("webhook one"), "unknown");
    json_set_string(json_get(one.care, "notify"), "webhook", "http://b");
    incident_end(one, "b");
    json_set_int(one.record, "revision", 4);
    json_set_string(json_get(one.care, "notify"), "webhook", "http://former");
    incident_end(one, "b");
    AUTO_JSON json_object *nothing = json_object_new_object();
    incidents_end_deleted(nothing);
    ck_assert_str_eq(url_of("webhook one"), "http://b");
    restart();
    incidents_end_deleted(nothing);
    ck_assert_str_eq(url_of("webhook one"), "none");
    ck_assert_str_eq(drain("mail a@x"), "+a-a");
}
END_TEST

START_TEST(everybody_hears_once_of_the_agent_as_a_whole)
{
    const struct subject agent = { 0 };
    incident_end(one, "a");
    incident_begin(agent, "disk", "text");
    restart();
    incident_end(other, "a");
    incident_begin(agent, "disk", "text");
    incident_end(one, "a");
    incident_begin(agent, "disk", "text");
    incident_end(agent, "disk");
    ck_assert_str_eq(drain("mail a@x"), "+disk-disk");
    ck_assert_str_eq(drain("mail b@x"), "+disk-disk");
    ck_assert_str_eq(drain("webhook one"), "+disk-disk");
    ck_assert_str_eq(drain("webhook other"), "");
}
END_TEST

/* Both deployments have one URL, which has got the beginning as the webhook of the first. */
START_TEST(a_webhook_hears_of_the_end_after_its_deployment_is_deleted)
{
    const struct subject agent = { 0 };
    incident_end(one, "a");
    incident_end(other, "a");
    incident_begin(agent, "disk", "text");
    ck_assert_str_eq(drain("webhook one"), "+disk");
    AUTO_JSON json_object *existing = json_tokener_parse("{'other': true}");
    incidents_end_deleted(existing);
    json_set_string(json_get(other.care, "notify"), "webhook", "http://b");
    incident_end(other, "a");
    incident_begin(agent, "disk", "text");
    incident_end(agent, "disk");
    ck_assert_str_eq(url_of("webhook one"), "http://a");
    ck_assert_str_eq(drain("webhook other"), "+disk-disk");
}
END_TEST

START_TEST(only_the_unwanted_are_dismissed)
{
    incident_begin(one, "a/1", "text");
    incident_begin(one, "a/2", "text");
    incident_begin(one, "b", "text");
    incident_begin(other, "a/1", "text");
    AUTO_JSON json_object *kept = json_tokener_parse("{'a/2': true}");
    incidents_dismiss(one, "a/", kept, "reason");
    ck_assert_str_eq(drain("mail a@x"), "+a/1+a/2+b-a/1");
    ck_assert_uint_eq(count_open(), 3);
}
END_TEST

START_TEST(any_text_fits_into_a_remark)
{
    incident_begin(one, "a", "bad \xff\n%5000s", "end");
    incidents_dismiss(one, "a", NULL, "the deployment is no longer supposed to be running");
    AUTO_JSON json_object *first = incidents_deliveries();
    incidents_settle(json_get_string(json_get(first, "events"), "id"), "events", true);
    AUTO_JSON json_object *second = incidents_deliveries();
    AUTO_FREE char *line = notice_line(json_get(json_get(second, "events"), "notice"));
    ck_assert_uint_le(strlen(line), MEMORIES_REMARK_BYTES_MAX);
    ck_assert_ptr_nonnull(strstr(line, "supposed to be running: bad " UTF8_REPLACEMENT "  "));
}
END_TEST

static void add_notice(json_object *outbox, int incident, bool is_over)
{
    AUTO_FREE char *text =
        text_format("{'incident': '%d', 'text': '', 'routes': ['r']%s}", incident, is_over ? ", 'until_ms': 1" : "");
    outbox_add(outbox, json_tokener_parse(text));
}

START_TEST(a_full_outbox_first_loses_what_is_over)
{
    AUTO_JSON json_object *outbox = json_object_new_array();
    for (int i = 0; i < OUTBOX_NOTICES_MAX - 1; i++)
        add_notice(outbox, i, false);
    add_notice(outbox, 1, true);
    add_notice(outbox, -1, false);
    add_notice(outbox, -2, false);
    ck_assert_str_eq(json_get_string(json_object_array_get_idx(outbox, 0), "incident"), "0");
    add_notice(outbox, -3, false);
    ck_assert_str_eq(json_get_string(json_object_array_get_idx(outbox, 0), "incident"), "2");
    ck_assert_uint_eq(json_count(outbox), OUTBOX_NOTICES_MAX);
}
END_TEST

START_TEST(a_full_outbox_keeps_the_end_for_those_who_got_the_beginning)
{
    AUTO_JSON json_object *outbox = json_object_new_array();
    add_notice(outbox, 0, false);
    outbox_add(outbox, json_tokener_parse("{'incident': '0', 'text': '', 'until_ms': 1, 'routes': ['r', 'told']}"));
    for (int i = 1; i < OUTBOX_NOTICES_MAX; i++)
        add_notice(outbox, i, false);
    AUTO_JSON json_object *heads = outbox_heads(outbox);
    ck_assert_str_eq(json_get_string(json_get(heads, "r"), "incident"), "1");
    ck_assert(notice_is_over(json_get(heads, "told")));
    ck_assert_uint_eq(json_count(outbox), OUTBOX_NOTICES_MAX);
}
END_TEST

static void damage(const char *path, off_t offset)
{
    AUTO_FD int fd = open(path, O_WRONLY);
    ck_assert_int_eq(pwrite(fd, "7", 1, offset), 1);
}

/* A write that was cut short has left any byte wrong: of the number, the length, the hash or the text. */
START_TEST(a_torn_write_leaves_the_former_text)
{
    static const off_t offsets[] = { 15, 17, 32, 40, 53 };
    char path[] = "ledger";
    struct ledger ledger = { .path = path };
    ck_assert(!ledger_read(&ledger) && errno == ENOENT);
    ck_assert(!ledger_write(&ledger, "the first one") && !ledger_write(&ledger, "second") &&
              !ledger_write(&ledger, "third"));
    damage("ledger.1", offsets[_i]);
    AUTO_FREE char *former = ledger_read(&ledger);
    ck_assert_str_eq(former, "second");
    ck_assert(!ledger_write(&ledger, "fourth"));
    damage("ledger.0", offsets[_i]);
    AUTO_FREE char *newest = ledger_read(&ledger);
    ck_assert_str_eq(newest, "fourth");
    damage("ledger.1", offsets[_i]);
    ck_assert(!ledger_read(&ledger) && errno == EBADMSG);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("incidents");
    TCase *all = tcase_create("all");
    tcase_set_timeout(all, 30);
    tcase_add_checked_fixture(all, set_up, tear_down);
    tcase_add_test(all, each_change_is_told_once_and_in_order);
    tcase_add_test(all, the_url_is_that_of_the_newest_configuration);
    tcase_add_test(all, everybody_hears_once_of_the_agent_as_a_whole);
    tcase_add_test(all, a_webhook_hears_of_the_end_after_its_deployment_is_deleted);
    tcase_add_test(all, only_the_unwanted_are_dismissed);
    tcase_add_test(all, any_text_fits_into_a_remark);
    tcase_add_test(all, a_full_outbox_first_loses_what_is_over);
    tcase_add_test(all, a_full_outbox_keeps_the_end_for_those_who_got_the_beginning);
    tcase_add_loop_test(all, a_torn_write_leaves_the_former_text, 0, 5);
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
