/* ignore.c - which files of a directory are left out of its bundle, see ignore.h */
#include "operations/bundle/ignore.h"

#include <string.h>

#include "common/base/encoding.h"
#include "common/base/utf8.h"
#include "core/base/error.h"

#define DEFAULT_RULES ".git\n/" IGNORE_FILE "\n"

struct rule {
    const char *pattern;
    bool is_exception;    /* it began with "!" */
    bool is_anchored;     /* it is for the whole path, and not for the last name */
    bool needs_directory; /* it ended with "/" */
};

struct ignore {
    char *text; /* the patterns point into it */
    struct rule *rules;
    size_t count;
};

/* ---- Patterns: names and their patterns end at a slash ---- */

static bool ends_name(char character)
{
    return !character || character == '/';
}

/* Takes one character, with the backslash that may quote it. */
static unsigned char take_character(const char **at)
{
    if (**at == '\\' && !ends_name((*at)[1]))
        ++*at;
    return (unsigned char)*(*at)++;
}

/* `at` is behind the "[". Returns what follows the "]" if the character is in the set, and otherwise NULL. */
static const char *match_set(const char *at, unsigned char character)
{
    bool is_negated = *at == '!' || *at == '^', is_in = false;
    at += is_negated;
    do {
        if (ends_name(*at))
            return NULL;
        unsigned char low = take_character(&at), high = low;
        if (*at == '-' && at[1] != ']' && !ends_name(at[1])) {
            at++;
            high = take_character(&at);
        }
        is_in |= character == low || (low <= character && character <= high);
    } while (*at != ']');
    return is_in != is_negated ? at + 1 : NULL;
}

/* The rest of the pattern if its beginning stands for this character, and otherwise NULL. */
static const char *match_character(const char *pattern, unsigned char character)
{
    if (ends_name(*pattern))
        return NULL;
    if (*pattern == '?')
        return pattern + 1;
    if (*pattern == '[')
        return match_set(pattern + 1, character);
    return take_character(&pattern) == character ? pattern : NULL;
}

/* After a mismatch only the last star has to take more, so the time is never exponential. */
static bool match_name(const char *pattern, const char *name)
{
    const char *after_star = NULL, *taken = NULL, *rest;
    while (!ends_name(*name)) {
        if (*pattern == '*') {
            after_star = ++pattern;
            taken = name;
        } else if ((rest = match_character(pattern, (unsigned char)*name))) {
            pattern = rest;
            name++;
        } else if (after_star) {
            pattern = after_star;
            name = ++taken;
        } else {
            return false;
        }
    }
    return ends_name(pattern[strspn(pattern, "*")]);
}

static const char *next_name(const char *path)
{
    path += strcspn(path, "/");
    return *path ? path + 1 : path;
}

/* The same one level up: two stars stand for any number of names, and at the end for at least one. */
static bool match_path(const char *pattern, const char *path)
{
    const char *after_stars = NULL, *taken = NULL;
    while (*path) {
        size_t stars = strspn(pattern, "*");
        if (stars >= 2 && ends_name(pattern[stars])) {
            after_stars = pattern = next_name(pattern);
            taken = path;
            if (!*pattern)
                return true;
        } else if (*pattern && match_name(pattern, path)) {
            pattern = next_name(pattern);
            path = next_name(path);
        } else if (after_stars) {
            pattern = after_stars;
            path = taken = next_name(taken);
        } else {
            return false;
        }
    }
    return !*pattern;
}

/* The one that decides; NULL: none fits. */
static const struct rule *find_rule(const struct ignore *ignore, const char *path, bool is_directory)
{
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    for (size_t i = ignore->count; i-- > 0;) {
        const struct rule *rule = &ignore->rules[i];
        if ((is_directory || !rule->needs_directory) && match_path(rule->pattern, rule->is_anchored ? path : name))
            return rule;
    }
    return NULL;
}

bool ignore_matches(const struct ignore *ignore, const char *path, bool is_directory)
{
    const struct rule *rule = find_rule(ignore, path, is_directory);
    return rule && !rule->is_exception;
}

bool ignore_asks_for(const struct ignore *ignore, const char *path, bool is_directory)
{
    const struct rule *rule = find_rule(ignore, path, is_directory);
    return rule && rule->is_exception && (!strpbrk(rule->pattern, "*?[") || strstr(rule->pattern, ".env"));
}

/* ---- Lines ---- */

/* The length without the spaces at the end that no backslash quotes. */
static size_t trimmed_length(const char *line)
{
    size_t length = 0;
    for (const char *at = line; *at;) {
        bool is_space = *at == ' ';
        take_character(&at);
        length = is_space ? length : (size_t)(at - line);
    }
    return length;
}

static void add_rule(struct ignore *ignore, char *line)
{
    if (*line == '#')
        return;
    struct rule rule = { .is_exception = *line == '!' };
    line += rule.is_exception;
    size_t length = trimmed_length(line);
    rule.needs_directory = length && line[length - 1] == '/';
    line[length - rule.needs_directory] = '\0';
    rule.is_anchored = strchr(line, '/');
    rule.pattern = line + (*line == '/');
    if (*rule.pattern)
        ignore->rules[ignore->count++] = rule;
}

struct ignore *ignore_parse(const char *more, const char *bytes, size_t count, memories_error **error)
{
    AUTO_FREE char *own = encoding_read_lines(bytes, &count);
    if (own && (strlen(own) != count || !utf8_is_valid(own, count))) {
        error_set(error, MEMORIES_INVALID, IGNORE_FILE " is not text in UTF-8 or UTF-16");
        error_hint(error, "save the file as UTF-8");
        return NULL;
    }
    AUTO_FREE char *text = own ? text_format(DEFAULT_RULES "%s%s", more ? more : "", own) : NULL;
    size_t lines = 1;
    for (const char *at = text; at && *at; at++)
        lines += *at == '\n';
    AUTO_FREE struct rule *rules = calloc(lines, sizeof *rules);
    struct ignore *ignore = text && rules ? malloc(sizeof *ignore) : NULL;
    if (!ignore)
        return error_null(error);
    *ignore = (struct ignore){ .text = STEAL(text), .rules = STEAL(rules) };
    for (char *rest = ignore->text; rest;)
        add_rule(ignore, strsep(&rest, "\n"));
    return ignore;
}

void ignore_free(struct ignore *ignore)
{
    if (!ignore)
        return;
    free(ignore->text);
    free(ignore->rules);
    free(ignore);
}
