/* encoding.c - reads text as editors save it: UTF-8 or UTF-16, with or without a byte order mark, LF or CR LF */
#include "common/base/encoding.h"

#include <stdlib.h>
#include <string.h>

size_t encoding_put(char *to, uint32_t character)
{
    static const unsigned char heads[] = { 0, 0xC0, 0xE0, 0xF0 };
    unsigned more = character < 0x80 ? 0 : character < 0x800 ? 1 : character < 0x10000 ? 2 : 3;
    to[0] = (char)(heads[more] | character >> 6 * more);
    for (unsigned i = 1; i <= more; i++)
        to[i] = (char)(0x80 | (character >> 6 * (more - i) & 0x3F));
    return more + 1;
}

bool encoding_is_utf16(const char *bytes, size_t count)
{
    return count >= 2 && (!memcmp(bytes, "\xFE\xFF", 2) || !memcmp(bytes, "\xFF\xFE", 2));
}

uint32_t encoding_unit(const char *at, bool big_endian)
{
    unsigned char first = (unsigned char)at[0], second = (unsigned char)at[1];
    return big_endian ? (uint32_t)first << 8 | second : (uint32_t)second << 8 | first;
}

size_t encoding_put_utf16(char *to, const char *bytes, size_t count)
{
    bool big_endian = bytes[0] == '\xFE';
    size_t length = 0, at = 2;
    for (; count - at >= 2; at += 2) {
        uint32_t unit = encoding_unit(bytes + at, big_endian);
        uint32_t next = (unit & 0xFC00) == 0xD800 && count - at >= 4 ? encoding_unit(bytes + at + 2, big_endian) : 0;
        if ((next & 0xFC00) == 0xDC00) {
            length += encoding_put(to + length, 0x10000 + ((unit & 0x3FF) << 10) + (next & 0x3FF));
            at += 2;
        } else if ((unit & 0xF800) == 0xD800) {
            to[length++] = '\xFF';
        } else {
            length += encoding_put(to + length, unit);
        }
    }
    if (at < count)
        to[length++] = '\xFF';
    return length;
}

char *encoding_read(const char *bytes, size_t *count)
{
    bool is_utf16 = encoding_is_utf16(bytes, *count);
    size_t mark = *count >= strlen(ENCODING_MARK) && !memcmp(bytes, ENCODING_MARK, 3) ? strlen(ENCODING_MARK) : 0;
    char *text = malloc(*count + (is_utf16 ? *count / 2 : 0) + 1);
    if (!text)
        return NULL;
    if (is_utf16) {
        *count = encoding_put_utf16(text, bytes, *count);
    } else {
        *count -= mark;
        memcpy(text, bytes + mark, *count);
    }
    text[*count] = '\0';
    return text;
}

size_t encoding_use_lf(char *text, size_t count)
{
    size_t length = 0;
    for (size_t at = 0; at < count; at++)
        if (text[at] != '\r' || text[at + 1] != '\n')
            text[length++] = text[at];
    text[length] = '\0';
    return length;
}

char *encoding_read_lines(const char *bytes, size_t *count)
{
    char *text = encoding_read(bytes, count);
    if (text)
        *count = encoding_use_lf(text, *count);
    return text;
}

void encoding_drop_line_end(char *text, size_t length)
{
    size_t first = strcspn(text, "\r\n");
    if (first + strspn(text + first, "\r\n") == length)
        text[first] = '\0';
    else if (strchr("\r\n", text[length - 1]))
        text[length - 1] = '\0';
}
