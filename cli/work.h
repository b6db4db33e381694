/*
 * work.h - round every call that changes a deployment: progress, Ctrl-C, and what --no-wait leaves to the background
 *
 *     work_begin(program);
 *     deployment = memories_stop(program->context, id, work_flags(program), &error);
 *     code = work_end(program, deployment, error);
 *     if (code == EXIT_OK)
 *         print it
 */
#ifndef CLI_WORK_H
#define CLI_WORK_H

#include "cli/command.h"

void work_begin(struct program *program);

/* Makes Ctrl-C ask the library to stop. work_begin does this too. */
void work_catch_interrupts(struct program *program);

/* MEMORIES_NO_WAIT and MEMORIES_KEEP_ON_FAILURE, if the command line says so. */
uint32_t work_flags(const struct program *program);

/* Whether all the work is done. */
bool work_is_over(const memories_deployment *deployment);

/* If there is no deployment, prints `error` and frees it. With --no-wait, starts the rest of the work in the
 * background. Returns the exit code; after EXIT_OK the deployment can be printed. */
int work_end(struct program *program, const memories_deployment *deployment, memories_error *error);

/* work_end, and then prints the result and frees it (commands/work.c). done: a word such as "Stopped", to print only
 * one line; NULL: all fields are printed. */
int work_finish(struct program *program, memories_deployment *deployment, const char *done, memories_error *error);

#endif
