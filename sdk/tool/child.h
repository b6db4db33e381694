/*
 * child.h - runs a function that may crash, hang or print in a child process
 *
 * The caller must have only one thread. The function writes its results to a pipe, `report`. Everything that it prints
 * is collected.
 */
#ifndef SDK_TOOL_CHILD_H
#define SDK_TOOL_CHILD_H

#include <stdint.h>

#include <memories/memories.h>

struct child_end {
    char *report; /* everything that was written to `report`; never NULL */
    char *output;  /* the first part of what was written to standard error; never NULL */
    char *printed; /* the same for standard output */
    int exit_code;
    int signal; /* the signal that has ended the process, or 0 */
    bool timed_out;
    bool interrupted; /* somebody has asked this program to stop, so the child was ended */
};

typedef int child_work(int report, void *data);

/* Runs work(report, data) in a child. The child's exit code is what `work` returns. Kills the child after `timeout_ms`.
 * Returns 0, or the code of an error if there could be no child. */
int child_fork(child_work *work, void *data, uint32_t timeout_ms, struct child_end *end, memories_error **error);
void child_end_clear(struct child_end *end);
#define AUTO_CHILD_END __attribute__((cleanup(child_end_clear)))

/* How a child has ended that did not end normally: "it was killed by signal 11 (Segmentation fault)". New string. */
char *child_end_text(const struct child_end *end, uint32_t timeout_ms);

/* From now on SIGINT, SIGTERM and SIGHUP end the child, and not this program. child_interrupted returns the signal, or
 * 0. */
void child_catch_signals(void);
int child_interrupted(void);

#endif
