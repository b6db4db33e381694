/* logs.c - the command logs: the logs of the nodes, each line with its node's name */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/command.h"
#include "cli/commands/log_lines.h"
#include "cli/interrupt.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "common/base/array.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/base/utf8.h"
#include "common/product/log_header.h"

/* The last line of a node, which is not finished: the text comes in pieces that may end anywhere. */
struct source {
    char *node;
    char *log; /* with --json or --service: the log that the text belongs to, according to the last header */
    char *bytes;
    size_t count, capacity;
    enum colour colour;
};

struct printer {
    bool prefixed, json, follow, failed, terminal;
    bool is_array;       /* the JSON is one array, and not an object a line */
    unsigned width;      /* the length of the longest node name so far */
    bool first;          /* nothing was printed yet */
    const char *service; /* the only log to print; or NULL */
    bool has_met_service;
    struct source *sources;
    size_t source_count, last; /* last: the node of the last piece, because the next one is often from the same node */
};

/* Longer lines are printed in parts, so that a node can't fill the memory of this process. */
enum { LINE_MAX_BYTES = 64 * 1024 };

static struct source *source_of(struct printer *printer, const char *node)
{
    static const enum colour colours[] = { COLOUR_CYAN, COLOUR_YELLOW, COLOUR_GREEN, COLOUR_MAGENTA, COLOUR_BLUE };
    if (printer->last < printer->source_count && strcmp(printer->sources[printer->last].node, node) == 0)
        return &printer->sources[printer->last];
    for (size_t i = 0; i < printer->source_count; i++) {
        if (strcmp(printer->sources[i].node, node) != 0)
            continue;
        printer->last = i;
        return &printer->sources[i];
    }
    struct source *more = reallocarray(printer->sources, printer->source_count + 1, sizeof *more);
    if (!more)
        return NULL;
    printer->sources = more;
    struct source *source = &more[printer->source_count];
    *source = (struct source){ .node = strdup(node), .colour = colours[printer->source_count % ARRAY_COUNT(colours)] };
    if (!source->node)
        return NULL;
    printer->last = printer->source_count++;
    unsigned width = text_columns(node);
    printer->width = width > printer->width ? width : printer->width;
    return source;
}

static void print_json_line(struct printer *printer, const struct source *source, const char *bytes, size_t count)
{
    json_object *json = json_object_new_object();
    json_object_object_add(json, "node", json_object_new_string(source->node));
    if (source->log)
        json_object_object_add(json, "log", json_object_new_string(source->log));
    json_object_object_add(json, "line", json_object_new_string_len(bytes, (int)count));
    if (printer->is_array)
        fputs(printer->first ? "[\n  " : ",\n  ", stdout);
    document_put(stdout, json, JSON_C_TO_STRING_PLAIN, printer->is_array ? "" : "\n");
    json_object_put(json);
    printer->first = false;
}

static void print_line(struct printer *printer, const struct source *source, const char *bytes, size_t count)
{
    if (printer->json) {
        print_json_line(printer, source, bytes, count);
        return;
    }
    if (printer->prefixed) {
        fputs(screen_colour(stdout, source->colour), stdout);
        text_put(stdout, source->node);
        text_pad(stdout, printer->width - text_columns(source->node));
        printf(" |%s ", screen_colour(stdout, COLOUR_NONE));
    }
    if (printer->terminal)
        text_put_output(stdout, bytes, count);
    else
        fwrite(bytes, 1, count, stdout);
    putchar('\n');
}

static bool hold(struct source *source, const char *bytes, size_t count)
{
    if (!ARRAY_RESERVE(source->bytes, source->capacity, source->count + count + 1))
        return false;
    memcpy(source->bytes + source->count, bytes, count);
    source->count += count;
    return true;
}

/* Prints so many of the bytes that are held, as a line. */
static void release(struct printer *printer, struct source *source, size_t count)
{
    print_line(printer, source, source->bytes ? source->bytes : "", count);
    source->count -= count;
    if (source->count)
        memmove(source->bytes, source->bytes + count, source->count);
}

