/* buffer.c - bytes that grow at their end, see buffer.h */
#include "common/base/buffer.h"

#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 256

void buffer_clear(struct buffer *buffer)
{
    free(buffer->data);
    *buffer = (struct buffer){ 0 };
}

/* Makes room for so many more bytes, and the NUL. */
static bool reserve(struct buffer *buffer, size_t count)
{
    buffer->failed |= count > SIZE_MAX / 4 - buffer->length;
    if (buffer->failed || count < buffer->capacity - buffer->length)
        return !buffer->failed;
    size_t capacity = buffer->capacity ? 2 * buffer->capacity : CAPACITY_MIN;
    if (capacity <= buffer->length + count)
        capacity = buffer->length + count + 1;
    char *data = realloc(buffer->data, capacity);
    buffer->failed = !data;
    if (data) {
        buffer->data = data;
        buffer->capacity = capacity;
    }
    return data;
}

void buffer_add_bytes(struct buffer *buffer, const void *bytes, size_t count)
{
    if (!reserve(buffer, count))
        return;
    if (count)
        memcpy(buffer->data + buffer->length, bytes, count);
    buffer->length += count;
    buffer->data[buffer->length] = '\0';
}

void buffer_add(struct buffer *buffer, const char *text)
{
    buffer_add_bytes(buffer, text, strlen(text));
}

void buffer_printf(struct buffer *buffer, const char *format, ...)
{
    for (size_t needed = 0; reserve(buffer, needed);) {
        size_t room = buffer->capacity - buffer->length;
        va_list arguments;
        va_start(arguments, format);
        int length = vsnprintf(buffer->data + buffer->length, room, format, arguments);
        va_end(arguments);
        buffer->failed = length < 0;
        needed = (size_t)length;
        if (needed < room) {
            buffer->length += needed;
            return;
        }
    }
}

static bool needs_escape(char byte)
{
    return (unsigned char)byte < ' ' || byte == '"' || byte == '\\';
}

static void add_escaped(struct buffer *buffer, char byte)
{
    static const char bytes[] = "\"\\\n\r\t", letters[] = "\"\\nrt";
    const char *known = strchr(bytes, byte);
    if (known)
        buffer_add_bytes(buffer, (char[]){ '\\', letters[known - bytes] }, 2);
    else
        buffer_printf(buffer, "\\u%04x", (unsigned)byte);
}

void buffer_add_string(struct buffer *buffer, const char *text)
{
    if (!text) {
        buffer_add(buffer, "null");
        return;
    }
    buffer_add(buffer, "\"");
    while (*text) {
        size_t plain = 0;
        while (!needs_escape(text[plain]))
            plain++;
        buffer_add_bytes(buffer, text, plain);
        text += plain;
        if (*text)
            add_escaped(buffer, *text++);
    }
    buffer_add(buffer, "\"");
}
