/* argument.c - checks the arguments of public functions, see argument.h */
#include "core/base/argument.h"

#include <string.h>

#include "core/base/error.h"

/* No version will ever have options as large as this. A greater size comes from memory that was not initialised. */
#define OPTIONS_BYTES_MAX 4096

int argument_given(const void *argument, const char *name, memories_error **error)
{
    if (argument)
        return 0;
    return error_with_hint(error, MEMORIES_INVALID, "see memories/memories.h for the arguments of each function",
                           "%s is NULL", name);
}

int argument_flags(uint32_t flags, uint32_t known, memories_error **error)
{
    if (!(flags & ~known))
        return 0;
    return error_with_hint(error, MEMORIES_INVALID,
                           "pass only flags from this version's memories/memories.h, or install a version of memories "
                           "that supports these flags",
                           "this version of memories does not support the flag 0x%x in this call", flags & ~known);
}

static bool is_zero(const unsigned char *bytes, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (bytes[i])
            return false;
    return true;
}

int argument_options(void *options, size_t size, size_t least, const void *given, const char *name,
                     memories_error **error)
{
    uint32_t given_size;
    if (!given)
        return 0;
    memcpy(&given_size, given, sizeof given_size);
    if (given_size < least || given_size > OPTIONS_BYTES_MAX)
        return error_with_hint(error, MEMORIES_INVALID,
                               "initialize the struct with its defaults macro from memories/memories.h, which sets the "
                               "field `size`",
                               "the `size` field of struct %s has the invalid value %u", name, given_size);
    if (given_size > size && !is_zero((const unsigned char *)given + size, given_size - size))
        return error_with_hint(
            error, MEMORIES_INVALID,
            "install the version of memories that the program was built with, or leave the unsupported "
            "fields unset",
            "struct %s has fields set that this version of memories does not support", name);
    memcpy(options, given, given_size < size ? given_size : size);
    memcpy(options, &(uint32_t){ (uint32_t)size }, sizeof given_size);
    return 0;
}
