/* test_http.c - the HTTP client against a real server, plain and with TLS */
#include <arpa/inet.h>
#include <check.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/true_clock.h"
#include "core/http/http.h"
#include "operations/pki/pki.h"
#include "tests/unit/core/http/http_server.h"
#include "tests/unit/support/skip.h"
#include "tests/unit/support/valgrind.h"

static char directory[64];
static struct http_client *client;
static struct secrets *ours, *foreign; /* two deployments: two CAs */

static struct secrets *make_secrets(const char *name)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    const char *node = "node/node1", *address = "127.0.0.1";
    struct secrets *secrets = secrets_open(path, name, NULL);
    ck_assert_int_eq(secrets_renew(secrets, &node, &address, 1, RENEW_NOTHING, NULL), 0);
    return secrets;
}

static void set_up(void)
{
    snprintf(directory, sizeof directory, "/tmp/memories-http.XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(directory));
    client = http_client_new(NULL);
    ours = make_secrets("ours");
    foreign = make_secrets("foreign");
}

static void tear_down(void)
{
    http_client_free(client);
    secrets_free(ours);
    secrets_free(foreign);
    ck_assert_int_eq(directory_remove(directory, NULL), 0);
}

static const char *secret(struct secrets *secrets, const char *reference)
{
    return secrets_get(secrets, reference, NULL, NULL);
}

static struct http_identity identity_of(struct secrets *ca, struct secrets *pair)
{
    return (struct http_identity){ secret(ca, "secret:ca/certificate"), secret(pair, "secret:client/certificate"),
                                   secret(pair, "secret:client/key") };
}

static struct http_server *start_tls(struct secrets *secrets)
{
    struct http_server_tls tls = { secret(secrets, "secret:node/node1/certificate"),
                                   secret(secrets, "secret:node/node1/key"), secret(secrets, "secret:ca/certificate") };
    return http_server_start(&tls, NULL);
}

/* Sends one request; the answer is the caller's. */
static struct http_responses send_one(struct memories_http_request request, const struct http_identity *identity)
{
    struct http_responses responses;
    memories_error *error = NULL;
    request.size = sizeof request;
    const struct memories_http_request *requests[] = { &request };
    int failed = http_send(client, NULL, requests, 1, identity, NULL, &responses, &error);
    ck_assert_msg(!failed, "%s", memories_error_message(error));
    return responses;
}

static char *url_of(const struct http_server *server, const char *scheme, const char *host, const char *path)
{
    return text_format("%s://%s:%d%s", scheme, host, http_server_port(server), path);
}

static const struct {
    const char *path, *body;
    int status;
} plain[] = { { "/hello", "hello", 200 },
              { "/chunked", "abcde", 200 },
              { "/empty", "", 204 },
              { "/nothing", "", 404 },
              { "/redirect", "", 302 } };

START_TEST(answers_arrive_as_they_are)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", plain[_i].path);
    struct http_responses responses = send_one((struct memories_http_request){ .url = url }, NULL);
    ck_assert_int_eq(responses.items[0].status, plain[_i].status);
    ck_assert_int_eq(responses.items[0].error_code, 0);
    ck_assert_str_eq(responses.items[0].body, plain[_i].body);
    ck_assert_uint_eq(responses.items[0].body_bytes, strlen(plain[_i].body));
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

struct listener {
    size_t bytes;
    size_t enough; /* after which no more is wanted */
};

static int32_t take_piece(void *user_data, const char *bytes, size_t count)
{
    struct listener *listener = user_data;
    (void)bytes;
    listener->bytes += count;
    return listener->bytes > listener->enough;
}

/* More than any reply may have that is kept. */
START_TEST(long_bodies_are_handed_over_piece_by_piece)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/large?40000000");
    AUTO_FREE char *missing = url_of(server, "http", "127.0.0.1", "/nothing");
    struct listener all = { 0, SIZE_MAX }, some = { 0, 1000 }, none = { 0, SIZE_MAX };
    struct memories_http_request request = { .url = url, .on_body = take_piece, .user_data = &all };
    struct http_responses responses = send_one(request, NULL);
    ck_assert_int_eq(responses.items[0].status, 200);
    ck_assert_uint_eq(responses.items[0].body_bytes, 0);
    ck_assert_uint_eq(all.bytes, 40000000);
    http_responses_free(&responses);
    request.user_data = &some;
    responses = send_one(request, NULL);
    ck_assert_int_eq(responses.items[0].status, 0);
    ck_assert_int_eq(responses.items[0].error_code, MEMORIES_FAILED);
    ck_assert_uint_lt(some.bytes, 40000000);
    http_responses_free(&responses);
    request.url = missing;
    request.user_data = &none;
    responses = send_one(request, NULL);
    ck_assert_int_eq(responses.items[0].status, 404);
    ck_assert_uint_eq(none.bytes, 0);
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

struct speaker {
    size_t left;
    bool breaks_off;
};

static int64_t give_piece(void *user_data, char *bytes, size_t room)
{
    struct speaker *speaker = user_data;
    size_t count = speaker->left < room ? speaker->left : room;
    if (!count)
        return speaker->breaks_off ? -1 : 0;
    memset(bytes, 'x', count);
    speaker->left -= count;
    return (int64_t)count;
}

START_TEST(long_bodies_are_sent_piece_by_piece)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/count");
    struct speaker speaker = { 40000000, _i };
    struct memories_http_request request = {
        .url = url, .method = "PUT", .next_body = give_piece, .user_data = &speaker
    };
    struct http_responses responses = send_one(request, NULL);
    ck_assert_int_eq(responses.items[0].status, _i ? 0 : 200);
    ck_assert_int_eq(responses.items[0].error_code, _i ? MEMORIES_FAILED : 0);
    ck_assert_str_eq(_i ? responses.items[0].error : responses.items[0].body,
                     _i ? "the request was aborted" : "40000000");
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

START_TEST(headers_and_request_ids_are_read)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/headers");
    const char *headers[] = { "X-Test: one", NULL };
    struct http_responses responses =
        send_one((struct memories_http_request){ .url = url, .method = "DELETE", .headers = headers }, NULL);
    ck_assert_ptr_nonnull(strstr(responses.items[0].body, "DELETE /headers"));
    ck_assert_ptr_nonnull(strstr(responses.items[0].body, "X-Test: one"));
    ck_assert_ptr_null(strstr(responses.items[0].body, "Expect"));
    ck_assert_str_eq(responses.items[0].request_id, "id-1");
    ck_assert_str_eq(responses.items[0].headers[1], "x-amzn-requestid: id-1");
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

START_TEST(bodies_are_sent)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/echo");
    struct http_responses responses = send_one(
        (struct memories_http_request){ .url = url, .method = "POST", .body = "some body", .body_bytes = 9 }, NULL);
    ck_assert_str_eq(responses.items[0].body, "some body");
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

static const struct {
    const char *path;
    uint32_t max_bytes, timeout_ms;
    int code;
} failures[] = { { "/large?1000", 999, 0, MEMORIES_FAILED },
                 { "/silent", 0, 200, MEMORIES_TIMEOUT },
                 { "/reset", 0, 0, MEMORIES_TRANSIENT } };

START_TEST(failures_have_their_code)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", failures[_i].path);
    struct http_responses responses = send_one(
        (struct memories_http_request){
            .url = url, .max_response_bytes = failures[_i].max_bytes, .timeout_ms = failures[_i].timeout_ms },
        NULL);
    ck_assert_int_eq(responses.items[0].status, 0);
    ck_assert_int_eq(responses.items[0].error_code, failures[_i].code);
    ck_assert_ptr_nonnull(responses.items[0].error);
    if (failures[_i].code == MEMORIES_TIMEOUT)
        ck_assert_str_eq(responses.items[0].error, "no answer within 200 ms");
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

static const struct {
    const char *url;
    int code;
} unreachable[] = { { "http://127.0.0.1:1/", MEMORIES_TRANSIENT },
                    { "file:///etc/passwd", MEMORIES_INVALID },
                    { "nonsense://x", MEMORIES_INVALID },
                    { "http://", MEMORIES_INVALID } };

START_TEST(what_cannot_be_reached_has_its_code)
{
    struct http_responses responses = send_one((struct memories_http_request){ .url = unreachable[_i].url }, NULL);
    ck_assert_int_eq(responses.items[0].error_code, unreachable[_i].code);
    /* The same words each time: no time is in them. Those behind the colon differ between versions of libcurl. */
    if (unreachable[_i].code == MEMORIES_TRANSIENT)
        ck_assert_msg(strstr(responses.items[0].error, "Failed to connect to 127.0.0.1 port 1: Could"), "%s",
                      responses.items[0].error);
    http_responses_free(&responses);
}
END_TEST

START_TEST(mutual_tls_with_a_name_that_is_no_address)
{
    struct http_server *server = start_tls(ours);
    AUTO_FREE char *connect_to = text_format("127.0.0.1:%d", http_server_port(server));
    struct http_identity identity = identity_of(ours, ours);
    setenv("https_proxy", "http://127.0.0.1:1", 1); /* must not be asked for a node */
    struct http_responses responses = send_one((struct memories_http_request){ .url = "https://node1:2379/hello",
                                                                               .connect_to = connect_to,
                                                                               .identity = "deployment" },
                                               &identity);
    ck_assert_msg(responses.items[0].status == 200, "%s", responses.items[0].error);
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

static const struct {
    const char *what, *host;
    bool foreign_ca, foreign_pair, no_identity;
} refused[] = {
    { "another name", "node2", false, false, false },
    { "a server of another CA", "node1", true, true, false },
    { "a client of another CA", "node1", false, true, false },
    { "no client certificate, the system's CAs", "node1", false, false, true },
};

START_TEST(wrong_certificates_are_refused)
{
    if (skip_part_if(refused[_i].no_identity && is_under_valgrind(),
                     "under valgrind, reading the system's certificates takes longer than a connection may"))
        return;
    struct http_server *server = start_tls(ours);
    AUTO_FREE char *url = url_of(server, "https", refused[_i].host, "/hello");
    struct http_identity identity =
        identity_of(refused[_i].foreign_ca ? foreign : ours, refused[_i].foreign_pair ? foreign : ours);
    struct http_responses responses = send_one(
        (struct memories_http_request){
            .url = url, .connect_to = "127.0.0.1", .identity = refused[_i].no_identity ? NULL : "deployment" },
        &identity);
    /* A server that refuses a client does so after the handshake (TLS 1.3), and may be seen to hang up only. */
    bool hung_up =
        refused[_i].foreign_pair && !refused[_i].foreign_ca && responses.items[0].error_code == MEMORIES_TRANSIENT;
    ck_assert_int_eq(responses.items[0].status, 0);
    ck_assert_msg(hung_up || responses.items[0].error_code == MEMORIES_DENIED, "%s: %d %s", refused[_i].what,
                  responses.items[0].error_code, responses.items[0].error);
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

#define MANY 200
START_TEST(many_at_once_and_connections_are_kept)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/hello");
    struct memories_http_request request = { .size = sizeof request, .url = url };
    const struct memories_http_request *requests[MANY];
    int count = SAMPLE_SIZE(MANY); /* the server has a thread for each, which valgrind is slow to start */
    for (int i = 0; i < count; i++)
        requests[i] = &request;
    for (int round = 0; round < 3; round++) {
        struct http_responses responses;
        ck_assert_int_eq(http_send(client, NULL, requests, (size_t)count, NULL, NULL, &responses, NULL), 0);
        for (int i = 0; i < count; i++)
            ck_assert_int_eq(responses.items[i].status, 200);
        http_responses_free(&responses);
    }
    ck_assert_int_le(http_server_connections(server), count);
    http_server_stop(server);
}
END_TEST

/* None of them waits for the answer of another: that would never come. */
START_TEST(what_is_sent_together_goes_out_together)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/together?8");
    struct memories_http_request request = { .size = sizeof request, .url = url, .timeout_ms = 60000 };
    const struct memories_http_request *requests[8];
    struct http_responses responses;
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++)
        requests[i] = &request;
    ck_assert_int_eq(http_send(client, NULL, requests, ARRAY_COUNT(requests), NULL, NULL, &responses, NULL), 0);
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++)
        ck_assert_int_eq(responses.items[i].status, 200);
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

