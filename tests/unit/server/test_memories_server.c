/* test_memories_server.c - memories-server over real HTTP on a loopback port, its options and its end: the program, and
 * the script that is it on nodes whose distribution has no package of it */
#include <arpa/inet.h>
#include <check.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/support/skip.h"

#define ARGUMENTS_MAX 16

struct process {
    pid_t pid;
    FILE *output; /* both of its streams */
};

static struct process server;
static bool as_script;
static int port;
static char data[256];

static struct process start(const char *const *arguments)
{
    char program[4096];
    const char *directory = getenv("builddir");
    const char *argv[ARGUMENTS_MAX + 2] = { "memories-server" };
    for (size_t i = 0; i < ARGUMENTS_MAX && arguments[i]; i++)
        argv[i + 1] = arguments[i];
    snprintf(program, sizeof program, "%s/server/memories-server", directory ? directory : ".");
    if (as_script) {
        directory = getenv("srcdir");
        snprintf(program, sizeof program, "%s/node/memories_server.py", directory ? directory : ".");
    }
    int ends[2];
    ck_assert_int_eq(pipe2(ends, O_CLOEXEC), 0);
    pid_t pid = fork();
    ck_assert_int_ge(pid, 0);
    if (pid == 0) {
        dup2(ends[1], STDOUT_FILENO);
        dup2(ends[1], STDERR_FILENO);
        if (as_script) {
            const char *script_argv[ARGUMENTS_MAX + 3] = { "python3", program };
            memcpy(script_argv + 2, argv + 1, sizeof argv - sizeof argv[0]);
            execvp("python3", (char *const *)script_argv);
        }
        execv(program, (char *const *)argv);
        _exit(127);
    }
    close(ends[1]);
    return (struct process){ pid, fdopen(ends[0], "r") };
}

/* Everything it still says, and how it ended. */
static int finish(struct process *process, char *said, size_t size)
{
    int status = 0;
    size_t length = fread(said, 1, size - 1, process->output);
    said[length] = '\0';
    fclose(process->output);
    ck_assert_int_eq(waitpid(process->pid, &status, 0), process->pid);
    process->pid = 0;
    ck_assert(WIFEXITED(status));
    return WEXITSTATUS(status);
}

/* Waits until it listens, on the port that `port` becomes. */
static void await_listening(const struct process *process)
{
    char line[512];
    ck_assert_ptr_nonnull(fgets(line, sizeof line, process->output));
    ck_assert_msg(sscanf(line, "memories-server %*s listens on 127.0.0.1 port %d", &port) == 1, "%s", line);
}

static void setup(void)
{
    const char *tmp = getenv("TMPDIR");
    snprintf(data, sizeof data, "%s/memories-server.XXXXXX", tmp ? tmp : "/tmp");
    ck_assert_ptr_nonnull(mkdtemp(data));
    const char *const arguments[] = { "--port", "0",      "--deployment", "standalone-\"x\"", "--node",
                                      "node1",  "--role", "standalone",   "--data",           data,
                                      NULL };
    server = start(arguments);
    await_listening(&server);
}

static void teardown(void)
{
    char said[512];
    if (server.pid) {
        kill(server.pid, SIGTERM);
        finish(&server, said, sizeof said);
    }
    rmdir(data);
}

static void take_script(void)
{
    as_script = true;
}

/* A connection from 127.0.0.`host`. */
static int connect_from(uint32_t host)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl((INADDR_LOOPBACK & ~0xFFu) | host) };
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ck_assert_int_eq(bind(fd, (struct sockaddr *)&address, sizeof address), 0);
    address.sin_port = htons((uint16_t)port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ck_assert_int_eq(connect(fd, (struct sockaddr *)&address, sizeof address), 0);
    return fd;
}

/* Reads until the server closes. */
static void read_answer(int fd, char *answer, size_t size)
{
    size_t length = 0;
    for (ssize_t count; (count = recv(fd, answer + length, size - 1 - length, 0)) > 0;)
        length += (size_t)count;
    answer[length] = '\0';
    close(fd);
}

