/* command_line.c - reads a program's options by a table, see command_line.h */
#include "common/service/program/command_line.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"
#include "common/service/program/sockets.h"

#define EXIT_USAGE 2

/* What getopt_long returns: beyond its own signs, which are characters. */
enum { FOUND_HELP = 256, FOUND_VERSION, FOUND_RULE };

[[noreturn]] static void point_to_help(void)
{
    fprintf(stderr, "Try '%s --help'.\n", program_invocation_short_name);
    exit(EXIT_USAGE);
}

void wrong_usage(const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    wrap_printf(stderr, "%s: %s\n", program_invocation_short_name, text ? text : "out of memory");
    point_to_help();
}

void command_line_check_address(const char *option, const char *value)
{
    if (value && !socket_is_address(value))
        wrong_usage("%s: expected an IP address, found: %s", option, value);
}

static long parse_number(const struct option_rule *rule, const char *text)
{
    char *end = NULL;
    errno = 0;
    long number = strtol(text, &end, 10);
    if (errno || end == text || *end || number < rule->least || number > rule->most)
        wrong_usage("--%s: expected %ld to %ld, found: %s", rule->name, rule->least, rule->most, text);
    return number;
}

static void apply(const struct option_rule *rule, const char *value)
{
    if (rule->flag)
        *rule->flag = true;
    else if (rule->text)
        *rule->text = value;
    else if (rule->number)
        *rule->number = parse_number(rule, value);
    else if (rule->values->count < OPTION_VALUES_MAX)
        rule->values->items[rule->values->count++] = value;
    else
        wrong_usage("--%s: this option is given more than %d times", rule->name, OPTION_VALUES_MAX);
}

static struct option *list_options(const struct command_line *line)
{
    static const struct option usual[] = {
        { "h", no_argument, NULL, FOUND_HELP },
        { "he", no_argument, NULL, FOUND_HELP },
        { "help", no_argument, NULL, FOUND_HELP },
        { "version", no_argument, NULL, FOUND_VERSION },
    };
    struct option *known = calloc(2 * line->rule_count + ARRAY_COUNT(usual) + 1, sizeof *known), *next = known;
    if (!known) {
        perror(line->program);
        exit(EXIT_FAILURE);
    }
    for (size_t i = 0; i < line->rule_count; i++) {
        const struct option_rule *rule = &line->rules[i];
        int has_value = rule->flag ? no_argument : required_argument;
        *next++ = (struct option){ rule->name, has_value, NULL, FOUND_RULE + (int)i };
        if (rule->abbreviation)
            *next++ = (struct option){ rule->abbreviation, has_value, NULL, FOUND_RULE + (int)i };
    }
    for (size_t i = 0; i < ARRAY_COUNT(usual); i++)
        *next++ = usual[i];
    return known;
}

void command_line_read(const struct command_line *line, int count, char **arguments)
{
    AUTO_FREE struct option *known = list_options(line);
    bool help = false, version = false;
    for (int found; (found = getopt_long(count, arguments, "", known, NULL)) != -1;) {
        if (found == '?') /* getopt_long has said what is wrong */
            point_to_help();
        help |= found == FOUND_HELP;
        version |= found == FOUND_VERSION;
        if (found >= FOUND_RULE)
            apply(&line->rules[found - FOUND_RULE], optarg);
    }
    if (help)
        wrap_text(stdout, line->usage, wrap_columns(stdout), WRAP_HELP);
    else if (version) {
        printf("%s %s\n", line->program, line->version);
        if (line->commit)
            printf("commit %s\n", line->commit);
    }
    if (help || version)
        exit(EXIT_SUCCESS);
    if (optind < count)
        wrong_usage("unexpected argument: %s", arguments[optind]);
}
