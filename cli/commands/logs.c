/* logs.c - the command logs: the lines of the nodes' logs, in the order of their times or log by log */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "cli/command.h"
#include "cli/infrastructure.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/when.h"
#include "cli/work.h"
#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/base/utf8.h"
#include "common/product/log_header.h"

/* The last line of a node, which is not finished: the text comes in pieces that may end anywhere. */
struct source {
    char *node;
    char *log; /* with --json or --service: the log that the text belongs to, according to the last header */
    struct buffer held;
};

struct printer {
    const struct program *program;
    const char *node, *service; /* the only ones to print; or NULL */
    bool json, follow, terminal;
    bool failed;    /* nobody reads the output any more */
    bool is_array;  /* the JSON is one array, and not an object a line */
    unsigned width; /* the length of the longest origin so far */
    bool first;     /* nothing was printed yet */
    /* For a person who has not chosen a form: */
    bool has_clock;       /* each line begins with its local time, if that is known */
    bool omits_node;      /* the deployment has only one */
    json_object *skipped; /* {name: true} of the infrastructure's logs that were left out; NULL: all are printed */
    bool has_printed;
    /* Log by log: */
    bool has_met_service;
    struct source *sources;
    size_t source_count, last; /* last: the node of the last piece, because the next one is often from the same node */
};

/* ---- A line ---- */

struct line {
    const char *time, *node, *log; /* the first and the last may be NULL */
    const char *origin;            /* what stands before the text, or NULL */
    size_t hue;                    /* any number, which chooses the origin's colour */
    const char *text;
    size_t length;
};

static void print_object(struct printer *printer, const struct line *line)
{
    AUTO_JSON json_object *json = json_object_new_object();
    json_fill(json, JSON_OPTIONAL_TEXT("time", line->time), JSON_TEXT("node", line->node),
              JSON_OPTIONAL_TEXT("log", line->log));
    json_set(json, "line", json_object_new_string_len(line->text, (int)line->length));
    if (printer->is_array)
        fputs(printer->first ? "[\n  " : ",\n  ", stdout);
    document_put(stdout, json, JSON_C_TO_STRING_PLAIN, printer->is_array ? "" : "\n");
    printer->first = false;
}

/* "12:34:56", and for another day than today "Feb 25 12:34:56". */
static void print_clock(const char *rfc3339)
{
    time_t then = when_seconds(rfc3339), now = time(NULL);
    struct tm local, today;
    char text[32];
    if (then < 0 || !localtime_r(&then, &local) || !localtime_r(&now, &today))
        return;
    bool is_today = local.tm_year == today.tm_year && local.tm_yday == today.tm_yday;
    if (strftime(text, sizeof text, is_today ? "%T" : "%b %e %T", &local))
        printf("%s%s%s ", screen_colour(stdout, COLOUR_DIM), text, screen_colour(stdout, COLOUR_NONE));
}

static void print_line(struct printer *printer, const struct line *line)
{
    static const enum colour colours[] = { COLOUR_CYAN, COLOUR_YELLOW, COLOUR_GREEN, COLOUR_MAGENTA, COLOUR_BLUE };
    if (printer->json) {
        print_object(printer, line);
        return;
    }
    printer->has_printed = true;
    if (printer->has_clock && line->time)
        print_clock(line->time);
    if (line->origin) {
        unsigned width = text_columns(line->origin);
        printer->width = MAX(printer->width, width);
        text_put_after(stdout, screen_colour(stdout, colours[line->hue % ARRAY_COUNT(colours)]), line->origin);
        text_pad(stdout, printer->width - width);
        printf(" |%s ", screen_colour(stdout, COLOUR_NONE));
    }
    if (program_has(printer->program, OPTION_TIMESTAMPS))
        printf("%s ", line->time);
    if (printer->terminal)
        text_put_output(stdout, line->text, line->length);
    else
        fwrite(line->text, 1, line->length, stdout);
    putchar('\n');
}

/* What a callback returns: non-zero when nobody reads the output any more. */
static int must_stop(struct printer *printer)
{
    if (printer->follow)
        fflush(stdout);
    printer->failed |= ferror(stdout) != 0;
    return printer->failed;
}

/* Whether the end was asked for here, and is not an error. */
static bool is_wanted_end(const struct printer *printer)
{
    return printer->failed || (printer->follow && interrupt_signal());
}

/* Notes a log that is left out, and returns whether this is one. */
static bool skips(struct printer *printer, const char *log)
{
    if (!printer->skipped || !log || !is_infrastructure(log))
        return false;
    json_set_bool(printer->skipped, log, true);
    return true;
}

