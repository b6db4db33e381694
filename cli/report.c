/* report.c - prints errors and results, for people or as JSON, see report.h */
#include "cli/report.h"

#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "cli/terminal/screen.h"
#include "cli/terminal/when.h"
#include "cli/work.h"
#include "common/base/json.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"

enum { JSON_FORM = JSON_C_TO_STRING_NOSLASHESCAPE, DEPTH_MAX = 128 };

/* ---- Errors ---- */

static int exit_code_of(const struct program *program, const memories_error *error)
{
    switch (memories_error_code(error)) {
    case MEMORIES_INVALID:
        return program->command && program->command->reads_config ? EXIT_INVALID_CONFIG : EXIT_USAGE;
    case MEMORIES_NOT_FOUND:
        return EXIT_NOT_FOUND;
    case MEMORIES_BUSY:
        return EXIT_BUSY;
    case MEMORIES_CANCELLED:
        if (memories_error_deployment_id(error) || !interrupt_signal())
            return EXIT_RESUMABLE;
        return 128 + interrupt_signal();
    default:
        return EXIT_FAILED;
    }
}

/* What the line of an error begins with. */
#define ERROR_LEAD \
    SHORT_TEXT(64, "%smemories:%s ", screen_colour(stderr, COLOUR_RED), screen_colour(stderr, COLOUR_NONE))

static void print_margin(FILE *stream)
{
    fputs("  ", stream);
    if (screen_is_terminal(stream))
        fprintf(stream, "%s%s%s ", screen_colour(stream, COLOUR_DIM), screen_unicode() ? "│" : "|",
                screen_colour(stream, COLOUR_NONE));
}

void print_lines(FILE *stream, const char *lines)
{
    while (lines && *lines) {
        size_t length = strcspn(lines, "\n");
        AUTO_FREE char *line = strndup(lines, length);
        if (!line)
            return;
        text_strip_colours(line);
        print_margin(stream);
        text_put(stream, line);
        fputc('\n', stream);
        lines += length + (lines[length] == '\n');
    }
}

/* A hint that begins with "- " is a list, with a line for each item. */
static void print_hints(const char *hint)
{
    for (const char *end; !strncmp(hint, "- ", 2) && (end = strstr(hint, "\n- ")); hint = end + 1) {
        AUTO_FREE char *item = strndup(hint, (size_t)(end - hint));
        if (!item)
            break;
        text_put_line(stderr, "  ", item);
    }
    text_put_line(stderr, "  ", hint);
}

static void print_one(const memories_error *error)
{
    const char *where = memories_error_where(error), *cause = memories_error_cause(error);
    const char *request = memories_error_request_id(error), *hint = memories_error_hint(error);
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stderr, WRAP_MESSAGE);
    fputs(ERROR_LEAD, out);
    if (where) {
        text_put_after(out, screen_colour(stderr, COLOUR_BOLD), where);
        fprintf(out, ":%s ", screen_colour(stderr, COLOUR_NONE));
    }
    text_put(out, memories_error_message(error));
    text_put_after(out, ": ", cause);
    if (memories_error_http_status(error))
        fprintf(out, " (HTTP %d)", memories_error_http_status(error));
    if (request) {
        text_put_after(out, " (request id ", request);
        fputc(')', out);
    }
    fputc('\n', out);
    wrap_end(&wrap);
    print_lines(stderr, memories_error_output(error));
    if (hint)
        print_hints(hint);
}

/* Whether the text has the id as a word of a command, and not only within a path. */
static bool has_word(const char *text, const char *id)
{
    for (const char *at = strstr(text, id); at; at = strstr(at + 1, id))
        if (at > text && at[-1] == ' ')
            return true;
    return false;
}

/* Says what can be done with the deployment that a failed command has left. A hint that names the deployment says so
 * already. */
static void print_next_steps(const memories_error *error)
{
    const char *id = memories_error_deployment_id(error);
    if (!id)
        return;
    for (const memories_error *one = error; one; one = memories_error_next(one))
        if (memories_error_hint(one) && has_word(memories_error_hint(one), id))
            return;
    wrap_printf(stderr, "  memories resume %s    continues the operation\n", id);
    wrap_printf(stderr, "  memories delete %s    deletes the deployment with all its data\n", id);
}

static void print_error_json(json_object *error)
{
    AUTO_JSON json_object *line = json_object_new_object();
    json_object_object_add(line, "error", error);
    document_put(stderr, line, JSON_FORM, "\n");
}

int report_error(const struct program *program, memories_error *error)
{
    int code = exit_code_of(program, error);
    if (program_has(program, OPTION_JSON)) {
        json_object *json = document_take(memories_error_json(error));
        if (json)
            print_error_json(json);
    } else {
        flockfile(stderr);
        for (const memories_error *one = error; one; one = memories_error_next(one))
            print_one(one);
        print_next_steps(error);
        funlockfile(stderr);
    }
    memories_error_free(error);
    return code;
}

