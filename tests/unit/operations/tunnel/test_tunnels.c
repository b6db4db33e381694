/* test_tunnels.c - requests through the real relay, which a shell starts in place of a login */
#include <arpa/inet.h>
#include <check.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/http/http.h"
#include "operations/pki/pki.h"
#include "operations/tunnel/link.h"
#include "operations/tunnel/tunnels.h"
#include "tests/unit/core/http/http_server.h"
#include "tests/unit/support/skip.h"

/* This machine lacks the address, like a host behind NAT. So only the relay can get an answer from it. */
#define PUBLIC "192.0.2.7"
#define WORKING "echo 'a greeting without an end of line' | tr -d '\\n'; exec \"$@\""
#define READY "printf '\\nmemories-relay-ready\\n'; "
#define AUTO_RESPONSES __attribute__((cleanup(http_responses_free)))

static char directory[64];
static struct http_client *client;
static struct tunnels *tunnels;
static struct http_server *server;
static const char *login; /* a line of sh, with the relay's words as arguments; NULL: the node is reached directly */

static json_object *command_of(json_object *node, json_object *words, void *user_data, memories_error **error)
{
    (void)node, (void)user_data, (void)error;
    json_object *way = json_object_new_object(), *command = json_set_new_array(way, "command");
    AUTO_FREE char *shared = text_format("%s/shared", directory);
    json_set_string(way, "shared_socket", shared);
    AUTO_FREE char *line =
        text_format("cd %s; echo $$ >>logins; PATH=/usr/bin:/bin; %s", directory, login ? login : "");
    if (login)
        ck_assert(!json_add_string(command, "sh") && !json_add_string(command, "-c") &&
                  !json_add_string(command, line) && !json_add_string(command, "sh") && !json_add_all(command, words));
    return way;
}

static void learn(const char *nodes, const char *redirects)
{
    AUTO_JSON json_object *list = json_tokener_parse(nodes), *swaps = redirects ? json_tokener_parse(redirects) : NULL;
    ck_assert_ptr_nonnull(list);
    ck_assert_int_eq(tunnels_learn(tunnels, list, swaps), 0);
}

#define NODE(name, address, more) \
    "{'name': '" name "', 'outputs': {'address': '" address "', 'private_address': '127.0.0.1'}" more "}"

static void set_up(void)
{
    snprintf(directory, sizeof directory, "/tmp/memories-tunnels.XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(directory));
    client = http_client_new(NULL);
    tunnels = tunnels_new(command_of, NULL);
    server = http_server_start(NULL, NULL);
    login = WORKING;
    learn("[" NODE("node1", PUBLIC, "") "]", NULL);
}

static void tear_down(void)
{
    tunnels_free(tunnels);
    ck_assert_msg(waitpid(-1, NULL, WNOHANG) < 0, "a login is left");
    http_client_free(client);
    http_server_stop(server);
    ck_assert_int_eq(directory_remove(directory, NULL), 0);
}

/* *last: the process of the last one. */
static int count_logins(int *last)
{
    AUTO_FREE char *path = text_format("%s/logins", directory);
    FILE *file = fopen(path, "re");
    int count = 0;
    for (int pid; file && fscanf(file, "%d", &pid) == 1; count++)
        if (last)
            *last = pid;
    if (file)
        fclose(file);
    return count;
}

static struct http_responses send_one(struct memories_http_request request, const struct http_identity *identity)
{
    struct http_responses responses;
    request.size = sizeof request;
    const struct memories_http_request *requests[] = { &request };
    ck_assert_int_eq(http_send(client, tunnels_router(tunnels), requests, 1, identity, NULL, &responses, NULL), 0);
    return responses;
}

static struct http_responses get(const char *scheme, int port, const char *path, uint32_t timeout_ms)
{
    AUTO_FREE char *url = text_format("%s://" PUBLIC ":%d%s", scheme, port, path);
    return send_one((struct memories_http_request){ .url = url, .timeout_ms = timeout_ms }, NULL);
}

static void expect_hello(int port)
{
    AUTO_RESPONSES struct http_responses responses = get("http", port, "/hello", 0);
    ck_assert_msg(responses.items->status == 200, "%s", responses.items->error);
    ck_assert_str_eq(responses.items->body, "hello");
}

/* A port that refuses connections; or, if it listens, takes them and never reads. */
static int open_port(bool listens, int *port)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    socklen_t size = sizeof address;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ck_assert(!bind(fd, (struct sockaddr *)&address, size) && !getsockname(fd, (struct sockaddr *)&address, &size));
    ck_assert(!listens || !listen(fd, 8));
    *port = ntohs(address.sin_port);
    return fd;
}