static void exchange(const char *request, char *answer, size_t size)
{
    int fd = connect_from(1);
    ck_assert_int_eq(send(fd, request, strlen(request), MSG_NOSIGNAL), (ssize_t)strlen(request));
    read_answer(fd, answer, size);
}

#define END "Host: x\r\nConnection: close\r\n\r\n"

static const struct {
    const char *request;
    const char *status;
    const char *header; /* NULL: none in particular */
    const char *body;   /* without uptime; NULL: none */
} exchanges[] = {
    { "GET /healthz HTTP/1.1\r\n" END, "HTTP/1.1 200 ", "Content-Type: application/json", "{\"status\":\"ok\"}" },
    { "GET /healthz?x=y HTTP/1.1\r\n" END, "HTTP/1.1 200 ", NULL, "{\"status\":\"ok\"}" },
    { "HEAD /healthz HTTP/1.1\r\n" END, "HTTP/1.1 200 ", "Content-Length: 15", NULL },
    { "GET /v1/info HTTP/1.1\r\n" END, "HTTP/1.1 200 ", "Cache-Control: no-store",
      "{\"deployment\":\"standalone-\\\"x\\\"\",\"node\":\"node1\",\"role\":\"standalone\",\"version\":" },
    { "GET / HTTP/1.1\r\n" END, "HTTP/1.1 404 ", NULL, "{\"error\":\"not found\"}" },
    { "GET /healthz/ HTTP/1.1\r\n" END, "HTTP/1.1 404 ", NULL, "{\"error\":\"not found\"}" },
    { "POST /healthz HTTP/1.1\r\nContent-Length: 2\r\n" END "hi", "HTTP/1.1 405 ", "Allow: GET, HEAD",
      "{\"error\":\"method not allowed\"}" },
    { "DELETE /nowhere HTTP/1.1\r\n" END, "HTTP/1.1 405 ", "Allow: GET, HEAD", "{\"error\":\"method not allowed\"}" },
    { "GET /healthz HTTP/1.1\r\nContent-Length: 2\r\n" END "hi", "HTTP/1.1 200 ", NULL, "{\"status\":\"ok\"}" },
    { "POST /healthz HTTP/1.1\r\nContent-Length: -1\r\n" END "hi", "HTTP/1.1 400 ", NULL, NULL },
    { "POST /healthz HTTP/1.1\r\nContent-Length: two\r\n" END "hi", "HTTP/1.1 400 ", NULL, NULL },
    { "GET /healthz HTTP/1.0\r\n\r\n", "HTTP/1.1 200 ", NULL, "{\"status\":\"ok\"}" },
    { "GET /healthz HTTP/1.0\n\n", "HTTP/1.1 200 ", NULL, "{\"status\":\"ok\"}" },
    { "GET / HTTP/1.1\r\nHost: x\r\n\r\nGET /healthz HTTP/1.1\r\n" END, "HTTP/1.1 404 ", "HTTP/1.1 200 ", NULL },
};

START_TEST(requests_are_answered)
{
    char answer[4096];
    exchange(exchanges[_i].request, answer, sizeof answer);
    ck_assert_msg(!strncmp(answer, exchanges[_i].status, strlen(exchanges[_i].status)), "%s", answer);
    ck_assert_msg(!exchanges[_i].header || strstr(answer, exchanges[_i].header), "%s", answer);
    const char *body = strstr(answer, "\r\n\r\n");
    ck_assert_ptr_nonnull(body);
    if (exchanges[_i].body)
        ck_assert_msg(!strncmp(body + 4, exchanges[_i].body, strlen(exchanges[_i].body)), "%s", answer);
    else if (!strncmp(exchanges[_i].request, "HEAD", 4))
        ck_assert_str_eq(body, "\r\n\r\n");
}
END_TEST

