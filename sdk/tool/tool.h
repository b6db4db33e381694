/*
 * tool.h - the commands of memories-plugin
 *
 * commands.c describes every command and option. The parser and --help use this description.
 */
#ifndef SDK_TOOL_TOOL_H
#define SDK_TOOL_TOOL_H

#include <json-c/json.h>
#include <stdint.h>

#include <memories/memories.h>

#include "cli/terminal/option_table.h"

/* The exit codes of memories-plugin(1). */
enum tool_exit {
    TOOL_OK = 0,
    TOOL_PROBLEM = 1,    /* the plugin has a problem, or the command failed */
    TOOL_USAGE = 2,      /* the command line is wrong */
    TOOL_INCOMPLETE = 3, /* nothing wrong was found, but not everything could be checked */
};

enum tool_option_id {
    TOOL_OPTION_DIRECTORY,
    TOOL_OPTION_LANGUAGE,
    TOOL_OPTION_CONFIG,
    TOOL_OPTION_LIVE,
    TOOL_OPTION_WRITE,
    TOOL_OPTION_READ,
    TOOL_OPTION_CHANGE,
    TOOL_OPTION_ADDRESS,
    TOOL_OPTION_LOG_IN,
    TOOL_OPTION_ONLY,
    TOOL_OPTION_TIMEOUT,
    TOOL_OPTION_SKIPS_OK,
    TOOL_OPTION_TAP,
    TOOL_OPTION_REQUEST,
    TOOL_OPTION_PRINT_REQUEST,
    TOOL_OPTION_STATE_DIR,
    TOOL_OPTION_DEPS,
    TOOL_OPTION_SCHEMA,
    TOOL_OPTION_PLUGIN_PATH,
    TOOL_OPTION_JSON,
    TOOL_OPTION_HELP,
    TOOL_OPTION_VERSION,
    TOOL_OPTION_COUNT
};

struct tool_request;

struct tool_command {
    const char *name;
    const char *arguments; /* "FILE" */
    const char *summary;   /* one sentence without a full stop */
    const char *details;   /* more sentences for --help, or NULL */
    bool options[TOOL_OPTION_COUNT];
    unsigned argument_count;
    int (*run)(const struct tool_request *request);
};

/* One command line. The strings are those of argv. */
struct tool_request {
    const struct tool_command *command; /* NULL until it is known */
    bool given[TOOL_OPTION_COUNT];
    const char *values[TOOL_OPTION_COUNT]; /* NULL if the option was not given, or has no argument */
    char **arguments;
};

static inline bool tool_has(const struct tool_request *request, enum tool_option_id option)
{
    return request->given[option];
}

/* Reads the command line. Returns -1 to go on. Otherwise everything has been printed, and it returns the exit code. */
int tool_read(struct tool_request *request, int argc, char **argv);

/* Each of these runs one command and returns the exit code. Errors have been printed. */
int tool_new(const struct tool_request *request);
int tool_check(const struct tool_request *request);
int tool_call(const struct tool_request *request);
int tool_dump(const struct tool_request *request);
int tool_doctor(const struct tool_request *request);

/* ---- Output (output.c) ---- */

/* Prints an error with all errors that are chained to it, with --json as one line {"error": {…}}. Frees it. Returns
 * TOOL_PROBLEM. */
int tool_report(const struct tool_request *request, memories_error *error);
int tool_report_no_memory(const struct tool_request *request);
/* Prints that the command line is wrong. Returns TOOL_USAGE. */
int tool_report_usage(const struct tool_request *request, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Prints "Label: value" to standard output; nothing if value is NULL or empty. */
void tool_print_field(const char *label, const char *value);
/* Prints each line of a program's output behind `lead`, to standard output; nothing for NULL. */
void tool_print_lines(const char *lead, const char *lines);
/* Prints a document to standard output: indented on a terminal, otherwise on one line. Returns TOOL_OK. */
int tool_print_json(const struct tool_request *request, json_object *json);

#endif
