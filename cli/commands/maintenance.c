/* maintenance.c - the command maintenance: turns a deployment's maintenance page on or off */
#include <stdio.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/work.h"
#include "common/base/json.h"

static int print_result(struct program *program, json_object *result)
{
    print_field("Deployment ID", json_get_string(result, "deployment_id"));
    print_field("Maintenance", json_get_string(result, "state"));
    if (!json_get_bool(result, "changed", true))
        report_advice(program, "No changes: the maintenance page is already %s.", json_get_string(result, "state"));
    return EXIT_OK;
}

int run_maintenance(struct program *program)
{
    const char *id = program->settings.arguments[0];
    const char *state = program->settings.arguments[1];
    const char *message = program_value(program, OPTION_MESSAGE);
    const char *page = program_value(program, OPTION_PAGE);

    bool is_on = text_equals(state, "on");
    if (!is_on && !text_equals(state, "off"))
        return report_usage(program, "the last argument must be `on` or `off`");
    if (!is_on && (message || page))
        return report_usage(program, "--message and --page can only be used with `on`");

    memories_error *error = NULL;
    work_begin(program);
    char *text = is_on ? memories_maintenance_on(program->context, id, message, page, &error)
                       : memories_maintenance_off(program->context, id, &error);
    progress_end(&program->progress, text != NULL, error);
    return print_answer(program, text, error, print_result);
}
