/* confirm.h - asks the person at the terminal before something is done that can't be undone */
#ifndef CLI_CONFIRM_H
#define CLI_CONFIRM_H

#include "cli/report.h"

/* Standard input brings data: from now on the controlling terminal, if there is one, takes its place here. */
void confirm_bypass_input(void);

/* Whether somebody is there to be asked: standard input and standard error are a terminal, and neither --yes nor --json
 * is given. */
bool confirm_can_ask(const struct program *program);

/* Whether a person has typed this command, unlike one in a script that was started at a terminal. Scripts must not meet
 * questions that they were not written for. */
bool confirm_was_typed(void);

/* Prints the question with "[y/N]" and reads one line. Control characters in the question are shown, not obeyed. */
bool confirm_ask(const char *format, ...) PRINTF_LIKE(1, 2);

#endif
