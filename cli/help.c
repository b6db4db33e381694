/* help.c - the texts of --help, from the descriptions in commands.c and options.def */
#include "cli/arguments.h"

#include <stdio.h>

#include "cli/project.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "common/base/json.h"
#include "common/product/project.h"
#include "common/product/wrap.h"

enum { HELP_COLUMN = 30 };

static void print_options(FILE *out, const char *heading, struct option_set options)
{
    option_table_print(OPTION_TABLE(options), out, heading, HELP_COLUMN);
}

static struct option_set without_author_options(struct option_set options)
{
    for (int id = 0; id < OPTION_COUNT; id++)
        options.has[id] &= option_traits[id].scope != SCOPE_AUTHOR;
    return options;
}

void help_program(void)
{
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_HELP);
    fputs("Usage: memories [OPTION]... COMMAND [ARGUMENT]...\n"
          "Deploy and manage services on this machine, on your servers or in a cloud.\n",
          out);
    fprintf(out, "\n%sCommands:%s\n", screen_colour(stdout, COLOUR_BOLD), screen_colour(stdout, COLOUR_NONE));
    for (size_t i = 0; i < command_count; i++)
        fprintf(out, "  %-10s  %s\n", commands[i].name, commands[i].summary);
    print_options(out, "Options:", without_author_options(options_in_scopes(SCOPE_ANY)));
    print_options(out, "Options for authors of plugins:", options_in_scopes(SCOPE_AUTHOR));
    fputs("\n\"memories COMMAND --help\" explains a command; memories(1) is the manual.\n"
          "ID is a deployment's name, its id, or a unique prefix of its id.\n"
          "In a directory with a " PROJECT_FILE ", you can omit ID and FILE.\n",
          out);
    wrap_end(&wrap);
}

void help_command(const struct command *command)
{
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_HELP);
    fprintf(out, "Usage: memories %s [OPTION]...%s%s\n%s.\n", command->name, *command->arguments ? " " : "",
            command->arguments, command->summary);
    if (command->details)
        fprintf(out, "%s\n", command->details);
    if (project_serves(command))
        fputs("Omitted arguments are taken from the " PROJECT_FILE " in the current directory.\n", out);
    print_options(out, "Options:", command_own_options(command));
    print_options(out, "Common options:", without_author_options(command_common_options(command)));
    fprintf(out, "\nSee also: man memories-%s\n", command->name);
    wrap_end(&wrap);
}

static json_object *options_json(struct option_set options)
{
    json_object *array = json_object_new_array();
    for (int id = 0; id < OPTION_COUNT; id++) {
        const struct option_description *option = &option_descriptions[id];
        char letter[] = { option->letter, '\0' };
        if (options.has[id])
            json_add_object(array, JSON_TEXT("name", option->name), JSON_TEXT("letter", option->letter ? letter : NULL),
                            JSON_TEXT("argument", option->argument), JSON_TEXT("help", option->help));
    }
    return array;
}

static json_object *command_json(const struct command *command)
{
    return json_build(JSON_TEXT("name", command->name), JSON_TEXT("arguments", command->arguments),
                      JSON_TEXT("summary", command->summary),
                      JSON_NEW("options", options_json(command_options(command))));
}

static int print_help_json(const struct program *program, const struct command *command)
{
    AUTO_JSON json_object *json = command ? command_json(command) : json_object_new_array();
    for (size_t i = 0; !command && i < command_count; i++)
        json_object_array_add(json, command_json(&commands[i]));
    return print_json_object(program, json);
}

int run_help(struct program *program)
{
    const char *name = program->settings.argument_count ? program->settings.arguments[0] : NULL;
    const struct command *command = name ? command_find(name) : NULL;
    if (name && !command)
        return help_refuse_command(program, "unknown command", name);
    if (program_has(program, OPTION_JSON))
        return print_help_json(program, command);
    if (command)
        help_command(command);
    else
        help_program();
    return EXIT_OK;
}
