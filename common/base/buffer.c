/* buffer.c - text or bytes that grow at their end, see buffer.h */
#include "common/base/buffer.h"

#include <ctype.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/variadic.h"

#define CAPACITY_MIN 256

void buffer_clear(struct buffer *buffer)
{
    if (!buffer->allocate)
        free(buffer->data);
    *buffer = (struct buffer){ .allocate = buffer->allocate, .pool = buffer->pool };
}

char *buffer_text(struct buffer *buffer)
{
    return buffer_extend(buffer, 0) ? buffer->data : NULL;
}

char *buffer_take(struct buffer *buffer)
{
    char *text = buffer_text(buffer);
    if (text)
        buffer->data = NULL;
    buffer_clear(buffer);
    return text;
}

void buffer_drop(struct buffer *buffer, size_t count)
{
    if (!count)
        return;
    buffer->length -= count;
    memmove(buffer->data, buffer->data + count, buffer->length + 1);
}

void buffer_truncate(struct buffer *buffer, size_t length)
{
    if (length >= buffer->length)
        return;
    buffer->length = length;
    buffer->data[length] = '\0';
}

static char *reallocate(const struct buffer *buffer, size_t capacity)
{
    if (!buffer->allocate)
        return realloc(buffer->data, capacity);
    char *data = buffer->allocate(buffer->pool, capacity);
    return data && buffer->length ? memcpy(data, buffer->data, buffer->length) : data;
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
    char *data = reallocate(buffer, capacity);
    buffer->failed = !data;
    if (data) {
        buffer->data = data;
        buffer->capacity = capacity;
    }
    return data;
}

char *buffer_extend(struct buffer *buffer, size_t count)
{
    if (!reserve(buffer, count))
        return NULL;
    char *added = buffer->data + buffer->length;
    buffer->length += count;
    added[count] = '\0';
    return added;
}

void buffer_add_bytes(struct buffer *buffer, const void *bytes, size_t count)
{
    char *added = buffer_extend(buffer, count);
    if (added && count)
        memcpy(added, bytes, count);
}

void buffer_add(struct buffer *buffer, const char *text)
{
    buffer_add_bytes(buffer, text, strlen(text));
}

/* Most texts fit into the room that there is, and are formatted only once. */
void buffer_vprintf(struct buffer *buffer, const char *format, va_list arguments)
{
    for (size_t needed = 0; reserve(buffer, needed);) {
        size_t room = buffer->capacity - buffer->length;
        va_list copy;
        va_copy(copy, arguments);
        int length = vsnprintf(buffer->data + buffer->length, room, format, copy);
        va_end(copy);
        buffer->failed = length < 0;
        needed = (size_t)length;
        if (needed < room) {
            buffer->length += needed;
            return;
        }
        buffer->data[buffer->length] = '\0';
    }
}

void buffer_printf(struct buffer *buffer, const char *format, ...)
{
    VARIADIC_CALL(format, buffer_vprintf, buffer);
}

static bool needs_backslash(char byte)
{
    return (unsigned char)byte < ' ' || byte == '"' || byte == '\\';
}

static void add_with_backslash(struct buffer *buffer, char byte)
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
        while (!needs_backslash(text[plain]))
            plain++;
        buffer_add_bytes(buffer, text, plain);
        text += plain;
        if (*text)
            add_with_backslash(buffer, *text++);
    }
    buffer_add(buffer, "\"");
}

void buffer_add_encoded(struct buffer *buffer, const char *bytes, size_t count, const char *kept)
{
    static const char digits[] = "0123456789ABCDEF";
    for (size_t i = 0; i < count; i++) {
        unsigned char byte = (unsigned char)bytes[i];
        if (byte && byte < 0x80 && (isalnum(byte) || strchr("-._~", byte) || strchr(kept, byte)))
            buffer_add_bytes(buffer, &byte, 1);
        else
            buffer_add_bytes(buffer, (char[]){ '%', digits[byte >> 4], digits[byte & 15] }, 3);
    }
}

void buffer_add_member(struct buffer *buffer, const char *opening, const char *text)
{
    buffer_add(buffer, opening);
    buffer_add_string(buffer, text);
}