static PRINTF_LIKE(4, 0) int report_formatted(const struct program *program, int exit_code, const char *hint,
                                              const char *format, va_list arguments)
{
    AUTO_FREE char *message = text_vformat(format, arguments);
    const char *text = message ? message : "out of memory";
    if (program_has(program, OPTION_JSON) || program->settings.json_seen) {
        print_error_json(json_build(JSON_TEXT("code", exit_code == EXIT_USAGE ? "usage" : "failed"),
                                    JSON_TEXT("message", text), JSON_OPTIONAL_TEXT("hint", hint)));
    } else {
        text_put_line(stderr, ERROR_LEAD, text);
        if (hint)
            text_put_line(stderr, "  ", hint);
    }
    return exit_code;
}

int report_problem(const struct program *program, int exit_code, const char *hint, const char *format, ...)
{
    return VARIADIC_RESULT(format, report_formatted, program, exit_code, hint);
}

int report_usage(const struct program *program, const char *format, ...)
{
    const char *hint = program->command ? SHORT_TEXT(80, "for usage, run: memories %s --help", program->command->name)
                                        : "for a list of commands, run: memories --help";
    return VARIADIC_RESULT(format, report_formatted, program, EXIT_USAGE, hint);
}

int report_no_memory(const struct program *program)
{
    return report_problem(program, EXIT_FAILED, NULL, "out of memory");
}

void report_warning(const struct program *program, const char *operation, const char *prefix, const char *text)
{
    AUTO_JSON json_object *event =
        json_tokener_parse("{\"event\": \"warning\", \"done\": 0, \"total\": 0, \"progress\": 0, \"elapsed_ms\": 0}");
    if (!program_has(program, OPTION_JSON) && !program_has(program, OPTION_EVENTS))
        text_put_line(stderr, prefix, text);
    else if (!json_set_string(event, "operation", operation) && !json_set_string(event, "text", text))
        document_put(stderr, event, JSON_C_TO_STRING_NOSLASHESCAPE, "\n");
}

void report_advice(const struct program *program, const char *format, ...)
{
    if (program_has(program, OPTION_QUIET) || program_has(program, OPTION_JSON))
        return;
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    wrap_printf(stderr, "%s\n", text ? text : "out of memory");
}

/* ---- Results ---- */

bool print_is_for_person(void)
{
    return isatty(STDOUT_FILENO);
}

void print_field(const char *label, const char *value)
{
    if (value)
        text_format_line(stdout, "", "%s: %s", label, value);
}

/* Prints "Primary Node" for primary_node. */
static void print_label(FILE *out, const char *name)
{
    AUTO_FREE char *label = strdup(name);
    for (char *at = label; at && *at; at++) {
        bool begins = at == label || at[-1] == ' ';
        if (*at == '_')
            *at = ' ';
        else if (begins && *at >= 'a' && *at <= 'z')
            *at = (char)(*at - 'a' + 'A');
    }
    text_put(out, label ? label : name);
}

/* Prints a string as it is, and everything else as JSON. */
static void print_value(FILE *out, json_object *value)
{
    text_put(out, json_object_is_type(value, json_type_string)
                      ? json_object_get_string(value)
                      : json_object_to_json_string_ext(value, JSON_C_TO_STRING_NOSLASHESCAPE));
}

void print_unchecked_addresses(json_object *json)
{
    json_each(json_get_array(json, "address_checks"), check)
        if (!json_says(check, "result", "failed"))
            print_field("Address Check", json_get_string(check, "message"));
}

void print_dns_records(json_object *json)
{
    json_each(json_get_array(json, "dns_records"), record)
        text_format_line(stdout, "DNS Record: ", "%s %s %s", json_get_string(record, "name"),
                         json_get_string(record, "type"), json_get_string(record, "value"));
}

void print_check(json_object *check, const char *tail)
{
    const char *status = json_get_string(check, "status"), *name = json_get_string(check, "name");
    const char *text = json_get_string(check, "text");
    char lead[64] = "";
    if (!text_equals(status, "ok"))
        snprintf(lead, sizeof lead, "%s%s:%s ", screen_colour(stdout, COLOUR_YELLOW), status ? status : "unknown",
                 screen_colour(stdout, COLOUR_NONE));
    text_format_line(stdout, lead, "%s: %s%s", name ? name : "-", text ? text : "-", tail);
}

void table_add_members(struct table *table, json_object *object, const char *const *keys)
{
    for (; *keys; keys++)
        table_add(table, json_get_string(object, *keys));
}

int print_table(const struct program *program, struct table *table)
{
    return table_print(table) ? report_no_memory(program) : EXIT_OK;
}

void print_other_fields(json_object *json, const char *const *known)
{
    print_other_fields_at(json, known, 0);
}

