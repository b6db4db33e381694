/* arguments.c - reads the command line into settings */
#include "cli/arguments.h"

#include <getopt.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cli/project.h"
#include "cli/report.h"
#include "cli/terminal/when.h"
#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/path.h"
#include "common/product/names.h"
#include "common/product/project.h"

enum { GO_ON = -1, DEFAULT_LINES = 100 };

/* getopt_long only says that something is wrong with argv[optind - 1]. */
static int report_bad_option(const struct program *program, int result, struct option_set options, char **argv)
{
    const char *text = argv[optind - 1];
    if (optopt >= OPTIONS_LONG_BASE)
        return report_usage(program, "option --%s %s", option_descriptions[optopt - OPTIONS_LONG_BASE].name,
                            result == OPTIONS_NO_VALUE ? "needs a value" : "takes no value");
    if (result == OPTIONS_NO_VALUE)
        return report_usage(program, "option -%c needs a value", optopt);
    bool takes_command = program->command && strstr(program->command->arguments, "-- COMMAND");
    const char *advice =
        takes_command ? "; to pass the option to the program that you are running, put -- before COMMAND" : "";
    if (optopt)
        return report_usage(program, "unknown option -%c%s", optopt, advice);
    const char *name = text + 2, *first = NULL;
    size_t count = strcspn(name, "=");
    for (int id = 0; id < OPTION_COUNT; id++) {
        const char *whole = option_descriptions[id].name;
        if (!options.has[id] || strncmp(whole, name, count) != 0)
            continue;
        if (first)
            return report_usage(program, "option %.*s is ambiguous: it may mean --%s or --%s", (int)count + 2, text,
                                first, whole);
        first = whole;
    }
    return report_usage(program, "unknown option %.*s%s", (int)count + 2, text, advice);
}

/* Appends to a list that ends with NULL. */
static bool append(const char ***list, const char *text)
{
    size_t count = 0;
    while (*list && (*list)[count])
        count++;
    const char **longer = reallocarray(*list, count + 2, sizeof *longer);
    if (!longer)
        return false;
    longer[count] = text;
    longer[count + 1] = NULL;
    *list = longer;
    return true;
}

static int set_time(const struct program *program, char **time_text, const char *name, const char *value)
{
    free(*time_text);
    *time_text = when_parse(value, time(NULL));
    if (!*time_text)
        return report_usage(program,
                            "--%s: \"%s\" is not a time: write 2026-02-25T12:00:00Z, 2026-02-25, now, -1h or \"30m ago\"",
                            name, value);
    return GO_ON;
}

/* Keeps the fraction of a second, which the library understands too. */
static int set_exact_time(const struct program *program, char **time_text, const char *name, const char *value)
{
    int code = set_time(program, time_text, name, value);
    char *exact = code == GO_ON && strchr(value, '.') ? strdup(value) : NULL;
    if (exact) {
        free(*time_text);
        *time_text = exact;
    }
    return code;
}

static int set_lines(struct program *program, const char *value)
{
    program->settings.lines = 0;
    if (strcmp(value, "all") == 0)
        return GO_ON;
    if (!read_count(value, &program->settings.lines) || program->settings.lines == 0)
        return report_usage(program, "--lines: \"%s\" is neither a positive number nor \"all\"", value);
    return GO_ON;
}

static int set_seconds(const struct program *program, uint32_t *seconds, const char *name, const char *value)
{
    *seconds = duration_parse(value);
    if (!*seconds)
        return report_usage(program, "--%s: \"%s\" is not a positive number of seconds", name, value);
    return GO_ON;
}

/* If a group is given twice, the last number is used. `group` has no NUL at its end. */
static int set_size(struct program *program, const char *group, size_t group_length, uint32_t count)
{
    struct settings *settings = &program->settings;
    array_each(settings->sizes, settings->size_count, size) {
        if (strlen(size->group) == group_length && strncmp(size->group, group, group_length) == 0) {
            size->count = count;
            return GO_ON;
        }
    }
    char *name = strndup(group, group_length);
    if (name && ARRAY_APPEND(settings->sizes, settings->size_count, (struct memories_group_size){ name, count }))
        return GO_ON;
    free(name);
    return report_no_memory(program);
}

static int set_node_count(struct program *program, const char *option, const char *group, const char *value)
{
    uint32_t count;
    if (!read_count(value, &count))
        return report_usage(program, "--%s: \"%s\" is not a number of nodes", option, value);
    return set_size(program, group, strlen(group), count);
}

static int set_group(struct program *program, const char *value)
{
    const char *equals = strchr(value, '=');
    uint32_t count;
    if (!equals || equals == value || !read_count(equals + 1, &count))
        return report_usage(program, "--group: \"%s\" must have the form NAME=COUNT, such as worker=8", value);
    return set_size(program, value, (size_t)(equals - value), count);
}