/* Prints a line after its origin: "node1/etcd", without the parts that are the same for all lines. */
static void print_with_origin(struct printer *printer, struct line line)
{
    if (skips(printer, line.log))
        return;

    bool has_node = !printer->node && !printer->omits_node;
    bool has_log = line.log && !text_equals(printer->service, line.log);
    const char *origin =
        SHORT_TEXT(512, "%s%s%s", has_node ? line.node : "", has_node && has_log ? "/" : "", has_log ? line.log : "");
    unsigned sum = 0;
    for (const char *at = origin; *at; at++)
        sum = sum * 31 + (unsigned char)*at;
    line.origin = has_node || has_log ? origin : NULL;
    line.hue = sum;
    print_line(printer, &line);
}

/* ---- In the order of their times ---- */

static int on_line(const struct memories_log_line *given, void *user_data)
{
    struct printer *printer = user_data;
    interrupt_repeat();
    print_with_origin(printer, (struct line){ .time = given->timestamp,
                                              .node = given->node,
                                              .log = text_or_null(given->log),
                                              .text = given->text,
                                              .length = given->length });
    return must_stop(printer);
}

static int print_by_time(struct printer *printer, memories_error **error)
{
    const struct program *program = printer->program;
    const struct settings *settings = &program->settings;
    bool is_bounded = settings->start_time || settings->end_time;
    struct memories_log_options options = MEMORIES_LOG_OPTIONS_INIT;
    options.flags = program_own_flags(program);
    options.node = printer->node;
    options.service = printer->service;
    options.since = settings->start_time;
    options.until = settings->end_time;
    /* with --since or --until all lines are wanted, unless --lines says how many */
    options.lines = is_bounded && !program_has(program, OPTION_LINES) ? 0 : settings->lines;
    if (printer->follow)
        interrupt_catch(program->context, NULL, NULL);
    return memories_log_lines(program->context, settings->arguments[0], &options, on_line, printer, error);
}

/* ---- Log by log ---- */

/* Longer lines are printed in parts, so that a node can't fill the memory of this process. */
enum { LINE_MAX_BYTES = 64 * 1024 };

static struct source *source_of(struct printer *printer, const char *node)
{
    if (printer->last < printer->source_count && strcmp(printer->sources[printer->last].node, node) == 0)
        return &printer->sources[printer->last];
    for (printer->last = 0; printer->last < printer->source_count; printer->last++)
        if (strcmp(printer->sources[printer->last].node, node) == 0)
            return &printer->sources[printer->last];
    struct source source = { .node = strdup(node) };
    if (!source.node || !ARRAY_APPEND(printer->sources, printer->source_count, source)) {
        free(source.node);
        return NULL;
    }
    if (!printer->omits_node)
        printer->width = MAX(printer->width, text_columns(node));
    return &printer->sources[printer->last];
}

/* Prints so many of the bytes that are held, as a line. */
static void release(struct printer *printer, struct source *source, size_t count)
{
    struct buffer *held = &source->held;
    struct line line = { .node = source->node,
                         .log = source->log,
                         .origin = printer->node ? NULL : source->node,
                         .hue = (size_t)(source - printer->sources),
                         .text = held->data ? held->data : "",
                         .length = count };
    if (printer->has_clock)
        print_with_origin(printer, line);
    else
        print_line(printer, &line);
    buffer_drop(held, count);
}

static int on_log(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct printer *printer = user_data;
    interrupt_repeat();
    struct source *source = source_of(printer, node ? node : "");
    if (!source)
        return printer->failed = true;
    char *header = printer->json || printer->service || printer->has_clock ? log_header_name(bytes, count) : NULL;
    if (header) {
        free(source->log);
        source->log = header;
        return 0;
    }
    if (printer->service && !text_equals(source->log, printer->service))
        return 0;
    printer->has_met_service = true;
    for (struct buffer *held = &source->held; count;) {
        const char *end = memchr(bytes, '\n', count);
        size_t part = end ? (size_t)(end - bytes) : count;
        buffer_add_bytes(held, bytes, part);
        if (held->failed)
            return printer->failed = true;
        if (end || held->length >= LINE_MAX_BYTES)
            release(printer, source, end ? held->length : utf8_uncut_bytes(held->data, held->length));
        part += end != NULL;
        bytes += part;
        count -= part;
    }
    return must_stop(printer);
}

/* complete: whether the JSON document gets its end, also if there were no lines. */
static void finish_sources(struct printer *printer, bool complete)
{
    array_each(printer->sources, printer->source_count, source) {
        if (source->held.length)
            release(printer, source, source->held.length);
        free(source->node);
        free(source->log);
        buffer_clear(&source->held);
    }
    free(STEAL(printer->sources));
    printer->source_count = 0;
    if (printer->is_array && (complete || !printer->first))
        puts(printer->first ? "[]" : "\n]");
}

/* Reads the names of all nodes before the first line, so that the lines are aligned from the beginning. If this fails,
 * the column grows when a longer name appears. */
