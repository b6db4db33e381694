/*
 * utf8.h - makes valid UTF-8 of any bytes
 *
 * Programs write what they like, and so do people who name files, but JSON has to be UTF-8.
 */
#ifndef COMMON_BASE_UTF8_H
#define COMMON_BASE_UTF8_H

#include <stddef.h>

#define UTF8_REPLACEMENT "\xEF\xBF\xBD" /* U+FFFD */

/* How long a character with this first byte is; 0: none begins with it. */
static inline size_t utf8_announced_bytes(char first)
{
    unsigned char byte = (unsigned char)first;
    return byte < 0x80 ? 1 : byte < 0xC2 ? 0 : byte < 0xE0 ? 2 : byte < 0xF0 ? 3 : byte < 0xF5 ? 4 : 0;
}

/* How many of these bytes, at least one, belong to the character that begins here, or that would if it were whole. The
 * limits of the second byte keep out overlong forms, surrogates and what is beyond U+10FFFF (RFC 3629, section 4). */
static inline size_t utf8_present_bytes(const char *at, size_t count)
{
    const unsigned char *bytes = (const unsigned char *)at;
    unsigned least = bytes[0] == 0xE0 ? 0xA0 : bytes[0] == 0xF0 ? 0x90 : 0x80;
    unsigned most = bytes[0] == 0xED ? 0x9F : bytes[0] == 0xF4 ? 0x8F : 0xBF;
    size_t wanted = utf8_announced_bytes(*at), present = 1;
    for (; present < wanted && present < count && bytes[present] >= least && bytes[present] <= most; present++) {
        least = 0x80;
        most = 0xBF;
    }
    return present;
}

static inline bool utf8_is_ascii(const char *text)
{
    while (*text && (unsigned char)*text < 0x80)
        text++;
    return !*text;
}

/* The length of the beginning that is valid. */
size_t utf8_valid_bytes(const char *bytes, size_t count);
bool utf8_is_valid(const char *bytes, size_t count);

/* The length without a last character whose end is yet to come: where a stream can be cut. */
size_t utf8_uncut_bytes(const char *bytes, size_t count);

/* A copy with U+FFFD in place of what is not valid, one for each "maximal subpart" (Unicode, section 3.9). The caller
 * frees it. NULL without memory, and for NULL. */
char *utf8_repair(const char *text);

#endif
