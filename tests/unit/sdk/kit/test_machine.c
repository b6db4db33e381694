/* test_machine.c - the kit's machine.h and ssh.h; tests/kit/guest_booted.sh runs the scripts */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include <memories/kit.h>

#include "common/base/child.h"
#include "common/base/cleanup.h"
#include "tests/unit/support/fake_host.h"

static struct memories_call *call;
static json_object *bootstrap;

static void set_up(void)
{
    fake_host_reset();
    plugin_init(fake_host(), NULL);
    call = fake_call_new();
    bootstrap = json_tokener_parse(
        "{\"packages\": [{\"name\": \"docker.io\", \"commands\": [\"dockerd\"]}], \"commands\": [[\"ls\", \"%d\"]],"
        " \"files\": [{\"path\": \"%c/key\", \"secret\": \"secret:node/node1/key\"},"
        "             {\"path\": \"%d/note\", \"content\": \"%r %l @data@\", \"mode\": \"0640\"}],"
        " \"services\": [{\"name\": \"web\", \"command\": [\"web\"], \"user\": \"own\", \"stops_before\": \"db\"},"
        "   {\"name\": \"db\", \"command\": [\"db\"], \"user\": \"own\","
        "    \"environment\": {\"KEY\": \"hush $`\\r\", \"a.b\": \"c\"}},"
        "   {\"name\": \"A.long-name\", \"command\": [\"a\"], \"user\": \"own\", \"apart\": true}]}");
}

static void tear_down(void)
{
    json_object_put(bootstrap);
    fake_call_free(call);
}

static void contains(const char *text, const char *part)
{
    ck_assert_msg(strstr(text, part) != NULL, "not found: %s\n--- in\n%.2000s", part, text);
}

START_TEST(a_cloud_needs_one_call)
{
    struct linux_node node = {
        .bootstrap = bootstrap, .hostname = "n1", .data_device = "/dev/sdb", .metadata = "192.0.2.1:80", .at_boot = "hi"
    };
    const char *text = NULL;
    ck_assert_int_eq(linux_cloud_config(call, &node, &text), 0);
    contains(text, "#cloud-config\n{\"hostname\": \"n1\"");
    contains(text, "'/dev/sdb'; }");
    contains(text, "services='192.0.2.1:80'");
    contains(text, "(\\nhi\\n)");
    node.layout = "a";
    ck_assert_int_eq(linux_cloud_config(call, &node, &text), MEMORIES_INVALID);
}
END_TEST

START_TEST(all_files_follow_the_layout)
{
    static const char *const foreign[] = { "/memories/", "/memories ", "/memories\n", "=memories-",
                                           " memories-", "hostname",   "mkfs",        "/dev/console",
                                           "@stem@",     "@logs@",     "@scripts@" };
    const struct linux_node node = { .bootstrap = bootstrap, .layout = "12345678", .access_address = "192.0.2.7" };
    const struct linux_file *files = NULL;
    size_t count = 0;
    ck_assert_int_eq(linux_files(call, &node, &files, &count), 0);
    ck_assert_uint_eq(count, 15);
    ck_assert_str_eq(files[0].content, "fake secret:node/node1/key");
    ck_assert_str_eq(files[0].mode, "0600");
    ck_assert_str_eq(files[1].path, "/var/lib/memories_12345678/data/note");
    ck_assert_str_eq(files[1].content, "192.0.2.7 /var/log/memories_12345678 @data@");
    ck_assert_str_eq(files[1].mode, "0640");
    contains(files[2].content, "User=memories_12345678-web\nSupplementaryGroups=memories_12345678\n");
    ck_assert_ptr_null(strstr(files[3].content, "hush"));
    contains(files[3].content, "env -- \"a.b=c\"");
    contains(files[3].content, plugin_format(call, "\nEnvironmentFile=%s\n", files[6].path));
    ck_assert_str_eq(files[6].content, "KEY=\"hush \\$\\`\r\"\n");
    ck_assert_str_eq(files[6].mode, "0600");
    contains(files[4].content, "User=memories_12345678-a-lo-");
    for (size_t i = 0; i < count; i++) {
        contains(files[i].path, "/memories_12345678");
        for (size_t k = 0; k < ARRAY_COUNT(foreign); k++)
            ck_assert_msg(!strstr(files[i].content, foreign[k]), "%s has %s", files[i].path, foreign[k]);
    }
}
END_TEST

