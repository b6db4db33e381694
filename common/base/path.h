/*
 * path.h - tells the name of a file from a secret that was given in its place
 *
 * Build systems keep secrets in variables, so a key or token often ends up where its path is wanted. A message that
 * repeats the "path" would put it into a log.
 */
#ifndef COMMON_BASE_PATH_H
#define COMMON_BASE_PATH_H

#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

/* Whether the text is evidently what a file would hold: several lines, JSON, PEM, a section, a long token. */
static inline bool path_is_content(const char *text)
{
    if (!access(text, F_OK))
        return false;
    for (const char *part = text; *part; part += strspn(part, "/")) {
        size_t length = strcspn(part, "/");
        if (length > NAME_MAX)
            return true;
        part += length;
    }
    return strpbrk(text, "\n\"") || strstr(text, "-----") || *text == '{' || *text == '[';
}

static inline bool path_has_known_extension(const char *text)
{
    static const char *const known[] = { ".json", ".pem", ".key", ".crt", ".pfx", ".p12", ".txt", ".ini", ".conf" };
    const char *extension = strrchr(text, '.');
    for (size_t i = 0; extension && i < sizeof known / sizeof *known; i++)
        if (!strcasecmp(extension, known[i]))
            return true;
    return false;
}

/* The root does not count: a slash is one of the characters of base64. */
static inline bool path_begins_in_directory(const char *text)
{
    char first[PATH_MAX];
    size_t root = strspn(text, "/"), length = root + strcspn(text + root, "/");
    return text[length] && length < sizeof first && snprintf(first, sizeof first, "%.*s/", (int)length, text) > 0 &&
           !access(first, F_OK);
}

/* Whether the text is evidently a path. Anything else, even a single word, may be a password. */
static inline bool path_may_be_shown(const char *text)
{
    return !access(text, F_OK) ||
           (!path_is_content(text) && (path_begins_in_directory(text) || path_has_known_extension(text)));
}

#endif