/* ---- Requests ---- */

START_TEST(many_requests_share_one_login)
{
    setenv("no_proxy", "*", 1);
    AUTO_FREE char *url = text_format("http://" PUBLIC ":%d/together?40", http_server_port(server));
    const struct memories_http_request request = { .size = sizeof request, .url = url }, *requests[40];
    AUTO_RESPONSES struct http_responses responses = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++)
        requests[i] = &request;
    ck_assert(
        !http_send(client, tunnels_router(tunnels), requests, ARRAY_COUNT(requests), NULL, NULL, &responses, NULL));
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++)
        ck_assert_int_eq(responses.items[i].status, 200);
    expect_hello(http_server_port(server));
    ck_assert_int_eq(count_logins(NULL), 1);
}
END_TEST

START_TEST(tls_goes_from_end_to_end)
{
    const char *name = "node/node1", *address = PUBLIC;
    struct secrets *secrets = secrets_open(directory, "ours", NULL);
    ck_assert_int_eq(secrets_renew(secrets, &name, &address, 1, RENEW_NOTHING, NULL), 0);
    const struct http_identity identity = { secrets_get(secrets, "secret:ca/certificate", NULL, NULL),
                                            secrets_get(secrets, "secret:client/certificate", NULL, NULL),
                                            secrets_get(secrets, "secret:client/key", NULL, NULL) };
    const struct http_server_tls tls = { secrets_get(secrets, "secret:node/node1/certificate", NULL, NULL),
                                         secrets_get(secrets, "secret:node/node1/key", NULL, NULL),
                                         identity.ca_certificate };
    struct http_server *secure = http_server_start(&tls, NULL);
    AUTO_FREE char *place = text_format(PUBLIC ":%d", http_server_port(secure));
    AUTO_RESPONSES struct http_responses responses = send_one(
        (struct memories_http_request){ .url = "https://node1/hello", .connect_to = place, .identity = "deployment" },
        &identity);
    ck_assert_msg(responses.items->status == 200, "%s", responses.items->error);
    static const char text[] = "GET /hello HTTP/1.1\r\n\r\n";
    struct memories_http_request raw = { .url = "tls://node1",
                                         .connect_to = place,
                                         .identity = "deployment",
                                         .headers = (const char *[]){ "Until: hello", NULL },
                                         .body = text,
                                         .body_bytes = sizeof text - 1 };
    AUTO_RESPONSES struct http_responses exchanged = send_one(raw, &identity);
    ck_assert_msg(text_begins_with(exchanged.items->body, "HTTP/1.1 200"), "%s", exchanged.items->error);
    raw.url = "tls://node2";
    AUTO_RESPONSES struct http_responses refused = send_one(raw, &identity);
    ck_assert(refused.items->error_code == MEMORIES_DENIED && !refused.items->sent);
    http_server_stop(secure);
    secrets_free(secrets);
}
END_TEST

/* user_data: how many bytes are left. */
static int64_t give_bytes(void *user_data, char *bytes, size_t room)
{
    size_t *left = user_data, count = room < *left ? room : *left;
    memset(bytes, 'x', count);
    *left -= count;
    return (int64_t)count;
}

START_TEST(bodies_of_several_windows_arrive_whole)
{
    size_t count = 3 * WINDOW_BYTES + 17, left = count;
    AUTO_FREE char *url = text_format("http://" PUBLIC ":%d/", http_server_port(server));
    AUTO_FREE char *path = text_format("/large?%zu", count);
    AUTO_RESPONSES struct http_responses sent = send_one(
        (struct memories_http_request){ .url = url, .method = "POST", .next_body = give_bytes, .user_data = &left },
        NULL);
    ck_assert_uint_eq(strtoul(sent.items->body, NULL, 10), count);
    AUTO_RESPONSES struct http_responses got = get("http", http_server_port(server), path, 0);
    ck_assert_uint_eq(got.items->body_bytes, count);
}
END_TEST

