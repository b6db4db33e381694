/* options.c - derives the options of each command, and their flags, from common/product/options.def */
#include "cli/command.h"

const struct option_description option_descriptions[OPTION_COUNT] = {
#define DECLARE_OPTION(id, name, letter, argument, completion, help, ...) { name, argument, help, completion, letter },
#include "common/product/options.def"
#undef DECLARE_OPTION
};

const struct option_traits option_traits[OPTION_COUNT] = {
#define DECLARE_OPTION(id, name, letter, argument, completion, help, ...) { __VA_ARGS__ },
#include "common/product/options.def"
#undef DECLARE_OPTION
};

struct option_set options_in_scopes(unsigned scopes)
{
    struct option_set options;
    for (int id = 0; id < OPTION_COUNT; id++)
        options.has[id] = (option_traits[id].scope & scopes) != 0;
    return options;
}

unsigned options_newest_generation(void)
{
    unsigned newest = 0;
    for (int id = 0; id < OPTION_COUNT; id++)
        if (option_traits[id].generation > newest)
            newest = option_traits[id].generation;
    return newest;
}

struct option_set command_own_options(const struct command *command)
{
    struct option_set options;
    for (int id = 0; id < OPTION_COUNT; id++)
        options.has[id] = option_belongs_to(&option_traits[id], command->name);
    return options;
}

struct option_set command_common_options(const struct command *command)
{
    if (command->is_own_program)
        return options_in_scopes(SCOPE_BASIC);
    return options_in_scopes(SCOPE_BASIC | SCOPE_COMMON | SCOPE_AUTHOR);
}

struct option_set command_options(const struct command *command)
{
    struct option_set options = command_common_options(command);
    const struct option_set own = command_own_options(command);
    for (int id = 0; id < OPTION_COUNT; id++)
        options.has[id] |= own.has[id];
    return options;
}

uint32_t program_common_flags(const struct program *program)
{
    uint32_t flags = 0;
    for (enum option_id id = 0; id < OPTION_COUNT; id++)
        if (program_has(program, id))
            flags |= option_traits[id].common_flag;
    return flags;
}

uint32_t program_own_flags(const struct program *program)
{
    uint32_t flags = 0;
    for (enum option_id id = 0; id < OPTION_COUNT; id++)
        if (program_has(program, id))
            flags |= option_traits[id].own_flag;
    return flags;
}
