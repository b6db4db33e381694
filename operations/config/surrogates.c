/* surrogates.c - joins the escapes of JSON that YAML does not know, see scalar.h */
#include "operations/config/scalar.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/encoding.h"

/* The number in "\uXXXX", or -1. */
static long escaped_unit(const char *at, const char *end)
{
    if (end - at < 6 || at[0] != '\\' || at[1] != 'u')
        return -1;
    char digits[5] = { at[2], at[3], at[4], at[5], '\0' };
    return digits[strspn(digits, "0123456789abcdefABCDEF")] ? -1 : strtol(digits, NULL, 16);
}

char *surrogates_join(const char *text, size_t *bytes)
{
    struct buffer out = { 0 };
    const char *end = text + *bytes, *copied = text;
    for (const char *at = text; at < end; at++) {
        if (*at != '\\')
            continue;
        long high = escaped_unit(at, end);
        long low = high >= 0xD800 && high <= 0xDBFF ? escaped_unit(at + 6, end) : -1;
        if (low >= 0xDC00 && low <= 0xDFFF) {
            buffer_add_bytes(&out, copied, (size_t)(at - copied));
            char joined[4];
            uint32_t character = 0x10000 + ((uint32_t)(high - 0xD800) << 10) + (uint32_t)(low - 0xDC00);
            buffer_add_bytes(&out, joined, encoding_put(joined, character));
            at += 11;
            copied = at + 1;
        } else {
            at++; /* skips the escaped character, which may be a backslash */
        }
    }
    buffer_add_bytes(&out, copied, copied < end ? (size_t)(end - copied) : 0);
    *bytes = out.length;
    return buffer_take(&out);
}
