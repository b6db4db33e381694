/* command_line.h - reads a program's options by a table. Wrong ones end it with status 2. */
#ifndef COMMON_SERVICE_PROGRAM_COMMAND_LINE_H
#define COMMON_SERVICE_PROGRAM_COMMAND_LINE_H

#include <stddef.h>

#define OPTION_VALUES_MAX 32

struct option_values {
    const char *items[OPTION_VALUES_MAX];
    size_t count;
};

/* An option, and where its value goes: one of the four pointers is set. */
struct option_rule {
    const char *name;
    bool *flag;
    const char **text;
    struct option_values *values;
    long *number, least, most;
    const char *abbreviation; /* that worked before another option began with the same letters; or NULL */
};

struct command_line {
    const char *program, *usage;
    const struct option_rule *rules; /* but for --help and --version, which end the program */
    size_t rule_count;
    const char *version, *commit; /* for --version; commit may be NULL */
};

void command_line_read(const struct command_line *line, int count, char **arguments);

/* Ends the program unless the option's value is NULL or an IP address. */
void command_line_check_address(const char *option, const char *value);

__attribute__((format(printf, 1, 2), noreturn)) void wrong_usage(const char *format, ...);

#endif
