/* hint_options.h - the options that a hint can name */
#ifndef CORE_BASE_HINT_OPTIONS_H
#define CORE_BASE_HINT_OPTIONS_H

#include <stddef.h>

#include "common/product/options.h"

struct hint_option {
    const char *name;
    const char *argument; /* NULL if it takes no value */
    struct option_traits traits;
};

/* Returns the command's option of this name, or else the first of this name, or NULL. `name` needs no NUL at its end,
 * and `command` may be NULL. */
const struct hint_option *hint_option_find(const char *name, size_t length, const char *command);

#endif
