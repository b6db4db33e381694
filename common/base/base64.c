/* base64.c - bytes as base64 and back, see base64.h */
#include "common/base/base64.h"

#include <stdint.h>
#include <string.h>

#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

static void put_group(char text[4], uint32_t group, const char *digits)
{
    text[0] = digits[group >> 18];
    text[1] = digits[group >> 12 & 63];
    text[2] = digits[group >> 6 & 63];
    text[3] = digits[group & 63];
}

void base64_encode(struct buffer *text, const void *bytes, size_t count, unsigned flags)
{
    const char *digits = flags & BASE64_URL ? ALPHANUMERIC "-_" : ALPHANUMERIC "+/";
    const uint8_t *from = bytes;
    char *to = buffer_extend(text, BASE64_LENGTH(count));
    if (!to)
        return;
    for (; count >= 3; count -= 3, from += 3, to += 4)
        put_group(to, (uint32_t)(from[0] << 16 | from[1] << 8 | from[2]), digits);
    if (!count)
        return;
    size_t padding = 3 - count;
    put_group(to, (uint32_t)(from[0] << 16 | (count > 1 ? from[1] << 8 : 0)), digits);
    memset(to + 4 - padding, '=', padding);
    if (flags & BASE64_UNPADDED)
        buffer_truncate(text, text->length - padding);
}

#define NOT_A_DIGIT UINT32_MAX

static uint32_t value_of(char digit)
{
    /* Each is one more than the value, so that all other characters have 0. */
    /* clang-format off */
    static const uint8_t values[UINT8_MAX + 1] = {
        ['A'] =  1,  2,  3,  4,  5,  6,  7,  8,  9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26,
        ['a'] = 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49, 50, 51, 52,
        ['0'] = 53, 54, 55, 56, 57, 58, 59, 60, 61, 62,
        ['+'] = 63,
        ['/'] = 64,
    };
    /* clang-format on */
    return values[(uint8_t)digit] - 1U;
}

/* Whole groups of four standard digits, up to the first one with anything else. Returns how many groups. */
static size_t decode_groups(uint8_t *to, const char *text, size_t length)
{
    size_t groups = 0;
    for (; groups < length / 4; groups++, text += 4) {
        uint32_t group = value_of(text[0]) << 18 | value_of(text[1]) << 12 | value_of(text[2]) << 6 | value_of(text[3]);
        if (group >> 24)
            break;
        *to++ = (uint8_t)(group >> 16);
        *to++ = (uint8_t)(group >> 8);
        *to++ = (uint8_t)group;
    }
    return groups;
}

bool base64_decode(void *bytes, size_t *count, const char *text, size_t length, unsigned flags)
{
    uint8_t *to = bytes;
    size_t groups = decode_groups(to, text, length), padding = 0;
    uint32_t word = 0, bits = 0; /* the last `bits` of `word` are not yet in a byte */
    *count = 3 * groups;
    for (size_t at = 4 * groups; at < length; at++) {
        char digit = text[at];
        if (flags & BASE64_SPACES && (digit == ' ' || (digit >= '\t' && digit <= '\r')))
            continue;
        if (digit == '=') {
            padding++;
            continue;
        }
        uint32_t value = value_of(!(flags & BASE64_URL) ? digit : digit == '-' ? '+' : digit == '_' ? '/' : digit);
        if (value == NOT_A_DIGIT || padding)
            return false;
        word = word << 6 | value;
        bits += 6;
        if (bits >= 8) {
            bits -= 8;
            to[(*count)++] = (uint8_t)(word >> bits);
        }
    }
    bool is_padded_well = padding == bits / 2 || (!padding && flags & BASE64_UNPADDED);
    return bits < 6 && is_padded_well && (flags & BASE64_SPARE_BITS || !(word & ((1U << bits) - 1)));
}
