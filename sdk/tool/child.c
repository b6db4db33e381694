/* child.c - runs a function in a child process, see child.h */
#include "sdk/tool/child.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "core/base/error.h"

/* A plugin that prints without end must not fill the memory of this process. */
#define OUTPUT_BYTES_MAX (16u << 10)
#define REPORT_BYTES_MAX (64u << 20)

/* How much time a child that takes too long gets to say where it is. */
#define LAST_WORDS_MS 1000

/* The pipes from the child: its report, its standard error and its standard output. */
enum { REPORT, OUTPUT, PRINTED, PIPE_COUNT };

static const int signals[] = { SIGINT, SIGTERM, SIGHUP };
static volatile sig_atomic_t caught;
static volatile sig_atomic_t is_pending; /* a signal ends one child, so that the next one can clean up */

static void on_signal(int number)
{
    caught = number;
    is_pending = true;
}

void child_catch_signals(void)
{
    struct sigaction action = { .sa_handler = on_signal }; /* without SA_RESTART, so that the signal interrupts poll */
    sigemptyset(&action.sa_mask);
    for (size_t i = 0; i < ARRAY_COUNT(signals); i++) {
        struct sigaction before;
        if (!sigaction(signals[i], NULL, &before) && before.sa_handler != SIG_IGN)
            sigaction(signals[i], &action, NULL);
    }
}

int child_interrupted(void)
{
    return caught;
}

/* ---- The child --------------------------------------------------------------------------------------------------- */

static void be_child(pid_t parent, child_work *work, void *data, const int to[PIPE_COUNT])
{
    setpgid(0, 0); /* a Ctrl-C on the terminal is only for the parent, which then ends this process */
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent)
        _exit(1);
    struct rlimit none = { 0, 0 };
    setrlimit(RLIMIT_CORE, &none);
    for (size_t i = 0; i < ARRAY_COUNT(signals); i++)
        signal(signals[i], SIG_DFL);
    AUTO_FD int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    dup2(nothing, STDIN_FILENO);
    dup2(to[PRINTED], STDOUT_FILENO);
    dup2(to[OUTPUT], STDERR_FILENO);
    int code = work(to[REPORT], data);
    fflush(NULL); /* what the plugin has printed is needed for the report */
    _exit(code);
}

/* ---- The parent -------------------------------------------------------------------------------------------------- */

struct child {
    pid_t pid;
    int pidfd;
    int from[PIPE_COUNT];
    struct buffer texts[PIPE_COUNT];
};

/* Returns false at the end of the pipe. After the limit, everything is read and dropped. */
static bool read_some(struct child *child, int pipe)
{
    char chunk[4096];
    ssize_t got = read(child->from[pipe], chunk, sizeof chunk);
    if (got < 0)
        return errno == EINTR;
    size_t wanted = (pipe == REPORT ? REPORT_BYTES_MAX : OUTPUT_BYTES_MAX) - child->texts[pipe].length;
    buffer_add_bytes(&child->texts[pipe], chunk, (size_t)got < wanted ? (size_t)got : wanted);
    return got > 0;
}

/* Sends SIGABRT first: a process that handles it can say what it was doing. */
static void end_child(const struct child *child)
{
    struct pollfd fd = { .fd = child->pidfd, .events = POLLIN };
    kill(child->pid, SIGABRT);
    poll(&fd, 1, LAST_WORDS_MS);
    kill(-child->pid, SIGKILL);
    kill(child->pid, SIGKILL);
}

/* Reads until the child ends. Programs that it leaves behind may keep the pipes open. */
static void listen_to(struct child *child, uint32_t timeout_ms, struct child_end *end)
{
    int64_t deadline_ms = clock_monotonic_ms() + timeout_ms;
    struct pollfd fds[PIPE_COUNT + 1] = { [PIPE_COUNT] = { .fd = child->pidfd, .events = POLLIN } };
    for (int i = 0; i < PIPE_COUNT; i++)
        fds[i] = (struct pollfd){ .fd = child->from[i], .events = POLLIN };
    while (!(fds[PIPE_COUNT].revents & POLLIN)) {
        int64_t left_ms = deadline_ms - clock_monotonic_ms();
        end->interrupted = is_pending;
        end->timed_out = left_ms <= 0;
        if (end->interrupted || end->timed_out) {
            end_child(child);
            is_pending = false;
            break;
        }
        if (poll(fds, ARRAY_COUNT(fds), (int)left_ms) < 0)
            continue;
        for (int i = 0; i < PIPE_COUNT; i++)
            if (fds[i].revents && !read_some(child, i))
                fds[i].fd = -1;
    }
}

static int collect(struct child *child, struct child_end *end, memories_error **error)
{
    int status;
    TEMP_FAILURE_RETRY(waitpid(child->pid, &status, 0));
    for (int i = 0; i < PIPE_COUNT; i++) {
        fcntl(child->from[i], F_SETFL, O_NONBLOCK);
        while (read_some(child, i)) {
        }
    }
    end->exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    end->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    end->report = buffer_take(&child->texts[REPORT]);
    end->output = buffer_take(&child->texts[OUTPUT]);
    end->printed = buffer_take(&child->texts[PRINTED]);
    return end->report && end->output && end->printed ? 0 : error_no_memory(error);
}

static int attend(struct child *child, uint32_t timeout_ms, struct child_end *end, memories_error **error)
{
    AUTO_FD int pidfd = child->pidfd = pidfd_open(child->pid, 0);
    if (pidfd < 0) {
        int number = errno;
        kill(child->pid, SIGKILL);
        waitpid(child->pid, NULL, 0);
        return error_set_errno(error, number, "can't watch a child process");
    }
    listen_to(child, timeout_ms, end);
    return collect(child, end, error);
}

int child_fork(child_work *work, void *data, uint32_t timeout_ms, struct child_end *end, memories_error **error)
{
    *end = (struct child_end){ 0 };
    struct child child = { 0 };
    int to[PIPE_COUNT], count = 0;
    for (int ends[2]; count < PIPE_COUNT && !pipe2(ends, O_CLOEXEC); count++) {
        child.from[count] = ends[0];
        to[count] = ends[1];
    }
    pid_t parent = getpid();
    child.pid = count == PIPE_COUNT ? fork() : -1;
    if (child.pid == 0)
        be_child(parent, work, data, to);
    int failed = child.pid < 0 ? error_set_errno(error, errno, "can't create a child process") : 0;
    for (int i = 0; i < count; i++)
        close(to[i]);
    if (!failed)
        failed = attend(&child, timeout_ms, end, error);
    for (int i = 0; i < count; i++)
        close(child.from[i]);
    return failed;
}

void child_end_clear(struct child_end *end)
{
    free(end->report);
    free(end->output);
    free(end->printed);
    *end = (struct child_end){ 0 };
}

char *child_end_text(const struct child_end *end, uint32_t timeout_ms)
{
    if (end->interrupted)
        return text_format("the process was interrupted");
    if (end->timed_out)
        return text_format("the process did not finish within %u seconds", timeout_ms / 1000);
    if (end->signal)
        return text_format("the process was killed by signal %d (%s)", end->signal, strsignal(end->signal));
    return text_format("the process exited with code %d", end->exit_code);
}
