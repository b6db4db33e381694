/* test_service.c - what the service does for routes that none of the server's own shows at will */
#include <check.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/service/http/service.h"
#include "common/service/support/endpoint.h"

#define TIMEOUT_MS 3600000
#define END " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"

static char directory[] = "/tmp/test_service.XXXXXX";
static struct service *service;
static sem_t has_begun, may_end;

static int fail_later(struct buffer *part, void *context, struct problem *problem)
{
    (void)part;
    (void)context;
    return problem_set(problem, 500, "internal_error", "as the test wants it");
}

static int answer_broken(struct request *request)
{
    buffer_add(&request->answer, "first");
    request->produce = fail_later;
    return 0;
}

static int answer_with_header(struct request *request)
{
    request_add_header(request, "X-Echo", "%s", request->argument);
    buffer_add(&request->answer, "dropped");
    return problem_invalid(&request->problem, "name", "it is \"wrong\"");
}

static int answer_late(struct request *request)
{
    sem_post(&has_begun);
    sem_wait(&may_end);
    buffer_add(&request->answer, "at last");
    return 0;
}

static void setup(void)
{
    static const struct route none[] = { { 0 } };
    static const struct route routes[] = {
        { .method = "GET", .path = "/broken", .answer = answer_broken },
        { .method = "GET", .path = "/header/*", .answer = answer_with_header },
        { .method = "GET", .path = "/late", .answer = answer_late },
        { 0 },
    };
    static const struct route *const tables[] = { routes, NULL };
    const struct service_settings settings = { .probes = none, .tables = tables, .timeout_ms = TIMEOUT_MS };
    struct problem problem;
    int listener;
    memset(directory + strlen(directory) - 6, 'X', 6);
    ck_assert_ptr_nonnull(mkdtemp(directory));
    ck_assert_int_eq(chdir(directory), 0);
    ck_assert_int_eq(local_socket_listen(".", "socket", &listener, &problem), 0);
    ck_assert_int_eq(service_start(&settings, listener, &service, &problem), 0);
    sem_init(&has_begun, 0, 0);
    sem_init(&may_end, 0, 0);
}

static void teardown(void)
{
    if (service)
        service_stop(service);
    unlink("socket");
    rmdir(directory);
}

static int ask(const char *request)
{
    struct problem problem;
    int fd;
    ck_assert_int_eq(local_socket_connect(".", "socket", &fd, &problem), 0);
    ck_assert_int_eq(fcntl(fd, F_SETFL, 0), 0);
    ck_assert_int_eq(send(fd, request, strlen(request), 0), (ssize_t)strlen(request));
    return fd;
}

static const char *read_all(int fd)
{
    static char answer[4096];
    ssize_t length = recv(fd, answer, sizeof answer - 1, MSG_WAITALL);
    ck_assert_int_ge(length, 0);
    answer[length] = '\0';
    close(fd);
    return answer;
}

START_TEST(a_stream_that_fails_lacks_its_end)
{
    const char *answer = read_all(ask("GET /broken HTTP/1.1\r\nHost: x\r\n\r\n"));
    ck_assert_str_eq(strstr(answer, "\r\n\r\n"), "\r\n\r\n5\r\nfirst\r\n");
}
END_TEST

START_TEST(a_problem_replaces_the_answer_and_a_header_stays_one_line)
{
    const char *answer = read_all(ask("GET /header/a%0D%0AX-Forged:b" END));
    ck_assert_msg(strstr(answer, "\r\nX-Echo: a  X-Forged:b\r\n"), "%s", answer);
    ck_assert_str_eq(strstr(answer, "\r\n\r\n") + 4,
                     "{\"error\":{\"type\":\"invalid_request_error\",\"code\":\"invalid_value\","
                     "\"message\":\"it is \\\"wrong\\\"\",\"param\":\"name\"}}");
}
END_TEST

START_TEST(a_route_at_work_has_no_deadline_and_is_answered_before_the_stop)
{
    int fd = ask("GET /late" END);
    sem_wait(&has_begun);
    usleep(2000); /* a deadline from the connection's beginning would be nearer by now */
    ck_assert_int_eq(service_enforce_deadlines(service), TIMEOUT_MS);
    sem_post(&may_end);
    service_stop(service);
    service = NULL;
    ck_assert_ptr_nonnull(strstr(read_all(fd), "at last"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("service");
    TCase *cases = tcase_create("service");
    tcase_set_timeout(cases, 60);
    tcase_add_checked_fixture(cases, setup, teardown);
    tcase_add_test(cases, a_stream_that_fails_lacks_its_end);
    tcase_add_test(cases, a_problem_replaces_the_answer_and_a_header_stays_one_line);
    tcase_add_test(cases, a_route_at_work_has_no_deadline_and_is_answered_before_the_stop);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
