/* doctor.c - the command doctor: whether a provider can work from this machine */
#include <stdio.h>
#include <string.h>

#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "common/base/json.h"
#include "common/product/wrap.h"

static bool is_well(json_object *report)
{
    return json_get_bool(report, "well", false);
}

/* "Name: text", and the hint on the next line. */
static void print_check(json_object *check)
{
    const char *status = json_get_string(check, "status"), *hint = json_get_string(check, "hint");
    const char *name = json_get_string(check, "name"), *text = json_get_string(check, "text");
    bool is_bad = !status || strcmp(status, "ok") != 0;
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_MESSAGE);
    if (is_bad)
        fprintf(out, "%s%s:%s ", screen_colour(stdout, COLOUR_YELLOW), status ? status : "unknown",
                screen_colour(stdout, COLOUR_NONE));
    text_put(out, name ? name : "-");
    fputs(": ", out);
    text_put(out, text ? text : "-");
    fputc('\n', out);
    wrap_end(&wrap);
    if (hint)
        text_put_line(stdout, "  ", hint);
}

static void print_report(json_object *report)
{
    json_object *checks = json_get_array(report, "checks");
    for (size_t i = 0; checks && i < json_object_array_length(checks); i++)
        print_check(json_object_array_get_idx(checks, i));
}

int run_doctor(struct program *program)
{
    memories_error *error = NULL;
    memories_config *config;
    if (!program_has(program, OPTION_TRIAL) &&
        (program_has(program, OPTION_YES) || program_has(program, OPTION_REPORT)))
        return report_usage(program, "--yes and --report are for --trial");
    if (!program_has(program, OPTION_TRIAL) && program_has(program, OPTION_STAGE))
        return report_usage(program, "--stage is for --trial");
    program->settings.provider = program->settings.arguments[0];
    int code = configuration_empty(program, &config);
    if (code != EXIT_OK)
        return code;
    if (program_has(program, OPTION_TRIAL)) {
        code = run_trial(program, config);
        memories_config_free(config);
        return code;
    }
    char *text = memories_doctor(program->context, config, &error);
    memories_config_free(config);
    if (!text)
        return report_error(program, error);
    json_object *report = document_read(program, text);
    memories_free(text);
    if (!report)
        return EXIT_FAILED;
    if (program_has(program, OPTION_JSON))
        code = print_json_object(program, report);
    else
        print_report(report);
    if (code == EXIT_OK && !is_well(report))
        code = EXIT_FAILED;
    json_object_put(report);
    return code;
}