/* Whether it is one of the client's: a connection to this port, or a local socket, of which the server has none. */
static bool is_client_socket(int fd, int port)
{
    struct sockaddr_in peer;
    socklen_t size = sizeof peer;
    return !getpeername(fd, (struct sockaddr *)&peer, &size) &&
           (peer.sin_family == AF_UNIX || (peer.sin_family == AF_INET && ntohs(peer.sin_port) == port));
}

START_TEST(no_socket_goes_to_other_programs)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/hello");
    struct http_responses responses = send_one((struct memories_http_request){ .url = url }, NULL);
    http_responses_free(&responses);
    int found = 0;
    for (int fd = 3; fd < 256; fd++) {
        if (!is_client_socket(fd, http_server_port(server)))
            continue;
        found++;
        ck_assert_msg(fcntl(fd, F_GETFD) & FD_CLOEXEC, "descriptor %d would be inherited", fd);
    }
    ck_assert_int_ge(found, 1);
    http_server_stop(server);
}
END_TEST

START_TEST(unix_sockets_work)
{
    AUTO_FREE char *path = text_format("%s/socket", directory);
    struct http_server *server = http_server_start(NULL, path);
    struct http_responses responses =
        send_one((struct memories_http_request){ .url = "http://anything/hello", .unix_socket = path }, NULL);
    ck_assert_int_eq(responses.items[0].status, 200);
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

static const char *const posted[] = { "a body", "" };

START_TEST(what_may_have_been_done_is_not_asked_again)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *hello = url_of(server, "http", "127.0.0.1", "/hello");
    AUTO_FREE char *closed = url_of(server, "http", "127.0.0.1", "/close");
    struct http_responses responses = send_one((struct memories_http_request){ .url = hello }, NULL);
    http_responses_free(&responses);
    responses = send_one(
        (struct memories_http_request){
            .url = closed, .method = "POST", .body = posted[_i], .body_bytes = (uint32_t)strlen(posted[_i]) },
        NULL);
    ck_assert_int_eq(responses.items[0].status, 0);
    ck_assert_int_eq(responses.items[0].error_code, MEMORIES_TRANSIENT);
    ck_assert_int_eq(http_server_requests(server), 2);
    http_responses_free(&responses);
    http_server_stop(server);
}
END_TEST

