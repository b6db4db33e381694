/* isolate_process.c - starts and ends the process of an isolated plugin, see isolate.h */
#include "core/loader/isolate.h"

#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/clock.h"
#include "common/product/installation.h"
#include "core/base/error.h"

/* How long a process may take to end when it is not needed any more. */
#define END_MS 1000
#define END_LOOK_MS 2

/* Starts the process in a process group of its own, so that Ctrl-C only reaches the main program, which ends calls in
 * its own way. */
static int spawn(const char *program, const char *path, int socket, pid_t *pid)
{
    extern char **environ;
    char *const arguments[] = { (char *)program, (char *)path, (char *)ISOLATE_PROTOCOL, NULL };
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t none, defaults;
    sigemptyset(&none);
    sigemptyset(&defaults);
    sigaddset(&defaults, SIGPIPE);
    posix_spawn_file_actions_init(&actions);
    posix_spawnattr_init(&attributes);
    posix_spawn_file_actions_adddup2(&actions, socket, ISOLATE_DESCRIPTOR);
    posix_spawnattr_setpgroup(&attributes, 0);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &defaults);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    int number = posix_spawn(pid, program, &actions, &attributes, arguments, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return number;
}

/* Our sockets have numbers above ISOLATE_DESCRIPTOR; dup2 makes them inheritable. */
int plugin_process_start(struct plugin_process *process, const char *path, memories_error **error)
{
    int pair[2];
    AUTO_FREE char *program = text_format("%s/memories-plugin-host", installed_helpers().path);
    if (!program)
        return error_no_memory(error);
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair))
        return error_set_errno(error, errno, "can't create a socket for %s", program);
    int number = spawn(program, path, pair[1], &process->pid);
    close(pair[1]);
    if (number) {
        close(pair[0]);
        process->pid = 0;
        error_set(error, MEMORIES_FAILED, "can't start %s, which runs isolated plugins", program);
        error_cause(error, "%s", strerror(number));
        error_hint(error, MISSING_HELPER_HINT("memories"));
        return MEMORIES_FAILED;
    }
    process->control = pair[0];
    process->parent = getpid();
    process->generation++;
    return 0;
}

void plugin_process_forget_inherited(struct plugin_process *process)
{
    if (!process->pid || process->parent == getpid())
        return;
    close(process->control);
    process->pid = 0;
}

static char *ending_of(int status)
{
    if (WIFSIGNALED(status))
        return text_format("the process was killed by signal %d (%s)", WTERMSIG(status), strsignal(WTERMSIG(status)));
    return text_format("the process exited with code %d", WEXITSTATUS(status));
}

void plugin_process_bury(struct plugin_process *process)
{
    int status = 0;
    close(process->control);
    kill(process->pid, SIGKILL);
    TEMP_FAILURE_RETRY(waitpid(process->pid, &status, 0));
    process->pid = 0;
    free(process->ending);
    process->ending = ending_of(status);
}

void plugin_process_end(struct plugin_process *process)
{
    close(process->control);
    for (int waited_ms = 0; waitpid(process->pid, NULL, WNOHANG) == 0; waited_ms += END_LOOK_MS) {
        if (waited_ms >= END_MS)
            kill(process->pid, SIGKILL);
        clock_wait(END_LOOK_MS, NULL);
    }
    process->pid = 0;
}
