/* spawn.h - starts another program, with no signal blocked or ignored */
#ifndef COMMON_BASE_SPAWN_H
#define COMMON_BASE_SPAWN_H

#include <spawn.h>
#include <sys/types.h>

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
char *const *spawn_own_environment(struct spawn_environment *own);

/* Returns 0, or an errno if the program can't be started. */
int spawn_start(const struct spawn *spawn, pid_t *pid);

#endif