START_TEST(nonsense_does_no_harm)
{
    char answer[4096];
    exchange("nonsense\r\n\r\n", answer, sizeof answer);
    exchange("GET /healthz HTTP/1.1\r\n" END, answer, sizeof answer);
    ck_assert_msg(!strncmp(answer, "HTTP/1.1 200 ", 13), "%s", answer);
}
END_TEST

/* A request without an end takes no more memory than the largest one. */
START_TEST(endless_headers_are_refused)
{
    static const char line[] = "X-More: and more, and more, and more, and more, and more, and more\r\n";
    char answer[4096];
    int fd = connect_from(1);
    ck_assert_int_gt(send(fd, "GET / HTTP/1.1\r\n", 16, MSG_NOSIGNAL), 0);
    while (send(fd, line, sizeof line - 1, MSG_NOSIGNAL) > 0) /* until the server has closed */
        ;
    close(fd);
    exchange("GET /healthz HTTP/1.1\r\n" END, answer, sizeof answer);
    ck_assert_msg(!strncmp(answer, "HTTP/1.1 200 ", 13), "%s", answer);
}
END_TEST

/* A server of its own, whose requests may take so long. */
static struct process start_patient(const char *seconds)
{
    const char *const arguments[] = { "--port", "0", "--request-timeout", seconds, NULL };
    struct process process = start(arguments);
    await_listening(&process);
    return process;
}

static void end(struct process *process)
{
    char said[512];
    kill(process->pid, SIGTERM);
    ck_assert_int_eq(finish(process, said, sizeof said), 0);
}

/* Clients that say a little again and again, but never all of it, in the middle of their first or second request.
 * Without a limit this test would not end. */
START_TEST(a_slow_request_ends)
{
    static const char *const beginnings[] = {
        "GET /healthz HTTP/1.1\r\nX-Slow: ",
        "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\nGET /healthz HTTP/1.1\r\nX-Slow: ",
        "GET /healthz HTTP/1.1\r\nContent-Length: 1000000000\r\n\r\n"
    };
    struct process hurried = start_patient("1");
    int fd = connect_from(1);
    ck_assert_int_gt(send(fd, beginnings[_i], strlen(beginnings[_i]), MSG_NOSIGNAL), 0);
    while (send(fd, "x", 1, MSG_NOSIGNAL) == 1)
        usleep(50000);
    close(fd);
    end(&hurried);
}
END_TEST

/* One address can't take the places of all: its clients have more time here than this test. */
START_TEST(an_address_leaves_room_for_others)
{
    struct process patient = start_patient("3600");
    int fds[300];
    char answer[4096];
    for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++) {
        fds[i] = connect_from(2);
        send(fds[i], "GET ", 4, MSG_NOSIGNAL); /* fails where the server has closed at once */
    }
    exchange("GET /healthz HTTP/1.1\r\n" END, answer, sizeof answer);
    ck_assert_msg(!strncmp(answer, "HTTP/1.1 200 ", 13), "%s", answer);
    for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++)
        close(fds[i]);
    end(&patient);
}
END_TEST

/* Many addresses can, but not for longer than a request may take. */
START_TEST(places_become_free)
{
    struct process hurried = start_patient("1");
    int fds[320];
    char answer[4096] = "";
    for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++)
        fds[i] = connect_from(2 + (uint32_t)i / 60);
    while (strncmp(answer, "HTTP/1.1 200 ", 13) != 0) {
        int fd = connect_from(1);
        send(fd, "GET /healthz HTTP/1.1\r\n" END, strlen("GET /healthz HTTP/1.1\r\n" END), MSG_NOSIGNAL);
        read_answer(fd, answer, sizeof answer);
    }
    for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++)
        close(fds[i]);
    end(&hurried);
}
END_TEST

