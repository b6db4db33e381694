/* migrate.c - the command migrate: hands a deployment over to one of another topology, or goes back */
#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "cli/work.h"
#include "common/base/json.h"

static void print_each(const char *label, json_object *texts)
{
    json_each_string(texts, text)
        print_field(label, text);
}

static int print_forecast(struct program *program, json_object *result)
{
    print_field("Deployment ID", json_get_string(result, "previous_id"));
    print_field("New Topology", json_get_string(result, "topology"));
    print_field("Data", SHORT_TEXT(32, "%.1f MiB", json_get_double(result, "data_bytes") / (1 << 20)));
    print_field("Expected Pause",
                SHORT_TEXT(100, "about %.0f s; on slow hosts or networks, about %.0f s",
                           json_get_double(result, "expected_pause_s"), json_get_double(result, "slow_pause_s")));
    print_field("Address", json_get_bool(result, "keeps_address", false) ? "stays" : "changes");
    print_field("Previous Name", json_get_string(result, "previous_name"));
    print_each("Updates", json_get(result, "users"));
    print_each("Leaves Behind", json_get(result, "losses"));
    json_each(json_get(result, "notes"), note)
        print_field("Note", json_get_string(note, "text"));
    return EXIT_OK;
}

static int print_result(struct program *program, json_object *result)
{
    print_field("Deployment ID", json_get_string(result, "deployment_id"));
    print_field("Previous ID", json_get_string(result, "previous_id"));
    print_field("Previous Name", json_get_string(result, "previous_name"));
    print_field("Pause", SHORT_TEXT(32, "%.1f s", json_get_double(result, "pause_ms") / 1000));
    print_field("Address", json_get_bool(result, "keeps_address", false) ? "kept" : "changed");
    print_each("Endpoint", json_get(result, "endpoints"));
    print_dns_records(result);
    print_field("Status", json_get_string(result, "status"));
    return EXIT_OK;
}

static int undo(struct program *program)
{
    static const enum option_id of_file[] = {
        OPTION_MIGRATE_DRY_RUN, OPTION_SET,      OPTION_SECRET, OPTION_SECRETS_FILE,
        OPTION_TOPOLOGY,        OPTION_PROVIDER, OPTION_ENV
    };
    for (size_t i = 0; i < ARRAY_COUNT(of_file); i++)
        if (program_has(program, of_file[i]))
            return report_usage(program, "--undo can't be combined with --%s", option_descriptions[of_file[i]].name);
    if (program->settings.argument_count > 1)
        return report_usage(program, "--undo takes no FILE");

    memories_error *error = NULL;
    work_begin(program);
    memories_deployment *deployment =
        memories_migrate_undo(program->context, program->settings.arguments[0], program_common_flags(program), &error);
    return work_finish(program, deployment, NULL, error);
}

int run_migrate(struct program *program)
{
    const struct settings *settings = &program->settings;
    if (program_has(program, OPTION_UNDO))
        return undo(program);
    if (settings->argument_count < 2)
        return report_usage(program, "migrate needs FILE, or --undo");

    AUTO_CONFIG memories_config *config = NULL;
    int code = configuration_open(program, settings->arguments[1], &config);
    if (code != EXIT_OK)
        return code;

    memories_error *error = NULL;
    uint32_t flags = program_common_flags(program) | program_own_flags(program);
    work_begin(program);
    char *text = memories_migrate(program->context, settings->arguments[0], config, flags, &error);
    progress_end(&program->progress, text != NULL, error);
    return print_answer(program, text, error, flags & MEMORIES_MIGRATE_DRY_RUN ? print_forecast : print_result);
}
