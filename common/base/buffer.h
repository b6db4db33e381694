/* buffer.h - bytes that grow at their end. After a failure further calls do nothing, so it is checked once. */
#ifndef COMMON_BASE_BUFFER_H
#define COMMON_BASE_BUFFER_H

#include <stdbool.h>
#include <stddef.h>

/* All zero is an empty one. */
struct buffer {
    char *data; /* with a NUL behind its length; NULL before the first call that adds */
    size_t length, capacity;
    bool failed; /* memory ran out */
};

void buffer_clear(struct buffer *buffer);
#define AUTO_BUFFER __attribute__((cleanup(buffer_clear)))

void buffer_add_bytes(struct buffer *buffer, const void *bytes, size_t count);
void buffer_add(struct buffer *buffer, const char *text);
void buffer_printf(struct buffer *buffer, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* UTF-8 as a JSON string with its quotes; NULL as null. */
void buffer_add_string(struct buffer *buffer, const char *text);

#endif