START_TEST(a_program_that_does_not_read_holds_up_nobody)
{
    int port;
    size_t left = 64 << 20; /* more than the window and the kernel's buffers take */
    AUTO_FD int deaf = open_port(true, &port);
    AUTO_FREE char *url = text_format("http://" PUBLIC ":%d/", port);
    AUTO_RESPONSES struct http_responses responses = send_one(
        (struct memories_http_request){
            .url = url, .method = "POST", .next_body = give_bytes, .user_data = &left, .timeout_ms = 1000 },
        NULL);
    ck_assert_int_eq(responses.items->error_code, MEMORIES_TIMEOUT);
    ck_assert_uint_gt(left, 0);
    expect_hello(http_server_port(server));
    ck_assert_int_eq(count_logins(NULL), 1);
}
END_TEST

static const char *const schemes[] = { "http", "https", "tcp" };

START_TEST(a_refusal_is_told_as_one)
{
    int port;
    AUTO_FD int closed = open_port(false, &port);
    AUTO_RESPONSES struct http_responses responses = get(schemes[_i], port, "", 0);
    AUTO_FREE char *whole = text_format("Failed to connect to " PUBLIC " port %d: Connection refused", port);
    ck_assert_str_eq(responses.items->error, _i < 2 ? whole : "Connection refused");
    ck_assert_pstr_eq(text_find_header(responses.items->headers, "memories-connection"), "refused");
    ck_assert_int_eq(responses.items->error_code, MEMORIES_TRANSIENT);
    ck_assert_uint_eq(responses.items->sent, 0);
    ck_assert_ptr_null(tunnels_problem(tunnels, PUBLIC));
}
END_TEST

/* A GET goes out before the relay has its connection. */
START_TEST(a_refused_get_differs_from_one_without_an_answer)
{
    int port = http_server_port(server);
    AUTO_FD int closed = _i ? open_port(false, &port) : -1;
    AUTO_FREE char *url = text_format("http://" PUBLIC ":%d/close", port);
    AUTO_RESPONSES struct http_responses responses =
        send_one((struct memories_http_request){ .method = "GET", .url = url }, NULL);
    ck_assert_int_eq(responses.items->error_code, MEMORIES_TRANSIENT);
    ck_assert_uint_eq(responses.items->sent, !_i);
    ck_assert_int_eq(strstr(responses.items->error, "Connection refused") != NULL, _i);
}
END_TEST

/* Through the relay, and directly. */
START_TEST(a_probe_tells_a_program_that_hangs)
{
    int port;
    AUTO_FD int deaf = open_port(true, &port);
    const char *address = _i ? "127.0.0.1" : PUBLIC;
    AUTO_FREE char *good = text_format("tcp://%s:%d", address, http_server_port(server));
    AUTO_FREE char *hung = text_format("tcp://%s:%d", address, port);
    AUTO_RESPONSES struct http_responses first = send_one((struct memories_http_request){ .url = good }, NULL);
    AUTO_RESPONSES struct http_responses second =
        send_one((struct memories_http_request){ .url = hung, .timeout_ms = 300 }, NULL);
    ck_assert_int_eq(first.items->status, 200);
    ck_assert_int_eq(second.items->error_code, MEMORIES_TIMEOUT);
    ck_assert_str_eq(second.items->error, "the port is open, but nothing responds");
    ck_assert_ptr_null(text_find_header(second.items->headers, "memories-connection"));

    AUTO_FD int closed = open_port(false, &port);
    AUTO_FREE char *absent = text_format("tcp://%s:%d", address, port);
    AUTO_RESPONSES struct http_responses third = send_one((struct memories_http_request){ .url = absent }, NULL);
    ck_assert_pstr_eq(text_find_header(third.items->headers, "memories-connection"), "refused");
    ck_assert_int_eq(count_logins(NULL), !_i);
}
END_TEST

/* Sends back what it gets, and closes the connection only after a "!". */
static void *echo(void *listener)
{
    AUTO_FD int fd = accept4(*(int *)listener, NULL, NULL, SOCK_CLOEXEC);
    char bytes[4096];
    for (ssize_t count; (count = read(fd, bytes, sizeof bytes)) > 0;)
        if (send(fd, bytes, (size_t)count, MSG_NOSIGNAL) != count || bytes[count - 1] == '!')
            break;
    return NULL;
}

