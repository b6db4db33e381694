/* utf8.h - makes valid UTF-8 of what programs have written */
#ifndef COMMON_UTF8_H
#define COMMON_UTF8_H

#include <stdbool.h>
#include <stddef.h>

/* The length of the UTF-8 character at `at`; 0: it is not valid. */
static inline size_t utf8_character_bytes(const char *at)
{
    unsigned char first = (unsigned char)*at;
    size_t count = first < 0x80 ? 1 : first >= 0xF5 ? 0 : first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : first >= 0xC2 ? 2 : 0;
    for (size_t i = 1; i < count; i++)
        if (((unsigned char)at[i] & 0xC0) != 0x80)
            return 0;
    bool is_overlong = (first == 0xE0 && (unsigned char)at[1] < 0xA0) || (first == 0xF0 && (unsigned char)at[1] < 0x90);
    bool is_beyond = (first == 0xED && (unsigned char)at[1] > 0x9F) || (first == 0xF4 && (unsigned char)at[1] > 0x8F);
    return count > 1 && (is_overlong || is_beyond) ? 0 : count;
}

/* Replaces bytes that are not UTF-8, because programs may write any bytes and the result must be valid JSON. */
static inline void utf8_repair(char *bytes)
{
    while (*bytes) {
        size_t count = utf8_character_bytes(bytes);
        if (!count)
            *bytes = '?';
        bytes += count ? count : 1;
    }
}

#endif
