/* mask.c - takes known secrets out of a text, see mask.h */
#include "common/base/mask.h"

#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

/* Shorter lines, such as "}", tell nothing and stand in many texts. */
#define LINE_BYTES_MIN 4

/* A mask has a set of texts for each first byte. */
int mask_add_text(json_object *mask, const char *text, size_t length, size_t bytes_min)
{
    while (length && isspace((unsigned char)text[length - 1]))
        length--;
    AUTO_FREE char *key = strndup(text, length);
    if (mask && length >= bytes_min && !json_at(mask, (unsigned char)*text))
        json_object_array_put_idx(mask, (unsigned char)*text, json_object_new_object());
    return length >= bytes_min && (!key || json_set_bool(json_at(mask, (unsigned char)*text), key, true));
}

int mask_add(json_object *mask, const char *secret, size_t bytes_min)
{
    int failed = mask_add_text(mask, secret, strlen(secret), bytes_min);
    bytes_min = bytes_min > LINE_BYTES_MIN ? bytes_min : LINE_BYTES_MIN;
    for (; *(secret += strspn(secret, " \t\r\n")); secret += strcspn(secret, "\r\n"))
        failed |= mask_add_text(mask, secret, strcspn(secret, "\r\n"), bytes_min);
    return failed;
}

static char take_byte(const char **at, bool decodes)
{
    const char *text = (*at)++;
    if (decodes && *text == '%' && isxdigit((unsigned char)text[1]) && isxdigit((unsigned char)text[2])) {
        *at += 2;
        return (char)strtol((char[]){ text[1], text[2], '\0' }, NULL, 16);
    }
    return decodes && *text == '\\' && ispunct((unsigned char)text[1]) ? *(*at)++ : *text;
}

/* The length of the longest secret with which the text begins, or 0. Forms write a space as a plus sign. */
static size_t secret_at(json_object *mask, const char *text, bool decodes)
{
    size_t longest = 0;
    json_each_member(json_at(mask, (unsigned char)take_byte(&(const char *){ text }, decodes)), secret, unused) {
        const char *at = text, *rest = secret;
        for (char byte; *rest && ((byte = take_byte(&at, decodes)) == *rest || (byte == '+' && *rest == ' '));)
            rest++;
        longest = !*rest && (size_t)(at - text) > longest ? (size_t)(at - text) : longest;
    }
    return longest;
}

bool mask_finds(json_object *mask, const char *text)
{
    while (json_count(mask) && *text && !secret_at(mask, text, false) && !secret_at(mask, text, true))
        text++;
    return json_count(mask) && *text;
}

size_t mask_apply(json_object *mask, char *bytes, size_t count)
{
    char *to = bytes;
    for (const char *from = bytes; from < bytes + count;) {
        size_t plain = secret_at(mask, from, false), encoded = secret_at(mask, from, true);
        size_t length = plain > encoded ? plain : encoded;
        if (!length) {
            *to++ = *from++;
            continue;
        }
        const char *mark = length >= strlen("(secret)") ? "(secret)" : "***";
        to = mempcpy(to, mark, strnlen(mark, length));
        from += length;
    }
    *to = '\0';
    return (size_t)(to - bytes);
}
