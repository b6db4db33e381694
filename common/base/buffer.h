/*
 * buffer.h - text or bytes that grow at their end
 *
 * After memory has run out, further calls add nothing. So a caller builds straight on and checks once: `failed`, or the
 * result of buffer_text or buffer_take.
 */
#ifndef COMMON_BASE_BUFFER_H
#define COMMON_BASE_BUFFER_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>

#include "common/base/text.h"

/* All zero is an empty one on the heap. */
struct buffer {
    char *data; /* with a NUL behind its length; NULL before the first call that adds */
    size_t length, capacity;
    bool failed; /* memory ran out */
    /* If set, the memory comes from this function, and belongs to `pool`: nobody frees it but the pool's owner. */
    void *(*allocate)(void *pool, size_t bytes);
    void *pool;
};

/* Frees the content, and leaves an empty buffer that has not failed. */
void buffer_clear(struct buffer *buffer);
#define AUTO_BUFFER __attribute__((cleanup(buffer_clear)))

/* The content, borrowed: "" if nothing was added; NULL if memory ran out. */
char *buffer_text(struct buffer *buffer);
/* The same for the caller to keep and free. The buffer is empty afterwards, also after a failure. */
char *buffer_take(struct buffer *buffer);
/* Cuts the content to this length, if it is longer. */
void buffer_truncate(struct buffer *buffer, size_t length);

/* Adds `count` bytes for the caller to fill, and returns the first; NULL if memory ran out. */
char *buffer_extend(struct buffer *buffer, size_t count);
void buffer_add_bytes(struct buffer *buffer, const void *bytes, size_t count);
void buffer_add(struct buffer *buffer, const char *text);
void buffer_printf(struct buffer *buffer, const char *format, ...) PRINTF_LIKE(2, 3);
void buffer_vprintf(struct buffer *buffer, const char *format, va_list arguments) PRINTF_LIKE(2, 0);
/* UTF-8 as a JSON string with its quotes; NULL as null. */
void buffer_add_string(struct buffer *buffer, const char *text);
/* Percent-encodes every byte but A-Z a-z 0-9 - . _ ~ (RFC 3986, 2.3) and the ASCII characters in `kept`. */
void buffer_add_encoded(struct buffer *buffer, const char *bytes, size_t count, const char *kept);

#endif
