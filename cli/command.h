/*
 * command.h - the description of commands and options
 *
 * commands.c and common/product/options.def describe each of them once. The parser, --help, `memories help --json`,
 * completion, and the test that the man pages are complete all use this description.
 */
#ifndef CLI_COMMAND_H
#define CLI_COMMAND_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

#include "cli/progress.h"
#include "cli/terminal/option_table.h"
#include "common/base/cleanup.h"
#include "common/product/options.h"

/* The exit codes of memories(1). After a signal it is 128 + the signal's number. */
enum exit_code {
    EXIT_OK = 0,
    EXIT_FAILED = 1,
    EXIT_USAGE = 2,
    EXIT_INVALID_CONFIG = 3,
    EXIT_NOT_FOUND = 4,
    EXIT_BUSY = 5,
    EXIT_RESUMABLE = 6,
    EXIT_CHANGES = 7, /* plan --detailed-exitcode: there are changes; main.c turns it into 2 */
};

/* What an argument can be, for completion. */
enum words {
    WORDS_NONE,
    WORDS_FILE,
    WORDS_DIRECTORY,
    WORDS_DEPLOYMENT,
    WORDS_DEPLOYMENT_OR_FILE,
    WORDS_NAME, /* the name of a deployment, not its id */
    WORDS_NODE,
    WORDS_SERVICE,
    WORDS_JOB,
    WORDS_RELEASE,
    WORDS_STATUS,
    WORDS_CONDITION,  /* "status=running" */
    WORDS_ASSIGNMENT, /* "network.cidr=10.0.0.0/16" */
    WORDS_ENVIRONMENT,
    WORDS_TOPOLOGY,
    WORDS_PROVIDER,
    WORDS_METRIC,
    WORDS_COMMAND,
    WORDS_SECRET, /* "password=FILE" */
    WORDS_ACTION, /* its name, and then its arguments */
    WORDS_ON_OFF,
    WORDS_STATE, /* a verb of `state`, and then its argument */
};

/* A constant one is written { OPTION(NODE), OPTION(LINES) }. */
struct option_set {
    bool has[OPTION_COUNT];
};
#define OPTION(id) .has[OPTION_##id] = true

struct program;

struct command {
    const char *name;
    const char *arguments;       /* "ID [FILE]", "ID...", or "": the parser takes their number from here */
    const char *summary;         /* one sentence without a full stop */
    const char *details;         /* more sentences for --help, or NULL */
    unsigned unlisted_arguments; /* so many more get through to `run` */
    enum words words[2];
    bool reads_config; /* an error MEMORIES_INVALID is about the configuration, not about the command line */
    bool needs_no_context;
    bool is_own_program; /* another program takes over, and gets the options; few of the common ones apply to it */
    int (*run)(struct program *program);
};

extern const struct option_description option_descriptions[OPTION_COUNT];
extern const struct option_traits option_traits[OPTION_COUNT];
#define OPTION_TABLE(set) ((struct option_table){ option_descriptions, (set).has, OPTION_COUNT })
extern const struct command commands[];
extern const size_t command_count;

/* The options of these scopes: a combination of enum option_scope. */
struct option_set options_in_scopes(unsigned scopes);
unsigned options_newest_generation(void);

/* NULL if there is no such command. */
const struct command *command_find(const char *name);
/* How many arguments it takes. UINT_MAX: there is no limit. */
unsigned command_arguments_min(const struct command *command);
unsigned command_arguments_max(const struct command *command);
/* Its own options, those that it shares with all commands, and both. */
struct option_set command_own_options(const struct command *command);
struct option_set command_common_options(const struct command *command);
struct option_set command_options(const struct command *command);

struct given_option {
    enum option_id id;
    const char *value; /* NULL if it takes none */
};

/* The content of the command line. The strings are those of argv. */
struct settings {
    struct option_set given;
    const char **values[OPTION_COUNT]; /* of each option, in their order: ends with NULL; or NULL if there are none */
    struct given_option *sequence;     /* all options, in this order */
    size_t sequence_count;
    /* The values that have to be parsed: */
    struct memories_group_size *sizes; /* of scale; names are owned */
    size_t size_count;
    char *start_time, *end_time; /* of metrics and logs: RFC 3339, or NULL */
    int64_t at_us;               /* since 1970 */
    uint32_t period_seconds, interval_seconds, timeout_seconds, lines, last;
    bool json_seen; /* --json is somewhere on the command line. So an error before it is printed as JSON too. */
    char **arguments;
    unsigned argument_count;
    bool follows_separator; /* all arguments come after "--" */
};

/* What project_complete has added to the command line. */
struct project_choice {
    char *name; /* NULL unless memories.yaml has supplied the deployment */
    char *backup_file;
    char **arguments; /* settings.arguments points here */
};

/* One run of the program. */
struct program {
    const struct command *command;
    struct settings settings;
    struct project_choice project;
    memories_context *context; /* NULL if the command needs none */
    struct progress progress;
};

static inline bool program_has(const struct program *program, enum option_id option)
{
    return program->settings.given.has[option];
}

/* The values of a repeatable option, with NULL at their end; NULL if it is not given. */
static inline const char *const *program_values(const struct program *program, enum option_id option)
{
    return program->settings.values[option];
}

/* The last value that an option was given, or NULL. */
const char *program_value(const struct program *program, enum option_id option);

/* The library's flags that the given options set: see COMMON_FLAG and OWN_FLAG. */
uint32_t program_common_flags(const struct program *program);
uint32_t program_own_flags(const struct program *program);

/* Each of these runs one command and returns the exit code. Errors have been printed. */
int run_deploy(struct program *program);
int run_update(struct program *program);
int run_migrate(struct program *program);
int run_releases(struct program *program);
int run_rollback(struct program *program);
int run_stop(struct program *program);
int run_start(struct program *program);
int run_restart(struct program *program);
int run_wait(struct program *program);
int run_scale(struct program *program);
int run_heal(struct program *program);
int run_rotate(struct program *program);
int run_autoscale(struct program *program);
int run_delete(struct program *program);
int run_resume(struct program *program);
int run_action(struct program *program);
int run_defragment(struct program *program);
int run_maintenance(struct program *program);
int run_backup(struct program *program);
int run_backups(struct program *program);
int run_restore(struct program *program);
int run_agent(struct program *program);
int run_state(struct program *program);
int run_recover(struct program *program);
int run_doctor(struct program *program);
int run_trial(struct program *program, const memories_config *config);
int run_plan(struct program *program);
int run_validate(struct program *program);
int run_init(struct program *program);
int run_import(struct program *program);
int run_schema(struct program *program);
int run_export(struct program *program);
int run_events(struct program *program);
int run_list(struct program *program);
int run_show(struct program *program);
int run_status(struct program *program);
int run_services(struct program *program);
int run_env(struct program *program);
int run_exec(struct program *program);
int run_run(struct program *program);
int run_metrics(struct program *program);
int run_logs(struct program *program);
int run_plugins(struct program *program);
int run_version(struct program *program);
int run_help(struct program *program);

/* What several commands print: a document of memories_plan or memories_plan_update, and the array of
 * memories_services_json. They return the exit code. */
int print_plan(struct program *program, json_object *plan);
int services_print(const struct program *program, json_object *services);

#endif
