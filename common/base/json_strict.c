/* json_strict.c - strict parsing that accepts the same strings with every version of json-c, see json_strict.h */
#include "common/base/json_strict.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"

/* ---- Parsing ---- */

static int parse(const char *text, int depth_max, int flags, json_object **json, struct json_syntax_error *error)
{
    *json = NULL;
    struct json_tokener *tokener = json_tokener_new_ex(depth_max);
    if (!tokener)
        return ENOMEM;
    json_tokener_set_flags(tokener, flags);
    /* The text is given with its final NUL, which ends a number that is the whole document. */
    *json = json_tokener_parse_ex(tokener, text, (int)strlen(text) + 1);
    enum json_tokener_error reason = json_tokener_get_error(tokener);
    error->reason = reason == json_tokener_continue ? "the text ends too early, before the JSON value is complete"
                                                    : json_tokener_error_desc(reason);
    error->offset_bytes = json_tokener_get_parse_end(tokener);
    json_tokener_free(tokener);
    return reason == json_tokener_success ? 0 : EINVAL;
}

/* A stand-in for a byte that every json-c accepts within a string. Outside of strings it is valid if the byte is. */
static char printable(char byte)
{
    if (byte == '\t' || byte == '\n' || byte == '\r')
        return ' ';
    return (unsigned char)byte < 0x20 || (unsigned char)byte > 0x7F ? '?' : byte;
}

/* Checks the grammar alone, on a copy in printable ASCII that has the same offsets. */
static int check_grammar(const char *text, int depth_max, struct json_syntax_error *error)
{
    AUTO_FREE char *copy = strdup(text);
    if (!copy)
        return ENOMEM;
    for (char *at = copy; *at; at++)
        *at = printable(*at);
    AUTO_JSON json_object *json = NULL;
    return parse(copy, depth_max, JSON_TOKENER_STRICT, &json, error);
}

int json_parse_strict(const char *text, int depth_max, json_object **json, struct json_syntax_error *error)
{
    int failed = parse(text, depth_max, JSON_TOKENER_STRICT | JSON_TOKENER_VALIDATE_UTF8, json, error);
    if (failed != EINVAL)
        return failed;
    /* The refusal may be wrong. A document with a valid grammar means the same to the lenient parser. */
    failed = check_grammar(text, depth_max, error);
    return failed ? failed : parse(text, depth_max, JSON_TOKENER_VALIDATE_UTF8, json, error);
}

/* ---- Escaping ---- */

bool json_needs_escaping(const char *text)
{
    if (!text || utf8_is_ascii(text))
        return false;
    /* The version does not tell: the defect depends on the CPU, and distributions may patch it. */
    AUTO_JSON json_object *json = NULL;
    struct json_syntax_error error;
    return parse("\"\xC3\xBC\"", 1, JSON_TOKENER_STRICT, &json, &error) != 0;
}

/* The code point of the `count` bytes at `at`; 0 if they are ASCII or no whole character. */
static uint32_t decode(const char *at, size_t count)
{
    if (count < 2 || count != utf8_announced_bytes(*at))
        return 0;
    uint32_t point = (unsigned char)*at & (0x7Fu >> count);
    for (size_t i = 1; i < count; i++)
        point = point << 6 | ((unsigned char)at[i] & 0x3F);
    return point;
}

/* json-c up to 0.18 looks for surrogates in the low 16 bits of a decoded pair too, and reads U+2D800 as U+FFFD. */
static bool looks_like_surrogate(uint32_t point)
{
    return (point & 0xF800) == 0xD800;
}

void json_escape_non_ascii(const char *text, char *escaped)
{
    for (size_t left = strlen(text), count; left; text += count, left -= count) {
        count = utf8_present_bytes(text, left);
        uint32_t point = decode(text, count);
        if (!point || looks_like_surrogate(point))
            escaped = mempcpy(escaped, text, count);
        else if (point < 0x10000)
            escaped += snprintf(escaped, sizeof "\\u0000", "\\u%04x", point);
        else
            escaped += snprintf(escaped, sizeof "\\ud800\\udc00", "\\u%04x\\u%04x",
                                0xD800 | ((point - 0x10000) >> 10 & 0x3FF), 0xDC00 | (point & 0x3FF));
    }
    *escaped = '\0';
}
