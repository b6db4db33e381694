/* buffer.h - text or bytes that grow at their end: what the installed header leaves out */
#ifndef COMMON_BASE_BUFFER_H
#define COMMON_BASE_BUFFER_H

#include <stdarg.h>
#include <stddef.h>

#include <memories/kit/buffer.h>

#include "common/base/text.h"

#define AUTO_BUFFER __attribute__((cleanup(buffer_clear)))

/* The content, for the caller to keep and free. The buffer is empty afterwards, also after a failure. */
char *buffer_take(struct buffer *buffer);
/* Cuts the content to this length, if it is longer. */
void buffer_truncate(struct buffer *buffer, size_t length);
/* Removes the first `count` bytes, which it has. */
void buffer_drop(struct buffer *buffer, size_t count);

/* Adds `count` bytes for the caller to fill, and returns the first; NULL if memory ran out. */
char *buffer_extend(struct buffer *buffer, size_t count);
void buffer_vprintf(struct buffer *buffer, const char *format, va_list arguments) PRINTF_LIKE(2, 0);
/* UTF-8 as a JSON string with its quotes; NULL as null. */
void buffer_add_string(struct buffer *buffer, const char *text);
/* The same behind `opening`, which is JSON up to the member's colon. */
void buffer_add_member(struct buffer *buffer, const char *opening, const char *text);

#endif
