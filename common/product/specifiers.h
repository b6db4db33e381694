/* specifiers.h - texts in which %a, %{secret:NAME} and their like are replaced */
#ifndef COMMON_PRODUCT_SPECIFIERS_H
#define COMMON_PRODUCT_SPECIFIERS_H

#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"

#define SPECIFIER_SECRET "%{secret:"

/* Where the first secret inside a text begins, or NULL. */
static inline const char *specifiers_find_secret(const char *text)
{
    for (const char *at = strchr(text, '%'); at && at[1]; at = strchr(at + 2, '%'))
        if (!strncmp(at, SPECIFIER_SECRET, strlen(SPECIFIER_SECRET)))
            return at;
    return NULL;
}

/* Adds an address in place of a specifier, which `rest` follows. One of IPv6 gets brackets in a URL and before a port.
 */
static inline void specifiers_add_address(struct buffer *text, const char *address, const char *rest)
{
    bool is_in_url = text->length >= strlen("://") && !strcmp(text->data + text->length - strlen("://"), "://");
    buffer_printf(text, strchr(address, ':') && (is_in_url || *rest == ':') ? "[%s]" : "%s", address);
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

/* In a shipment, the node replaces this text with a password that it generates (node/updater/passwords.py). */
#define NODE_PASSWORD "memories-cache-password"

#endif