static void *set_flag(void *flag)
{
    usleep(100000); /* so that the request is under way; the test holds without it too */
    atomic_store((atomic_int *)flag, 1);
    return NULL;
}

START_TEST(cancelling_ends_the_wait)
{
    struct http_server *server = http_server_start(NULL, NULL);
    AUTO_FREE char *url = url_of(server, "http", "127.0.0.1", "/silent");
    struct memories_http_request request = { .size = sizeof request, .url = url };
    const struct memories_http_request *requests[] = { &request };
    atomic_int cancel = 0;
    pthread_t thread;
    pthread_create(&thread, NULL, set_flag, &cancel);
    struct http_responses responses;
    int64_t began = clock_monotonic_ms();
    ck_assert_int_eq(http_send(client, NULL, requests, 1, NULL, &cancel, &responses, NULL), MEMORIES_CANCELLED);
    ck_assert_int_lt(clock_monotonic_ms() - began, 25000); /* the request itself would take 30 s */
    pthread_join(thread, NULL);
    http_server_stop(server);
}
END_TEST

/* The request fails at once, sometimes before its sender begins to wait. */
START_TEST(a_quick_answer_does_not_hide_a_cancellation)
{
    struct memories_http_request request = { .size = sizeof request, .url = "http://127.0.0.1:0/" };
    const struct memories_http_request *requests[] = { &request };
    atomic_int cancel = 1;
    struct http_responses responses;
    for (int i = 0; i < 500; i++)
        ck_assert_int_eq(http_send(client, NULL, requests, 1, NULL, &cancel, &responses, NULL), MEMORIES_CANCELLED);
}
END_TEST