static char zeros[12 << 20]; /* more than the kernel's buffers take */
static const struct {
    const char *body;
    uint32_t count;
    const char *headers[3];
    int code;
    uint32_t most;
} exchanges[] = {
    { "ruok!", 5, { NULL }, 0, 0 },
    { "a\0b\r\n", 5, { "Until: %00b%0D%0A" }, 0, 0 },
    { "ERROR", 5, { "Until: END", "until: ERROR" }, 0, 0 },
    { zeros, sizeof zeros, { "Until-Bytes: 12582912" }, 0, 0 },
    { "open", 4, { NULL }, MEMORIES_TIMEOUT, 0 },
    { "cut!", 4, { "Until: END" }, MEMORIES_TRANSIENT, 0 },
    { "long!", 5, { NULL }, MEMORIES_FAILED, 4 },
};

/* Through the relay, and directly. The server ends only if the connection is closed. */
START_TEST(bytes_are_exchanged)
{
    int port, at = _i / 2;
    pthread_t thread;
    AUTO_FD int listener = open_port(true, &port);
    ck_assert(!pthread_create(&thread, NULL, echo, &listener));
    AUTO_FREE char *url = text_format("tcp://%s:%d", _i % 2 ? "127.0.0.1" : PUBLIC, port);
    const struct memories_http_request request = { .url = url,
                                                   .method = "GET",
                                                   .body = exchanges[at].body,
                                                   .body_bytes = exchanges[at].count,
                                                   .headers = exchanges[at].headers,
                                                   .max_response_bytes = exchanges[at].most,
                                                   .timeout_ms = exchanges[at].code == MEMORIES_TIMEOUT ? 1000 : 0 };
    AUTO_RESPONSES struct http_responses responses = send_one(request, NULL);
    ck_assert_msg(responses.items->error_code == exchanges[at].code, "%s", responses.items->error);
    ck_assert(!pthread_join(thread, NULL));
    ck_assert(responses.items->sent);
    ck_assert_int_eq(responses.items->status, exchanges[at].code ? 0 : 200);
    ck_assert_uint_eq(responses.items->body_bytes, exchanges[at].code ? 0 : request.body_bytes);
    ck_assert(exchanges[at].code || !memcmp(responses.items->body, request.body, request.body_bytes));
}
END_TEST

/* The server answers when all have come. With few files, most have to wait for a connection instead. */
START_TEST(exchanges_run_at_the_same_time)
{
    const char *text = _i ? "GET /hello HTTP/1.1\r\n\r\n" : "GET /together?40 HTTP/1.1\r\n\r\n";
    struct rlimit files;
    ck_assert(!getrlimit(RLIMIT_NOFILE, &files));
    ck_assert(!_i || !setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 100, files.rlim_max }));
    AUTO_FREE char *url = text_format("tcp://127.0.0.1:%d", http_server_port(server));
    const char *const headers[] = { "Until: %0D%0A%0D%0A", NULL };
    const struct memories_http_request request = {
        .url = url, .headers = headers, .body = text, .body_bytes = (uint32_t)strlen(text)
    };
    const struct memories_http_request *requests[40];
    AUTO_RESPONSES struct http_responses responses = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++)
        requests[i] = &request;
    ck_assert(!http_send(client, NULL, requests, ARRAY_COUNT(requests), NULL, NULL, &responses, NULL));
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++)
        ck_assert_msg(text_begins_with(responses.items[i].body, "HTTP/1.1 200"), "%s", responses.items[i].error);
}
END_TEST

START_TEST(redirects_hold_as_from_outside)
{
    AUTO_FREE char *redirects = text_format("[{'port': 1, 'to': %d}]", http_server_port(server));
    learn("[" NODE("node1", PUBLIC, "") "]", redirects);
    expect_hello(1);
}
END_TEST

START_TEST(an_empty_command_means_directly)
{
    login = NULL;
    learn("[" NODE("node1", "127.0.0.1", "") "]", NULL);
    AUTO_FREE char *url = text_format("http://127.0.0.1:%d/hello", http_server_port(server));
    AUTO_RESPONSES struct http_responses responses = send_one((struct memories_http_request){ .url = url }, NULL);
    ck_assert_int_eq(responses.items->status, 200);
}
END_TEST

