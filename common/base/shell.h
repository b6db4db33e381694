/* shell.h - text as a word of a POSIX shell */
#ifndef COMMON_BASE_SHELL_H
#define COMMON_BASE_SHELL_H

#include "common/base/buffer.h"

/* Adds one word of a command: 'it'\''s' */
void quote_shell(struct buffer *text, const char *string);

#endif
