/* doctor.c - the command doctor: whether a provider can work from this machine */
#include <stdio.h>

#include "cli/arguments.h"
#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "common/base/json.h"

static int print_report(const struct program *program, json_object *report)
{
    if (program_has(program, OPTION_JSON))
        return print_json_object(program, report);
    json_each(json_get_array(report, "checks"), check) {
        const char *hint = json_get_string(check, "hint");
        print_check(check, "");
        if (hint)
            text_put_line(stdout, "  ", hint);
    }
    return EXIT_OK;
}

int run_doctor(struct program *program)
{
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = NULL;
    if (!program_has(program, OPTION_TRIAL) &&
        (program_has(program, OPTION_YES) || program_has(program, OPTION_REPORT)))
        return report_usage(program, "--yes and --report require --trial");
    if (!program_has(program, OPTION_TRIAL) && program_has(program, OPTION_STAGE))
        return report_usage(program, "--stage requires --trial");
    if (!settings_add(&program->settings, OPTION_PROVIDER, program->settings.arguments[0]))
        return report_no_memory(program);
    int code = configuration_empty(program, &config);
    if (code != EXIT_OK)
        return code;
    if (program_has(program, OPTION_TRIAL))
        return run_trial(program, config);
    char *text = memories_doctor(program->context, config, &error);
    AUTO_JSON json_object *report = NULL;
    code = answer_read(program, text, error, &report);
    if (code == EXIT_OK)
        code = print_report(program, report);
    return code == EXIT_OK && !json_get_bool(report, "well", false) ? EXIT_FAILED : code;
}
