/*
 * work.h - round every call that changes a deployment: progress, Ctrl-C, and what --no-wait leaves to the background
 *
 *     work_begin(program);
 *     deployment = memories_stop(program->context, id, program_common_flags(program), &error);
 *     code = work_end(program, deployment, error);
 *     if (code == EXIT_OK)
 *         print it
 */
#ifndef CLI_WORK_H
#define CLI_WORK_H

#include <memories/memories.h>

#include "cli/command.h"

void work_begin(struct program *program);

/* Makes Ctrl-C ask the library to stop. work_begin does this too. */
void work_catch_interrupts(struct program *program);

/* Whether all the work is done. */
bool work_is_over(const memories_deployment *deployment);

/* If there is no deployment, prints `error` and frees it. With --no-wait, starts the rest of the work in the
 * background. Returns the exit code; after EXIT_OK the deployment can be printed. */
int work_end(struct program *program, const memories_deployment *deployment, memories_error *error);

/* work_end, and then prints the result and frees it (commands/work.c). done: a word such as "Stopped", to print only
 * one line; NULL: all fields are printed. */
int work_finish(struct program *program, memories_deployment *deployment, const char *done, memories_error *error);

/* ---- background.c: lets work go on after the program has ended ---- */

/* Starts `memories --quiet resume ID` apart from this terminal and its signals. Returns when it has begun the work, and
 * tells the user how to follow it. Returns the exit code; errors have been printed. The context must exist. */
int background_resume(struct program *program, const char *id);

/* ---- interrupt.c: handles Ctrl-C while work goes on ----
 *
 * The first SIGINT, SIGTERM or SIGHUP asks the library to stop at the next safe point. The second one ends the process
 * at once. This is safe too, because the journal has what was being done. */

#define INTERRUPT_NOTICE "stopping after the running operations (press Ctrl-C again to exit immediately)"

/* Begins to handle the signals. The texts are constants that end with a newline. They are written to standard error at
 * the first and at the second signal; NULL: nothing is written. A signal that was ignored before, as under nohup or in
 * a script's background, stays ignored. */
void interrupt_catch(memories_context *context, const char *first_notice, const char *second_notice);

/* The signal that has come, or 0. */
int interrupt_signal(void);

/* Cancels again if a signal has come. Otherwise a signal just before a call of the library would be lost, because the
 * call forgets earlier cancellations. */
void interrupt_repeat(void);

#endif
