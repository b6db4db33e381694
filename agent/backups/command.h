/*
 * command.h - runs a program of the user's for a limited time
 *
 * Neither it nor what it starts in its process group outlives the call, even if the agent is killed.
 */
#ifndef AGENT_BACKUPS_COMMAND_H
#define AGENT_BACKUPS_COMMAND_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#define COMMAND_OUTPUT_BYTES 8192

enum command_end {
    COMMAND_EXITED,      /* `number` is its exit code */
    COMMAND_SIGNALLED,   /* `number` is the signal */
    COMMAND_NOT_STARTED, /* `number` is an errno */
    COMMAND_LATE,
    COMMAND_CANCELLED,
};

struct command_result {
    enum command_end end;
    int number;
    char output[COMMAND_OUTPUT_BYTES + 1]; /* the end of what it has written, which may contain secrets */
    size_t output_bytes;
};

/* arguments: the program is searched for in PATH; the last is NULL. It starts in /, and has nothing to read.
 * limit_ms: in real time. */
void command_run(const char *const *arguments, int64_t limit_ms, const atomic_bool *is_cancelled,
                 struct command_result *result);

#endif
