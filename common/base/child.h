/* child.h - runs other programs, reads their output, and waits for their end */
#ifndef COMMON_BASE_CHILD_H
#define COMMON_BASE_CHILD_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "common/base/buffer.h"

#define CHILD_WORDS_BYTES 4096
#define CHILDREN_AT_ONCE 32

struct json_object;

struct child {
    const char *const *arguments; /* the first one is searched for in PATH, the last one is NULL */
    int input;                    /* an open file that becomes its standard input; 0: it has nothing to read */
    const char *given;            /* instead of `input`: the bytes that it reads; or NULL */
    size_t given_bytes;
    int held; /* another file, which it gets as descriptor 3; 0: none */
    /* Gets what the program writes to standard output, as it comes. If it returns non-zero, the program is ended. NULL:
     * the output is added to `words`. */
    int (*on_output)(const char *bytes, size_t count, void *user_data);
    int (*on_messages)(const char *bytes, size_t count, void *user_data); /* with it: for standard error; or NULL */
    void (*on_look)(void *user_data); /* called several times a second while it runs; may be NULL */
    void *user_data;
    struct buffer *output;    /* instead of on_output: gets the output; or NULL */
    size_t output_bytes_max;  /* with `output`: if there is more, the program is ended */
    const atomic_int *cancel; /* may be NULL */
    int64_t timeout_ms;       /* from its start; 0: no limit */
    int64_t deadline_ms;      /* by clock_monotonic_ms, even if it has not had its turn; 0: none */
    bool has_own_environment; /* see spawn_own_environment; false: it gets the user's, as ssh has to */
    char *const *environment; /* instead of either; or NULL */
    bool joins_errors;        /* its standard error goes where its standard output does */
    /* It has no terminal, and is over when it exits, even if a daemon that it leaves holds its output open. Until then
     * it dies with this process. */
    bool is_unattended;
};

enum child_end {
    CHILD_WELL,    /* exit 0 */
    CHILD_FAILED,  /* another exit code, or a signal: see `how` */
    CHILD_LATE,    /* ended, because its time was over */
    CHILD_STOPPED, /* ended, because of `cancel`, on_output or output_bytes_max */
};

struct child_result {
    enum child_end end;
    bool has_started;
    int start_error;                   /* an errno value if it could not be started; else 0 */
    int code;                          /* the exit code; -1: it has none */
    int signal;                        /* the one that has ended it, or 0 */
    char how[32];                      /* "exit 1", "signal 9" */
    char words[CHILD_WORDS_BYTES + 1]; /* the end of what the program has written to standard error */
};

/* Runs the program in a process group of its own, because Ctrl-C is meant for this process, and with default signal
 * handlers. If it has to be ended, everything that it has started is ended too. Returns 0, or an errno value if it
 * could not be started. */
int child_run(const struct child *child, struct child_result *result);
/* The same for many, in their order: CHILDREN_AT_ONCE side by side, or fewer if the limit of open files is low. One
 * without `arguments` is skipped. */
void child_run_all(const struct child *children, size_t count, struct child_result *results);

/* An array of strings as `arguments`. The caller frees the list; its words live as long as the array. NULL without
 * memory. */
const char **child_arguments(struct json_object *words);

/* Whether this program can be found and run. */
bool child_is_found(const char *program);

/* The first line of `words`, for an error's cause. It belongs to the result. */
const char *child_first_line(struct child_result *result);

#endif