/* ---- Logins that fail ---- */

static const struct {
    const char *login, *problem;
} broken[] = {
    { "echo Welcome >&2; printf 'Permission denied \\033(publickey).\\r\\n' >&2; exit 255",
      "the login failed: Permission denied ?(publickey)." },
    { "exit 0", "the login failed: the connection was lost" },
    { READY "head -c 9 >/dev/null; yes",
      "the login session on the node printed unexpected output, which did not come from the tunnel's relay program" },
    /* data for a channel that it has not opened */
    { READY "head -c 9 >/dev/null; printf 'D\\0\\0\\0\\1\\0\\0\\0\\1x'; cat >/dev/null",
      "the login session on the node printed unexpected output, which did not come from the tunnel's relay program" },
    { READY "head -c 9 >/dev/null", "the login session was disconnected" },
};

START_TEST(a_failed_login_is_named)
{
    login = broken[_i].login;
    AUTO_RESPONSES struct http_responses responses = get("http", 8437, "/", 0);
    AUTO_FREE char *whole = text_format("Failed to connect to " PUBLIC " port 8437: %s", broken[_i].problem);
    ck_assert_str_eq(responses.items->error, whole);
    AUTO_FREE char *problem = tunnels_problem(tunnels, PUBLIC);
    ck_assert_str_eq(problem, broken[_i].problem);
    ck_assert_int_eq(responses.items->error_code, MEMORIES_TRANSIENT);
    ck_assert_uint_eq(responses.items->sent, 0);
}
END_TEST

/* A firewall's limit would shut out whoever logs in for each request. */
START_TEST(a_failed_login_is_repeated_after_a_pause)
{
    login = "[ -e failed ] && exec \"$@\"; : >failed";
    int64_t began_ms = clock_monotonic_ms();
    for (int status = 0; !status; clock_wait(10, NULL)) {
        AUTO_RESPONSES struct http_responses responses = get("http", http_server_port(server), "/hello", 0);
        status = responses.items->status;
    }
    ck_assert_int_ge(clock_monotonic_ms() - began_ms, 2000);
    ck_assert_int_eq(count_logins(NULL), 2);
    ck_assert_ptr_null(tunnels_problem(tunnels, PUBLIC));
}
END_TEST

START_TEST(a_cut_login_is_made_again)
{
    int pid;
    expect_hello(http_server_port(server));
    count_logins(&pid);
    kill(pid, SIGKILL);
    while (!kill(pid, 0)) /* until the thread has waited for it */
        clock_wait(10, NULL);
    expect_hello(http_server_port(server));
    ck_assert_int_eq(count_logins(NULL), 2);
}
END_TEST

/* As ssh leaves the way to a jump host behind, when its connection goes into the background. */
START_TEST(what_a_login_shares_outlasts_it)
{
    int pid = 0;
    login = "sleep 600 </dev/null >/dev/null 2>&1 & echo $! >>logins; exec \"$@\"";
    expect_hello(http_server_port(server));
    count_logins(&pid);
    tunnels_free(STEAL(tunnels));
    AUTO_FREE char *path = text_format("/proc/%d/exe", pid);
    ck_assert_int_eq(access(path, F_OK), 0);
    kill(pid, SIGKILL);
}
END_TEST

/* The time of a slow login does not count against the request, unless the provider has not reached the node. */
START_TEST(a_slow_login_is_awaited)
{
    login = _i ? "exec sleep 600" : "sleep 4; exec \"$@\"";
    learn(_i ? "[" NODE("node1", PUBLIC, ", 'unseen': true") "]" : "[]", NULL);
    AUTO_RESPONSES struct http_responses responses = get("http", http_server_port(server), "/hello", _i ? 100 : 3000);
    ck_assert_int_eq(responses.items->error_code, _i ? MEMORIES_TIMEOUT : 0);
    ck_assert(!_i || strstr(responses.items->error, "the login does not get through"));
}
END_TEST

START_TEST(an_expected_login_begins_with_the_shared_connection)
{
    AUTO_FREE char *shared = text_format("%s/shared", directory);
    learn("[" NODE("node1", PUBLIC, ", 'state': 'ready'") ", " NODE("node2", "192.0.2.8", ", 'state': 'stopped'") "]",
          NULL);
    tunnels_expect_requests(tunnels);
    fclose(fopen(shared, "we"));
    while (!count_logins(NULL))
        clock_wait(10, NULL);
    expect_hello(http_server_port(server));
    ck_assert_int_eq(count_logins(NULL), 1);
}
END_TEST

