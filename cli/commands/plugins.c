/* plugins.c - the commands plugins and version */
#include <stdio.h>
#include <string.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/table.h"
#include "common/base/json.h"
#include "common/product/commit.h"
#include "common/product/wrap.h"

static int print_plugins(const struct program *program, json_object *plugins)
{
    static const char *const headings[] = { "KIND", "NAME", "VERSION", "ABI", "STATUS", "PATH", NULL };
    struct table *table = table_new(headings);
    for (size_t i = 0; i < json_object_array_length(plugins); i++) {
        json_object *plugin = json_object_array_get_idx(plugins, i);
        table_add(table, json_get_string(plugin, "kind"));
        table_add(table, json_get_string(plugin, "name"));
        table_add(table, json_get_string(plugin, "version"));
        table_add(table, json_get_string(plugin, "abi"));
        table_add(table, json_get_string(plugin, "status"));
        table_add(table, json_get_string(plugin, "path"));
    }
    table_may_fold(table);
    return table_print(table, 4) == 0 ? EXIT_OK : report_no_memory(program);
}

/* Prints why plugins were refused. These texts are too long for a column of the table. */
static void print_refusals(json_object *plugins)
{
    for (size_t i = 0; i < json_object_array_length(plugins); i++) {
        json_object *plugin = json_object_array_get_idx(plugins, i), *error = NULL;
        const char *path = json_get_string(plugin, "path");
        if (!json_object_object_get_ex(plugin, "error", &error) || !error)
            continue;
        const char *message = json_get_string(error, "message"), *cause = json_get_string(error, "cause");
        const char *hint = json_get_string(error, "hint");
        if (!message)
            message = json_object_get_string(error);
        putchar('\n');
        struct wrap wrap;
        FILE *out = wrap_begin(&wrap, stdout, WRAP_MESSAGE);
        text_put(out, path ? path : "-");
        fputs(": ", out);
        text_put(out, message);
        if (cause) {
            fputs(": ", out);
            text_put(out, cause);
        }
        fputc('\n', out);
        wrap_end(&wrap);
        if (hint)
            text_put_line(stdout, "  ", hint);
    }
}

int run_plugins(struct program *program)
{
    memories_error *error = NULL;
    memories_context *context = program_open(program);
    if (!context)
        return EXIT_FAILED;
    char *text = memories_plugins(context, &error);
    if (!text)
        return report_error(program, error);
    json_object *plugins = document_read(program, text);
    memories_free(text);
    if (!plugins)
        return EXIT_FAILED;
    int code = EXIT_OK;
    if (program_has(program, OPTION_JSON)) {
        code = print_json_object(program, plugins);
    } else if (json_object_array_length(plugins) == 0) {
        report_advice(program, "No plugins are found; see --plugin-path in memories(1).");
    } else {
        code = print_plugins(program, plugins);
        print_refusals(plugins);
    }
    json_object_put(plugins);
    return code;
}

int run_version(struct program *program)
{
    if (!program_has(program, OPTION_JSON)) {
        printf("memories %s\nlibmemories-core %s\nplugin ABI %u.%u\n", MEMORIES_VERSION, memories_version(),
               MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR);
        if (source_commit)
            printf("commit %s\n", source_commit);
        return EXIT_OK;
    }
    char abi[32];
    snprintf(abi, sizeof abi, "%u.%u", MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR);
    json_object *json = json_object_new_object();
    json_object_object_add(json, "version", json_object_new_string(MEMORIES_VERSION));
    json_object_object_add(json, "library_version", json_object_new_string(memories_version()));
    json_object_object_add(json, "abi", json_object_new_string(abi));
    if (source_commit)
        json_object_object_add(json, "commit", json_object_new_string(source_commit));
    int code = print_json_object(program, json);
    json_object_put(json);
    return code;
}
