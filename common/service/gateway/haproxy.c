/* haproxy.c - starts a process of HAProxy, and ends it; see haproxy.h */
#include "common/service/gateway/haproxy.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/io.h"
#include "common/service/support/endpoint.h"

#define READY_FILE "ready.cfg"
#define READY_SOCKET "ready.sock"
#define THREADS_MAX 4
#define START_TIMEOUT_MS 60000
#define STOP_GRACE_MS 1000
#define STOP_POLL_MS 2
#define SHORT_LIFE_MS 10000
#define SHORT_LIVES_MAX 3 /* in a row */
#define EXIT_NOT_RUN 127

/* Relative directories don't count: HAProxy is started in another one. */
static bool search_program(const char *directories, char path[PATH_MAX])
{
    for (const char *at = directories; *at; at += strspn(at, ":")) {
        int length = (int)strcspn(at, ":");
        if (*at == '/' && snprintf(path, PATH_MAX, "%.*s/haproxy", length, at) < PATH_MAX && !access(path, X_OK))
            return true;
        at += length;
    }
    return false;
}

bool haproxy_find_program(char path[PATH_MAX])
{
    const char *directories = secure_getenv("PATH");
    return (directories && search_program(directories, path)) || search_program("/usr/sbin:/sbin", path);
}

unsigned haproxy_count_threads(void)
{
    cpu_set_t processors;
    int count = sched_getaffinity(0, sizeof processors, &processors) ? THREADS_MAX : CPU_COUNT(&processors);
    return count < THREADS_MAX ? (unsigned)count : THREADS_MAX;
}

int haproxy_write_file(const char *directory, const char *name, const struct buffer *text, struct problem *problem)
{
    char path[PATH_MAX];
    if (text->failed)
        return problem_no_memory(problem);
    snprintf(path, sizeof path, "%s/%s", directory, name);
    AUTO_FD int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0 || write_all(fd, text->data, text->length))
        return FAIL(problem, "can't write the gateway's %s: %m", name);
    return 0;
}

int haproxy_write_text(const char *directory, const char *name, const char *text, struct problem *problem)
{
    AUTO_BUFFER struct buffer content = { 0 };
    buffer_add(&content, text);
    return haproxy_write_file(directory, name, &content, problem);
}

/* A listener for HAProxy, with a request waiting in it. Its answer shows that HAProxy runs, its reset that it has
 * ended. */
static int open_ready_sockets(const char *directory, int *listener, int *client, struct problem *problem)
{
    static const char request[] = "GET / HTTP/1.0\r\n\r\n";
    AUTO_BUFFER struct buffer text = { 0 };
    if (local_socket_listen(directory, READY_SOCKET, listener, problem) ||
        local_socket_connect(directory, READY_SOCKET, client, problem))
        return problem->status;
    if (send(*client, request, strlen(request), MSG_NOSIGNAL) < 0)
        return FAIL(problem, "can't query the gateway: %m");
    buffer_printf(&text, "frontend ready\n    mode http\n    bind fd@%d\n    http-request return status 200\n",
                  *listener);
    return haproxy_write_file(directory, READY_FILE, &text, problem);
}

static bool keep_open(const int *descriptors, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (descriptors[i] >= 0 && fcntl(descriptors[i], F_SETFD, 0))
            return false;
    return true;
}

/* In the child of a process with threads: only calls that are async-signal-safe. HAProxy gets a process group of its
 * own and ignores SIGTERM, which systemd sends to all processes of a unit, so that it does not end before the service.
 * It gets no environment, where a token may be, and no huge pages, of which jemalloc would leave most unused. */
static void become_haproxy(const struct haproxy *haproxy, pid_t parent)
{
    const char *const arguments[] = { "haproxy", "-db", "-f", CONFIGURATION_FILE, "-f", READY_FILE, NULL };
    char *const environment[] = { NULL };
    sigset_t none;
    sigemptyset(&none);
    signal(SIGTERM, SIG_IGN);
    prctl(PR_SET_THP_DISABLE, 1L, 0L, 0L, 0L);
    if (!prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() == parent && !setpgid(0, 0) &&
        !sigprocmask(SIG_SETMASK, &none, NULL) && dup2(haproxy->messages, STDERR_FILENO) >= 0 &&
        !chdir(haproxy->directory))
        execve(haproxy->program, (char *const *)arguments, environment);
}

static int spawn(struct haproxy *haproxy, const int *inherited, size_t inherited_count, int *client,
                 struct problem *problem)
{
    AUTO_FD int ready_listener = -1;
    if (open_ready_sockets(haproxy->directory, &ready_listener, client, problem))
        return problem->status;
    pid_t parent = getpid(), child = fork();
    if (child < 0)
        return FAIL(problem, "can't start the gateway: %m");
    if (!child) {
        if (keep_open(inherited, inherited_count) && keep_open(&ready_listener, 1))
            become_haproxy(haproxy, parent);
        _exit(EXIT_NOT_RUN);
    }
    haproxy->pid = child;
    haproxy->started_ms = clock_monotonic_ms();
    return 0;
}

/* Whether the process has ended within that time, and how. */
static bool reap(struct haproxy *haproxy, int64_t patience_ms, int *status)
{
    for (int64_t end_ms = clock_monotonic_ms() + patience_ms; !waitpid(haproxy->pid, status, WNOHANG);) {
        if (clock_monotonic_ms() >= end_ms)
            return false;
        poll(NULL, 0, STOP_POLL_MS);
    }
    haproxy->pid = 0;
    return true;
}

