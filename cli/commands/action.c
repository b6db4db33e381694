/* action.c - the command action: lists the verbs that a topology adds, or runs one */
#include <ctype.h>
#include <string.h>

#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/table.h"
#include "cli/work.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/utf8.h"

/* ---- The list ---- */

/* "mode=fast|safe (default: safe): how to do it" */
static void print_argument(const char *key, json_object *property, bool is_required)
{
    AUTO_BUFFER struct buffer line = { 0 };
    json_object *choices = json_get_array(property, "enum"), *fallback = json_get(property, "default");
    const char *type = json_get_string(property, "type"), *description = json_get_string(property, "description");
    buffer_printf(&line, "%s=", key);
    for (size_t i = 0; i < json_count(choices); i++)
        buffer_printf(&line, "%s%s", i ? "|" : "", json_at(choices, i) ? json_string_at(choices, i) : "null");
    if (!choices && text_equals(type, "array"))
        buffer_add(&line, "[<value>,...]");
    else if (!choices)
        buffer_printf(&line, "<%s>", type ? type : "value");
    if (is_required && !fallback)
        buffer_add(&line, " (required)");
    if (json_get_bool(property, "writeOnly", false))
        buffer_printf(&line, " (secret: --secret %s=FILE)", key);
    else if (fallback)
        buffer_printf(&line, " (default: %s)", json_object_get_string(fallback));
    if (description)
        buffer_printf(&line, ": %s", description);
    text_put_line(stdout, "  ", buffer_text(&line) ? line.data : key);
}

static int print_actions(struct program *program, json_object *list)
{
    json_object *actions = json_get(list, "actions");
    json_each_member(actions, name, action) {
        const char *summary = json_get_string(action, "summary");
        json_object *schema = json_get(action, "schema");
        text_format_line(
            stdout, "", "%s (%s%s)%s%s", name, json_get_bool(action, "changes", true) ? "changes" : "read-only",
            json_says(list, "pending", name) ? ", pending" : "", summary ? ": " : "", summary ? summary : "");
        json_each_member(json_get(schema, "properties"), key, property) {
            print_argument(key, property, json_has_string(json_get_array(schema, "required"), key));
        }
    }
    if (!json_first_entry(actions))
        report_advice(program, "The topology of %s has no actions.", json_get_string(list, "deployment_id"));
    return EXIT_OK;
}

/* ---- Arguments ---- */

/* No message repeats a value, or what may be one: it may be a secret. */
static int add_argument(struct program *program, json_object *arguments, const char *word, bool is_in_file)
{
    const char *equals = strchr(word, '=');
    if (!equals || equals == word)
        return report_usage(program, "write an action's arguments as KEY=VALUE, or as --secret KEY=FILE");
    AUTO_FREE char *key = strndup(word, (size_t)(equals - word)), *content = NULL;
    if (!key)
        return report_no_memory(program);
    if (json_get(arguments, key))
        return report_usage(program, "%s is given twice", key);
    size_t length = strlen(equals + 1);
    int code = is_in_file ? configuration_read_secret(program, key, equals + 1, &content, &length) : EXIT_OK;
    if (code != EXIT_OK)
        return code;
    if (content && length && content[length - 1] == '\n')
        length -= length > 1 && content[length - 2] == '\r' ? 2 : 1;
    if (content && !length) /* as when the program before a pipe has failed */
        return report_usage(program, "the secret %s is empty", key);
    const char *value = content ? content : equals + 1;
    if (memchr(value, '\0', length) || !utf8_is_valid(value, length))
        return report_usage(program, "the value of %s is not UTF-8 text", key);
    return json_set_new(arguments, key, json_object_new_string_len(value, (int)length)) ? report_no_memory(program)
                                                                                        : EXIT_OK;
}

/* *text: a JSON object, for the caller to free. */
static int read_arguments(struct program *program, char **text)
{
    const struct settings *settings = &program->settings;
    AUTO_JSON json_object *arguments = json_object_new_object();
    int code = arguments ? EXIT_OK : report_no_memory(program);
    for (unsigned i = 2; code == EXIT_OK && i < settings->argument_count; i++)
        code = add_argument(program, arguments, settings->arguments[i], false);
    for (const char *const *secret = program_values(program, OPTION_SECRET_ARGUMENT);
         code == EXIT_OK && secret && *secret; secret++)
        code = add_argument(program, arguments, *secret, true);
    if (code != EXIT_OK)
        return code;
    *text = json_text(arguments);
    return *text ? EXIT_OK : report_no_memory(program);
}

/* ---- The result ---- */

/* {key: heading} for a list of objects; NULL for anything else, and if there are too many keys for a table. */
static json_object *find_columns(json_object *rows)
{
    AUTO_JSON json_object *columns = json_object_new_object();
    json_each(rows, row) {
        if (!json_first_entry(row))
            return NULL;
        json_each_member(row, key, value) {
            AUTO_FREE char *heading = strdup(key);
            for (char *at = heading; at && *at; at++)
                *at = (char)(*at == '_' ? ' ' : toupper((unsigned char)*at));
            if (!heading || json_set_string(columns, key, heading) ||
                json_object_object_length(columns) > TABLE_COLUMNS_MAX)
                return NULL;
        }
    }
    return json_count(rows) ? STEAL(columns) : NULL;
}

static int print_rows(const struct program *program, json_object *rows, json_object *columns)
{
    struct table_layout layout = { 0 };
    const char **next = layout.headings;
    json_each_member(columns, column, heading) {
        *next++ = json_object_get_string(heading);
    }
    struct table *table = table_new(layout);
    json_each_while(rows, row, table) {
        json_each_member(columns, key, title) {
            table_add(table, json_object_get_string(json_get(row, key)));
        }
    }
    return print_table(program, table);
}

/* A line for each member. If only one is a list of objects, it is a table below the others. */
static int print_result(struct program *program, json_object *answer)
{
    json_object *result = json_get_object(answer, "result");
    const char *list = NULL;
    size_t list_count = 0;
    json_each_member(result, name, value) {
        if (json_first_entry(json_at(value, 0)) && !list_count++)
            list = name;
    }
    AUTO_JSON json_object *columns = list_count == 1 ? find_columns(json_get(result, list)) : NULL;
    print_other_fields(result, (const char *const[]){ columns ? list : NULL, NULL });
    if (!json_first_entry(result))
        report_advice(program, "%s is done.", json_get_string(answer, "action"));
    return columns ? print_rows(program, json_get(result, list), columns) : EXIT_OK;
}

/* ---- The command ---- */

int run_action(struct program *program)
{
    char **words = program->settings.arguments;
    memories_error *error = NULL;
    if (program->settings.argument_count == 1) {
        if (program_has(program, OPTION_SECRET_ARGUMENT))
            return report_usage(
                program, "--secret passes an argument to an action, so the command also needs the name of an action");
        char *list = memories_actions(program->context, words[0], &error);
        return print_answer(program, list, error, print_actions);
    }
    if (strchr(words[1], '='))
        return report_usage(program, "the action's name has to come before its arguments");
    AUTO_FREE char *arguments = NULL;
    int code = read_arguments(program, &arguments);
    if (code != EXIT_OK)
        return code;
    work_begin(program);
    char *answer = memories_action(program->context, words[0], words[1], arguments, MEMORIES_ACTION_FROM_TEXT, &error);
    progress_end(&program->progress, answer != NULL, error);
    return print_answer(program, answer, error, print_result);
}
