/* test_addresses.c - what a status says of the addresses for clients, with real sockets on loopback */
#include <arpa/inet.h>
#include <check.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/status/report.h"

static struct plugin provider;
static struct session session = { .provider = &provider };
static json_object *status;
static int listener, port; /* it refuses connections until a test listens */

static void set_up(void)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    socklen_t size = sizeof address;
    listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    ck_assert_int_eq(bind(listener, (struct sockaddr *)&address, size), 0);
    ck_assert_int_eq(getsockname(listener, (struct sockaddr *)&address, &size), 0);
    port = ntohs(address.sin_port);
    provider.description = json_tokener_parse(
        "{'load_balancer': true, 'resource_types': {'balancer': {'is_balancer': true}, 'node': {'is_node': true}}}");
    session.environment.http = http_client_new(NULL);
    status = json_tokener_parse("{'status': 'running'}");
}

static void tear_down(void)
{
    close(listener);
    http_client_free(session.environment.http);
    json_object_put(provider.description);
    json_object_put(STEAL(session.record));
    json_object_put(status);
}

/* Each of them has been closed without a byte. */
static int count_connections(void)
{
    int count = 0;
    for (int fd; (fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC)) >= 0; count++) {
        char byte;
        ck_assert_int_eq(read(fd, &byte, 1), 0);
        close(fd);
    }
    return count;
}

/* Returns the first check. */
static json_object *report(const char *record, const char *resources)
{
    AUTO_JSON json_object *list = json_tokener_parse(resources);
    session.record = json_tokener_parse(record);
    ck_assert(list && session.record);
    ck_assert_int_eq(addresses_report(&session, list, NULL, status, NULL), 0);
    ck_assert_ptr_null(json_get(status, "ports_to_check"));
    return json_at(json_get(status, "address_checks"), 0);
}

static json_object *publish(int nodes)
{
    json_object *entry = json_add_new_object(json_ensure_array(status, "ports_to_check"));
    ck_assert_int_eq(json_set_int(entry, "port", port), 0);
    for (int i = 0; i < nodes; i++)
        ck_assert_int_eq(json_add_string(json_ensure_array(entry, "hosts"), "127.0.0.1"), 0);
    return entry;
}

static const struct {
    bool listens;
    const char *internal, *state, *source, *result, *status;
    int connections;
} balancers[] = {
    { true, "false", "ready", "0.0.0.0/0", "ok", "running", 1 },
    { true, "false", "ready", "192.0.2.0/24", "ok", "running", 1 },
    { false, "false", "ready", "0.0.0.0/0", "failed", "degraded", 0 },
    { false, "false", "ready", "203.0.113.0/24", "failed", "degraded", 0 },
    { false, "false", "ready", "192.0.2.0/24", "unchecked", "running", 0 },
    { true, "true", "ready", "0.0.0.0/0", "unchecked", "running", 0 },
    { true, "false", "pending", "0.0.0.0/0", "unchecked", "running", 0 },
};

START_TEST(a_balancer_is_dead_only_if_this_machine_should_get_through)
{
    AUTO_FREE char *record =
        text_format("{'choices': {'operators': ['203.0.113.1/32']}, 'spec': {"
                    "'load_balancer': {'internal': %s, 'ports': [{'port': %d}]}, 'network': {'firewall': {'rules': ["
                    "{'protocol': 'udp', 'ports': [], 'source_ranges': ['0.0.0.0/0']},"
                    "{'protocol': 'tcp', 'ports': ['22'], 'source_ranges': ['0.0.0.0/0']},"
                    "{'protocol': 'tcp', 'ports': ['1024-65535'], 'source_ranges': ['network', '%s']}]}}}}",
                    balancers[_i].internal, port, balancers[_i].source);
    AUTO_FREE char *resources =
        text_format("[{'type': 'balancer', 'state': '%s', 'outputs': {'address': '127.0.0.1'}}]", balancers[_i].state);
    ck_assert(!balancers[_i].listens || !listen(listener, 8));
    ck_assert_pstr_eq(json_get_string(report(record, resources), "result"), balancers[_i].result);
    ck_assert_pstr_eq(json_get_string(status, "status"), balancers[_i].status);
    ck_assert_int_eq(count_connections(), balancers[_i].connections);
}
END_TEST

START_TEST(gateways_stand_for_a_balancer_that_the_provider_lacks)
{
    AUTO_FREE char *record =
        text_format("{'spec': {'load_balancer': {'nodes': ['a'], 'ports': [{'port': 443, 'node_port': %d}]}}}", port);
    json_object_object_del(provider.description, "load_balancer");
    ck_assert_int_eq(listen(listener, 8), 0);
    json_object *check = report(record, "[{'type': 'node', 'node': 'a', 'outputs': {'address': '127.0.0.1'}},"
                                        " {'type': 'node', 'node': 'b', 'outputs': {'address': '127.0.0.1'}}]");
    ck_assert_pstr_eq(json_get_string(check, "result"), "ok");
    ck_assert_int_eq(count_connections(), 1);
}
END_TEST

