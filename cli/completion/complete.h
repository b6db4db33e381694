/* complete.h - completion for all shells: `memories __complete WORD...` */
#ifndef CLI_COMPLETION_COMPLETE_H
#define CLI_COMPLETION_COMPLETE_H

#include "cli/command.h"

/* Prints what the last one of the words (those after `memories`) can be, one line for each: the word, a tab, a
 * description. If the first line is ":files" or ":directories", the shell adds those itself. */
void complete(struct program *program, int count, char **words);

#endif
