/* log_lines.h - the command logs with options that need times: the lines of all logs in the order of their times */
#ifndef CLI_COMMANDS_LOG_LINES_H
#define CLI_COMMANDS_LOG_LINES_H

#include "cli/command.h"

/* Whether there is such an option on the command line. */
bool log_lines_wanted(const struct program *program);
/* Prints them; returns the exit code. */
int log_lines_print(struct program *program, memories_context *context);

#endif