/* ---- Strangers and crowds ---- */

START_TEST(the_proxy_serves_nobody_else)
{
    AUTO_FREE char *proxy = NULL;
    struct http_router *router = tunnels_router(tunnels);
    ck_assert_int_eq(router->choose(router, PUBLIC, HTTP_PLAIN, &proxy, NULL), 0);
    struct sockaddr_in address = { .sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)strtol(strrchr(proxy, ':') + 1, NULL, 10)),
                                   .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    char request[] = "\4\1\0\120\0\0\0\1"
                     "00000000000000000000000000000000-0-0\0host";
    AUTO_FD int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ck_assert_int_eq(connect(fd, (struct sockaddr *)&address, sizeof address), 0);
    ck_assert_int_eq(write(fd, request, sizeof request), sizeof request);
    ck_assert_int_eq(read(fd, request, sizeof request), 0);
}
END_TEST

#define CROWD 45
START_TEST(more_nodes_than_files_are_asked)
{
    struct memories_http_request requests[CROWD];
    const struct memories_http_request *list[CROWD];
    char urls[CROWD][64];
    AUTO_RESPONSES struct http_responses responses = { 0 };
    for (int i = 0; i < CROWD; i++) {
        AUTO_FREE char *nodes = text_format("[" NODE("node%d", "192.0.2.%d", "") "]", i + 10, i + 10);
        learn(nodes, NULL);
        snprintf(urls[i], sizeof urls[i], "http://192.0.2.%d:%d/hello", i + 10, http_server_port(server));
        requests[i] = (struct memories_http_request){ .size = sizeof *requests, .url = urls[i], .timeout_ms = 100000 };
        list[i] = &requests[i];
    }
    struct rlimit files;
    getrlimit(RLIMIT_NOFILE, &files);
    setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 150, files.rlim_max }); /* the server takes one for each node too */
    ck_assert_int_eq(http_send(client, tunnels_router(tunnels), list, CROWD, NULL, NULL, &responses, NULL), 0);
    for (int i = 0; i < CROWD; i++)
        ck_assert_msg(responses.items[i].status == 200, "%d: %s", i, responses.items[i].error);
}
END_TEST

int main(void)
{
    if (access("/usr/bin/python3", X_OK))
        return skip_program("/usr/bin/python3 is not installed");
    Suite *suite = suite_create("tunnels");
    TCase *tests = tcase_create("tunnels");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, many_requests_share_one_login);
    tcase_add_test(tests, tls_goes_from_end_to_end);
    tcase_add_test(tests, bodies_of_several_windows_arrive_whole);
    tcase_add_test(tests, a_program_that_does_not_read_holds_up_nobody);
    tcase_add_loop_test(tests, a_refusal_is_told_as_one, 0, ARRAY_COUNT(schemes));
    tcase_add_loop_test(tests, a_refused_get_differs_from_one_without_an_answer, 0, 2);
    tcase_add_loop_test(tests, a_probe_tells_a_program_that_hangs, 0, 2);
    tcase_add_loop_test(tests, bytes_are_exchanged, 0, 2 * ARRAY_COUNT(exchanges));
    tcase_add_loop_test(tests, exchanges_run_at_the_same_time, 0, 2);
    tcase_add_test(tests, redirects_hold_as_from_outside);
    tcase_add_test(tests, an_empty_command_means_directly);
    tcase_add_loop_test(tests, a_failed_login_is_named, 0, ARRAY_COUNT(broken));
    tcase_add_test(tests, a_failed_login_is_repeated_after_a_pause);
    tcase_add_test(tests, a_cut_login_is_made_again);
    tcase_add_test(tests, what_a_login_shares_outlasts_it);
    tcase_add_loop_test(tests, a_slow_login_is_awaited, 0, 2);
    tcase_add_test(tests, an_expected_login_begins_with_the_shared_connection);
    tcase_add_test(tests, the_proxy_serves_nobody_else);
    tcase_add_test(tests, more_nodes_than_files_are_asked);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
