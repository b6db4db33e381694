/* test_status.c - converge and status of standalone: by HTTP, by TCP, without a health check */
#include <arpa/inet.h>
#include <check.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/fake_host.h"

static const struct memories_topology_ops *ops;
static struct memories_call *call;
static struct fake_response answer;
static char asked[256];

static struct fake_response play(const struct memories_http_request *request, void *user_data)
{
    snprintf(asked, sizeof asked, "%s %s", request->method, request->url);
    ck_assert_ptr_null(request->identity);
    ck_assert_uint_eq(request->timeout_ms, 2000);
    return answer;
}

static void setup(void)
{
    fake_host_reset();
    fake_host_set_http(play, NULL);
    asked[0] = '\0';
    ops = open_topology("standalone");
    call = fake_call_new();
}

static void teardown(void)
{
    fake_call_free(call);
}

static const char *request_for(const char *health, const char *state, const char *address)
{
    static char text[1024];
    snprintf(
        text, sizeof text,
        "{\"version\":1,\"deployment\":\"standalone-x\",\"reason\":\"deploy\",\"elapsed_ms\":0,\"spec\":{%s%s},"
        "\"nodes\":[{\"name\":\"node1\",\"role\":\"standalone\",\"state\":\"%s\",\"outputs\":{\"instance_id\":\"i-1\","
        "\"address\":\"%s\",\"public_ip\":null}}]}",
        health ? "\"health\":" : "", health ? health : "", state, address);
    return text;
}

#define HTTP_HEALTH "{\"path\":\"/healthz\",\"port\":8000}"
#define RESULT(endpoint) "\"result\":{\"instance_id\":\"i-1\",\"public_ip\":null,\"endpoints\":[\"" endpoint "\"]}}"
#define DONE(endpoint) "{\"done\":true,\"start_period_ms\":10000," RESULT(endpoint)
#define WAITING(text) \
    "{\"done\":false,\"message\":\"waiting for node1: " text "\",\"poll_after_ms\":20,\"start_period_ms\":10000"
#define WAIT(text) WAITING(text) "}"
#define STATUS(status, message, healthy, address, problem)                                                             \
    "{\"status\":\"" status "\",\"message\":\"" message "\",\"members\":[{\"name\":\"node1\",\"role\":\"standalone\"," \
    "\"healthy\":" healthy ",\"address\":\"" address "\",\"message\":" problem "}]}"
/* Only a health check tells that the node has its bootstrap. */
#define WELL "true,\"bootstrapped\":true"
#define UNASKED "true,\"bootstrapped\":false"
#define ILL "false,\"bootstrapped\":false"
#define URL "http://127.9.0.1:8000"
#define BROKEN(text) STATUS("degraded", text, ILL, URL, "\"" text "\"")
#define REACHED(text) STATUS("degraded", text, ILL, URL, "\"" text "\",\"reached\":true")

static const struct {
    const char *health;
    const char *state;
    struct fake_response answer;
    const char *asked;
    const char *converge;
    const char *status;
} cases[] = {
    { HTTP_HEALTH,
      "ready",
      { 200, "{\"status\":\"ok\"}", 0, NULL },
      "GET " URL "/healthz",
      DONE(URL),
      STATUS("running", "the workload runs", WELL, URL, "null") },
    { HTTP_HEALTH,
      "ready",
      { 204, NULL, 0, NULL },
      "GET " URL "/healthz",
      DONE(URL),
      STATUS("running", "the workload runs", WELL, URL, "null") },
    { HTTP_HEALTH,
      "ready",
      { 0, NULL, MEMORIES_TRANSIENT, "connection refused" },
      "GET " URL "/healthz",
      WAIT(URL "/healthz: connection refused"),
      BROKEN(URL "/healthz: connection refused") },
    { HTTP_HEALTH,
      "ready",
      { 302, NULL, 0, NULL },
      "GET " URL "/healthz",
      DONE(URL),
      STATUS("running", "the workload runs", WELL, URL, "null") },
    { HTTP_HEALTH,
      "ready",
      { 404, NULL, 0, NULL },
      "GET " URL "/healthz",
      WAIT(URL "/healthz: HTTP status 404"),
      REACHED(URL "/healthz: HTTP status 404") },
    { HTTP_HEALTH,
      "ready",
      { 500, "{\"error\":\"no disk\"}", 0, NULL },
      "GET " URL "/healthz",
      WAIT(URL "/healthz: HTTP status 500: no disk"),
      REACHED(URL "/healthz: HTTP status 500: no disk") },
    { HTTP_HEALTH,
      "pending",
      { 200, NULL, 0, NULL },
      "",
      WAIT("the node is pending"),
      STATUS("unavailable", "the node is pending", ILL, "127.9.0.1", "\"the node is pending\"") },
    { HTTP_HEALTH,
      "stopped",
      { 200, NULL, 0, NULL },
      "",
      WAIT("the node is stopped"),
      STATUS("stopped", "the node is stopped", ILL, "127.9.0.1", "\"the node is stopped\"") },
    { NULL,
      "ready",
      { 500, NULL, 0, NULL },
      "",
      "{\"done\":true,\"start_period_ms\":10000,\"steady_ms\":1000," RESULT("127.9.0.1"),
      STATUS("running", "the workload runs", UNASKED, "127.9.0.1", "null") },
    { NULL,
      "broken",
      { 200, NULL, 0, NULL },
      "",
      WAITING("the node is broken") ",\"steady_ms\":1000}",
      STATUS("unavailable", "the node is broken", ILL, "127.9.0.1", "\"the node is broken\"") },
};

