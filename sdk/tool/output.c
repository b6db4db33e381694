/* output.c - prints errors and results, for people or as JSON */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/terminal/screen.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/tool/tool.h"

static void print_line(const char *text)
{
    wrap_printf(stderr, "%smemories-plugin:%s %s\n", screen_colour(stderr, COLOUR_RED),
                screen_colour(stderr, COLOUR_NONE), text);
}

int tool_report(const struct tool_request *request, memories_error *error)
{
    bool json = tool_has(request, TOOL_OPTION_JSON);
    AUTO_FREE char *text = json ? memories_error_json(error) : memories_error_text(error);
    memories_error_free(error);
    if (!text)
        print_line("out of memory");
    else if (json)
        fprintf(stderr, "{\"error\":%s}\n", text);
    else
        print_line(text);
    return TOOL_PROBLEM;
}

int tool_report_no_memory(const struct tool_request *request)
{
    memories_error *error = NULL;
    error_no_memory(&error);
    return tool_report(request, error);
}

int tool_report_usage(const struct tool_request *request, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    memories_error *error = NULL;
    error_set(&error, MEMORIES_INVALID, "%s", text ? text : "invalid command line");
    const char *command = request->command ? request->command->name : "";
    error_hint(&error, "run memories-plugin %s%s--help for usage", command, *command ? " " : "");
    tool_report(request, error);
    return TOOL_USAGE;
}

void tool_print_field(const char *label, const char *value)
{
    if (value && *value)
        text_format_line(stdout, "", "%s: %s", label, value);
}

void tool_print_lines(const char *lead, const char *lines)
{
    AUTO_FREE char *copy = lines ? strdup(lines) : NULL;
    for (char *rest = copy, *line; (line = strsep(&rest, "\n"));) {
        text_strip_colours(line);
        text_put_after(stdout, lead, line);
        putchar('\n');
    }
}

int tool_print_json(const struct tool_request *request, json_object *json)
{
    AUTO_FREE char *text = isatty(STDOUT_FILENO) ? json_pretty(json) : json_text(json);
    if (!text)
        return tool_report_no_memory(request);
    puts(text);
    return TOOL_OK;
}
