/* plugins.c - the commands plugins and version */
#include <stdio.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/table.h"
#include "common/base/json.h"
#include "common/product/commit.h"

/* Prints why plugins were refused. These texts are too long for a column of the table. */
static void print_refusals(json_object *plugins)
{
    json_each(plugins, plugin) {
        json_object *error = json_get(plugin, "error");
        const char *path = json_get_string(plugin, "path");
        if (!error)
            continue;
        const char *message = json_get_string(error, "message"), *cause = json_get_string(error, "cause");
        const char *hint = json_get_string(error, "hint");
        if (!message)
            message = json_object_get_string(error);
        text_format_line(stdout, "\n", "%s: %s%s%s", path ? path : "-", message, cause ? ": " : "", cause ? cause : "");
        if (hint)
            text_put_line(stdout, "  ", hint);
    }
}

static int print_plugins(struct program *program, json_object *plugins)
{
    if (!json_count(plugins)) {
        report_advice(program, "No plugins were found; see --plugin-path in memories(1).");
        return EXIT_OK;
    }
    struct table *table =
        TABLE_NEW({ "KIND", "NAME", "VERSION", "ABI", "STATUS", "PATH" }, .status = "STATUS", .may_fold = true);
    json_each(plugins, plugin)
        TABLE_ADD_MEMBERS(table, plugin, "kind", "name", "version", "abi", "status", "path");
    int code = print_table(program, table);
    print_refusals(plugins);
    return code;
}

int run_plugins(struct program *program)
{
    memories_error *error = NULL;
    char *text = memories_plugins(program->context, &error);
    return print_answer(program, text, error, print_plugins);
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
    const char *abi = SHORT_TEXT(32, "%u.%u", MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR);
    AUTO_JSON json_object *json =
        json_build(JSON_TEXT("version", MEMORIES_VERSION), JSON_TEXT("library_version", memories_version()),
                   JSON_TEXT("abi", abi), JSON_OPTIONAL_TEXT("commit", source_commit));
    return print_json_object(program, json);
}
