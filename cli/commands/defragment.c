/* defragment.c - the command defragment: gives free room in the nodes' databases back */

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "cli/work.h"
#include "common/base/json.h"

static void add_size(struct table *table, json_object *member, const char *key)
{
    table_add(table, SHORT_TEXT(32, "%.1f MiB", json_get_double(member, key) / (1 << 20)));
}

static int print_result(struct program *program, json_object *result)
{
    print_field("Deployment ID", json_get_string(result, "deployment_id"));
    print_other_fields(result, (const char *const[]){ "deployment_id", "members", NULL });
    struct table *table = TABLE_NEW({ "NODE", "BEFORE", "AFTER" });
    json_each(json_get_array(result, "members"), member) {
        table_add(table, json_get_string(member, "name"));
        add_size(table, member, "before_bytes");
        add_size(table, member, "after_bytes");
    }
    return print_table(program, table);
}

int run_defragment(struct program *program)
{
    memories_error *error = NULL;
    work_begin(program);
    char *text = memories_defragment(program->context, program->settings.arguments[0], 0, &error);
    progress_end(&program->progress, text != NULL, error);
    return print_answer(program, text, error, print_result);
}
