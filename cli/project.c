/* project.c - completes a command line from the memories.yaml in the current directory, see project.h */
#include "cli/project.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

#include <memories/actions.h>
#include <memories/environments.h>

#include "cli/arguments.h"
#include "cli/configuration.h"
#include "cli/confirm.h"
#include "cli/report.h"
#include "cli/terminal/when.h"
#include "common/base/array.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/product/own_files.h"
#include "common/product/project.h"

/* What a command line lacks. */
enum gap {
    GAP_NONE = 0,
    GAP_ID = 1 << 0,          /* the first argument */
    GAP_LAST_ID = 1 << 1,     /* the last argument */
    GAP_FILE = 1 << 2,        /* the configuration, as the last argument */
    GAP_BACKUP_FILE = 1 << 3, /* a new file, as the last argument */
    GAP_MAY_BE_NEW = 1 << 4,  /* the deployment need not exist; GAP_ID then does not apply */
};

bool project_exists(void)
{
    return !access(PROJECT_FILE, F_OK);
}

static bool has_any(const struct program *program, struct option_set options)
{
    for (int id = 0; id < OPTION_COUNT; id++)
        if (options.has[id] && program_has(program, id))
            return true;
    return false;
}

/* ---- What each command lacks ---- */

/* Whether the first argument is certainly not a deployment. In case of doubt it is one, as without the file. */
static bool begins_without_id(const struct program *program)
{
    if (!program->settings.argument_count)
        return true;

    memories_error *error = NULL;
    memories_config_free(memories_export(program->context, program->settings.arguments[0], &error));
    bool is_unknown = error && memories_error_code(error) == MEMORIES_NOT_FOUND;
    memories_error_free(error);
    return is_unknown;
}

static unsigned gaps_of_most(const struct program *program)
{
    return program->settings.argument_count ? GAP_NONE : GAP_ID;
}

static unsigned gaps_of_validate(const struct program *program)
{
    return program->settings.argument_count ? GAP_NONE : GAP_FILE;
}

static unsigned gaps_of_deploy(const struct program *program)
{
    const struct option_set other_source = { OPTION(FROM), OPTION(AT), OPTION(PARTIAL), OPTION(DEPLOYMENT) };
    if (program->settings.argument_count || has_any(program, other_source))
        return GAP_NONE;
    return GAP_ID | GAP_FILE | GAP_MAY_BE_NEW;
}

/* An option that requests a change of its own must not also ship the directory. */
static unsigned gaps_of_update(const struct program *program)
{
    const struct option_set own_change = { OPTION(SET),     OPTION(SECRET),          OPTION(ROLLBACK),
                                           OPTION(REPAIR),  OPTION(ALLOW_DOWNGRADE), OPTION(TAKE_OVER_ARCHIVE),
                                           OPTION(REBUILD), OPTION(SECRETS_FILE) };
    if (program->settings.argument_count)
        return GAP_NONE;
    return has_any(program, own_change) ? GAP_ID : GAP_ID | GAP_FILE;
}

static unsigned gaps_of_migrate(const struct program *program)
{
    if (program->settings.argument_count)
        return GAP_NONE;
    return program_has(program, OPTION_UNDO) ? GAP_ID : GAP_ID | GAP_FILE;
}

static unsigned gaps_of_recover(const struct program *program)
{
    return program->settings.argument_count == 1 ? GAP_FILE : GAP_NONE;
}

static unsigned gaps_of_rollback(const struct program *program)
{
    const struct settings *settings = &program->settings;
    uint32_t release;
    if (settings->argument_count == 1 && read_count(settings->arguments[0], &release))
        return GAP_ID;
    return gaps_of_most(program);
}

static unsigned gaps_of_maintenance(const struct program *program)
{
    static const char *const states[] = { "on", "off", NULL };
    const struct settings *settings = &program->settings;
    return settings->argument_count == 1 && text_is_listed(settings->arguments[0], states) ? GAP_ID : GAP_NONE;
}

static unsigned gaps_of_backup(const struct program *program)
{
    if (!program->settings.argument_count)
        return GAP_ID | GAP_BACKUP_FILE;
    return program->settings.argument_count == 1 && begins_without_id(program) ? GAP_ID : GAP_NONE;
}

