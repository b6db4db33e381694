/* init.c - the command init, which writes a first configuration for the application in a directory */
#include <memories/init.h>

#include "cli/report.h"
#include "common/base/json.h"

static int print_result(struct program *program, json_object *result)
{
    json_each(json_get(result, "guesses"), one)
        print_field(json_get_string(one, "file"), json_get_string(one, "text"));
    json_each_string(json_get(result, "written"), name)
        printf("Wrote %s\n", name);
    if (json_count(json_get(result, "decisions")))
        printf("\nDecide before you deploy:\n");
    json_each(json_get(result, "decisions"), one)
        print_field(json_get_string(one, "file"), json_get_string(one, "text"));

    fflush(stdout);
    report_advice(program, "check the settings that were guessed above, and then run%s: memories deploy",
                  program->settings.argument_count ? " in that directory" : "");
    return EXIT_OK;
}

int run_init(struct program *program)
{
    const char *directory = program->settings.argument_count ? program->settings.arguments[0] : ".";
    struct memories_init_options options = MEMORIES_INIT_OPTIONS_INIT;
    memories_error *error = NULL;
    options.provider = program_value(program, OPTION_PROVIDER);
    options.name = program_value(program, OPTION_NAME);
    options.assignments = program_values(program, OPTION_SET);
    options.use = program_value(program, OPTION_USE);
    if (options.provider)
        unsetenv("MEMORIES_PROVIDER"); /* what is typed on the command line overrides the environment */
    char *text = memories_init(program->context, directory, &options, &error);
    return print_answer(program, text, error, print_result);
}
