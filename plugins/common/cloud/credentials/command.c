/* command.c - running a command of the user's that prints credentials, see setting.h */
#include "plugins/common/cloud/credentials/setting.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sdk/kit/plugin.h"

/* The intervals at which the program is checked while it runs and while it ends, and the time that it has to end. */
#define LOOK_MS 50
#define ENDED_LOOK_MS 5
#define END_MS 2000

struct child {
    struct memories_call *call;
    const struct command *command;
    int64_t until_ms;
    pid_t pid;
    int output;
    size_t length;
    char text[COMMAND_OUTPUT_BYTES_MAX + 1];
};

/* Input and standard error stay the user's, and so does the process group: it may ask for something on the terminal. */
static int start(struct child *child)
{
    char shell[] = "/bin/sh", option[] = "-c";
    char *const arguments[] = { shell, option, (char *)(uintptr_t)child->command->line, NULL };
    int ends[2];
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t none;
    if (pipe2(ends, O_CLOEXEC))
        return errno;
    sigemptyset(&none);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    int number = posix_spawn(&child->pid, shell, &actions, &attributes, arguments, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    child->output = ends[0];
    return number;
}

/* Reports an error when the program has to be stopped: on request, or after its time limit. */
static int32_t check_time(const struct child *child)
{
    const struct command *command = child->command;
    if (plugin_host->cancelled(child->call))
        return plugin_fail(child->call, MEMORIES_CANCELLED, command->where, NULL, "stopped on request");
    if (plugin_host->monotonic_ms(child->call) > child->until_ms)
        return plugin_fail(child->call, MEMORIES_TIMEOUT, command->where, NULL, "%s timed out after %u s",
                           command->name, command->timeout_ms / 1000);
    return MEMORIES_OK;
}

/* Reads until the program closes its output. */
static int32_t read_output(struct child *child)
{
    for (;;) {
        struct pollfd ready = { .fd = child->output, .events = POLLIN };
        int32_t code = check_time(child);
        if (code)
            return code;
        if (poll(&ready, 1, LOOK_MS) <= 0)
            continue;
        ssize_t got = read(child->output, child->text + child->length, COMMAND_OUTPUT_BYTES_MAX - child->length);
        if (got == 0 || (got < 0 && errno != EINTR))
            return MEMORIES_OK;
        child->length += got > 0 ? (size_t)got : 0;
        if (child->length == COMMAND_OUTPUT_BYTES_MAX)
            return plugin_fail(child->call, MEMORIES_DENIED, child->command->where, NULL,
                               "the output of %s is too large to be credentials", child->command->name);
    }
}

static int32_t wait_for_end(const struct child *child, int *status)
{
    int32_t code = MEMORIES_OK;
    while (!code && waitpid(child->pid, status, WNOHANG) == 0) {
        poll(NULL, 0, ENDED_LOOK_MS);
        code = check_time(child);
    }
    return code;
}

static void stop(const struct child *child)
{
    int status, waited_ms = 0;
    kill(child->pid, SIGTERM);
    for (; waitpid(child->pid, &status, WNOHANG) == 0; waited_ms += ENDED_LOOK_MS) {
        if (waited_ms == END_MS)
            kill(child->pid, SIGKILL);
        poll(NULL, 0, ENDED_LOOK_MS);
    }
}

int32_t command_run(struct memories_call *call, const struct command *command, const char **output)
{
    int status = -1;
    struct child *child = plugin_allocate(call, sizeof *child);
    if (!child)
        return plugin_no_memory(call);
    child->call = call;
    child->command = command;
    child->until_ms = plugin_host->monotonic_ms(call) + command->timeout_ms;
    int number = start(child);
    if (number)
        return plugin_fail_errno(call, number, command->where, NULL, "can't run %s", command->name);
    int32_t code = read_output(child);
    if (!code)
        code = wait_for_end(child, &status);
    if (code)
        stop(child);
    close(child->output);
    *output = child->text;
    if (code || (WIFEXITED(status) && WEXITSTATUS(status) == 0))
        return code;
    return plugin_fail(call, MEMORIES_DENIED, command->where, "run the command manually to see its error message",
                       "%s failed with status %d", command->name,
                       WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

const char *command_program(struct memories_call *call, const char *line)
{
    line += strspn(line, " \t\n");
    return plugin_format(call, "%.*s", (int)strcspn(line, " \t\n="), line);
}
