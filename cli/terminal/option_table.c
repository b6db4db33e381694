/* option_table.c - reads a command's options, and lists them for --help, see option_table.h */
#include "cli/terminal/option_table.h"

#include <getopt.h>
#include <string.h>

#include "cli/terminal/screen.h"

enum { OPTIONS_MAX = 128 };

static bool is_optional(const char *argument)
{
    return !strncmp(argument, "[=", 2);
}

int option_table_find(struct option_table table, int value)
{
    for (int id = 0; id < table.count; id++)
        if (table.has[id] && (table.descriptions[id].letter == value || OPTIONS_LONG_BASE + id == value))
            return id;
    return OPTIONS_UNKNOWN;
}

int option_table_next(struct option_table table, bool stop_at_argument, int argc, char **argv)
{
    char letters[2 * OPTIONS_MAX + 3] = "+:", *letter = letters + 2; /* ":" tells a missing value from other mistakes */
    struct option longs[OPTIONS_MAX + 1] = { 0 }, *next = longs;
    for (int id = 0; id < table.count && next < longs + OPTIONS_MAX; id++) {
        const struct option_description *option = &table.descriptions[id];
        if (!table.has[id])
            continue;
        int argument = !option->argument               ? no_argument
                       : is_optional(option->argument) ? optional_argument
                                                       : required_argument;
        *next++ = (struct option){ option->name, argument, NULL, OPTIONS_LONG_BASE + id };
        if (option->letter)
            *letter++ = option->letter;
        if (option->letter && argument == required_argument)
            *letter++ = ':';
    }
    opterr = 0;
    int value = getopt_long(argc, argv, stop_at_argument ? letters : letters + 1, longs, NULL);
    return value == -1 ? OPTIONS_END : value == ':' ? OPTIONS_NO_VALUE : option_table_find(table, value);
}

void option_table_print(struct option_table table, FILE *out, const char *heading, int column)
{
    if (memchr(table.has, true, (size_t)table.count))
        fprintf(out, "\n%s%s%s\n", screen_colour(stdout, COLOUR_BOLD), heading, screen_colour(stdout, COLOUR_NONE));
    for (int id = 0; id < table.count; id++) {
        const struct option_description *option = &table.descriptions[id];
        const char letter[] = { '-', option->letter, ',', '\0' }, *argument = option->argument ? option->argument : "";
        if (!table.has[id])
            continue;
        int used = fprintf(out, "  %3s --%s%s%s", option->letter ? letter : "", option->name,
                           *argument && !is_optional(argument) ? " " : "", argument);
        bool fits = used + 2 <= column;
        fprintf(out, "%s%*s%s\n", fits ? "" : "\n", fits ? column - used : column, "", option->help);
    }
}