START_TEST(a_dead_port_is_named_with_its_hint)
{
    AUTO_FREE char *beginning = text_format("127.0.0.1:%d accepts no connections (", port);
    ck_assert_int_eq(json_set_string(publish(2), "unchecked", "UDP") | json_set_string(publish(2), "hint", "look"), 0);
    ck_assert_pstr_eq(json_get_string(report("{}", "[]"), "result"), "unchecked");
    ck_assert_pstr_eq(json_get_string(status, "status"), "degraded");
    ck_assert_ptr_nonnull(text_after(json_get_string(status, "message"), beginning));
    ck_assert_pstr_eq(strrchr(json_get_string(status, "message"), ')'), "); look");
}
END_TEST

START_TEST(a_thousand_nodes_are_sampled)
{
    ck_assert_int_eq(listen(listener, 256), 0);
    publish(1000);
    publish(1000);
    json_object *check = report("{}", "[]");
    ck_assert_int_eq(json_get_int(check, "reached", 0), 64);
    ck_assert_ptr_nonnull(strstr(json_get_string(check, "message"), "not checked on 936 of 1000 nodes"));
    ck_assert_int_eq(count_connections(), 128);
}
END_TEST

START_TEST(what_does_not_run_is_left_alone)
{
    ck_assert_int_eq(listen(listener, 8) | json_set_string(status, "status", "stopped"), 0);
    publish(1);
    ck_assert_ptr_null(report("{}", "[]"));
    ck_assert_int_eq(count_connections(), 0);
}
END_TEST

#define WAITING "503 Service Unavailable\r\nretry-after: 60"
static const struct {
    const char *head;
    bool is_ours;
} answers[] = {
    { "308 Permanent Redirect\r\nlocation: https://shop.test/", true },
    { WAITING, true },
    { "503 Service Unavailable", false },
    { WAITING "\r\nServer: Apache", false },
    { "200 OK", false },
    { "301 Moved Permanently\r\nLocation: https://shop.test/", false },
    { "308 Permanent Redirect\r\nLocation: https://shop.test/\r\nServer: Caddy", false },
};

/* The first address has no record, so it is not asked, and the answer is the second one's. */
START_TEST(port_80_has_to_answer_like_a_gateway)
{
    AUTO_FREE char *host = text_format("127.0.0.1:%d", port);
    AUTO_FREE char *answer = text_format("HTTP/1.1 %s\r\ncontent-length: 0\r\n\r\n", answers[_i].head);
    char directory[] = "/tmp/test_addresses.XXXXXX", request[512];
    ck_assert_ptr_nonnull(mkdtemp(directory));
    session.secrets = secrets_open(directory, "d", NULL);
    struct site_probe probe = { .session = &session };
    ck_assert_int_eq(listen(listener, 8) | site_probe_add(&probe, "127.0.0.2", "127.0.0.1", 80, true) |
                         site_probe_add(&probe, "shop.test", host, 80, false),
                     0);
    site_probe_start(&probe);
    ck_assert_int_eq(poll(&(struct pollfd){ .fd = listener, .events = POLLIN }, 1, 30000), 1);
    AUTO_FD int client = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
    ck_assert(read(client, request, sizeof request) > 0 && write(client, answer, strlen(answer)) > 0);
    const struct memories_http_response *responses = site_probe_await(&probe);
    ck_assert_int_eq(responses[0].error_code, MEMORIES_NOT_FOUND);
    ck_assert_int_eq(responses[1].error_code, answers[_i].is_ours ? 0 : MEMORIES_FAILED);
    ck_assert_int_ne(responses[1].status, 0);
    site_probe_clear(&probe);
    secrets_free(STEAL(session.secrets));
    ck_assert_int_eq(rmdir(directory), 0);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("addresses");
    TCase *tests = tcase_create("addresses");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_loop_test(tests, a_balancer_is_dead_only_if_this_machine_should_get_through, 0,
                        (int)ARRAY_COUNT(balancers));
    tcase_add_test(tests, gateways_stand_for_a_balancer_that_the_provider_lacks);
    tcase_add_test(tests, a_dead_port_is_named_with_its_hint);
    tcase_add_test(tests, a_thousand_nodes_are_sampled);
    tcase_add_test(tests, what_does_not_run_is_left_alone);
    tcase_add_loop_test(tests, port_80_has_to_answer_like_a_gateway, 0, (int)ARRAY_COUNT(answers));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
