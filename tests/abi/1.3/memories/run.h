/*
 * memories/run.h - one-off commands and jobs of an application
 *
 * A program includes this file itself. memories/memories.h describes the rules for all functions. Everything here
 * exists since 1.3.
 */
#ifndef MEMORIES_RUN_H
#define MEMORIES_RUN_H

#include <memories/memories.h>

#ifdef __cplusplus
extern "C" {
#endif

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

#ifdef __cplusplus
}
#endif

#endif
