/* values.c - numbers, durations, sizes and commands as a Compose file writes them, see compose.h */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "operations/config/notation.h"
#include "operations/tools/compose/compose.h"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define DIGITS "0123456789"
#define DIGITS_MAX 15

const char *compose_text(json_object *value)
{
    return json_object_is_type(value, json_type_string) ? json_object_get_string(value) : NULL;
}

bool compose_is_among(const char *text, const char *words)
{
    for (size_t length; text && *words; words += length + (words[length] == ' ')) {
        length = strcspn(words, " ");
        if (!strncasecmp(text, words, length) && !text[length])
            return true;
    }
    return false;
}

bool compose_is_word(const char *text, const char *others)
{
    for (const char *at = text; at && *at; at++)
        if (!strchr(LETTERS DIGITS, *at) && (at == text || !strchr(others, *at)))
            return false;
    return text && *text;
}

bool compose_is_true(const char *text)
{
    return compose_is_among(text, "true yes on y");
}

bool compose_is_absolute(const char *path)
{
    return path && *path == '/' && strlen(path) < PATH_MAX;
}

/* ---- Numbers ---- */

bool compose_read_integer(const char *text, int64_t most, int64_t *number)
{
    size_t length = text ? strspn(text, DIGITS) : 0;
    if (!length || length > DIGITS_MAX || text[length] || strtoll(text, NULL, 10) > most)
        return false;
    *number = strtoll(text, NULL, 10);
    return true;
}

/* Reads "12", "1.5" or ".5" in any locale, and goes past it. */
static bool scan_number(const char **at, double *number)
{
    double digits = 0, scale = 1;
    size_t count = 0;
    for (bool is_fraction = false; **at && (strchr(DIGITS, **at) || (**at == '.' && !is_fraction)); *at += 1) {
        if (**at == '.') {
            is_fraction = true;
            continue;
        }
        digits = digits * 10 + (**at - '0');
        scale *= is_fraction ? 10 : 1;
        count++;
    }
    *number = digits / scale;
    return count && count <= DIGITS_MAX;
}

bool compose_read_number(const char *text, double *number)
{
    return text && scan_number(&text, number) && !*text;
}

bool compose_read_seconds(const char *text, double *seconds)
{
    static const struct {
        const char *name;
        double seconds;
    } units[] = { { "ns", 1e-9 }, { "us", 1e-6 }, { "ms", 1e-3 }, { "s", 1 }, { "m", 60 }, { "h", 3600 } };
    *seconds = 0;
    if (!text || !*text || !strcmp(text, "0"))
        return text && *text;
    while (*text) {
        double number;
        size_t i = 0;
        if (!scan_number(&text, &number))
            return false;
        while (i < ARRAY_COUNT(units) && strncmp(text, units[i].name, strlen(units[i].name)) != 0)
            i++;
        if (i == ARRAY_COUNT(units))
            return false;
        *seconds += number * units[i].seconds;
        text += strlen(units[i].name);
    }
    return true;
}

bool compose_read_bytes(const char *text, double *bytes)
{
    static const char *const units[] = { "b", "k kb ki kib", "m mb mi mib", "g gb gi gib", "t tb ti tib" };
    if (!text || !scan_number(&text, bytes))
        return false;
    text += *text == ' ';
    for (size_t i = 0; i < ARRAY_COUNT(units); i++, *bytes *= 1024)
        if (!*text || compose_is_among(text, units[i]))
            return true;
    return false;
}

/* ---- Commands ---- */

json_object *compose_words(struct import *import, json_object *value)
{
    const char *at = compose_text(value);
    json_each(value, element)
        if (!compose_text(element))
            return NULL;
    if (!at)
        return json_object_is_type(value, json_type_array) ? value : NULL;
    json_object *words = import_keep(import, json_object_new_array());
    for (at = notation_skip_spaces(at); *at;) {
        struct buffer text = { 0 };
        bool is_whole = notation_scan_word(&at, &text);
        AUTO_FREE char *word = buffer_take(&text);
        if (!is_whole)
            return NULL;
        import_check(import, json_add_string(words, word));
    }
    return words;
}