bool settings_add(struct settings *settings, enum option_id id, const char *value)
{
    if (!ARRAY_APPEND(settings->sequence, settings->sequence_count, (struct given_option){ id, value }))
        return false;
    settings->given.has[id] = true;
    return !value || append(&settings->values[id], value);
}

const char *program_value(const struct program *program, enum option_id option)
{
    const char *last = NULL;
    for (const char *const *value = program_values(program, option); value && *value; value++)
        last = *value;
    return last;
}

/* Keeps an option, and checks or parses those values that are more than a text. */
static int set_option(struct program *program, enum option_id id, const char *value)
{
    struct settings *settings = &program->settings;
    const char *name = option_descriptions[id].name;
    if (!settings_add(settings, id, option_descriptions[id].argument ? value : NULL))
        return report_no_memory(program);
    switch (id) {
    case OPTION_FROM:
        return *value ? GO_ON
                      : report_usage(program, "the value of --from is empty; expected the file or URL of a backup");
    case OPTION_REPORT:
    case OPTION_TRACE_FILE:
        if (path_is_address(value))
            return report_usage(program,
                                "--%s takes a local file, not a remote address; if the value is a path, prefix it "
                                "with ./",
                                name);
        break;
    case OPTION_AT: {
        const char *problem = moment_parse(value, clock_now_ms() * 1000, &settings->at_us);
        return problem ? report_usage(program, "--at: \"%s\" %s", value, problem) : GO_ON;
    }
    case OPTION_ARCHIVE_SECRET:
        if (!text_begins_with(value, ARCHIVE_KEYS_SECRET "=") &&
            !text_begins_with(value, ARCHIVE_PASSPHRASE_SECRET "="))
            return report_usage(program,
                                "with this command, --secret takes only archive-keys=FILE and archive-passphrase=FILE");
        break;
    case OPTION_START:
        return set_time(program, &settings->start_time, name, value);
    case OPTION_END:
        return set_time(program, &settings->end_time, name, value);
    case OPTION_SINCE:
        return set_exact_time(program, &settings->start_time, name, value);
    case OPTION_UNTIL:
        return set_exact_time(program, &settings->end_time, name, value);
    case OPTION_PERIOD:
    case OPTION_LOAD_PERIOD:
        return set_seconds(program, &settings->period_seconds, name, value);
    case OPTION_TIMEOUT:
        return set_seconds(program, &settings->timeout_seconds, name, value);
    case OPTION_INTERVAL:
        return set_seconds(program, &settings->interval_seconds, name, value);
    case OPTION_WORKER_NODES:
        return set_node_count(program, name, "worker", value);
    case OPTION_MANAGER_NODES:
        return set_node_count(program, name, "manager", value);
    case OPTION_GROUP:
        return set_group(program, value);
    case OPTION_FOR:
        if (!text_begins_with(value, "status="))
            return report_usage(program, "--for: \"%s\" must have the form status=STATUS, such as status=running",
                                value);
        break;
    case OPTION_LINES:
        return set_lines(program, value);
    case OPTION_LAST:
        if (!read_count(value, &settings->last) || !settings->last)
            return report_usage(program, "--last: \"%s\" is not a positive number", value);
        settings->given.has[OPTION_AUDIT] = true;
        break;
    case OPTION_WAIT: /* if both are given, the last one is used */
        settings->given.has[OPTION_NO_WAIT] = false;
        break;
    default:
        break;
    }
    return GO_ON;
}

/* The last word that getopt_long has read is not an option, or may mean several. Reads it again with the options of
 * each earlier release, so that a new option never takes an abbreviation away. Returns as option_table_next. */
static int read_as_before(struct option_set options, bool stop_at_argument, int argc, char **argv)
{
    int found = OPTIONS_UNKNOWN;
    for (unsigned limit = options_newest_generation(); limit && found == OPTIONS_UNKNOWN && !optopt; limit--) {
        for (int id = 0; id < OPTION_COUNT; id++)
            options.has[id] &= option_traits[id].generation < limit;
        optind--;
        found = option_table_next(OPTION_TABLE(options), stop_at_argument, argc, argv);
    }
    return found;
}

/* Reads options up to the end, or up to the first argument. */
static int read_options(struct program *program, struct option_set options, bool stop_at_argument, int argc, char **argv)
{
    int code = GO_ON, id;
    optind = 0;
    while (code == GO_ON &&
           (id = option_table_next(OPTION_TABLE(options), stop_at_argument, argc, argv)) != OPTIONS_END) {
        if (id == OPTIONS_UNKNOWN)
            id = read_as_before(options, stop_at_argument, argc, argv);
        code = id < 0 ? report_bad_option(program, id, options, argv) : set_option(program, (enum option_id)id, optarg);
    }
    return code;
}

