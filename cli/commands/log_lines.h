/* log_lines.h - the command logs with options that need times: the lines of all logs in the order of their times */
#ifndef CLI_COMMANDS_LOG_LINES_H
#define CLI_COMMANDS_LOG_LINES_H

#include "cli/command.h"

/* Whether there is such an option on the command line. */
bool log_lines_wanted(const struct program *program);
/* Prints them, and returns the exit code; or LOG_LINES_UNTIMED if the logs have no times, and the options can do
 * without. */
#define LOG_LINES_UNTIMED (-1)
int log_lines_print(struct program *program, memories_context *context);

#endif
