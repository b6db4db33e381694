/* help.h - the texts of --help, from the descriptions in commands.c and options.c */
#ifndef CLI_HELP_H
#define CLI_HELP_H

#include "cli/command.h"

void help_program(void);
void help_command(const struct command *command);

/* suggest.c: reports a command that there is not, with those that were probably meant. Returns the exit code. */
int help_refuse_command(const struct program *program, const char *problem, const char *typed);

#endif
