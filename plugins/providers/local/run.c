/*
 * run.c - runs a system program, see program.h
 *
 * Input and output are files in memory, not pipes, so that nothing has to be written or read while the program runs.
 */
#include "plugins/providers/local/program.h"

#include <errno.h>
#include <sys/wait.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/spawn.h"
#include "plugins/providers/local/node/base.h"

static char *memory_file_text(int fd)
{
    return lseek(fd, 0, SEEK_SET) ? NULL : read_to_end(fd, SIZE_MAX, NULL);
}

static int32_t ended_badly(struct problem *problem, const char *program, int status, int errors, const char *purpose)
{
    problem_set(problem, MEMORIES_FAILED, "can't %s: %s %s %d", purpose, program,
                WIFSIGNALED(status) ? "was killed by signal" : "exited with status",
                WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    AUTO_FREE char *said = memory_file_text(errors);
    if (said)
        problem_cause(problem, "%s", said);
    return problem->code;
}

/* The arguments of the program; in a holder's namespaces, with the program that enters them first. The caller's
 * (free). */
static const char **command_line(const struct local_run *run, const char *entrance, const char *path)
{
    size_t count = 0, used = 0;
    while (run->arguments[count])
        count++;
    const char **words = calloc(count + 4, sizeof *words);
    if (!words)
        return NULL;
    if (run->holder) {
        words[used++] = entrance;
        words[used++] = "enter";
        words[used++] = run->holder;
    }
    words[used++] = run->holder ? path : run->arguments[0];
    for (size_t i = 1; i < count; i++)
        words[used++] = run->arguments[i];
    return words;
}

static int32_t refuse_missing(struct problem *problem, const char *program, const char *purpose)
{
    problem_set(problem, MEMORIES_NOT_FOUND, "can't %s: %s is not installed", purpose, program);
    local_hint_package(problem, program);
    return MEMORIES_NOT_FOUND;
}

int32_t local_run(struct local_run *run, const char *purpose, struct problem *problem)
{
    AUTO_FD int input = memory_file_new(run->input ? run->input : "");
    AUTO_FD int output = memory_file_new("");
    AUTO_FD int errors = memory_file_new("");
    if (input < 0 || output < 0 || errors < 0)
        return problem_set_errno(problem, errno, "can't %s", purpose);
    AUTO_FREE char *path = local_program_find(run->arguments[0], NODE_SYSTEM_PATH);
    if (!path)
        return refuse_missing(problem, run->arguments[0], purpose);
    AUTO_FREE char *entrance = run->holder ? local_helper("memories-rootless", problem) : NULL;
    if (run->holder && !entrance)
        return problem->code;
    AUTO_FREE const char **words = command_line(run, entrance, path);
    if (!words)
        return problem_no_memory(problem);
    static char *environment[] = { (char *)"PATH=" NODE_SYSTEM_PATH, (char *)"LC_ALL=C", NULL };
    const struct spawn spawn = {
        .program = entrance ? entrance : path,
        .arguments = words,
        .environment = environment,
        .directory = run->directory,
        .input = input,
        .output = output,
        .errors = errors,
        .held = run->held,
        .apart = POSIX_SPAWN_SETSID, /* so that Ctrl-C does not interrupt it */
    };
    pid_t pid;
    int failed = spawn_start(&spawn, &pid);
    if (failed)
        return problem_set_errno(problem, failed, "can't %s: can't execute %s", purpose, path);
    int status;
    while (waitpid(pid, &status, 0) < 0)
        if (errno != EINTR)
            return problem_set_errno(problem, errno, "can't %s: waiting for %s failed", purpose, run->arguments[0]);
    if (status)
        return ended_badly(problem, run->arguments[0], status, errors, purpose);
    if (!run->wants_output)
        return 0;
    run->output = memory_file_text(output);
    return run->output ? 0 : problem_no_memory(problem);
}
