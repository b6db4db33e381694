/* specifiers.h - text that is to stay as it is in a bootstrap, where %a and its like are replaced */
#ifndef COMMON_PRODUCT_SPECIFIERS_H
#define COMMON_PRODUCT_SPECIFIERS_H

#include <stdlib.h>
#include <string.h>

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
