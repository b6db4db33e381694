/* shell.c - text as a word of a POSIX shell */
#include "common/base/shell.h"

void quote_shell(struct buffer *text, const char *string)
{
    buffer_add(text, "'");
    for (const char *at = string; *at; at++) {
        if (*at == '\'')
            buffer_add(text, "'\\''");
        else
            buffer_add_bytes(text, at, 1);
    }
    buffer_add(text, "'");
}
