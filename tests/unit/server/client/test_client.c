/* test_client.c - the client keeps connections, and knows whether a request may have been carried out */
#include <arpa/inet.h>
#include <check.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/client/client.h"

#define PATIENCE_MS 100000
#define REPLY "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
#define STREAM "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"

/* What the other side does with one request after the other. */
struct step {
    const char *reply;
    bool hangs_up, interrupts;
};

static struct client *client;
static struct problem problem;
static int listener, connections;
static pthread_t thread;
static sem_t steps_done;

static void *serve(void *steps)
{
    AUTO_FD int fd = -1;
    for (const struct step *step = steps; step->reply; step++) {
        char request[1024];
        while (fd < 0 || recv(fd, request, sizeof request, 0) <= 0) {
            cleanup_fd(&fd);
            fd = accept(listener, NULL, NULL);
            connections++;
        }
        send(fd, step->reply, strlen(step->reply), MSG_NOSIGNAL);
        if (step->hangs_up) {
            close(fd);
            fd = -1;
        }
        if (step->interrupts)
            client_interrupt(client);
        sem_post(&steps_done);
    }
    for (char byte; fd >= 0 && recv(fd, &byte, 1, 0) > 0;)
        continue;
    return NULL;
}

static void bind_port(void)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    listener = socket(AF_INET, SOCK_STREAM, 0);
    ck_assert(!bind(listener, (struct sockaddr *)&address, sizeof address));
    ck_assert(!getsockname(listener, (struct sockaddr *)&address, &(socklen_t){ sizeof address }));
    char text[32];
    snprintf(text, sizeof text, "localhost:%d", ntohs(address.sin_port));
    ck_assert_int_eq(client_open("the peer", text, "", &client, &problem), 0);
}

static void start(struct step *steps)
{
    bind_port();
    connections = 0;
    ck_assert(!listen(listener, 1) && !sem_init(&steps_done, 0, 0) && !pthread_create(&thread, NULL, serve, steps));
}

static void finish(void)
{
    client_close(client);
    pthread_join(thread, NULL);
    close(listener);
}

static struct call call_of(bool is_repeatable)
{
    return (struct call){ "/", .deadline_ms = clock_monotonic_ms() + PATIENCE_MS, .reply_bytes_max = 16,
                          .is_repeatable = is_repeatable };
}

static int ask(bool is_repeatable)
{
    AUTO_CALL struct call call = call_of(is_repeatable);
    int status = client_call(client, &call, &problem);
    sem_wait(&steps_done);
    return status;
}

START_TEST(a_connection_is_kept_until_it_is_closed)
{
    start((struct step[]){ { .reply = REPLY }, { REPLY, .hangs_up = true }, { .reply = REPLY }, { 0 } });
    for (int i = 0; i < 3; i++)
        ck_assert_int_eq(ask(false), 0);
    finish();
    ck_assert_int_eq(connections, 2);
}
END_TEST

START_TEST(only_a_read_is_sent_again)
{
    struct step answers = { .reply = REPLY }, dies = { "", .hangs_up = true };
    start((struct step[]){ answers, dies, answers, dies, answers, { 0 } });
    ck_assert_int_eq(ask(false), 0);
    ck_assert_int_eq(ask(false), 504);
    ck_assert_int_eq(ask(true), 0);
    ck_assert_int_eq(ask(true), 0);
    finish();
}
END_TEST

START_TEST(a_refused_connection_has_sent_nothing)
{
    bind_port();
    AUTO_CALL struct call call = call_of(false);
    ck_assert_int_eq(client_call(client, &call, &problem), 503);
    ck_assert_str_eq(problem.message, "can't reach the peer: Connection refused");
    client_close(client);
    close(listener);
}
END_TEST

START_TEST(a_call_ends_at_its_limits)
{
    start((struct step[]){
        { .reply = "HTTP/1.1 200 OK\r\n\r\nmore than sixteen bytes" }, { "", .interrupts = true }, { 0 } });
    ck_assert_int_eq(ask(false), 504);
    ck_assert_str_eq(problem.message, "got no reply from the peer: the response is too large");
    ck_assert_int_eq(ask(false), 504);
    ck_assert_str_eq(problem.message, "got no reply from the peer: this server is stopping");
    finish();
}
END_TEST

START_TEST(a_stream_gives_whole_lines)
{
    start((struct step[]){ { .reply = STREAM "3\r\na\nb\r\n3\r\nc\nd\r\n" }, { 0 } });
    struct call call = call_of(true);
    const char *line;
    size_t length;
    ck_assert_int_eq(client_begin_stream(client, &call, &problem), 0);
    ck_assert_int_eq(client_read_line(client, &call, call.deadline_ms, &line, &length, &problem), 0);
    ck_assert(length == 1 && !memcmp(line, "a", 1));
    ck_assert_int_eq(client_read_line(client, &call, call.deadline_ms, &line, &length, &problem), 0);
    ck_assert(length == 2 && !memcmp(line, "bc", 2));
    ck_assert_int_eq(client_read_line(client, &call, clock_monotonic_ms() + 1, &line, &length, &problem), 0);
    ck_assert_ptr_null(line);
    call_clear(&call);
    finish();
}
END_TEST

/* Opening connects to nothing. */
START_TEST(only_addresses_are_taken)
{
    static const char *const refused[] = { "db.example:80", "127.0.0.1", "127.0.0.1:65536", ":80", "" };
    for (size_t i = 0; i < ARRAY_COUNT(refused); i++)
        ck_assert_int_eq(client_open("the peer", refused[i], "", &client, &problem), 400);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("client");
    TCase *tests = tcase_create("client");
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, a_connection_is_kept_until_it_is_closed);
    tcase_add_test(tests, only_a_read_is_sent_again);
    tcase_add_test(tests, a_refused_connection_has_sent_nothing);
    tcase_add_test(tests, a_call_ends_at_its_limits);
    tcase_add_test(tests, a_stream_gives_whole_lines);
    tcase_add_test(tests, only_addresses_are_taken);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
