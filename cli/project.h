/*
 * project.h - completes a command line from the memories.yaml in the current directory
 *
 * The missing arguments are inserted before the command runs, so commands see the same arguments either way. A command
 * line that is complete without the file keeps its meaning, whatever the file contains.
 */
#ifndef CLI_PROJECT_H
#define CLI_PROJECT_H

#include "cli/command.h"

/* Whether the current directory has the file. */
bool project_exists(void);
/* Whether the file can supply an argument of this command. */
bool project_serves(const struct command *command);

/* Inserts the missing arguments, and reports the deployment that was chosen. Replaces `deploy` with `update` if that
 * deployment exists. Returns the exit code; errors have been printed. */
int project_complete(struct program *program);
void project_choice_clear(struct project_choice *choice);

/* After `update` or `plan` without a file: names the command that reads the directory, if the file describes this
 * deployment. */
void project_advise_reading(const struct program *program, const char *id);

#endif
