/* utf8.c - makes valid UTF-8 of any bytes, see utf8.h */
#include "common/base/utf8.h"

#include <stdlib.h>
#include <string.h>

size_t utf8_valid_bytes(const char *bytes, size_t count)
{
    size_t at = 0;
    while (at < count) {
        if ((unsigned char)bytes[at] < 0x80) {
            at++;
            continue;
        }
        size_t present = utf8_present_bytes(bytes + at, count - at);
        if (present != utf8_announced_bytes(bytes[at]))
            break;
        at += present;
    }
    return at;
}

bool utf8_is_valid(const char *bytes, size_t count)
{
    return utf8_valid_bytes(bytes, count) == count;
}

size_t utf8_uncut_bytes(const char *bytes, size_t count)
{
    for (size_t back = 1; back < 4 && back <= count; back++)
        if (utf8_announced_bytes(bytes[count - back]) > back && utf8_present_bytes(bytes + count - back, back) == back)
            return count - back;
    return count;
}

char *utf8_repair(const char *text)
{
    size_t left = text ? strlen(text) : 0, valid = utf8_valid_bytes(text, left);
    char *copy = text ? malloc(valid + (left - valid) * strlen(UTF8_REPLACEMENT) + 1) : NULL, *end = copy;
    if (!copy)
        return NULL;
    while (valid < left) {
        size_t taken = valid + utf8_present_bytes(text + valid, left - valid);
        end = mempcpy(mempcpy(end, text, valid), UTF8_REPLACEMENT, strlen(UTF8_REPLACEMENT));
        text += taken;
        left -= taken;
        valid = utf8_valid_bytes(text, left);
    }
    memcpy(end, text, left + 1);
    return copy;
}