static int on_log(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct printer *printer = user_data;
    interrupt_repeat();
    struct source *source = source_of(printer, node ? node : "");
    char *header = source && (printer->json || printer->service) ? log_header_name(bytes, count) : NULL;
    if (header) {
        free(source->log);
        source->log = header;
        return 0;
    }
    if (source && printer->service && !text_equals(source->log, printer->service))
        return 0;
    printer->has_met_service = true;
    while (source && count) {
        const char *end = memchr(bytes, '\n', count);
        size_t part = end ? (size_t)(end - bytes) : count;
        if (!hold(source, bytes, part)) {
            source = NULL;
            break;
        }
        if (end || source->count >= LINE_MAX_BYTES)
            release(printer, source, end ? source->count : utf8_uncut_bytes(source->bytes, source->count));
        part += end != NULL;
        bytes += part;
        count -= part;
    }
    if (printer->follow)
        fflush(stdout);
    printer->failed = !source || ferror(stdout);
    return printer->failed; /* non-zero when nobody reads the output any more */
}

/* complete: whether the JSON document gets its end, also if there were no lines. */
static void printer_finish(struct printer *printer, bool complete)
{
    for (size_t i = 0; i < printer->source_count; i++) {
        if (printer->sources[i].count)
            release(printer, &printer->sources[i], printer->sources[i].count);
        free(printer->sources[i].node);
        free(printer->sources[i].bytes);
        free(printer->sources[i].log);
    }
    free(printer->sources);
    if (!printer->is_array)
        return;
    if (!printer->first)
        puts("\n]");
    else if (complete)
        puts("[]");
}

/* Reads the names of all nodes before the first line, so that the lines are aligned from the beginning. If this fails,
 * the column grows when a longer name appears. */
static void learn_nodes(struct printer *printer, memories_context *context, const char *id)
{
    memories_deployment *deployment = memories_show(context, id, NULL);
    json_object *json = deployment ? json_tokener_parse(memories_deployment_json(deployment)) : NULL;
    json_object *resources = json_get_array(json, "resources");
    for (size_t i = 0; resources && i < json_object_array_length(resources); i++) {
        const char *node = json_get_string(json_object_array_get_idx(resources, i), "node");
        if (node)
            source_of(printer, node);
    }
    json_object_put(json);
    memories_deployment_free(deployment);
}

int run_logs(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_context *context = program_open(program);
    if (!context)
        return EXIT_FAILED;
    int code = log_lines_wanted(program) ? log_lines_print(program, context) : LOG_LINES_UNTIMED;
    if (code != LOG_LINES_UNTIMED)
        return code;
    struct printer printer = { .prefixed = settings->node == NULL,
                               .json = program_has(program, OPTION_JSON) || program_has(program, OPTION_JSON_LINES),
                               .follow = program_has(program, OPTION_FOLLOW),
                               .terminal = isatty(STDOUT_FILENO),
                               .first = true,
                               .service = settings->service };
    printer.is_array = printer.json && !printer.follow && !log_lines_wanted(program);
    if (printer.prefixed && !printer.json)
        learn_nodes(&printer, context, settings->arguments[0]);
    if (printer.follow)
        interrupt_catch(context, NULL, NULL);
    memories_error *error = NULL;
    int failed = memories_logs(context, settings->arguments[0], settings->node, settings->lines, printer.follow, on_log,
                               &printer, &error);
    bool wanted = printer.failed ||
                  (printer.follow && interrupt_signal()); /* whether the end was asked for here, and is not an error */
    printer_finish(&printer, !failed || wanted);
    if (failed && !wanted)
        return report_error(program, error);
    memories_error_free(error);
    if (printer.service && !printer.has_met_service && !printer.follow)
        return report_problem(program, EXIT_FAILED, "leave out --service to see all logs",
                              "%s has no logs of a service \"%s\"", settings->arguments[0], printer.service);
    return EXIT_OK;
}