/* These options take the address of one backup, and no ID. */
static unsigned gaps_of_backups(const struct program *program)
{
    const struct option_set for_one_backup = { OPTION(DOWNLOAD), OPTION(REMOVE) };
    return has_any(program, for_one_backup) ? GAP_NONE : gaps_of_most(program);
}

/* A mistyped ID must not count as a backup. */
static unsigned gaps_of_restore(const struct program *program)
{
    const struct settings *settings = &program->settings;
    if (settings->argument_count != 1)
        return gaps_of_most(program);

    const char *word = settings->arguments[0];
    bool is_source = !strcmp(word, "-") || strchr(word, '/') || !access(word, F_OK);
    return is_source && begins_without_id(program) ? GAP_ID : GAP_NONE;
}

static unsigned gaps_of_action(const struct program *program)
{
    return begins_without_id(program) ? GAP_ID : GAP_NONE;
}

/* A mistyped ID must not be run as a command, so only a word after "--" can be one. */
static unsigned gaps_of_exec(const struct program *program)
{
    if (program->settings.follows_separator)
        return gaps_of_action(program);
    return gaps_of_most(program);
}

static unsigned gaps_of_state(const struct program *program)
{
    static const char *const verbs[] = { "push", "pull", NULL };
    const struct settings *settings = &program->settings;
    bool lacks_id = settings->argument_count == 1 && text_is_listed(settings->arguments[0], verbs);
    return lacks_id && !program_has(program, OPTION_FROM_CACHE) ? GAP_LAST_ID : GAP_NONE;
}

typedef unsigned gaps_fn(const struct program *program);

/* NULL if the file is of no use to the command. */
static gaps_fn *find_rule(const struct command *command)
{
    static const struct rule {
        const char *command;
        gaps_fn *gaps;
    } rules[] = {
        { "action", gaps_of_action },     { "backup", gaps_of_backup },     { "backups", gaps_of_backups },
        { "deploy", gaps_of_deploy },     { "exec", gaps_of_exec },         { "migrate", gaps_of_migrate },
        { "plan", gaps_of_deploy },       { "recover", gaps_of_recover },   { "restore", gaps_of_restore },
        { "rollback", gaps_of_rollback }, { "run", gaps_of_exec },          { "state", gaps_of_state },
        { "update", gaps_of_update },     { "validate", gaps_of_validate }, { "maintenance", gaps_of_maintenance },
    };
    const struct rule *rule = ARRAY_FIND(rules, ARRAY_COUNT(rules), command, command->name);
    if (rule)
        return rule->gaps;
    return command->words[0] == WORDS_DEPLOYMENT ? gaps_of_most : NULL;
}

bool project_serves(const struct command *command)
{
    return find_rule(command) != NULL;
}

/* ---- The deployment of the file ---- */

static const char *environment_of(const struct program *program)
{
    return program_value(program, program_has(program, OPTION_ENV) ? OPTION_ENV : OPTION_PROJECT_ENV);
}

/* The name includes a hash of the path, or another project in a directory with the same name would replace this one. */
static int name_after_directory(memories_config *config, memories_error **error)
{
    AUTO_FREE char *path = getcwd(NULL, 0);
    const char *directory = path ? path : "/";
    const char *name = SHORT_TEXT(64, "%s-%06x", project_default_name(directory).text, fnv1a_32(directory) & 0xffffff);
    return memories_config_set_name(config, name, error);
}

/* The file's document. environment and name: as --env and --name, or NULL. New reference; NULL with *error, or without
 * memory. */
static json_object *read_file(const struct program *program, const char *environment, const char *name,
                              memories_error **error)
{
    AUTO_CONFIG memories_config *config = memories_config_load(program->context, PROJECT_FILE, error);
    AUTO_JSON json_object *written = config ? document_take(memories_config_json(config)) : NULL;
    int failed = !written;

    if (!failed && !json_get(written, "name"))
        failed = name_after_directory(config, error);
    if (!failed && environment)
        failed = memories_config_set_environment(config, environment, error);
    if (!failed && name)
        failed = memories_config_set_name(config, name, error);
    return failed ? NULL : document_take(memories_config_json(config));
}