/* test_receiver.py expects the same account of the updater. */
START_TEST(a_long_name_is_shortened)
{
    json_set_string(json_at(json_get_array(bootstrap, "services"), 0), "name", "a-name-of-23-characters");
    const char *text = NULL;
    ck_assert_int_eq(linux_script(call, &(struct linux_node){ .bootstrap = bootstrap }, LINUX_INSTALL, &text), 0);
    contains(text, "\nUser=memories-a-name-of-23--12fa26e9\n");
}
END_TEST

START_TEST(the_core_is_told_the_layout)
{
    AUTO_JSON json_object *choices = json_object_new_object();
    const char *text = NULL;
    ck_assert_int_eq(linux_choose(call, "a", choices), 0);
    ck_assert_pstr_eq(json_get_string(choices, "service_units"), "memories_a-");
    ck_assert_pstr_eq(json_get_string(choices, "service_logs"), "/var/log/memories_a");
    ck_assert_int_eq(linux_expand(call, NULL, "%c %d %l", &text), 0);
    ck_assert_str_eq(text, "/etc/memories /var/lib/memories /var/log/memories");
}
END_TEST

static const struct linux_file bad_files[] = {
    { "relative", "", NULL }, { "/a\nb", "", NULL }, { "/a", "", "u+x" }, { "/etc/logrotate.d/memories", "", NULL }
};
static const struct linux_node bad_nodes[] = {
    { .layout = "" },
    { .layout = "a-b" },
    { .layout = "123456789" },
    { .label = "a\nb" },
    { .files = &bad_files[0], .file_count = 1 },
    { .files = &bad_files[1], .file_count = 1 },
    { .files = &bad_files[2], .file_count = 1 },
    { .files = &bad_files[3], .file_count = 1 },
};

START_TEST(a_bad_node_is_refused)
{
    const char *script = NULL;
    ck_assert_int_eq(linux_script(call, &bad_nodes[_i], LINUX_INSTALL, &script), MEMORIES_INVALID);
    ck_assert_ptr_nonnull(fake_call_error(call));
}
END_TEST

static const struct {
    const char *output;
    enum linux_state state;
    const char *label, *reason;
} outputs[] = {
    { NULL, LINUX_UNKNOWN, "", "" },
    { "\nmemories-label x\nmemories-state absent", LINUX_UNKNOWN, "", "" },
    { "\nmemories-label x\nmemories-state read\n", LINUX_UNKNOWN, "", "" },
    { "\nmemories-label \nmemories-state absent\n", LINUX_ABSENT, "", "" },
    { "Hi\nmemories-state absent\n\nmemories-label a b\nmemories-state ready\nBye", LINUX_READY, "a b", "" },
    { "\nmemories-label x\nmemories-state failed no \033[2J\n", LINUX_FAILED, "x", "no ?[2J" },
};

START_TEST(only_a_whole_report_counts)
{
    struct linux_report report;
    ck_assert_int_eq(linux_parse_report(call, outputs[_i].output, &report), 0);
    ck_assert_int_eq(report.state, outputs[_i].state);
    ck_assert_str_eq(report.label, outputs[_i].label);
    ck_assert_str_eq(report.reason, outputs[_i].reason);
}
END_TEST