START_TEST(converge_and_status)
{
    const char *request = request_for(cases[_i].health, cases[_i].state, "127.9.0.1");
    answer = cases[_i].answer;
    ck_assert_int_eq(ops->converge(call, request), MEMORIES_OK);
    ck_assert_str_eq(fake_call_result_text(call), cases[_i].converge);
    ck_assert_str_eq(asked, cases[_i].asked);
    ck_assert_int_eq(ops->status(call, request), MEMORIES_OK);
    ck_assert_str_eq(fake_call_result_text(call), cases[_i].status);
}
END_TEST

/* The workload's own ports answer 418, so a message shows who has made the check. */
static struct fake_response play_gateway(const struct memories_http_request *request, void *user_data)
{
    bool is_gateway = !strcmp(request->url, "http://127.9.0.1:8436/workload");
    if (is_gateway)
        ck_assert_str_eq(request->headers[0], "Host: 127.9.0.1:8000");
    return is_gateway ? answer : (struct fake_response){ .status = 418 };
}

#define GATEWAY ",\"load_balancer\":{\"check_port\":8436},\"overlap\":{\"port\":8000,\"ports\":[8430,8431]}"
#define TCP_HEALTH "{\"path\":null,\"port\":8000}"
#define SEEN(members)                               \
    {                                               \
        200, "{\"port\":8431," members "}", 0, NULL \
    }
#define FROM_HERE "http://127.9.0.1:8431/healthz: HTTP status 418"

static const struct {
    const char *spec;
    struct fake_response answer;
    const char *problem; /* NULL: it works */
} views[] = {
    { HTTP_HEALTH GATEWAY, SEEN("\"path\":\"/healthz\",\"status\":200"), NULL },
    { HTTP_HEALTH GATEWAY, SEEN("\"path\":\"/healthz\",\"status\":500,\"error\":\"no disk\""),
      "http://127.9.0.1:8431/healthz: HTTP status 500: no disk" },
    { HTTP_HEALTH GATEWAY, SEEN("\"path\":\"/healthz\",\"failure\":\"Connection refused\""),
      "http://127.9.0.1:8431/healthz: Connection refused" },
    { TCP_HEALTH GATEWAY, SEEN("\"failure\":null"), NULL },
    { TCP_HEALTH GATEWAY, SEEN("\"failure\":\"Connection refused\""), "127.9.0.1:8431: Connection refused" },
    /* The gateway has another check, is of an earlier release, or is down. */
    { HTTP_HEALTH GATEWAY, SEEN("\"path\":\"/former\",\"status\":200"), FROM_HERE },
    { HTTP_HEALTH GATEWAY, { 200, "{\"port\":0,\"path\":\"/healthz\",\"status\":200}", 0, NULL }, FROM_HERE },
    { HTTP_HEALTH GATEWAY, { 404, "{\"error\":\"not_found\"}", 0, NULL }, FROM_HERE },
    { HTTP_HEALTH GATEWAY, { 0, NULL, MEMORIES_TRANSIENT, "connection refused" }, FROM_HERE },
};

START_TEST(the_gateway_tells_what_it_sees)
{
    const char *request = request_for(views[_i].spec, "ready", "127.9.0.1");
    answer = views[_i].answer;
    fake_host_set_http(play_gateway, NULL);
    ck_assert_int_eq(ops->status(call, request), MEMORIES_OK);
    AUTO_JSON json_object *status = json_tokener_parse(fake_call_result_text(call));
    json_object *member = json_at(json_get(status, "members"), 0);
    ck_assert_pstr_eq(json_get_string(member, "message"), views[_i].problem);
    ck_assert_ptr_nonnull(strstr(json_get_string(member, "address"), "127.9.0.1:8431"));
    ck_assert_int_eq(ops->converge(call, request), MEMORIES_OK);
    ck_assert_ptr_nonnull(strstr(fake_call_result_text(call), views[_i].problem ? "\"done\":false" : "\"done\":true"));
}
END_TEST