static int check_combinations(const struct program *program)
{
    static const struct {
        enum option_id one, other;
    } exclusive[] = {
        { OPTION_PLOT, OPTION_JSON },        { OPTION_SPEC, OPTION_RESOURCES },
        { OPTION_SPEC, OPTION_CALLS },       { OPTION_RESOURCES, OPTION_CALLS },
        { OPTION_QUIET, OPTION_EVENTS },     { OPTION_TIMEOUT, OPTION_NO_WAIT },
        { OPTION_ROLLBACK, OPTION_NO_ROLLBACK },
        { OPTION_LOG_FOLLOW, OPTION_UNTIL },
        { OPTION_RESTARTED_NODE, OPTION_RESTARTED_SERVICE },
        { OPTION_INSTALL, OPTION_UNINSTALL },
        { OPTION_DOWNLOAD, OPTION_REMOVE },
        { OPTION_CONSOLE, OPTION_LOG_FOLLOW },
        { OPTION_CONSOLE, OPTION_LOG_SERVICE },
        { OPTION_CONSOLE, OPTION_SINCE },
        { OPTION_CONSOLE, OPTION_UNTIL },
    };
    struct option_set taken = command_options(program->command);
    for (size_t i = 0; i < program->settings.sequence_count; i++) {
        enum option_id id = program->settings.sequence[i].id;
        if (!taken.has[id]) /* it has stood before the command */
            return report_usage(program, "%s does not take --%s", program->command->name, option_descriptions[id].name);
    }
    for (size_t i = 0; i < ARRAY_COUNT(exclusive); i++)
        if (program_has(program, exclusive[i].one) && program_has(program, exclusive[i].other))
            return report_usage(program, "--%s and --%s can't be used together",
                                option_descriptions[exclusive[i].one].name,
                                option_descriptions[exclusive[i].other].name);
    return GO_ON;
}

int arguments_require_all(const struct program *program)
{
    const struct command *command = program->command;
    if (program->settings.argument_count >= command_arguments_min(command))
        return EXIT_OK;

    const char *other_way =
        project_serves(command) && !project_exists() ? ", or a " PROJECT_FILE " in this directory" : "";
    return report_usage(program, "%s needs %s%s", command->name, command->arguments, other_way);
}

/* getopt_long reorders the words, so they are counted before it runs. */
static unsigned count_after_separator(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (!strcmp(argv[i], "--"))
            return (unsigned)(argc - i - 1);
    return 0;
}

static int read_command(struct program *program, int argc, char **argv)
{
    const struct command *command = program->command;
    struct settings *settings = &program->settings;
    unsigned separated = count_after_separator(argc, argv);
    int code = read_options(program, command_options(command), false, argc, argv);
    if (code != GO_ON)
        return code;
    if (program_has(program, OPTION_HELP)) {
        help_command(command);
        return EXIT_OK;
    }

    settings->arguments = argv + optind;
    settings->argument_count = (unsigned)(argc - optind);
    settings->follows_separator = settings->argument_count == separated;

    bool may_be_completed = project_serves(command) && project_exists();
    code = may_be_completed ? EXIT_OK : arguments_require_all(program);
    if (code != EXIT_OK)
        return code;

    unsigned most = command_arguments_max(command);
    if (settings->argument_count > most)
        return report_usage(program, "%s: unexpected argument \"%s\"", command->name, settings->arguments[most]);
    return check_combinations(program);
}

bool arguments_have(int argc, char **argv, const char *option)
{
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
        if (!strcmp(argv[i], option))
            return true;
    return false;
}

int arguments_read(struct program *program, int argc, char **argv)
{
    program->settings.lines = DEFAULT_LINES;
    program->settings.json_seen = arguments_have(argc, argv, "--json");
    int code = read_options(program, options_in_scopes(SCOPE_ANY), true, argc, argv);
    if (code != GO_ON)
        return code;
    if (program_has(program, OPTION_VERSION)) {
        program->command = command_find("version");
        return program->command->run(program);
    }
    if (program_has(program, OPTION_HELP)) {
        help_program();
        return EXIT_OK;
    }
    int first = optind;
    if (first >= argc)
        return report_usage(program, "a command is needed");
    program->command = command_find(argv[first]);
    if (!program->command)
        return help_refuse_command(program, "unknown command", argv[first]);
    return read_command(program, argc - first, argv + first);
}

void settings_free(struct settings *settings)
{
    free(settings->sequence);
    for (int id = 0; id < OPTION_COUNT; id++)
        free(settings->values[id]);
    for (size_t i = 0; i < settings->size_count; i++)
        free((char *)settings->sizes[i].group);
    free(settings->sizes);
    free(settings->start_time);
    free(settings->end_time);
}
