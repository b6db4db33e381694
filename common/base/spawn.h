/*
 * spawn.h - starts another program, with no signal blocked or ignored
 *
 * Static inline, for the reasons in json.h.
 */
#ifndef COMMON_BASE_SPAWN_H
#define COMMON_BASE_SPAWN_H

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

struct spawn {
    const char *program;          /* searched for in PATH if it has no slash */
    const char *const *arguments; /* the first is the name that the program gets, the last is NULL */
    char *const *environment;     /* NULL: the same as of this process */
    const char *directory;        /* the directory in which it starts; NULL: the same as of this process */
    int input;                    /* its standard input; 0: it has nothing to read */
    int output, errors;           /* its standard output and standard error */
    int held;                     /* another file for the program, which gets descriptor 3; 0: none */
    /* POSIX_SPAWN_SETPGROUP or POSIX_SPAWN_SETSID: a process group or a session of its own, so that an interrupt from
     * the terminal does not reach it. 0: neither */
    short apart;
    pid_t group; /* with POSIX_SPAWN_SETPGROUP: the process group that it joins; 0: a new one */
};

struct spawn_environment {
    char *variables[5];
};

/* The environment of a program that does work of memories' own, such as tar or etcdctl: what the user has set for other
 * purposes (TAR_OPTIONS, ETCDCTL_API) must not change what it does. It keeps only what it needs to be found and run. */
static inline char *const *spawn_own_environment(struct spawn_environment *own)
{
    extern char **environ;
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

static inline int spawn_set_files(const struct spawn *spawn, posix_spawn_file_actions_t *files)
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

/* Returns 0, or an errno if the program can't be started. */
static inline int spawn_start(const struct spawn *spawn, pid_t *pid)
{
    extern char **environ;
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
    failed = spawn_set_files(spawn, &files);
    if (!failed)
        failed = posix_spawnp(pid, spawn->program, &files, &attributes, (char *const *)(uintptr_t)spawn->arguments,
                              spawn->environment ? spawn->environment : environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    return failed;
}

#endif