START_TEST(a_lost_data_directory_is_unhealthy)
{
    char answer[4096];
    ck_assert_int_eq(rmdir(data), 0);
    exchange("GET /healthz HTTP/1.1\r\n" END, answer, sizeof answer);
    ck_assert_msg(!strncmp(answer, "HTTP/1.1 503 ", 13), "%s", answer);
    ck_assert_ptr_nonnull(strstr(answer, "{\"status\":\"data directory not writable\"}"));
}
END_TEST

/* --check of the port that the tests' server has, or had: how it ends, and all it says. */
static int check(char *said, size_t size)
{
    char text[16];
    snprintf(text, sizeof text, "%d", port);
    const char *const arguments[] = { "--check", "--port", text, NULL };
    struct process process = start(arguments);
    return finish(&process, said, size);
}

START_TEST(a_check_tells_how_the_server_is)
{
    char said[512], expected[128];
    ck_assert_int_eq(check(said, sizeof said), 0);
    ck_assert_str_eq(said, "");

    ck_assert_int_eq(rmdir(data), 0);
    ck_assert_int_eq(check(said, sizeof said), 1);
    snprintf(expected, sizeof expected, "memories-server: %s127.0.0.1 port %d is %s: HTTP/1.",
             as_script ? "" : "the server at ", port, as_script ? "not well" : "unhealthy");
    ck_assert_msg(!strncmp(said, expected, strlen(expected)), "%s", said);
    ck_assert_ptr_nonnull(strstr(said, " 503 "));

    kill(server.pid, SIGTERM);
    finish(&server, said, sizeof said);
    ck_assert_int_eq(check(said, sizeof said), 1);
    snprintf(expected, sizeof expected, "memories-server: no answer from 127.0.0.1 port %d: Connection refused\n",
             port);
    ck_assert_str_eq(said, expected);
}
END_TEST

/* One that listens and says nothing, as a server that hangs does. */
START_TEST(a_check_does_not_wait_for_ever)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    socklen_t size = sizeof address;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ck_assert_int_eq(bind(fd, (struct sockaddr *)&address, sizeof address), 0);
    ck_assert_int_eq(listen(fd, 1), 0);
    ck_assert_int_eq(getsockname(fd, (struct sockaddr *)&address, &size), 0);
    port = ntohs(address.sin_port);
    char said[512];
    ck_assert_int_eq(check(said, sizeof said), 1);
    ck_assert_msg(!strncmp(said, "memories-server: no answer from 127.0.0.1 port ", 47), "%s", said);
    close(fd);
}
END_TEST

/* The node a container runs on is known to its environment only; an option wins. */
START_TEST(the_environment_names_the_node)
{
    static const char *const arguments[][5] = { { "--port", "0", NULL }, { "--port", "0", "--node", "node9", NULL } };
    char answer[4096], said[512];
    ck_assert_int_eq(setenv("MEMORIES_NODE_NAME", "worker-7", 1), 0);
    struct process named = start(arguments[_i]);
    await_listening(&named);
    exchange("GET /v1/info HTTP/1.1\r\n" END, answer, sizeof answer);
    ck_assert_msg(strstr(answer, _i ? "\"node\":\"node9\"" : "\"node\":\"worker-7\""), "%s", answer);
    kill(named.pid, SIGTERM);
    ck_assert_int_eq(finish(&named, said, sizeof said), 0);
}
END_TEST

START_TEST(a_signal_ends_it_cleanly)
{
    char said[512];
    kill(server.pid, _i ? SIGINT : SIGTERM);
    ck_assert_int_eq(finish(&server, said, sizeof said), 0);
    ck_assert_msg(strstr(said, _i ? "ended by SIGINT" : "ended by SIGTERM"), "%s", said);
}
END_TEST

START_TEST(a_taken_port_is_an_error)
{
    char text[16], said[512], expected[128];
    snprintf(text, sizeof text, "%d", port);
    const char *const arguments[] = { "--port", text, NULL };
    struct process second = start(arguments);
    ck_assert_int_eq(finish(&second, said, sizeof said), 1);
    snprintf(expected, sizeof expected, "memories-server: can't listen on 127.0.0.1 port %d: Address already in use\n",
             port);
    ck_assert_str_eq(said, expected);
}
END_TEST