static void learn_nodes(struct printer *printer, memories_context *context, const char *id)
{
    AUTO_JSON json_object *deployment = document_of_deployment(context, id);
    json_each(json_get_array(deployment, "resources"), resource)
        if (json_get_string(resource, "node"))
            source_of(printer, json_get_string(resource, "node"));
}

static int print_by_log(struct printer *printer, memories_error **error)
{
    const struct program *program = printer->program;
    const char *id = program->settings.arguments[0];
    if (!printer->node && !printer->json && !printer->has_clock)
        learn_nodes(printer, program->context, id);
    if (printer->follow)
        interrupt_catch(program->context, NULL, NULL);
    int failed = memories_logs(program->context, id, printer->node, program->settings.lines, printer->follow, on_log,
                               printer, error);
    finish_sources(printer, !failed || is_wanted_end(printer));
    return failed;
}

/* ---- The command ---- */

static bool needs_times(const struct program *program)
{
    return program_has(program, OPTION_SINCE) || program_has(program, OPTION_UNTIL) ||
           program_has(program, OPTION_TIMESTAMPS) || program_has(program, OPTION_CONSOLE);
}

static bool wants_times(const struct printer *printer)
{
    const struct program *program = printer->program;
    return needs_times(program) || printer->service || printer->has_clock || program_has(program, OPTION_JSON_LINES);
}

/* Returns the exit code. */
static int print_logs(struct printer *printer)
{
    const struct program *program = printer->program;
    memories_error *error = NULL;
    int failed = wants_times(printer) ? print_by_time(printer, &error) : 0;
    /* not all logs have times */
    bool is_by_log = !wants_times(printer) || (failed == MEMORIES_UNSUPPORTED && !needs_times(program));
    if (is_by_log) {
        memories_error_free(STEAL(error));
        failed = print_by_log(printer, &error);
    }
    if (failed && !is_wanted_end(printer))
        return report_error(program, error);
    memories_error_free(error);
    if (is_by_log && printer->service && !printer->has_met_service && !printer->follow)
        return report_problem(program, EXIT_FAILED, "omit --service to see all logs",
                              "%s has no logs of a service \"%s\"", program->settings.arguments[0], printer->service);
    return EXIT_OK;
}

/* The infrastructure's logs would push the application's lines off the screen, so they are only named. If the
 * application has written nothing, they may tell why. */
static int print_application_first(struct printer *printer)
{
    AUTO_JSON json_object *skipped = json_object_new_object();
    printer->skipped = skipped;
    int code = print_logs(printer);
    printer->skipped = NULL;

    AUTO_JSON json_object *names = json_keys(skipped);
    if (code != EXIT_OK || !json_count(names))
        return code;
    if (!printer->has_printed)
        return print_logs(printer);

    json_sort_strings(names);
    AUTO_FREE char *list = json_join(names, NULL, ", ", SIZE_MAX);
    report_advice(printer->program, "\nOther logs: %s\nTo show a log, run: memories logs %s --service NAME",
                  list ? list : "-", printer->program->settings.arguments[0]);
    return EXIT_OK;
}

static int follow_application(struct printer *printer)
{
    AUTO_JSON json_object *skipped = json_object_new_object();
    printer->skipped = skipped;
    report_advice(printer->program, "Following the application's logs. For another log, add --service NAME.");
    return print_logs(printer);
}

/* Reads from the record whether there is only one node, and how long the origins of its lines are. */
static void learn_layout(struct printer *printer)
{
    const struct program *program = printer->program;
    AUTO_JSON json_object *file =
        document_of_config(memories_export(program->context, program->settings.arguments[0], NULL));
    printer->omits_node = json_says(file, "topology", "standalone");
    if (!printer->omits_node || printer->service)
        return;

    json_each_member(json_get(json_get(json_get(file, "config"), "workload"), "services"), name, service)
        printer->width = MAX(printer->width, text_columns(name));
}

int run_logs(struct program *program)
{
    struct printer printer = { .program = program,
                               .node = program_value(program, OPTION_NODE),
                               .service = program_value(program, OPTION_LOG_SERVICE),
                               .json = program_has(program, OPTION_JSON) || program_has(program, OPTION_JSON_LINES),
                               .follow = program_has(program, OPTION_LOG_FOLLOW),
                               .terminal = isatty(STDOUT_FILENO),
                               .first = true };
    bool has_chosen_form =
        printer.json || program_has(program, OPTION_TIMESTAMPS) || program_has(program, OPTION_CONSOLE);
    printer.has_clock = printer.terminal && !has_chosen_form;
    printer.is_array = printer.json && !printer.follow && !wants_times(&printer);
    if (printer.has_clock)
        learn_layout(&printer);
    if (printer.has_clock && !printer.service && !printer.follow)
        return print_application_first(&printer);
    if (printer.has_clock && !printer.service && printer.omits_node)
        return follow_application(&printer);
    return print_logs(&printer);
}