START_TEST(an_ipv6_address_stands_in_brackets)
{
    answer = (struct fake_response){ .status = 200 };
    ck_assert_int_eq(ops->converge(call, request_for(HTTP_HEALTH, "ready", "2001:db8::1")), MEMORIES_OK);
    ck_assert_str_eq(asked, "GET http://[2001:db8::1]:8000/healthz");
}
END_TEST

START_TEST(with_restored_data_a_program_has_to_stay_up_although_it_answers)
{
    json_object *request = json_tokener_parse(request_for(HTTP_HEALTH, "ready", "127.9.0.1"));
    json_object_object_add(request, "restored", json_object_new_boolean(true));
    answer = (struct fake_response){ .status = 200 };
    ck_assert_int_eq(ops->converge(call, json_object_to_json_string(request)), MEMORIES_OK);
    json_object_put(request);
    ck_assert_ptr_nonnull(strstr(fake_call_result_text(call), "\"steady_ms\":1000"));
}
END_TEST

/* Nobody asks it, but people want to reach it. */
START_TEST(the_first_port_is_told_without_a_health_check)
{
    static const char request[] =
        "{\"version\":1,\"spec\":{\"nodes\":[{\"name\":\"node1\",\"bootstrap\":{\"ports\":[8123,9000]}}]},\"nodes\":"
        "[{\"name\":\"node1\",\"state\":\"ready\",\"outputs\":{\"instance_id\":\"i-1\",\"address\":\"127.9.0.1\"}}]}";
    ck_assert_int_eq(ops->converge(call, request), MEMORIES_OK);
    ck_assert_ptr_nonnull(strstr(fake_call_result_text(call), "\"endpoints\":[\"127.9.0.1:8123\"]"));
    ck_assert_ptr_nonnull(strstr(fake_call_result_text(call),
                                 "\"ports_to_check\":[{\"port\":8123,\"hosts\":[\"127.9.0.1\"],\"unchecked\":"));
    ck_assert_str_eq(asked, "");
}
END_TEST

/* What takes long to start may say so, and is not taken for broken until then. */
START_TEST(a_start_takes_its_time)
{
    static const struct {
        int up_ms;
        const char *status;
    } moments[] = { { 59999, "\"status\":\"starting\"" }, { 60000, "\"status\":\"degraded\"" } };
    answer = (struct fake_response){ .status = 503 };
    for (size_t i = 0; i < 2; i++) {
        char request[1024];
        snprintf(request, sizeof request,
                 "{\"version\":1,\"spec\":{\"health\":{\"start_period_s\":60,\"path\":\"/\",\"port\":80}},\"nodes\":"
                 "[{\"name\":\"node1\",\"state\":\"ready\",\"up_ms\":%d,\"outputs\":{\"address\":\"127.9.0.1\"}}]}",
                 moments[i].up_ms);
        ck_assert_int_eq(ops->status(call, request), MEMORIES_OK);
        ck_assert_ptr_nonnull(strstr(fake_call_result_text(call), moments[i].status));
        ck_assert_int_eq(ops->converge(call, request), MEMORIES_OK);
        ck_assert_ptr_nonnull(
            strstr(fake_call_result_text(call), "\"start_period_ms\":60000,\"ready_within_ms\":65000"));
    }
}
END_TEST

/* As servers do, whatever they speak: the end of the client is the end of the connection. */
static void *serve_one(void *listener)
{
    char byte;
    int fd = accept(*(int *)listener, NULL, NULL);
    while (read(fd, &byte, 1) > 0)
        ;
    close(fd);
    return NULL;
}

