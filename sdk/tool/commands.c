/* commands.c - the description of every command and option, and the parser of the command line */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "common/base/cleanup.h"
#include "common/base/suggest.h"
#include "common/product/commit.h"
#include "common/product/wrap.h"
#include "sdk/tool/tool.h"

static const struct option_description tool_options[TOOL_OPTION_COUNT] = {
    [TOOL_OPTION_DIRECTORY] = {
        .name = "directory",
        .letter = 'd',
        .argument = "DIR",
        .help = "the directory to create (default: KIND-NAME)",
    },
    [TOOL_OPTION_CONFIG] = {
        .name = "config",
        .letter = 'c',
        .argument = "FILE",
        .help = "use this configuration instead of an empty one",
    },
    [TOOL_OPTION_LANGUAGE] = {
        .name = "language",
        .argument = "NAME",
        .help = "the language: c (the default), or python for a driver or topology",
    },
    [TOOL_OPTION_LIVE] = {
        .name = "live",
        .help = "also test a topology's whole life cycle on real nodes on this computer",
    },
    [TOOL_OPTION_WRITE] = {
        .name = "write",
        .argument = "COMMAND",
        .help = "with --live: a shell command that stores the test value $MARK in the deployment",
    },
    [TOOL_OPTION_READ] = {
        .name = "read",
        .argument = "COMMAND",
        .help = "with --live: a shell command that prints the stored test value",
    },
    [TOOL_OPTION_CHANGE] = {
        .name = "change",
        .argument = "KEY=VALUE",
        .help = "with --live: the configuration change to apply when testing an update",
    },
    [TOOL_OPTION_ADDRESS] = {
        .name = "address",
        .argument = "URL",
        .help = "test the provider's object storage at this URL, instead of testing its machines",
    },
    [TOOL_OPTION_LOG_IN] = {
        .name = "log-in",
        .help = "log in to a machine and check it (for providers that create real machines)",
    },
    [TOOL_OPTION_ONLY] = {
        .name = "only",
        .argument = "CASE[,CASE...]",
        .help = "run only these cases",
    },
    [TOOL_OPTION_TIMEOUT] = {
        .name = "timeout",
        .argument = "SECONDS",
        .help = "the time limit for a case, or for a step of a live case (default: 60; live: 180)",
    },
    [TOOL_OPTION_SKIPS_OK] = {
        .name = "skips-ok",
        .help = "don't exit with code 3 when cases are skipped",
    },
    [TOOL_OPTION_TAP] = {
        .name = "tap",
        .help = "print the results in the Test Anything Protocol (TAP)",
    },
    [TOOL_OPTION_REQUEST] = {
        .name = "request",
        .letter = 'r',
        .argument = "JSON",
        .help = "use this request instead of reading standard input",
    },
    [TOOL_OPTION_PRINT_REQUEST] = {
        .name = "print-request",
        .help = "print the request with its defaults filled in, and don't call the slot",
    },
    [TOOL_OPTION_STATE_DIR] = {
        .name = "state-dir",
        .argument = "DIR",
        .help = "keep the plugin's files, secrets and `prepare` results in this directory for later calls",
    },
    [TOOL_OPTION_DEPS] = {
        .name = "deps",
        .argument = "[=FORM]",
        .help = "print only the plugin's package dependency on memories; FORM: deb (the default) or rpm",
    },
    [TOOL_OPTION_SCHEMA] = {
        .name = "schema",
        .help = "print only the JSON Schema of the plugin's configuration",
    },
    [TOOL_OPTION_PLUGIN_PATH] = {
        .name = "plugin-path",
        .argument = "DIR[:DIR...]",
        .help = "the directories to search for plugins",
    },
    [TOOL_OPTION_JSON] = {
        .name = "json",
        .letter = 'j',
        .help = "print one JSON document",
    },
    [TOOL_OPTION_HELP] = {
        .name = "help",
        .letter = 'h',
        .help = "print this help",
    },
    [TOOL_OPTION_VERSION] = {
        .name = "version",
        .letter = 'V',
        .help = "print the version",
    },
};