/* Whether no deployment has this name; the library would also accept the beginning of an id. false with *error if that
 * is unknown. Unlike memories_show and memories_list, an export contacts no node. */
static bool is_unused(const struct program *program, const char *name, memories_error **error)
{
    AUTO_CONFIG memories_config *config = memories_export(program->context, name, error);
    if (!config && memories_error_code(*error) == MEMORIES_NOT_FOUND) {
        memories_error_free(STEAL(*error));
        return true;
    }

    AUTO_JSON json_object *stored = config ? document_take(memories_config_json(config)) : NULL;
    return stored && !json_says(stored, "name", name);
}

static int refuse_missing(const struct program *program, json_object *file)
{
    const char *hint = "create the deployment with `memories deploy`, or name an existing one from `memories list`";
    if (environment_of(program))
        hint = SHORT_TEXT(256, "create it with: memories deploy --env %s", environment_of(program));
    else if (json_first_entry(json_get_object(file, "environments")))
        hint = "select one of the file's environments with --env NAME, or create the deployment with "
               "`memories deploy`";
    return report_problem(program, EXIT_NOT_FOUND, hint, "the deployment \"%s\" of " PROJECT_FILE " does not exist",
                          program->project.name);
}

/* Sets project.name and *exists. Returns the exit code. */
static int choose_deployment(struct program *program, unsigned gaps, bool *exists)
{
    memories_error *error = NULL;
    AUTO_JSON json_object *file =
        read_file(program, environment_of(program), program_value(program, OPTION_NAME), &error);
    if (!file)
        return error ? report_error(program, error) : report_no_memory(program);

    program->project.name = strdup(json_get_string(file, "name"));
    if (!program->project.name)
        return report_no_memory(program);

    *exists = !is_unused(program, program->project.name, &error);
    if (error && gaps & GAP_MAY_BE_NEW)
        return report_error(program, error);

    memories_error_free(error); /* the command reports the cause, or works regardless, as with --from-cache */
    return *exists || gaps & GAP_MAY_BE_NEW ? EXIT_OK : refuse_missing(program, file);
}

void project_advise_reading(const struct program *program, const char *id)
{
    if (!project_exists())
        return;

    AUTO_JSON json_object *stored = document_of_config(memories_export(program->context, id, NULL));
    const char *environment = json_get_string(json_get(stored, "config"), "environment_name");
    AUTO_JSON json_object *file = read_file(program, environment, NULL, NULL);
    if (!file || !json_says(stored, "name", json_get_string(file, "name")))
        return;

    bool is_plan = program->command->run == run_plan;
    report_advice(program,
                  "This command did not read " PROJECT_FILE
                  " or your local changes. To %s those changes, run: memories %s%s%s",
                  is_plan ? "preview" : "ship", is_plan ? "plan" : "deploy", environment ? " --env " : "",
                  environment ? environment : "");
}

/* ---- Commands that destroy data ---- */

/* A topology declares only whether an action changes something, not whether it destroys data. */
static bool runs_changing_action(const struct program *program)
{
    const struct settings *settings = &program->settings;
    if (program->command->run != run_action || !settings->argument_count)
        return false;

    AUTO_JSON json_object *list = document_take(memories_actions(program->context, program->project.name, NULL));
    json_object *action = json_get(json_get(list, "actions"), settings->arguments[0]);
    return !list || (action && json_get_bool(action, "changes", true));
}

/* --yes does not replace the name: in `memories delete --yes $ID` the variable may be empty. */
static int guard_data(const struct program *program, unsigned gaps)
{
    static const char *const ask_themselves[] = { "delete", "restore", NULL };
    const struct option_set destructive = { OPTION(ALLOW_DATA_LOSS), OPTION(FORGET), OPTION(LOST_NODE),
                                            OPTION(NEW_DISK), OPTION(FORCE_NEW_CLUSTER) };
    const char *command = program->command->name, *name = program->project.name;
    bool asks_itself = text_is_listed(command, ask_themselves);
    if (!asks_itself && !has_any(program, destructive) && !runs_changing_action(program))
        return EXIT_OK;

    if (!confirm_can_ask(program)) {
        const char *file = gaps & GAP_FILE ? " " PROJECT_FILE : "";
        const char *environment = gaps & GAP_FILE ? environment_of(program) : NULL;
        const char *hint = SHORT_TEXT(256, "name the deployment: memories %s %s%s%s%s ...", command, name, file,
                                      environment ? " --env " : "", environment ? environment : "");
        return report_problem(program, EXIT_USAGE, hint,
                              "this command can destroy data, so it needs the deployment's name or a confirmation on "
                              "a terminal");
    }
    if (asks_itself || confirm_ask("this command can destroy data of %s; continue?", name))
        return EXIT_OK;
    return report_problem(program, EXIT_FAILED, NULL, "nothing was changed");
}

