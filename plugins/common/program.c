/* program.c - a program of this machine, see program.h */
#include "plugins/common/program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/spawn.h"

#define CANCEL_LOOK_MS 100

static void keep_end(struct program *program, const char *bytes, size_t count)
{
    size_t left = PROGRAM_WORDS_BYTES - count;
    if (program->length > left) {
        memmove(program->words, program->words + program->length - left, left);
        program->length = left;
    }
    memcpy(program->words + program->length, bytes, count);
    program->length += count;
    program->words[program->length] = '\0';
}

const char *program_last_line(struct program *program)
{
    while (program->length && strchr("\r\n ", program->words[program->length - 1]))
        program->words[--program->length] = '\0';
    const char *newline = strrchr(program->words, '\n');
    return newline ? newline + 1 : program->words;
}

/* Reads until the program has closed its output, or is not to go on. */
static void listen_to(struct memories_call *call, int output, pid_t pid, struct program *program)
{
    char bytes[512];
    for (;;) {
        struct pollfd ready = { .fd = output, .events = POLLIN };
        int count = poll(&ready, 1, CANCEL_LOOK_MS);
        if (plugin_host->cancelled(call))
            kill(pid, SIGKILL);
        if (!count || (count < 0 && errno == EINTR))
            continue;
        ssize_t got = read(output, bytes, sizeof bytes);
        if (!got || (got < 0 && errno != EINTR))
            return;
        if (got > 0)
            keep_end(program, bytes, (size_t)got);
    }
}

int program_run(struct program *program, struct memories_call *call, const char *const *arguments, int held)
{
    int ends[2], status = -1;
    pid_t pid;
    *program = (struct program){ .length = 0 };
    if (pipe2(ends, O_CLOEXEC))
        return errno;
    struct spawn_environment own;
    const struct spawn spawn = { .program = arguments[0],
                                 .arguments = arguments,
                                 .environment = spawn_own_environment(&own),
                                 .output = ends[1],
                                 .errors = ends[1],
                                 .held = held };
    int number = spawn_start(&spawn, &pid);
    close(ends[1]);
    if (!number) {
        listen_to(call, ends[0], pid, program);
        TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
    }
    close(ends[0]);
    return number ? number : WIFEXITED(status) && !WEXITSTATUS(status) ? 0 : -1;
}