START_TEST(an_unknown_identity_is_an_error)
{
    struct memories_http_request request = { .size = sizeof request, .url = "https://127.0.0.1/", .identity = "other" };
    const struct memories_http_request *requests[] = { &request };
    struct http_responses responses;
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_int_eq(http_send(client, NULL, requests, 1, NULL, NULL, &responses, &error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_message(error), "the TLS identity \"other\" is not available");
}
END_TEST

/* ---- The time ---- */

#define SECOND_MS INT64_C(784111777000) /* of RFC 9110's example */

static const struct {
    const char *url, *headers[3];
    int64_t ms;
} dates[] = {
    { "https://ec2.example/", { "date: Sun, 06 Nov 1994 08:49:37 GMT" }, SECOND_MS },
    { "https://ec2.example/", { "server: x", "date:Sun, 06 Nov 1994 08:49:37 GMT" }, SECOND_MS },
    { "http://127.0.0.1:4566/", { "date: Sun, 06 Nov 1994 08:49:37 GMT" }, SECOND_MS },
    { "http://ec2.example/", { "date: Sun, 06 Nov 1994 08:49:37 GMT" }, 0 }, /* anybody on the way may have said so */
    { "http://localhost.example/", { "date: Sun, 06 Nov 1994 08:49:37 GMT" }, 0 },
    { "https://ec2.example/", { "date: Sun, 06 Nov 1994 08:49:37 GMT", "age: 60" }, 0 }, /* out of a cache */
    { "https://ec2.example/", { "date: Sun, 06 Nov 1994 08:49:37 PST" }, 0 },
    { "https://ec2.example/", { "date: Sun, 06 ovD 1994 08:49:37 GMT" }, 0 },
    { "https://ec2.example/", { "date: yesterday" }, 0 },
    { "https://ec2.example/", { NULL }, 0 },
};

START_TEST(services_that_prove_who_they_are_tell_the_time)
{
    const struct memories_http_request request = { .size = sizeof request, .url = dates[_i].url };
    const struct memories_http_response response = { .size = sizeof response, .headers = dates[_i].headers };
    ck_assert_int_eq(http_date_ms(&request, &response), dates[_i].ms);
}
END_TEST

START_TEST(the_clock_is_corrected_within_reason)
{
    const int64_t hour_ms = 3600000, year_ms = 365 * 24 * hour_ms;
    ck_assert_int_eq(clock_learn(clock_now_ms() + 2000), CLOCK_AGREES);
    ck_assert_int_lt(llabs(clock_true_ms() - clock_now_ms()), 1000);
    ck_assert_int_eq(clock_learn(clock_now_ms() - hour_ms), CLOCK_LEARNT);
    ck_assert_int_lt(llabs(clock_true_ms() - clock_now_ms() + hour_ms), 1000);
    ck_assert_int_eq(clock_learn(clock_now_ms() - hour_ms), CLOCK_AGREES);
    ck_assert_int_eq(clock_learn(clock_now_ms() + year_ms), CLOCK_REFUSED);
    ck_assert_int_eq(clock_learn(clock_now_ms() + year_ms), CLOCK_AGREES); /* told once */
    ck_assert_int_lt(llabs(clock_true_ms() - clock_now_ms() + hour_ms), 1000);
    ck_assert_int_eq(clock_learn(clock_now_ms()), CLOCK_AGREES); /* somebody has set it */
    ck_assert_int_lt(llabs(clock_true_ms() - clock_now_ms()), 1000);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("http");
    TCase *http = tcase_create("http");
    tcase_add_checked_fixture(http, set_up, tear_down);
    tcase_set_timeout(http, 60);
    tcase_add_loop_test(http, answers_arrive_as_they_are, 0, (int)ARRAY_COUNT(plain));
    tcase_add_test(http, long_bodies_are_handed_over_piece_by_piece);
    tcase_add_loop_test(http, long_bodies_are_sent_piece_by_piece, 0, 2);
    tcase_add_test(http, headers_and_request_ids_are_read);
    tcase_add_test(http, bodies_are_sent);
    tcase_add_loop_test(http, failures_have_their_code, 0, (int)ARRAY_COUNT(failures));
    tcase_add_loop_test(http, what_cannot_be_reached_has_its_code, 0, (int)ARRAY_COUNT(unreachable));
    tcase_add_test(http, mutual_tls_with_a_name_that_is_no_address);
    tcase_add_loop_test(http, wrong_certificates_are_refused, 0, (int)ARRAY_COUNT(refused));
    tcase_add_test(http, many_at_once_and_connections_are_kept);
    tcase_add_test(http, what_is_sent_together_goes_out_together);
    tcase_add_test(http, no_socket_goes_to_other_programs);
    tcase_add_test(http, unix_sockets_work);
    tcase_add_loop_test(http, what_may_have_been_done_is_not_asked_again, 0, ARRAY_COUNT(posted));
    tcase_add_test(http, cancelling_ends_the_wait);
    tcase_add_test(http, a_quick_answer_does_not_hide_a_cancellation);
    tcase_add_test(http, an_unknown_identity_is_an_error);
    tcase_add_loop_test(http, services_that_prove_who_they_are_tell_the_time, 0, (int)ARRAY_COUNT(dates));
    tcase_add_test(http, the_clock_is_corrected_within_reason);
    suite_add_tcase(suite, http);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