START_TEST(the_key_of_a_preexisting_host_is_not_learned)
{
    AUTO_JSON json_object *request = json_tokener_parse("{\"new_machine\": true, \"restart\": \"web\"}");
    const struct ssh_login login = {
        .destination = "a@b", .options = (const char *const[]){ "-p2", NULL }, .is_preexisting = _i, .layout = "a"
    };
    ck_assert_int_eq(ssh_enter(call, request, &login), 0);
    const char *result = fake_call_result_text(call);
    ck_assert_int_eq(!strstr(result, "accept-new"), _i);
    contains(result, "\"-p2\"");
    contains(result, "'systemctl' 'restart' '--' 'memories_a-web.service'");
    struct buffer line = plugin_buffer(call);
    for (const char *const *word = ssh_root_shell(call, &login); *word; word++)
        buffer_printf(&line, "%s|", *word);
    ck_assert_pstr_eq(buffer_text(&line),
                      "ssh|-T|-p2|-o|BatchMode=yes|-o|ServerAliveInterval=20|--|a@b|exec sudo -n -- sh|");
}
END_TEST

START_TEST(backslashes_stand_outside_of_quotes)
{
    AUTO_JSON json_object *request = json_tokener_parse("{\"command\": [\"a\\\\'b\"]}");
    ck_assert_int_eq(ssh_enter(call, request, &(struct ssh_login){ .destination = "a" }), 0);
    AUTO_JSON json_object *result = json_tokener_parse(fake_call_result_text(call));
    json_object *words = json_get_array(result, "command");
    contains(json_string_at(words, json_count(words) - 1), " 'a'\\\\''\\''b'");
}
END_TEST

static const struct {
    const char *login, *output;
    int code;
} greetings[] = {
    { "printf 'Hi\\n\\nmemories-output-begins\\n'; cat; exit 7", "input", 7 },
    { "echo memories-output-begins; echo memories-output-begins", "memories-output-begins\n", 0 },
    { "echo Hi", "", 1 },
    { "exit 255", "", 255 },
};

START_TEST(a_greeting_is_skipped)
{
    AUTO_JSON json_object *request = json_tokener_parse("{'command': ['true'], 'unattended': true}");
    ck_assert_int_eq(ssh_enter(call, request, &(struct ssh_login){ .destination = "a", .is_preexisting = true }), 0);
    AUTO_JSON json_object *result = json_tokener_parse(fake_call_result_text(call));
    const char *filter = json_string_at(json_get(result, "command"), 2);
    const char *const words[] = { "sh", "-c", filter, "sh", "sh", "-c", greetings[_i].login, NULL };
    struct buffer output = plugin_buffer(call);
    const struct child child = { words, .given = "input", .given_bytes = 5, .output = &output, .output_bytes_max = 99 };
    struct child_result end;
    ck_assert_int_eq(child_run(&child, &end), 0);
    ck_assert_int_eq(end.code, greetings[_i].code);
    ck_assert_pstr_eq(buffer_text(&output), greetings[_i].output);
}
END_TEST

START_TEST(memory_may_run_out_anywhere)
{
    const struct linux_node node = { .bootstrap = bootstrap, .layout = "a", .access_address = "192.0.2.7" };
    bool has_failed = true;
    for (size_t nth = 1; has_failed; nth++) {
        const char *script = NULL;
        fake_host_fail_allocation(nth);
        int32_t code = linux_script(call, &node, LINUX_INSTALL, &script);
        has_failed = fake_host_fail_allocation(0);
        ck_assert_msg(has_failed == (code != 0), "allocation %zu: code %d", nth, code);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("machine");
    TCase *cases = tcase_create("machine");
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_set_timeout(cases, 60);
    tcase_add_test(cases, a_cloud_needs_one_call);
    tcase_add_test(cases, all_files_follow_the_layout);
    tcase_add_test(cases, a_long_name_is_shortened);
    tcase_add_test(cases, the_core_is_told_the_layout);
    tcase_add_loop_test(cases, a_bad_node_is_refused, 0, (int)ARRAY_COUNT(bad_nodes));
    tcase_add_loop_test(cases, only_a_whole_report_counts, 0, (int)ARRAY_COUNT(outputs));
    tcase_add_loop_test(cases, the_key_of_a_preexisting_host_is_not_learned, 0, 2);
    tcase_add_test(cases, backslashes_stand_outside_of_quotes);
    tcase_add_loop_test(cases, a_greeting_is_skipped, 0, (int)ARRAY_COUNT(greetings));
    tcase_add_test(cases, memory_may_run_out_anywhere);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