#define TOOL_OPTION(id) [TOOL_OPTION_##id] = true
#define TOOL_TABLE(has) ((struct option_table){ tool_options, has, TOOL_OPTION_COUNT })

static const bool program_options[TOOL_OPTION_COUNT] = { TOOL_OPTION(HELP), TOOL_OPTION(VERSION) };

static const struct tool_command tool_commands[] = {
    {
        .name = "new",
        .arguments = "driver|provider|topology NAME",
        .summary = "Create a project for a new plugin that builds and works without changes",
        .options = { TOOL_OPTION(DIRECTORY), TOOL_OPTION(LANGUAGE), TOOL_OPTION(HELP) },
        .argument_count = 2,
        .run = tool_new,
    },
    {
        .name = "check",
        .arguments = "FILE",
        .summary = "Test whether a plugin follows the rules for plugins",
        .details = "No cloud account is required: provider test cases that need an account are skipped. Nothing "
                   "is left behind by the check.",
        .options = { TOOL_OPTION(CONFIG), TOOL_OPTION(LOG_IN), TOOL_OPTION(LIVE), TOOL_OPTION(WRITE), TOOL_OPTION(READ),
                     TOOL_OPTION(CHANGE), TOOL_OPTION(ADDRESS), TOOL_OPTION(ONLY), TOOL_OPTION(TIMEOUT),
                     TOOL_OPTION(SKIPS_OK), TOOL_OPTION(PLUGIN_PATH), TOOL_OPTION(JSON), TOOL_OPTION(TAP),
                     TOOL_OPTION(HELP) },
        .argument_count = 1,
        .run = tool_check,
    },
    {
        .name = "call",
        .arguments = "FILE SLOT",
        .summary = "Run one slot (function) of a plugin, and print its result",
        .details = "The request is a JSON object, and missing fields get default values. The call is real: "
                   "resources made by the slot \"create\" exist until you call the slot \"destroy\".",
        .options = { TOOL_OPTION(CONFIG), TOOL_OPTION(REQUEST), TOOL_OPTION(PRINT_REQUEST), TOOL_OPTION(STATE_DIR),
                     TOOL_OPTION(PLUGIN_PATH), TOOL_OPTION(JSON), TOOL_OPTION(HELP) },
        .argument_count = 2,
        .run = tool_call,
    },
    {
        .name = "dump",
        .arguments = "FILE",
        .summary = "Show the metadata of a plugin file without running its code",
        .options = { TOOL_OPTION(DEPS), TOOL_OPTION(SCHEMA), TOOL_OPTION(JSON), TOOL_OPTION(HELP) },
        .argument_count = 1,
        .run = tool_dump,
    },
    {
        .name = "doctor",
        .arguments = "NAME|FILE",
        .summary = "Find out why a plugin isn't found or doesn't load",
        .details =
            "NAME is the name of a plugin (local) or of its file (provider-local). FILE is a path that contains a "
            "slash or a dot.",
        .options = { TOOL_OPTION(PLUGIN_PATH), TOOL_OPTION(JSON), TOOL_OPTION(HELP) },
        .argument_count = 1,
        .run = tool_doctor,
    },
};

/* ---- --help ------------------------------------------------------------------------------------------------------ */

enum { HELP_COLUMN = 32 };

static void help_command(const struct tool_command *command)
{
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_HELP);
    fprintf(out, "Usage: memories-plugin %s [OPTION]... %s\n%s.\n", command->name, command->arguments,
            command->summary);
    if (command->details)
        fprintf(out, "%s\n", command->details);
    option_table_print(TOOL_TABLE(command->options), out, "Options:", HELP_COLUMN);
    wrap_end(&wrap);
}

