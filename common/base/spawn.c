/* spawn.c - starts another program, with no signal blocked or ignored, see spawn.h */
#include "common/base/spawn.h"

#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

char *const *spawn_own_environment(struct spawn_environment *own)
{
    static const char *const kept[] = { "PATH=", "HOME=", "TMPDIR=" };
    static char locale[] = "LC_ALL=C";
    size_t count = 0;
    own->variables[count++] = locale;
    for (size_t i = 0; environ && i < sizeof kept / sizeof *kept; i++) {
        char **variable = environ;
        while (*variable && strncmp(*variable, kept[i], strlen(kept[i])) != 0)
            variable++;
        if (*variable)
            own->variables[count++] = *variable;
    }
    own->variables[count] = NULL;
    return own->variables;
}

static int set_files(const struct spawn *spawn, posix_spawn_file_actions_t *files)
{
    int failed = spawn->input ? posix_spawn_file_actions_adddup2(files, spawn->input, STDIN_FILENO)
                              : posix_spawn_file_actions_addopen(files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    if (!failed)
        failed = posix_spawn_file_actions_adddup2(files, spawn->output, STDOUT_FILENO);
    if (!failed)
        failed = posix_spawn_file_actions_adddup2(files, spawn->errors, STDERR_FILENO);
    if (!failed && spawn->held)
        failed = posix_spawn_file_actions_adddup2(files, spawn->held, STDERR_FILENO + 1);
    if (!failed && spawn->directory)
        failed = posix_spawn_file_actions_addchdir_np(files, spawn->directory);
    return failed;
}

int spawn_start(const struct spawn *spawn, pid_t *pid)
{
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t none, all;
    sigemptyset(&none);
    sigfillset(&all);
    int failed = posix_spawn_file_actions_init(&files);
    if (failed)
        return failed;
    failed = posix_spawnattr_init(&attributes);
    if (failed) {
        posix_spawn_file_actions_destroy(&files);
        return failed;
    }
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all);
    posix_spawnattr_setpgroup(&attributes, spawn->group);
    posix_spawnattr_setflags(&attributes, (short)(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | spawn->apart));
    failed = set_files(spawn, &files);
    if (!failed)
        failed = posix_spawnp(pid, spawn->program, &files, &attributes, (char *const *)(uintptr_t)spawn->arguments,
                              spawn->environment ? spawn->environment : environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    return failed;
}
