/* command.c - runs a program of the user's for a limited time, see command.h */
#include "agent/backups/command.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

#include "agent/base/process.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/spawn.h"

#define LOOK_MS 50
/* Between SIGTERM and SIGKILL, for a program to give back its locks. The guard's script has the same. */
#define FAREWELL_MS 5000

/* The guard leads the process group. Its input is a pipe that nobody writes to, and which ends when the agent does. */
static const char guard_script[] = "trap '' HUP TERM TTIN TTOU; read -r _; kill -TERM 0; sleep 5; kill -KILL 0";

struct run {
    pid_t guard;
    pid_t program;
    int output; /* -1 after its end */
    struct command_result *result;
};

/* Returns whether something has come. */
static bool read_output(struct run *run, int wait_ms)
{
    if (poll(&(struct pollfd){ .fd = run->output, .events = POLLIN }, 1, wait_ms) <= 0)
        return false;
    struct command_result *result = run->result;
    const size_t half = COMMAND_OUTPUT_BYTES / 2;
    if (result->output_bytes == COMMAND_OUTPUT_BYTES) {
        memcpy(result->output, result->output + half, half);
        result->output_bytes = half;
    }
    char *fresh = result->output + result->output_bytes;
    ssize_t count = read(run->output, fresh, COMMAND_OUTPUT_BYTES - result->output_bytes);
    if (count <= 0)
        run->output = -1;
    for (ssize_t i = 0; i < count; i++, result->output_bytes++)
        fresh[i] = fresh[i] ? fresh[i] : ' ';
    result->output[result->output_bytes] = '\0';
    return count > 0;
}

/* Returns whether the program has ended in time. is_cancelled may be NULL. */
static bool await_end(struct run *run, int64_t limit_ms, const atomic_bool *is_cancelled, int *status)
{
    int64_t deadline_ms = clock_monotonic_ms() + limit_ms;
    while (waitpid(run->program, status, WNOHANG) != run->program) {
        if (clock_monotonic_ms() >= deadline_ms || (is_cancelled && *is_cancelled))
            return false;
        read_output(run, LOOK_MS);
    }
    return true;
}

static void attend(struct run *run, int64_t limit_ms, const atomic_bool *is_cancelled)
{
    struct command_result *result = run->result;
    int status;
    if (await_end(run, limit_ms, is_cancelled, &status)) {
        result->end = WIFEXITED(status) ? COMMAND_EXITED : COMMAND_SIGNALLED;
        result->number = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status);
    } else {
        result->end = *is_cancelled ? COMMAND_CANCELLED : COMMAND_LATE;
        kill(-run->guard, SIGTERM);
        if (!await_end(run, FAREWELL_MS, NULL, NULL))
            process_kill(run->program); /* it may have left the group */
    }
    /* Its last words are still in the pipe. The time is for a child of it that never stops writing. */
    for (int64_t deadline_ms = clock_monotonic_ms() + FAREWELL_MS;
         clock_monotonic_ms() < deadline_ms && read_output(run, 0);)
        continue;
}

/* The two return 0 or an errno, and set *end to the agent's end of a pipe, which the caller closes unless it is -1. */

static int start_guard(struct run *run, int *end)
{
    int ends[2];
    AUTO_FD int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
    if (nowhere < 0 || pipe2(ends, O_CLOEXEC) != 0)
        return errno;
    AUTO_FD int input = ends[0];
    *end = ends[1];
    struct spawn_environment environment;
    const struct spawn spawn = { .program = "/bin/sh",
                                 .arguments = (const char *const[]){ "sh", "-c", guard_script, NULL },
                                 .environment = spawn_own_environment(&environment),
                                 .input = input,
                                 .output = nowhere,
                                 .errors = nowhere,
                                 .apart = POSIX_SPAWN_SETPGROUP };
    return spawn_start(&spawn, &run->guard);
}

static int start_program(struct run *run, const char *const *arguments, int *end)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        return errno;
    AUTO_FD int output = ends[1];
    run->output = *end = ends[0];
    const struct spawn spawn = { .program = arguments[0],
                                 .arguments = arguments,
                                 .directory = "/",
                                 .output = output,
                                 .errors = output,
                                 .apart = POSIX_SPAWN_SETPGROUP,
                                 .group = run->guard };
    return spawn_start(&spawn, &run->program);
}

void command_run(const char *const *arguments, int64_t limit_ms, const atomic_bool *is_cancelled,
                 struct command_result *result)
{
    *result = (struct command_result){ .end = COMMAND_NOT_STARTED };
    struct run run = { .result = result };
    AUTO_FD int lifeline = -1, output = -1;
    result->number = start_guard(&run, &lifeline);
    if (result->number)
        return;
    result->number = start_program(&run, arguments, &output);
    if (!result->number)
        attend(&run, limit_ms, is_cancelled);
    kill(-run.guard, SIGKILL); /* the group's number is not given away before the guard is reaped */
    process_kill(run.guard);
}