/* A port without a path: whoever takes a connection is well. The kernel takes some for a program that hangs. */
START_TEST(a_tcp_port_is_enough_when_somebody_is_there)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    socklen_t size = sizeof address;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ck_assert_int_eq(bind(fd, (struct sockaddr *)&address, size), 0);
    ck_assert_int_eq(getsockname(fd, (struct sockaddr *)&address, &size), 0);
    char health[64], refused[256], done[256];
    snprintf(health, sizeof health, "{\"path\":null,\"port\":%d}", ntohs(address.sin_port));
    snprintf(refused, sizeof refused, WAIT("127.0.0.1:%d: Connection refused"), ntohs(address.sin_port));
    ck_assert_int_eq(ops->converge(call, request_for(health, "ready", "127.0.0.1")), MEMORIES_OK);
    ck_assert_str_eq(fake_call_result_text(call), refused);

    ck_assert_int_eq(listen(fd, 8), 0);
    snprintf(refused, sizeof refused, WAIT("127.0.0.1:%d: the port is open, but nothing responds"),
             ntohs(address.sin_port));
    ck_assert_int_eq(ops->converge(call, request_for(health, "ready", "127.0.0.1")), MEMORIES_OK);
    ck_assert_str_eq(fake_call_result_text(call), refused);

    pthread_t server;
    close(accept(fd, NULL, NULL)); /* what is left of the question before */
    ck_assert_int_eq(pthread_create(&server, NULL, serve_one, &fd), 0);
    ck_assert_int_eq(ops->converge(call, request_for(health, "ready", "127.0.0.1")), MEMORIES_OK);
    snprintf(done, sizeof done, DONE("127.0.0.1:%d"), ntohs(address.sin_port));
    ck_assert_str_eq(fake_call_result_text(call), done);
    ck_assert_str_eq(asked, "");
    pthread_join(server, NULL);
    close(fd);
}
END_TEST

START_TEST(memory_that_runs_out_is_reported)
{
    answer = (struct fake_response){ .status = _i < 2 ? 200 : 500, .body = "{\"error\":\"no disk\"}" };
    check_out_of_memory(_i % 2 ? ops->status : ops->converge, request_for(HTTP_HEALTH, "ready", "127.9.0.1"));
}
END_TEST

START_TEST(without_a_health_check_the_receiver_is_waited_for)
{
    AUTO_FD int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    struct sockaddr_in place = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    ck_assert(!bind(fd, (struct sockaddr *)&place, sizeof place));
    ck_assert(!getsockname(fd, (struct sockaddr *)&place, &(socklen_t){ sizeof place }));
    char spec[128];
    snprintf(spec, sizeof spec, "{},\"nodes\":[{\"bootstrap\":{\"shipment\":{\"port\":%d}}}]", ntohs(place.sin_port));
    AUTO_JSON json_object *request = json_tokener_parse(request_for(spec, "ready", "127.0.0.1"));
    ck_assert_int_eq(ops->converge(call, json_object_to_json_string(request)), MEMORIES_OK);
    ck_assert_str_eq(fake_call_result_text(call),
                     WAITING("the node's upload service (memories-receiver) has not started") ",\"steady_ms\":1000}");
    ck_assert(!json_set_int(request, "elapsed_ms", 60000));
    ck_assert_int_eq(ops->converge(call, json_object_to_json_string(request)), MEMORIES_OK);
    ck_assert_ptr_nonnull(strstr(fake_call_result_text(call), "\"done\":true"));
}
END_TEST

/* The probe fails with "not an IP address", so only the header can report the refusal. */
START_TEST(a_refusal_is_recognized_whatever_its_message)
{
    static const char *const headers[] = { "memories-connection: refused", NULL };
    static const char spec[] = "{},\"nodes\":[{\"bootstrap\":{\"shipment\":{\"port\":1}}}]";
    ck_assert_int_eq(ops->converge(call, request_for(spec, "ready", "nowhere")), MEMORIES_OK);
    ck_assert_ptr_nonnull(strstr(fake_call_result_text(call), "\"done\":true"));

    fake_host_set_headers(headers);
    ck_assert_int_eq(ops->converge(call, request_for(spec, "ready", "nowhere")), MEMORIES_OK);
    ck_assert_ptr_nonnull(strstr(fake_call_result_text(call), "\"done\":false"));
    fake_host_set_headers(NULL);
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("status");
    tcase_add_checked_fixture(test_case, setup, teardown);
    tcase_add_loop_test(test_case, converge_and_status, 0, (int)ARRAY_COUNT(cases));
    tcase_add_loop_test(test_case, the_gateway_tells_what_it_sees, 0, (int)ARRAY_COUNT(views));
    tcase_add_test(test_case, an_ipv6_address_stands_in_brackets);
    tcase_add_test(test_case, with_restored_data_a_program_has_to_stay_up_although_it_answers);
    tcase_add_test(test_case, a_tcp_port_is_enough_when_somebody_is_there);
    tcase_add_test(test_case, the_first_port_is_told_without_a_health_check);
    tcase_add_test(test_case, without_a_health_check_the_receiver_is_waited_for);
    tcase_add_test(test_case, a_refusal_is_recognized_whatever_its_message);
    tcase_add_test(test_case, a_start_takes_its_time);
    tcase_add_loop_test(test_case, memory_that_runs_out_is_reported, 0, 4);
    Suite *suite = suite_create("standalone_status");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
