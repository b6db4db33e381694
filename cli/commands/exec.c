/* exec.c - the commands exec and run: a program on a node, in a container, or as a part of an application */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <memories/run.h>

#include "cli/command.h"
#include "cli/report.h"
#include "common/base/child.h"
#include "common/base/json.h"

/* The exit codes that shells use for programs that can't be run. */
#define EXIT_NOT_EXECUTABLE 126
#define EXIT_NO_PROGRAM 127

static uint32_t flags_of(const struct program *program)
{
    bool is_shell = program->settings.argument_count == 1 && isatty(STDIN_FILENO);
    if (is_shell || program_has(program, OPTION_TTY))
        return MEMORIES_EXEC_INPUT | MEMORIES_EXEC_TERMINAL;
    return program_has(program, OPTION_INTERACTIVE) || program->settings.argument_count == 1 ? MEMORIES_EXEC_INPUT : 0;
}

/* The program replaces this process, so input, output, signals and exit code are its own. */
static int run_words(const struct program *program, json_object *words, bool has_input)
{
    AUTO_FREE const char **command = child_arguments(words);
    if (!command)
        return report_no_memory(program);
    int nothing = has_input ? -1 : open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (nothing >= 0)
        dup2(nothing, STDIN_FILENO);
    execvp(command[0], (char **)command);
    int reason = errno;
    return report_problem(program, reason == ENOENT ? EXIT_NO_PROGRAM : EXIT_NOT_EXECUTABLE,
                          reason == ENOENT ? "install the program on this machine" : NULL, "can't run %s: %s",
                          command[0], strerror(reason));
}

/* Takes the library's answer over, or the error if there is none. */
static int run_answer(struct program *program, char *text, memories_error *error, bool has_input)
{
    if (!text || program_has(program, OPTION_JSON))
        return print_answer(program, text, error, NULL);
    AUTO_JSON json_object *document = NULL;
    int code = answer_read(program, text, error, &document);
    memories_context_free(STEAL(program->context));
    return code == EXIT_OK ? run_words(program, json_get_array(document, "command"), has_input) : code;
}

static struct memories_exec_options options_of(const struct program *program, enum option_id service, uint32_t flags)
{
    const struct settings *settings = &program->settings;
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    options.flags = flags;
    options.node = program_value(program, OPTION_EXEC_NODE);
    options.service = program_value(program, service);
    if (settings->argument_count > 1)
        options.command = (const char *const *)settings->arguments + 1; /* argv ends with NULL */
    return options;
}

int run_exec(struct program *program)
{
    const struct settings *settings = &program->settings;
    if (program_has(program, OPTION_TTY) && !isatty(STDIN_FILENO))
        return report_usage(program, "--tty: standard input is not a terminal");
    memories_error *error = NULL;
    const struct memories_exec_options options = options_of(program, OPTION_SERVICE, flags_of(program));
    char *text = memories_exec_command(program->context, settings->arguments[0], &options, &error);
    return run_answer(program, text, error, options.flags & MEMORIES_EXEC_INPUT);
}

int run_run(struct program *program)
{
    const struct settings *settings = &program->settings;
    const char *job = program_value(program, OPTION_JOB);
    if (job && (settings->argument_count > 1 || program_has(program, OPTION_RUN_SERVICE)))
        return report_usage(program, "--job can't be combined with COMMAND or --service, because the job defines both");
    memories_error *error = NULL;
    /* A terminal would mix the two outputs, and change the line ends of what is redirected. */
    bool has_terminal = isatty(STDIN_FILENO) && isatty(STDOUT_FILENO) && isatty(STDERR_FILENO);
    const struct memories_exec_options options =
        options_of(program, OPTION_RUN_SERVICE, MEMORIES_EXEC_INPUT | (has_terminal ? MEMORIES_EXEC_TERMINAL : 0));
    char *text = job ? memories_job_command(program->context, settings->arguments[0], job, &error)
                     : memories_run_command(program->context, settings->arguments[0], &options, &error);
    return run_answer(program, text, error, !job);
}
