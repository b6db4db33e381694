/*
 * memories/run.h - one-off commands and jobs of an application
 *
 * A program includes this file itself. memories/memories.h describes the rules for all functions. Everything here
 * exists since 1.3, unless it says otherwise.
 */
#ifndef MEMORIES_RUN_H
#define MEMORIES_RUN_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

/* As memories_exec_command, but the program runs in the directory of the present release, with the account and the
 * variables of options->service; NULL is the application's. The words hold no secret. Their exit code is the program's,
 * or 125 if the node refuses. MEMORIES_UNSUPPORTED: the deployment has no shipped workload. The caller frees the result
 * with memories_free. */
MEMORIES_API char *memories_run_command(memories_context *context, const char *id,
                                        const struct memories_exec_options *options, memories_error **error);

/* The same for a job of workload.jobs: the words run it now, and wait for it. Their exit code is 124 after its time
 * limit, and 125 if it is running already. MEMORIES_NOT_FOUND: there is no such job. */
MEMORIES_API char *memories_job_command(memories_context *context, const char *id, const char *job,
                                        memories_error **error);

/* Gets what a program writes, as it comes and unchanged, in the caller's thread. stream: 1 for its standard output, 2
 * for its standard error. If it returns non-zero, the call ends as after memories_cancel. Since 1.4. */
typedef int memories_output_fn(int stream, const char *bytes, size_t count, void *user_data);

/* A program's input and output. Start from MEMORIES_STREAMS_INIT. Since 1.4. */
struct memories_streams {
    uint32_t size;                 /* sizeof(struct memories_streams) */
    uint32_t flags;                /* none yet */
    const void *input;             /* all that it reads; NULL: nothing, or what MEMORIES_EXEC_INPUT gives it */
    size_t input_bytes;            /* the length of that */
    memories_output_fn *on_output; /* NULL: the output is dropped */
    void *user_data;               /* passed to on_output */
};
/* The defaults. */
#define MEMORIES_STREAMS_INIT                                   \
    {                                                           \
        sizeof(struct memories_streams), 0, NULL, 0, NULL, NULL \
    }

/* These run the words of memories_exec_command, memories_run_command and memories_job_command, and wait. They return
 * the exit code, from 0 to 255 as a shell has it, or a negative code with an error. memories_cancel and the context's
 * time limit cut the connection to the program. options and streams may be NULL. MEMORIES_INVALID: input for a job, or
 * MEMORIES_EXEC_TERMINAL, for which the caller runs the words itself. Since 1.4. */
MEMORIES_API int memories_exec(memories_context *context, const char *id, const struct memories_exec_options *options,
                               const struct memories_streams *streams, memories_error **error);
MEMORIES_API int memories_run(memories_context *context, const char *id, const struct memories_exec_options *options,
                              const struct memories_streams *streams, memories_error **error);
MEMORIES_API int memories_run_job(memories_context *context, const char *id, const char *job,
                                  const struct memories_streams *streams, memories_error **error);

MEMORIES_END_DECLS

#endif
