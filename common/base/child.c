/* child.c - runs another program, see child.h */
#include "common/base/child.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/io.h"
#include "common/base/spawn.h"
#include "common/base/text.h"

#define CHUNK_BYTES (1u << 16)
#define LOOK_MS 100

struct run {
    pid_t pid;
    int output;   /* what the program writes to standard output; it ends when no process has it open any more */
    int messages; /* a file with what the program writes to standard error */
};

static void run_close(struct run *run)
{
    if (run->output >= 0)
        close(run->output);
    if (run->messages >= 0)
        close(run->messages);
}
#define AUTO_RUN __attribute__((cleanup(run_close)))

static int start(const struct child *child, struct run *run)
{
    int ends[2];
    run->messages = memory_file_new("");
    if (run->messages < 0 || pipe2(ends, O_CLOEXEC))
        return errno;
    run->output = ends[0];
    struct spawn_environment own;
    const struct spawn spawn = {
        .program = child->arguments[0],
        .arguments = child->arguments,
        .environment = child->has_own_environment ? spawn_own_environment(&own) : NULL,
        .input = child->input,
        .output = child->on_output ? ends[1] : run->messages,
        .errors = run->messages,
        .apart = POSIX_SPAWN_SETPGROUP,
    };
    int number = spawn_start(&spawn, &run->pid);
    close(ends[1]);
    return number;
}

/* Whether the program has ended; then *status is set. If this process ignores SIGCHLD, the status is unknown and counts
 * as a failure. */
static bool has_ended(const struct run *run, int *status)
{
    pid_t pid = waitpid(run->pid, status, WNOHANG);
    return pid == run->pid || (pid < 0 && errno != EINTR);
}

/* Reads the program's output for up to LOOK_MS. 0: the program has closed it; negative: on_output wants no more. */
static int take_output(const struct child *child, const struct run *run, char *chunk)
{
    struct pollfd ready = { .fd = run->output, .events = POLLIN };
    int count = poll(&ready, 1, LOOK_MS);
    if (!count || (count < 0 && errno == EINTR))
        return 1;
    ssize_t got = read(run->output, chunk, CHUNK_BYTES);
    if (got < 0 && errno == EINTR)
        return 1;
    if (got <= 0)
        return 0;
    return child->on_output(chunk, (size_t)got, child->user_data) ? -1 : 1;
}

/* Waits for the program's end, and ends it if it is late or not wanted any more. */
static enum child_end accompany(const struct child *child, const struct run *run, char *chunk, int *status)
{
    int64_t deadline_ms = child->timeout_ms ? clock_monotonic_ms() + child->timeout_ms : 0;
    bool listens = child->on_output;
    enum child_end end = CHILD_WELL;
    while (end == CHILD_WELL) {
        int taken = listens ? take_output(child, run, chunk) : 0;
        listens = taken > 0;
        if (taken < 0 || (child->cancel && atomic_load(child->cancel)))
            end = CHILD_STOPPED;
        else if (deadline_ms && clock_monotonic_ms() >= deadline_ms)
            end = CHILD_LATE;
        else if (!listens && has_ended(run, status))
            return WIFEXITED(*status) && !WEXITSTATUS(*status) ? CHILD_WELL : CHILD_FAILED;
        else if (!listens)
            poll(NULL, 0, child->on_output ? 1 : 10);
    }
    kill(-run->pid, SIGKILL);
    while (waitpid(run->pid, status, 0) < 0 && errno == EINTR) {
    }
    return end;
}

static void keep_words(int messages, struct child_result *result)
{
    struct stat info;
    off_t at = !fstat(messages, &info) && info.st_size > CHILD_WORDS_BYTES ? info.st_size - CHILD_WORDS_BYTES : 0;
    ssize_t got = pread(messages, result->words, CHILD_WORDS_BYTES, at);
    result->words[got > 0 ? got : 0] = '\0';
    /* If the text begins in the middle of a line, that is dropped. */
    char *whole = at ? strchr(result->words, '\n') : NULL;
    if (whole && whole[1])
        memmove(result->words, whole + 1, strlen(whole));
}

int child_run(const struct child *child, struct child_result *result)
{
    AUTO_RUN struct run run = { 0, -1, -1 };
    AUTO_FREE char *chunk = malloc(CHUNK_BYTES);
    int status = -1;
    *result = (struct child_result){ .end = CHILD_FAILED };
    int failed = chunk ? start(child, &run) : ENOMEM;
    if (failed)
        return failed;
    result->end = accompany(child, &run, chunk, &status);
    result->code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    if (WIFSIGNALED(status))
        snprintf(result->how, sizeof result->how, "signal %d", WTERMSIG(status));
    else
        snprintf(result->how, sizeof result->how, "exit %d", WEXITSTATUS(status));
    keep_words(run.messages, result);
    if (status == -1 && !*result->words)
        snprintf(result->words, sizeof result->words, "how it ended is unknown: this program ignores SIGCHLD");
    return 0;
}

bool child_is_found(const char *program)
{
    if (strchr(program, '/'))
        return !access(program, X_OK);
    const char *path = secure_getenv("PATH");
    for (const char *at = path ? path : ""; *at; at += strspn(at, ":")) {
        size_t length = strcspn(at, ":");
        AUTO_FREE char *file = text_format("%.*s/%s", (int)length, at, program);
        if (file && !access(file, X_OK))
            return true;
        at += length;
    }
    return !path; /* without PATH the system searches some directories of its own */
}

const char *child_first_line(struct child_result *result)
{
    result->words[strcspn(result->words, "\n")] = '\0';
    return result->words;
}
