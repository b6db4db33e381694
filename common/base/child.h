/* child.h - runs another program, reads its output, and waits for its end */
#ifndef COMMON_BASE_CHILD_H
#define COMMON_BASE_CHILD_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CHILD_WORDS_BYTES 4096

struct child {
    const char *const *arguments; /* the first one is searched for in PATH, the last one is NULL */
    int input;                    /* an open file that becomes its standard input; 0: it has nothing to read */
    /* Gets what the program writes to standard output, as it comes. If it returns non-zero, the program is ended. NULL:
     * the output is added to `words`. */
    int (*on_output)(const char *bytes, size_t count, void *user_data);
    void *user_data;
    const atomic_int *cancel; /* may be NULL */
    int64_t timeout_ms;       /* 0: no limit */
    bool has_own_environment; /* see spawn_own_environment; false: it gets the user's, as ssh has to */
};

enum child_end {
    CHILD_WELL,    /* exit 0 */
    CHILD_FAILED,  /* another exit code, or a signal: see `how` */
    CHILD_LATE,    /* ended, because timeout_ms was over */
    CHILD_STOPPED, /* ended, because of `cancel` or on_output */
};

struct child_result {
    enum child_end end;
    int code;                          /* the exit code; -1: it was ended by a signal */
    char how[32];                      /* "exit 1", "signal 9" */
    char words[CHILD_WORDS_BYTES + 1]; /* the end of what the program has written to standard error */
};

/* Runs the program in a process group of its own, because Ctrl-C is meant for this process, and with default signal
 * handlers. If it has to be ended, everything that it has started is ended too. Returns 0, or an errno value if it
 * could not be started. */
int child_run(const struct child *child, struct child_result *result);

/* Whether this program can be found and run. */
bool child_is_found(const char *program);

/* The first line of `words`, for an error's cause. It belongs to the result. */
const char *child_first_line(struct child_result *result);

#endif