static const struct {
    const char *arguments[4];
    int code;
    const char *said;
    const char *by_script; /* where it has other words, which its language brings */
} options[] = {
    { { "--help" }, 0, "Usage: memories-server [OPTION]", "usage: memories-server [OPTION]" },
    { { "--version" }, 0, "memories-server 1", "memories-server 1.0.0\n" },
    { { "--port", "65536" }, 2, "memories-server: --port: expected 0 to 65535, found: 65536\n", NULL },
    { { "--port", "8x" }, 2, "memories-server: --port: expected 0 to 65535, found: 8x\n", NULL },
    { { "--request-timeout", "0" }, 2, "memories-server: --request-timeout: expected 1 to 86400, found: 0\n", NULL },
    { { "--listen", "localhost" }, 2, "memories-server: --listen: expected an IP address, found: localhost\n", NULL },
    { { "--check", "--listen", "localhost" },
      2,
      "memories-server: --listen: expected an IP address, found: localhost\n",
      NULL },
    { { "extra" },
      2,
      "memories-server: unexpected argument: extra\n",
      "memories-server: unrecognized arguments: extra\n" },
    { { "--nonsense" },
      2,
      "memories-server: unrecognized option '--nonsense'\n",
      "memories-server: unrecognized arguments: --nonsense\n" },
    { { "--data", "/nowhere/at/all" },
      1,
      "memories-server: --data /nowhere/at/all: No such file or directory\n",
      NULL },
};

START_TEST(options_are_checked)
{
    char said[8192];
    struct process process = start(options[_i].arguments);
    ck_assert_int_eq(finish(&process, said, sizeof said), options[_i].code);
    const char *expected = as_script && options[_i].by_script ? options[_i].by_script : options[_i].said;
    ck_assert_msg(!strncmp(said, expected, strlen(expected)), "%s", said);
}
END_TEST

/* The same for the program and the script. */
static void add_cases(Suite *suite, const char *name, void (*take)(void))
{
    TCase *running = tcase_create(name), *alone = tcase_create(name);
    tcase_set_timeout(running, 60); /* Python takes its time to start on a busy machine */
    tcase_add_checked_fixture(running, take, NULL);
    tcase_add_checked_fixture(running, setup, teardown);
    tcase_add_loop_test(running, requests_are_answered, 0, (int)(sizeof exchanges / sizeof exchanges[0]));
    tcase_add_test(running, nonsense_does_no_harm);
    tcase_add_test(running, endless_headers_are_refused);
    tcase_add_test(running, a_lost_data_directory_is_unhealthy);
    tcase_add_test(running, a_check_tells_how_the_server_is);
    tcase_add_loop_test(running, a_signal_ends_it_cleanly, 0, 2);
    tcase_add_test(running, a_taken_port_is_an_error);
    tcase_set_timeout(alone, 60); /* a check waits 3 seconds */
    tcase_add_checked_fixture(alone, take, NULL);
    tcase_add_loop_test(alone, options_are_checked, 0, (int)(sizeof options / sizeof options[0]));
    tcase_add_test(alone, a_check_does_not_wait_for_ever);
    tcase_add_loop_test(alone, the_environment_names_the_node, 0, 2);
    tcase_add_loop_test(alone, a_slow_request_ends, 0, 3);
    tcase_add_test(alone, an_address_leaves_room_for_others);
    tcase_add_test(alone, places_become_free);
    suite_add_tcase(suite, running);
    suite_add_tcase(suite, alone);
}

int main(void)
{
    Suite *suite = suite_create("memories_server");
    add_cases(suite, "program", NULL);
    if (system("python3 -c '' 2>/dev/null") == 0)
        add_cases(suite, "script", take_script);
    else
        skip_part("python3 is not installed");
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
