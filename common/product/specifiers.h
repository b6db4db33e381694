/* specifiers.h - texts in which %a, %{secret:NAME} and their like are replaced */
#ifndef COMMON_PRODUCT_SPECIFIERS_H
#define COMMON_PRODUCT_SPECIFIERS_H

#include <stdlib.h>
#include <string.h>

#define SPECIFIER_SECRET "%{secret:"

/* Where the first secret inside a text begins, or NULL. */
static inline const char *specifiers_find_secret(const char *text)
{
    for (const char *at = strchr(text, '%'); at && at[1]; at = strchr(at + 2, '%'))
        if (!strncmp(at, SPECIFIER_SECRET, strlen(SPECIFIER_SECRET)))
            return at;
    return NULL;
}

/* A new string with each per cent sign doubled; NULL without memory. */
static inline char *specifiers_escape(const char *text)
{
    char *escaped = malloc(2 * strlen(text) + 1), *at = escaped;
    if (!escaped)
        return NULL;
    for (; *text; text++) {
        *at++ = *text;
        if (*text == '%')
            *at++ = '%';
    }
    *at = '\0';
    return escaped;
}

#endif
