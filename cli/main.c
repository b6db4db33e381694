/* main.c - the program `memories`: a thin user of <memories/memories.h> */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "cli/arguments.h"
#include "cli/command.h"
#include "cli/completion/complete.h"
#include "cli/passphrase.h"
#include "cli/project.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"

/* Opens the standard streams that are closed. Otherwise a file that is opened later could get such a number, and
 * messages would be written into it. */
static void fill_standard_descriptors(void)
{
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
        if (fcntl(fd, F_GETFD) < 0)
            open("/dev/null", fd == STDIN_FILENO
                                  ? O_WRONLY
                                  : O_RDONLY); /* opened for the other direction, so that using it is still an error */
}

/* false: the error has been printed. */
static bool open_context(struct program *program)
{
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.state_dir = program_value(program, OPTION_STATE_DIR);
    options.plugin_path = program_value(program, OPTION_PLUGIN_PATH);
    options.on_event = progress_event;
    options.user_data = &program->progress;
    memories_error *error = NULL;
    program->context = passphrase_new_context(&options, &error);
    if (!program->context)
        report_error(program, error);
    else
        memories_context_set_reveal(program->context, program_has(program, OPTION_REVEAL_VALUES));
    return program->context;
}

/* --isolate, --fault and --trace-plugin. Faults come first, so that the trace shows what they have done. */
static int decorate_plugins(const struct program *program)
{
    memories_error *error = NULL;
    for (const char *const *plugin = program_values(program, OPTION_ISOLATE); plugin && *plugin; plugin++)
        if (memories_isolate_plugin(program->context, *plugin, &error))
            return report_error(program, error);
    for (const char *const *fault = program_values(program, OPTION_FAULT); fault && *fault; fault++)
        if (memories_fault_plugin(program->context, *fault, &error))
            return report_error(program, error);
    if (!program_has(program, OPTION_TRACE_PLUGIN))
        return EXIT_OK;
    /* The file stays open as long as the process. */
    const char *path = program_value(program, OPTION_TRACE_FILE);
    int fd = path ? open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600) : STDERR_FILENO;
    if (fd < 0)
        return report_problem(program, EXIT_FAILED, NULL, "%s: cannot write the trace: %s", path, strerror(errno));
    for (const char *const *plugin = program_values(program, OPTION_TRACE_PLUGIN); *plugin; plugin++)
        if (memories_trace_plugin(program->context, *plugin, fd, &error))
            return report_error(program, error);
    return EXIT_OK;
}

/* Why an option has no effect on this command line, or NULL. Scripts may have such lines, so they are not refused. */
static const char *why_idle(const struct program *program, enum option_id option)
{
    const bool *has = program->settings.given.has;
    unsigned count = program->settings.argument_count;
    bool is_chosen = program->project.name != NULL;
    const struct {
        const char *command, *why;
        bool applies;
        struct option_set options;
    } rules[] = {
        { NULL, "without --trace-plugin", !has[OPTION_TRACE_PLUGIN], { OPTION(TRACE_FILE) } },
        { "action", "without an action", count == 1, { OPTION(TIMEOUT) } },
        { "backups",
          "on a single backup",
          has[OPTION_DOWNLOAD] || has[OPTION_REMOVE],
          { OPTION(ARCHIVE_SECRET), OPTION(PASSPHRASE_FILE) } },
        { "deploy", "without --from", !has[OPTION_FROM], { OPTION(PASSPHRASE_FILE) } },
        { "plan", "on an update", !is_chosen && (count == 2 || has[OPTION_DEPLOYMENT]), { OPTION(NAME) } },
        { "recover",
          "without ID and FILE",
          !count,
          { OPTION(TOPOLOGY), OPTION(NAME), OPTION(SECRET), OPTION(SECRETS_FILE) } },
        { "rollback", "with --dry-run", has[OPTION_DRY_RUN], { OPTION(TIMEOUT), OPTION(NO_WAIT), OPTION(FROM_CACHE) } },
        { "show", "with --reveal", has[OPTION_REVEAL], { OPTION(AUDIT), OPTION(LAST) } },
        { "state",
          "without a verb",
          !count,
          { OPTION(STATE_PASSPHRASE_FILE), OPTION(FROM_CACHE), OPTION(ALLOW_DATA_LOSS) } },
        { "update",
          "on an update",
          is_chosen,
          { OPTION(KEEP_ON_FAILURE), OPTION(LEAVE_ARCHIVE), OPTION(PASSPHRASE_FILE) } },
    };
    for (size_t i = 0; i < ARRAY_COUNT(rules); i++)
        if (rules[i].applies && rules[i].options.has[option] &&
            (!rules[i].command || !strcmp(rules[i].command, program->command->name)))
            return rules[i].why;
    return NULL;
}

static void warn_of_idle_options(const struct program *program)
{
    for (size_t i = 0; i < program->settings.sequence_count; i++) {
        enum option_id option = program->settings.sequence[i].id;
        const char *why = why_idle(program, option);
        AUTO_FREE char *text = why ? text_format("--%s has no effect %s", option_descriptions[option].name, why) : NULL;
        if (text)
            report_warning(program, "warning", "memories: warning: ", text);
    }
}

static int run(struct program *program)
{
    progress_setup(&program->progress, (struct progress_wishes){
                                           .quiet = program_has(program, OPTION_QUIET),
                                           .verbose = program_has(program, OPTION_VERBOSE),
                                           .json = program_has(program, OPTION_JSON),
                                           .events = program_has(program, OPTION_EVENTS),
                                       });
    bool needs_context = !program->command->needs_no_context || program_has(program, OPTION_ISOLATE) ||
                         program_has(program, OPTION_FAULT) || program_has(program, OPTION_TRACE_PLUGIN);
    int code = needs_context && !open_context(program) ? EXIT_FAILED : decorate_plugins(program);
    if (code == EXIT_OK)
        code = FIRST_FAILURE(project_complete(program), arguments_require_all(program));
    if (code == EXIT_OK) {
        warn_of_idle_options(program);
        code = program->command->run(program);
    }

    memories_context_free(program->context);
    progress_free(&program->progress);
    return code;
}

/* The exit codes of `plan --detailed-exitcode` are those of diff and terraform: 2 means changes, and every error is 1.
 * Codes of signals stay as they are. */
static int detail_exit_code(const struct program *program, int argc, char **argv, int code)
{
    bool is_detailed =
        program_has(program, OPTION_DETAILED_EXITCODE) || arguments_have(argc, argv, "--detailed-exitcode");
    if (!is_detailed || code == EXIT_OK || code > 128)
        return code;
    return code == EXIT_CHANGES ? 2 : EXIT_FAILED;
}

int main(int argc, char **argv)
{
    prctl(PR_SET_DUMPABLE, 0); /* a core dump of this process would contain the deployments' keys */
    fill_standard_descriptors();
    passphrase_setup();
    screen_setup();
    print_setup();
    struct program program = { 0 };
    int code = EXIT_OK;
    if (argc > 1 && strcmp(argv[1], "__complete") == 0) {
        complete(&program, argc - 2, argv + 2);
        memories_context_free(program.context);
    } else {
        code = arguments_read(&program, argc, argv);
        if (code < 0)
            code = run(&program);
    }
    settings_free(&program.settings);
    project_choice_clear(&program.project);
    return detail_exit_code(&program, argc, argv, print_finish(&program, code));
}
