/* text.h - the library's errors as text, and single lines. Each function returns NULL without memory. */
#ifndef AGENT_BASE_TEXT_H
#define AGENT_BASE_TEXT_H

#include <stdarg.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

DEFINE_CLEANUP(cleanup_error, memories_error, memories_error_free)
#define AUTO_ERROR __attribute__((cleanup(cleanup_error), unused))

/* "where: message: cause (hint)". It lacks what programs have printed, which may contain secrets. */
char *text_of_error(const memories_error *error);

/* Makes a text one line of at most `bytes_max`, in place: control characters become spaces, and the end is cut off
 * between two characters. */
void text_make_line(char *text, size_t bytes_max);
/* A new text that is such a line. */
char *text_vformat_line(size_t bytes_max, const char *format, va_list arguments) PRINTF_LIKE(2, 0);
/* As text_make_line, with "..." at the end of a text that was too long. */
void text_shorten(char *text, size_t bytes_max);

#endif
