/* background.c - lets work go on after the program has ended, see work.h */
#include "cli/work.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/passphrase.h"
#include "cli/report.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"

enum { ARGUMENTS_MAX = 10, LOOK_AGAIN_MS = 20 };

/* Starts this same program, even if PATH would find another one now. It gets a session of its own, so that the
 * terminal's signals do not reach it, and no open file of this process. So whoever reads our output sees its end when
 * this process ends. Returns 0 or errno. */
static int start(pid_t *pid, char *const *arguments)
{
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    AUTO_FREE char **environment = passphrase_environment();
    int failed = environment ? posix_spawn_file_actions_init(&files) : ENOMEM;
    if (failed)
        return failed;
    failed = posix_spawnattr_init(&attributes);
    if (failed) {
        posix_spawn_file_actions_destroy(&files);
        return failed;
    }
    for (int fd = STDIN_FILENO; !failed && fd <= STDERR_FILENO; fd++)
        failed = posix_spawn_file_actions_addopen(&files, fd, "/dev/null", O_RDWR, 0);
    if (!failed)
        failed = FIRST_FAILURE(posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1),
                               posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID),
                               posix_spawn(pid, "/proc/self/exe", &files, &attributes, arguments, environment));
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    return failed;
}

static int start_resume(const struct program *program, const char *id, pid_t *pid)
{
    const char *arguments[ARGUMENTS_MAX] = { "memories", "--quiet" };
    size_t count = 2;
    if (program_has(program, OPTION_STATE_DIR)) {
        arguments[count++] = "--state-dir";
        arguments[count++] = program_value(program, OPTION_STATE_DIR);
    }
    if (program_has(program, OPTION_PLUGIN_PATH)) {
        arguments[count++] = "--plugin-path";
        arguments[count++] = program_value(program, OPTION_PLUGIN_PATH);
    }
    arguments[count++] = "resume";
    if (program_has(program, OPTION_FROM_CACHE))
        arguments[count++] = "--from-cache";
    arguments[count++] = id;
    return start(pid, (char *const *)arguments);
}

/* How many times the work was resumed, according to the audit trail: a new entry shows that the process has begun. */
static size_t count_resumes(struct program *program, const char *id)
{
    AUTO_JSON json_object *audit = document_take(memories_audit(program->context, id, NULL));
    size_t count = 0;
    json_each(audit, entry)
        count += json_says(entry, "event", "resume");
    return count;
}

/* Waits until the process has begun the work, or has ended. Returns its exit code, or -1. */
static int await(struct program *program, const char *id, size_t resumes_before, pid_t pid)
{
    int status = 0;
    while (count_resumes(program, id) == resumes_before && !interrupt_signal()) {
        if (waitpid(pid, &status, WNOHANG) == pid)
            return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
        clock_wait(LOOK_AGAIN_MS, NULL);
    }
    return -1;
}

int background_resume(struct program *program, const char *id)
{
    pid_t pid;
    size_t resumes_before = count_resumes(program, id);
    int failed = start_resume(program, id, &pid);
    const char *hint =
        SHORT_TEXT(256, "the remaining work of the operation is recorded; continue with: memories resume %s", id);
    if (failed)
        return report_problem(program, EXIT_RESUMABLE, hint, "cannot continue in the background: %s", strerror(failed));
    int ended = await(program, id, resumes_before, pid);
    if (ended > EXIT_OK && ended != EXIT_BUSY)
        return report_problem(program, EXIT_RESUMABLE, hint,
                              "the background process exited immediately, with exit code %d", ended);
    if (ended < 0)
        report_advice(program,
                      "Process %ld continues in the background. Follow its progress with: memories events "
                      "%s --follow",
                      (long)pid, id);
    return EXIT_OK;
}
