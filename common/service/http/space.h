/* space.h - the names of spaces: the parts of a service's data to which a token can be bound */
#ifndef COMMON_SERVICE_HTTP_SPACE_H
#define COMMON_SERVICE_HTTP_SPACE_H

#include <stdbool.h>
#include <string.h>

#define DEFAULT_SPACE "default"
#define SPACE_BYTES_MAX 63

/* Whether a space may have this name: 1 to 63 of a-z, A-Z, 0-9, ".", "_", "@" and "-". */
static inline bool space_is_name(const char *name)
{
    size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._@-");
    return length && length <= SPACE_BYTES_MAX && !name[length];
}

#endif