static int end_process(struct haproxy *haproxy, int64_t patience_ms)
{
    int status = 0;
    if (!reap(haproxy, patience_ms, &status)) {
        kill(haproxy->pid, SIGKILL);
        waitpid(haproxy->pid, &status, 0);
        haproxy->pid = 0;
    }
    return status;
}

static int describe_end(const struct haproxy *haproxy, int status, struct problem *problem)
{
    if (WIFSIGNALED(status))
        return FAIL(problem, "%s was terminated by signal %d", haproxy->program, WTERMSIG(status));
    if (WEXITSTATUS(status) == EXIT_NOT_RUN)
        return FAIL(problem, "%s can't be run", haproxy->program);
    return FAIL(problem,
                "%s exited with status %d, for the reason shown above; if the reason is an unknown keyword, "
                "install HAProxy 2.4.19 or later",
                haproxy->program, WEXITSTATUS(status));
}

static int await_ready(struct haproxy *haproxy, int client, struct problem *problem)
{
    struct pollfd readable = { .fd = client, .events = POLLIN };
    char byte;
    bool has_reacted = TEMP_FAILURE_RETRY(poll(&readable, 1, START_TIMEOUT_MS)) > 0;
    if (has_reacted && recv(client, &byte, 1, 0) == 1)
        return 0;
    describe_end(haproxy, end_process(haproxy, STOP_GRACE_MS), problem);
    if (!has_reacted)
        return FAIL(problem, "the gateway has not started within %d s", START_TIMEOUT_MS / 1000);
    return FAIL(problem, "the gateway can't start: %s", problem->message);
}

int haproxy_start(struct haproxy *haproxy, const int *inherited, size_t inherited_count, struct problem *problem)
{
    AUTO_FD int client = -1;
    return FIRST_FAILURE(spawn(haproxy, inherited, inherited_count, &client, problem),
                         await_ready(haproxy, client, problem));
}

static bool is_halted(const struct haproxy *haproxy)
{
    siginfo_t info = { .si_pid = 0 };
    return !waitid(P_PID, (id_t)haproxy->pid, &info, WSTOPPED | WNOHANG | WNOWAIT) && info.si_pid;
}

bool haproxy_has_ended(struct haproxy *haproxy, struct problem *problem)
{
    int status = 0;
    if (haproxy->pid && is_halted(haproxy)) {
        end_process(haproxy, 0);
        FAIL(problem, "%s is suspended by a signal", haproxy->program);
        return true;
    }
    if (!haproxy->pid || !reap(haproxy, 0, &status))
        return false;
    describe_end(haproxy, status, problem);
    return true;
}

void haproxy_stop(struct haproxy *haproxy)
{
    if (!haproxy->pid)
        return;
    kill(haproxy->pid, SIGUSR1);
    end_process(haproxy, STOP_GRACE_MS);
}

void haproxy_kill(struct haproxy *haproxy)
{
    if (haproxy->pid)
        end_process(haproxy, 0);
}

int haproxy_count_end(const struct haproxy *haproxy, unsigned *short_lives, struct problem *problem)
{
    *short_lives = clock_monotonic_ms() - haproxy->started_ms < SHORT_LIFE_MS ? *short_lives + 1 : 0;
    return *short_lives < SHORT_LIVES_MAX ? 0 : FAIL(problem, "the gateway keeps exiting: %s", problem->message);
}

#define PATIENCE_MS 3000
#define BACKLOG_POLL_MS 1

/* The answer's status is 200 while there are clients: see write_closing in configuration.c. */
bool closing_has_clients(const char *directory)
{
    static const char request[] = "GET / HTTP/1.0\r\n\r\n";
    char answer[256] = "";
    AUTO_FD int fd = -1;
    if (local_socket_connect(directory, CLOSING_SOCKET, &fd, &(struct problem){ 0 }) ||
        send(fd, request, strlen(request), MSG_NOSIGNAL) <= 0)
        return false;
    if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, PATIENCE_MS) <= 0)
        return true; /* it is busy */
    return recv(fd, answer, sizeof answer - 1, 0) > 0 && strstr(answer, " 200 ");
}

void closing_refuse_clients(int listener)
{
    if (listener < 0)
        return;
    struct pollfd backlog = { .fd = listener, .events = POLLIN };
    for (int64_t end_ms = clock_monotonic_ms() + PATIENCE_MS;
         poll(&backlog, 1, 0) > 0 && clock_monotonic_ms() < end_ms;)
        poll(NULL, 0, BACKLOG_POLL_MS);
    shutdown(listener, SHUT_RDWR);
}

/* ---- Passes HAProxy's messages on ---- */

void *messages_pass_on(void *context)
{
    struct messages *messages = context;
    char piece[PIPE_BUF];
    for (ssize_t count; (count = TEMP_FAILURE_RETRY(read(messages->from, piece, sizeof piece))) > 0;)
        if (!messages->are_dropped)
            fwrite(piece, 1, (size_t)count, stderr);
    return NULL;
}

int messages_open(struct messages *messages, void *(*reader)(void *messages), struct problem *problem)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC))
        return FAIL(problem, "can't open a pipe: %m");
    messages->from = ends[0];
    messages->to = ends[1];
    messages->is_open = !(errno = pthread_create(&messages->thread, NULL, reader, messages));
    if (messages->is_open)
        return 0;
    FAIL(problem, "can't start a thread: %m");
    close(messages->from);
    close(messages->to);
    return problem->status;
}

void messages_close(struct messages *messages)
{
    if (!messages->is_open)
        return;
    close(messages->to);
    pthread_join(messages->thread, NULL);
    close(messages->from);
    messages->is_open = false;
}
