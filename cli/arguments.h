/* arguments.h - reads the command line into settings */
#ifndef CLI_ARGUMENTS_H
#define CLI_ARGUMENTS_H

#include "cli/command.h"

/* Reads the program's options, the command, and its options and arguments. Returns -1 to go on. Otherwise everything
 * has been printed (--help, --version, an error), and it returns the exit code. */
int arguments_read(struct program *program, int argc, char **argv);
/* Refuses a command line that lacks arguments. Returns the exit code. */
int arguments_require_all(const struct program *program);
/* Whether this word stands among the options, even if they could not be read. */
bool arguments_have(int argc, char **argv, const char *option);
/* Keeps an option, with its value or NULL. false: no memory. */
bool settings_add(struct settings *settings, enum option_id id, const char *value);
void settings_free(struct settings *settings);

/* ---- help.c: the texts of --help, from the descriptions in commands.c and options.def ---- */

void help_program(void);
void help_command(const struct command *command);

/* suggest.c: reports a command that there is not, with those that were probably meant. Returns the exit code. */
int help_refuse_command(const struct program *program, const char *problem, const char *typed);

#endif
