/* hint_options.c - the options that a hint can name, see hint_options.h */
#include "core/base/hint_options.h"

#include <string.h>

static const struct hint_option options[OPTION_COUNT] = {
#define DECLARE_OPTION(id, name, letter, argument, completion, help, ...) { name, argument, { __VA_ARGS__ } },
#include "common/product/options.def"
#undef DECLARE_OPTION
};

const struct hint_option *hint_option_find(const char *name, size_t length, const char *command)
{
    const struct hint_option *first = NULL;

    for (const struct hint_option *option = options; option < options + OPTION_COUNT; option++) {
        bool has_name = strlen(option->name) == length && !memcmp(option->name, name, length);
        if (!has_name || option->traits.is_cli_only)
            continue;
        if (command && option_belongs_to(&option->traits, command))
            return option;
        if (!first)
            first = option;
    }
    return first;
}
