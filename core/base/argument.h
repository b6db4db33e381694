/*
 * argument.h - checks the arguments of public functions, everywhere in the same way
 *
 * Each function returns 0, or MEMORIES_INVALID with an error that names the argument.
 */
#ifndef CORE_BASE_ARGUMENT_H
#define CORE_BASE_ARGUMENT_H

#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

/* Refuses NULL. name: the argument's name in memories/memories.h. */
int argument_given(const void *argument, const char *name, memories_error **error);

/* Refuses flags that are not in `known`: they belong to a later version, and this one would ignore what they ask for.
 */
int argument_flags(uint32_t flags, uint32_t known, memories_error **error);

/* The size of a struct up to the end of a field. */
#define END_OF(type, field) (offsetof(struct type, field) + sizeof(((struct type *)0)->field))

/* Copies the caller's options, which begin with their size, over the defaults in `options`. NULL changes nothing.
 * Refuses a size below `least`, which no version ever had, and fields of a later version that are not zero. */
int argument_options(void *options, size_t size, size_t least, const void *given, const char *name,
                     memories_error **error);
/* The same for a `struct type`, whose first release ended with this field. */
#define ARGUMENT_OPTIONS(type, field, options, given, error) \
    argument_options(options, sizeof *(options), END_OF(type, field), given, #type, error)

#endif
