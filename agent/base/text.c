/* text.c - the library's errors as text, and single lines, see text.h */
#include "agent/base/text.h"

#include <string.h>

char *text_of_error(const memories_error *error)
{
    const char *where = memories_error_where(error), *cause = memories_error_cause(error);
    const char *hint = memories_error_hint(error);
    return text_format("%s%s%s%s%s%s%s%s", where ? where : "", where ? ": " : "", memories_error_message(error),
                       cause ? ": " : "", cause ? cause : "", hint ? " (" : "", hint ? hint : "", hint ? ")" : "");
}

void text_make_line(char *text, size_t bytes_max)
{
    unsigned char *bytes = (unsigned char *)text;
    size_t length = strnlen(text, bytes_max);
    while (length && (bytes[length] & 0xc0) == 0x80)
        length--;
    bytes[length] = '\0';
    for (size_t i = 0; i < length; i++) {
        if (bytes[i] == 0xc2 && bytes[i + 1] >= 0x80 && bytes[i + 1] < 0xa0) /* U+0080 to U+009F */
            bytes[i] = bytes[i + 1] = ' ';
        else if (bytes[i] < ' ' || bytes[i] == 0x7f)
            bytes[i] = ' ';
    }
}

char *text_vformat_line(size_t bytes_max, const char *format, va_list arguments)
{
    char *text = text_vformat(format, arguments);
    if (text)
        text_make_line(text, bytes_max);
    return text;
}

void text_shorten(char *text, size_t bytes_max)
{
    static const char dots[] = "...";
    bool is_too_long = strlen(text) > bytes_max;
    text_make_line(text, is_too_long ? bytes_max - strlen(dots) : bytes_max);
    if (is_too_long)
        memcpy(text + strlen(text), dots, sizeof dots);
}
