/* defragment.c - the command defragment: gives free room in the nodes' databases back */
#include <stdio.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "cli/work.h"
#include "common/base/json.h"

static void add_size(struct table *table, json_object *member, const char *key)
{
    char text[32];
    snprintf(text, sizeof text, "%.1f MiB", json_object_get_double(json_object_object_get(member, key)) / (1 << 20));
    table_add(table, text);
}

static int print_members(struct program *program, json_object *members)
{
    struct table *table = table_new((const char *const[]){ "NODE", "BEFORE", "AFTER", NULL });
    for (size_t i = 0; table && members && i < json_object_array_length(members); i++) {
        json_object *member = json_object_array_get_idx(members, i);
        table_add(table, json_get_string(member, "name"));
        add_size(table, member, "before_bytes");
        add_size(table, member, "after_bytes");
    }
    return table && !table_print(table, -1) ? EXIT_OK : report_no_memory(program);
}

static int print_result(struct program *program, const char *text)
{
    static const char *const known[] = { "deployment_id", "members", NULL };
    if (program_has(program, OPTION_JSON))
        return print_json(program, text);
    json_object *result = document_read(program, text);
    if (!result)
        return EXIT_FAILED;
    print_field("Deployment ID", json_get_string(result, "deployment_id"));
    print_other_fields(result, known);
    int code = print_members(program, json_get_array(result, "members"));
    json_object_put(result);
    return code;
}

int run_defragment(struct program *program)
{
    memories_error *error = NULL;
    memories_context *context = program_open(program);
    if (!context)
        return EXIT_FAILED;
    work_begin(program);
    char *text = memories_defragment(context, program->settings.arguments[0], 0, &error);
    progress_end(&program->progress, text != NULL, error);
    int code = text ? print_result(program, text) : report_error(program, error);
    memories_free(text);
    return code;
}