static void help_program(void)
{
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_HELP);
    fputs(
        "Usage: memories-plugin COMMAND [OPTION]... ARGUMENT...\nFor authors and packagers of plugins for memories.\n",
        out);
    fprintf(out, "\n%sCommands:%s\n", screen_colour(stdout, COLOUR_BOLD), screen_colour(stdout, COLOUR_NONE));
    for (size_t i = 0; i < ARRAY_COUNT(tool_commands); i++)
        fprintf(out, "  %-7s  %s\n", tool_commands[i].name, tool_commands[i].summary);
    option_table_print(TOOL_TABLE(program_options), out, "Options:", HELP_COLUMN);
    fputs("\n\"memories-plugin COMMAND --help\" explains a command; memories-plugin(1) explains everything.\n", out);
    wrap_end(&wrap);
}

/* ---- The command line -------------------------------------------------------------------------------------------- */

enum { GO_ON = -1 };

/* getopt_long only says that something is wrong with argv[optind - 1]. */
static int report_bad_option(const struct tool_request *request, struct option_table table, int result, char **argv)
{
    if (result == OPTIONS_NO_VALUE || optopt >= OPTIONS_LONG_BASE)
        return tool_report_usage(request, "option --%s %s", tool_options[option_table_find(table, optopt)].name,
                                 result == OPTIONS_NO_VALUE ? "needs a value" : "takes no value");
    if (optopt)
        return tool_report_usage(request, "unknown option -%c", optopt);
    return tool_report_usage(request, "unknown option %.*s", (int)strcspn(argv[optind - 1], "="), argv[optind - 1]);
}

static int read_options(struct tool_request *request, const bool *options, bool stop_at_argument, int argc, char **argv)
{
    optind = 0;
    for (int id; (id = option_table_next(TOOL_TABLE(options), stop_at_argument, argc, argv)) != OPTIONS_END;) {
        if (id < 0)
            return report_bad_option(request, TOOL_TABLE(options), id, argv);
        request->given[id] = true;
        request->values[id] = optarg;
    }
    return GO_ON;
}

static int find_command(struct tool_request *request, const char *name)
{
    const char *names[ARRAY_COUNT(tool_commands)];
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        names[i] = tool_commands[i].name;
        if (!strcmp(names[i], name)) {
            request->command = &tool_commands[i];
            return GO_ON;
        }
    }
    const char *meant = suggest_name(name, names, ARRAY_COUNT(names));
    return meant ? tool_report_usage(request, "unknown command \"%s\": did you mean \"%s\"?", name, meant)
                 : tool_report_usage(request, "unknown command \"%s\"", name);
}

static int read_command(struct tool_request *request, int argc, char **argv)
{
    const struct tool_command *command = request->command;
    int code = read_options(request, command->options, false, argc, argv);
    if (code != GO_ON)
        return code;
    if (tool_has(request, TOOL_OPTION_HELP)) {
        help_command(command);
        return TOOL_OK;
    }
    request->arguments = argv + optind;
    unsigned count = (unsigned)(argc - optind);
    if (count < command->argument_count)
        return tool_report_usage(request, "%s needs %s", command->name, command->arguments);
    if (count > command->argument_count)
        return tool_report_usage(request, "%s: unexpected argument \"%s\"", command->name,
                                 request->arguments[command->argument_count]);
    return GO_ON;
}

int tool_read(struct tool_request *request, int argc, char **argv)
{
    int code = read_options(request, program_options, true, argc, argv);
    if (code != GO_ON)
        return code;
    if (tool_has(request, TOOL_OPTION_VERSION)) {
        printf("memories-plugin %s\nplugin ABI %u.%u\n", memories_version(), MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR);
        if (source_commit)
            printf("commit %s\n", source_commit);
        return TOOL_OK;
    }
    if (tool_has(request, TOOL_OPTION_HELP)) {
        help_program();
        return TOOL_OK;
    }
    int first = optind;
    if (first >= argc)
        return tool_report_usage(request, "a command is required");
    code = find_command(request, argv[first]);
    return code == GO_ON ? read_command(request, argc - first, argv + first) : code;
}