/* ---- Completing the command line ---- */

static char *name_backup_file(const char *name)
{
    char now[sizeof "20260225T120000Z"];
    struct tm parts;
    strftime(now, sizeof now, "%Y%m%dT%H%M%SZ", gmtime_r(&(time_t){ time(NULL) }, &parts));
    return text_format("%s-%s" BACKUP_ENDING, name, now);
}

/* false: no memory. */
static bool insert_arguments(struct program *program, unsigned gaps)
{
    struct project_choice *choice = &program->project;
    struct settings *settings = &program->settings;
    choice->arguments = calloc(settings->argument_count + 3, sizeof *choice->arguments);
    if (gaps & GAP_BACKUP_FILE)
        choice->backup_file = name_backup_file(choice->name);
    if (!choice->arguments || (gaps & GAP_BACKUP_FILE && !choice->backup_file))
        return false;

    char **next = choice->arguments;
    if (gaps & GAP_ID)
        *next++ = choice->name;
    for (unsigned i = 0; i < settings->argument_count; i++)
        *next++ = settings->arguments[i];
    if (gaps & GAP_LAST_ID)
        *next++ = choice->name;
    if (gaps & GAP_FILE)
        *next++ = (char *)PROJECT_FILE;
    if (gaps & GAP_BACKUP_FILE)
        *next++ = choice->backup_file;

    settings->arguments = choice->arguments;
    settings->argument_count = (unsigned)(next - choice->arguments);
    return true;
}

static int adopt_new(struct program *program)
{
    bool is_deploy = program->command->run == run_deploy;
    report_advice(program, "%s new deployment %s (" PROJECT_FILE ")", is_deploy ? "Creating" : "Planning",
                  program->project.name);
    return settings_add(&program->settings, OPTION_NAME, program->project.name) ? EXIT_OK : report_no_memory(program);
}

/* Withdraws the options that have served to choose the deployment, or that only a new deployment takes. */
static int adopt_existing(struct program *program, unsigned gaps)
{
    bool *given = program->settings.given.has;
    if (program->command->run == run_deploy)
        program->command = command_find("update");
    given[OPTION_NAME] = false;
    given[OPTION_KEEP_ON_FAILURE] = false;
    given[OPTION_LEAVE_ARCHIVE] = false;
    if (!(gaps & GAP_FILE))
        given[OPTION_ENV] = false;

    bool updates = program->command->run == run_update;
    report_advice(program, "%s deployment %s (" PROJECT_FILE ")", updates ? "Updating" : "Using",
                  program->project.name);
    return guard_data(program, gaps);
}

int project_complete(struct program *program)
{
    gaps_fn *rule = find_rule(program->command);
    unsigned gaps = rule && project_exists() ? rule(program) : GAP_NONE;
    if (!gaps && program_has(program, OPTION_PROJECT_ENV))
        return report_usage(program, "--env selects a deployment of the configuration file " PROJECT_FILE
                                     ", so that file must be in the current directory, and ID must be omitted");
    if (!gaps)
        return EXIT_OK;

    int code = EXIT_OK;
    if (gaps & (GAP_ID | GAP_LAST_ID)) {
        bool exists = false;
        code = choose_deployment(program, gaps, &exists);
        if (code != EXIT_OK)
            return code;

        code = exists ? adopt_existing(program, gaps) : adopt_new(program);
        if (!exists)
            gaps &= ~GAP_ID;
    }
    if (code == EXIT_OK && !insert_arguments(program, gaps))
        return report_no_memory(program);
    return code;
}

void project_choice_clear(struct project_choice *choice)
{
    free(choice->name);
    free(choice->backup_file);
    free(choice->arguments);
}