void print_other_fields_at(json_object *json, const char *const *known, unsigned margin)
{
    json_each_member(json, name, value) {
        bool is_list = json_object_is_type(value, json_type_array);
        size_t count = is_list ? json_object_array_length(value) : 1;
        if (!value || !count || text_is_listed(name, known))
            continue;
        struct wrap wrap;
        FILE *out = wrap_begin(&wrap, stdout, MAX(margin, WRAP_MESSAGE));
        unsigned used = text_columns(name) + 1;
        print_label(out, name);
        fputc(':', out);
        text_pad(out, used < margin ? margin - used : 1);
        for (size_t i = 0; i < count; i++) {
            fputs(i ? ", " : "", out);
            print_value(out, is_list ? json_object_array_get_idx(value, i) : value);
        }
        fputc('\n', out);
        wrap_end(&wrap);
    }
}

static void print_moment(FILE *stream, const char *lead, const char *time)
{
    if (time)
        text_put_line(stream, lead, moment_local(time).text);
}

void print_restored(FILE *stream, json_object *json)
{
    json_object *restored = json_get_object(json, "restored");
    print_moment(stream, "Database Restored To: ", json_get_string(restored, "database_at"));
    print_moment(stream, "Last Restored Commit: ", json_get_string(restored, "last_commit_at"));
    print_moment(stream, "Files Restored To: ", json_get_string(restored, "files_at"));
    json_each_string(json_get_array(restored, "missing"), sentence)
        text_put_line(stream, "Not Restored: ", sentence);
}

static int print_json_form(const struct program *program, json_object *json, int form)
{
    return document_put(stdout, json, form, "\n") ? EXIT_OK : report_no_memory(program);
}

int print_json_indented(const struct program *program, json_object *json)
{
    return print_json_form(program, json, JSON_FORM | JSON_C_TO_STRING_PRETTY | JSON_C_TO_STRING_SPACED);
}

int print_json_object(const struct program *program, json_object *json)
{
    return print_is_for_person() ? print_json_indented(program, json) : print_json_form(program, json, JSON_FORM);
}

int print_document(struct program *program, const char *text, document_printer *print)
{
    AUTO_JSON json_object *document = document_read(program, text);
    if (!document)
        return EXIT_FAILED;
    return print && !program_has(program, OPTION_JSON) ? print(program, document)
                                                       : print_json_object(program, document);
}

int print_answer(struct program *program, char *text, memories_error *error, document_printer *print)
{
    int code = text ? print_document(program, text, print) : report_error(program, error);
    memories_free(text);
    return code;
}

static volatile sig_atomic_t pipe_broken;

static void on_broken_pipe(int number)
{
    pipe_broken = 1;
}

void print_setup(void)
{
    /* There is a handler because programs that plugins start would inherit SIG_IGN. */
    struct sigaction action = { .sa_handler = on_broken_pipe, .sa_flags = SA_RESTART };
    sigemptyset(&action.sa_mask);
    sigaction(SIGPIPE, &action, NULL);
}

int print_finish(const struct program *program, int exit_code)
{
    errno = 0;
    if (fflush(stdout) == 0 && !ferror(stdout))
        return exit_code;
    if (pipe_broken) { /* the reader wants no more, so this program ends like other filters do */
        signal(SIGPIPE, SIG_DFL);
        raise(SIGPIPE);
    }
    report_problem(program, EXIT_FAILED, NULL, "standard output: cannot write: %s",
                   errno ? strerror(errno) : "an earlier write to this stream failed");
    return exit_code == EXIT_OK || exit_code == EXIT_CHANGES ? EXIT_FAILED : exit_code;
}

/* ---- Documents ---- */

bool document_put(FILE *stream, json_object *json, int form, const char *end)
{
    AUTO_FREE char *text = json_write(json, form);
    if (!text)
        return false;
    fprintf(stream, "%s%s", text, end);
    return true;
}

json_object *document_read(const struct program *program, const char *text)
{
    json_tokener *tokener = json_tokener_new_ex(DEPTH_MAX);
    json_object *json = tokener && text ? json_tokener_parse_ex(tokener, text, -1) : NULL;
    if (tokener)
        json_tokener_free(tokener);
    if (!json)
        report_problem(program, EXIT_FAILED, NULL, "cannot parse the result of the memories library");
    return json;
}

int answer_read(const struct program *program, char *text, memories_error *error, json_object **answer)
{
    *answer = NULL;
    if (!text)
        return report_error(program, error);

    *answer = document_read(program, text);
    memories_free(text);
    return *answer ? EXIT_OK : EXIT_FAILED;
}

json_object *document_take(char *text)
{
    json_object *document = text ? json_tokener_parse(text) : NULL;
    memories_free(text);
    return document;
}

json_object *document_of_config(memories_config *config)
{
    json_object *document = config ? document_take(memories_config_json(config)) : NULL;
    memories_config_free(config);
    return document;
}

json_object *document_of_deployment(memories_context *context, const char *id)
{
    memories_deployment *deployment = memories_show(context, id, NULL);
    json_object *document = deployment ? json_tokener_parse(memories_deployment_json(deployment)) : NULL;
    memories_deployment_free(deployment);
    return document;
}
