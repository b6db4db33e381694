/* commands.c - the description of every command */
#include "cli/command.h"

#include <limits.h>
#include <string.h>

#include "common/base/array.h"

#define CONFIG_OPTIONS OPTION(ENV), OPTION(TOPOLOGY), OPTION(PROVIDER), OPTION(SET), OPTION(SECRET)
#define WORK_OPTIONS OPTION(TIMEOUT), OPTION(WAIT), OPTION(NO_WAIT), OPTION(EVENTS)
#define CHANGE_OPTIONS WORK_OPTIONS, OPTION(ALLOW_DATA_LOSS)

const struct command commands[] = {
    {
        .name = "deploy",
        .arguments = "[FILE]",
        .summary = "Deploy what a configuration file describes",
        .details =
            "FILE is YAML or JSON, - for standard input. When a deployment fails, what was made is removed again.",
        .options = { CONFIG_OPTIONS, OPTION(NAME), OPTION(FROM), OPTION(AT), OPTION(PASSPHRASE_FILE),
                     OPTION(KEEP_ON_FAILURE), WORK_OPTIONS },
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_deploy,
    },
    {
        .name = "plan",
        .arguments = "[ID] [FILE]",
        .summary = "Show what deploy or update would do, and change nothing",
        .details = "FILE alone plans a new deployment, ID FILE an update. With ID alone, or --deployment ID, "
                   "the configuration on record counts, with what --set changes.",
        .options = { CONFIG_OPTIONS, OPTION(NAME), OPTION(CALLS), OPTION(DEPLOYMENT), OPTION(SPEC), OPTION(RESOURCES),
                     OPTION(DETAILED_EXITCODE), OPTION(REVEAL_VALUES) },
        .words = { WORDS_DEPLOYMENT_OR_FILE, WORDS_FILE },
        .reads_config = true,
        .run = run_plan,
    },
    {
        .name = "validate",
        .arguments = "FILE",
        .summary = "Check a configuration file, and touch nothing else",
        .details = "Everything wrong with it is told at once.",
        .options = { CONFIG_OPTIONS, OPTION(NAME) },
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_validate,
    },
    {
        .name = "init",
        .arguments = "[DIR]",
        .summary = "Write a first configuration for the application in a directory",
        .details = "It knows a Procfile, Django, package.json, go.mod and Compose. It runs and overwrites nothing.",
        .options = { OPTION(PROVIDER), OPTION(NAME), OPTION(SET) },
        .words = { WORDS_DIRECTORY },
        .reads_config = true,
        .run = run_init,
    },
    {
        .name = "import",
        .arguments = "FILE",
        .summary = "Print the configuration for a Compose file",
        .details = "What can't be carried over is named on standard error.",
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_import,
    },
    {
        .name = "schema",
        .arguments = "TOPOLOGY PROVIDER",
        .summary = "Print the JSON Schema of a configuration file",
        .details = "Editors use it to check and complete configuration files.",
        .words = { WORDS_TOPOLOGY, WORDS_PROVIDER },
        .run = run_schema,
    },
    {
        .name = "list",
        .arguments = "",
        .summary = "List all deployments",
        .options = { OPTION(LISTED_TOPOLOGY), OPTION(LISTED_PROVIDER), OPTION(LISTED_NAME), OPTION(LISTED_STATUS) },
        .run = run_list,
    },
    {
        .name = "show",
        .arguments = "ID",
        .summary = "Show one deployment and its resources",
        .options = { OPTION(AUDIT), OPTION(LAST), OPTION(REVEAL) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_show,
    },
    {
        .name = "events",
        .arguments = "ID",
        .summary = "Print what was done to a deployment, and with --follow what is being done",
        .details = "A line an event, with --json as JSON. It follows work of any process, such as that of --no-wait.",
        .options = { OPTION(FOLLOW), OPTION(LAST) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_events,
    },
    {
        .name = "export",
        .arguments = "ID",
        .summary = "Print the configuration that a deployment has, as a file for update and deploy",
        .details =
            "YAML, or with --json JSON. Values that may be secrets are left out; update, plan and deploy know them.",
        .options = { OPTION(REVEAL_VALUES) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_export,
    },
    {
        .name = "status",
        .arguments = "ID",
        .summary = "Show the state of a deployment and its members",
        .options = { OPTION(EXIT_CODE), OPTION(VERIFY) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_status,
    },
    {
        .name = "services",
        .arguments = "ID",
        .summary = "List the services that run on a deployment's nodes",
        .words = { WORDS_DEPLOYMENT },
        .run = run_services,
    },
    {
        .name = "env",
        .arguments = "ID",
        .summary = "Print what a shell needs to talk to a deployment",
        .details = "For eval \"$(memories env ID)\": etcdctl, docker and others then find it.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_env,
    },
    {
        .name = "exec",
        .arguments = "ID [-- COMMAND...]",
        .summary = "Run a program on a node, or in a container of a service",
        .details = "Without COMMAND it is a shell. The exit code is the program's.",
        .options = { OPTION(EXEC_NODE), OPTION(SERVICE), OPTION(INTERACTIVE), OPTION(TTY) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_exec,
    },
    {
        .name = "run",
        .arguments = "ID [-- COMMAND...]",
        .summary = "Run a command or a job of an application",
        .details = "It gets the release's directory, account and variables. Without COMMAND it is a shell.",
        .options = { OPTION(RUN_SERVICE), OPTION(JOB) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_run,
    },
    {
        .name = "metrics",
        .arguments = "ID",
        .summary = "Show the metrics of a deployment's nodes",
        .options = { OPTION(METRIC), OPTION(START), OPTION(END), OPTION(PERIOD), OPTION(PLOT) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_metrics,
    },
    {
        .name = "logs",
        .arguments = "ID",
        .summary = "Print the logs of a deployment's nodes",
        .details = "With --service, --since, --until, --timestamps or --json-lines the lines of all logs come in the "
                   "order of their "
                   "times, and --json prints one object a line. Otherwise they come log by log.",
        .options = { OPTION(NODE), OPTION(LINES), OPTION(FOLLOW), OPTION(LOG_SERVICE), OPTION(SINCE), OPTION(UNTIL),
                     OPTION(TIMESTAMPS), OPTION(JSON_LINES), OPTION(CONSOLE) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_logs,
    },
    {
        .name = "update",
        .arguments = "ID [FILE]",
        .summary = "Change a deployment to what a configuration file describes",
        .details =
            "Without FILE, --set and --secret change the configuration on record. Nodes that the change does not "
            "concern go on undisturbed. A deployment that does not become healthy goes back to its former "
            "configuration.",
        .options = { CONFIG_OPTIONS, CHANGE_OPTIONS, OPTION(ALLOW_DOWNGRADE), OPTION(ROLLBACK), OPTION(NO_ROLLBACK),
                     OPTION(REVEAL_VALUES) },
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .reads_config = true,
        .run = run_update,
    },
    {
        .name = "releases",
        .arguments = "ID",
        .summary = "List the last configurations with which a deployment has worked",
        .details = "Each has its number, when and by whom it was made, and what it has changed.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_releases,
    },
    {
        .name = "rollback",
        .arguments = "ID [N]",
        .summary = "Go back to an earlier release",
        .details = "Without N it is the one before the present one; after a failed update, the last that worked.",
        .options = { CHANGE_OPTIONS, OPTION(DRY_RUN), OPTION(REVEAL_VALUES), OPTION(FROM_CACHE) },
        .words = { WORDS_DEPLOYMENT, WORDS_RELEASE },
        .run = run_rollback,
    },
    {
        .name = "scale",
        .arguments = "ID",
        .summary = "Change how many nodes a deployment has",
        .details = "Nodes that go are emptied first, while others take over what runs on them.",
        .options = { OPTION(WORKER_NODES), OPTION(MANAGER_NODES), OPTION(GROUP), CHANGE_OPTIONS },
        .unlisted_arguments = 1, /* run_scale tells what a number without its option lacks */
        .words = { WORDS_DEPLOYMENT },
        .run = run_scale,
    },
    {
        .name = "autoscale",
        .arguments = "ID",
        .summary = "Let a deployment's load decide how many nodes it has",
        .details = "Goes on until Ctrl-C. Target and bounds are those of its configuration.",
        .options = { OPTION(ONCE), OPTION(DRY_RUN), OPTION(INTERVAL), OPTION(LOAD_PERIOD) },
        .words = { WORDS_DEPLOYMENT },
        .reads_config = true,
        .run = run_autoscale,
    },
    {
        .name = "heal",
        .arguments = "ID",
        .summary = "Replace a deployment's lost nodes, and switch on those that are off",
        .options = { OPTION(LOST_NODE), OPTION(NEW_DISK), OPTION(FORCE_NEW_CLUSTER), OPTION(FORGET), OPTION(YES),
                     CHANGE_OPTIONS },
        .words = { WORDS_DEPLOYMENT },
        .run = run_heal,
    },
    {
        .name = "rotate",
        .arguments = "ID",
        .summary = "Give a deployment's nodes and clients new keys and certificates, one node after the other",
        .options = { OPTION(CA), OPTION(PASSWORDS), OPTION(CUT_OFF), WORK_OPTIONS },
        .words = { WORDS_DEPLOYMENT },
        .run = run_rotate,
    },
    {
        .name = "defragment",
        .arguments = "ID",
        .summary = "Reclaim free space in a cluster's databases, one member at a time",
        .details = "A cluster that is full loses its old revisions first, and then takes writes again.",
        .options = { OPTION(TIMEOUT), OPTION(EVENTS) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_defragment,
    },
    {
        .name = "action",
        .arguments = "ID [NAME [KEY=VALUE...]]",
        .summary = "List the actions of a deployment's topology, or run one",
        .details = "If one that changes something is interrupted, memories resume finishes it.",
        .options = { OPTION(SECRET_ARGUMENT), OPTION(TIMEOUT), OPTION(EVENTS) },
        .words = { WORDS_DEPLOYMENT, WORDS_ACTION },
        .run = run_action,
    },
    {
        .name = "stop",
        .arguments = "ID...",
        .summary = "Switch a deployment off, keeping its data and identity",
        .options = { WORK_OPTIONS, OPTION(FROM_CACHE) },
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_stop,
    },
    {
        .name = "start",
        .arguments = "ID...",
        .summary = "Switch a stopped deployment on again",
        .options = { CHANGE_OPTIONS, OPTION(FROM_CACHE) },
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_start,
    },
    {
        .name = "restart",
        .arguments = "ID...",
        .summary = "Switch a deployment's nodes off and on again; a rolling restart in a cluster",
        .details = "With --service one service is restarted instead, on one node after the other.",
        .options = { OPTION(RESTARTED_NODE), OPTION(RESTARTED_SERVICE), WORK_OPTIONS, OPTION(FROM_CACHE) },
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_restart,
    },
    {
        .name = "wait",
        .arguments = "ID...",
        .summary = "Return when a deployment has a status, whoever works on it",
        .details = "Without --timeout it waits for as long as it takes.",
        .options = { OPTION(FOR), OPTION(TIMEOUT) },
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_wait,
    },
    {
        .name = "resume",
        .arguments = "ID",
        .summary = "Finish what an interrupted command began",
        .details = "The deployment ends in the state that was last asked for.",
        .options = { CHANGE_OPTIONS, OPTION(FROM_CACHE) },
        .words = { WORDS_DEPLOYMENT },
        .run = run_resume,
    },
    {
        .name = "delete",
        .arguments = "ID...",
        .summary = "Delete a deployment with everything that belongs to it, also its data",
        .details = "Typed at a shell's prompt, it asks first. In a script it does not.",
        .options = { WORK_OPTIONS, OPTION(FORGET), OPTION(ALLOW_DATA_LOSS), OPTION(YES) },
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_delete,
    },
    {
        .name = "backup",
        .arguments = "ID FILE",
        .summary = "Write a deployment's data and configuration to a file",
        .details =
            "A consensus cluster goes on working; services whose files are read are off for that time. FILE may "
            "be a URL such as s3://BUCKET/NAME, or - for standard output. "
            "An encrypted backup needs only its passphrase on another machine. With "
            "--allow-data-loss a backup without data may replace one that has some. On a terminal it asks before "
            "it replaces a file.",
        .options = { OPTION(SEAL), OPTION(PASSPHRASE_FILE), OPTION(ALLOW_DATA_LOSS), OPTION(YES), OPTION(EVENTS),
                     OPTION(FROM_CACHE) },
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_backup,
    },
    {
        .name = "backups",
        .arguments = "ID|ADDRESS",
        .summary = "List the backups and the moments that can be restored",
        .details = "ADDRESS is the URL or the directory of an archive, or of backups.",
        .options = { OPTION(ARCHIVE_SECRET), OPTION(PASSPHRASE_FILE), OPTION(DOWNLOAD), OPTION(REMOVE), OPTION(YES) },
        .words = { WORDS_DEPLOYMENT_OR_FILE },
        .run = run_backups,
    },
    {
        .name = "restore",
        .arguments = "ID [FILE|ADDRESS]",
        .summary = "Replace a deployment's data by those of a backup, or of a moment",
        .details = "--at chooses from the archive or the backups at ADDRESS, or else from its own. If it does not work "
                   "with the data, its own come back. `deploy --from FILE` makes a new deployment.",
        .options = { OPTION(AT), OPTION(ARCHIVE_SECRET), OPTION(PASSPHRASE_FILE), OPTION(YES), WORK_OPTIONS },
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_restore,
    },
    {
        .name = "agent",
        .arguments = "",
        .summary = "Look after all deployments: heal, scale, back up and send notifications",
        .details = "It runs in the foreground until Ctrl-C, and does what each deployment's configuration asks for.",
        .options = { OPTION(INSTALL), OPTION(UNINSTALL), OPTION(LISTEN), OPTION(LINK), OPTION(MAIL),
                     OPTION(WEBHOOK_FILE), OPTION(HEARTBEAT_FILE) },
        .is_own_program = true,
        .needs_no_context = true,
        .run = run_agent,
    },
    {
        .name = "state",
        .arguments = "[VERB [ADDRESS|ID]]",
        .summary = "Share deployments with a team, encrypted in a bucket",
        .details = "`init ADDRESS` creates shared state, `join ADDRESS` lets another machine use it, and `leave` ends "
                   "that. `push ID` moves a deployment there, and `pull ID` back. `rekey` replaces key and passphrase. "
                   "`forget ID` gives up records that are damaged. If the bucket is lost or was set back, "
                   "`push --from-cache` puts this machine's copies back; `reset` takes it as it is. "
                   "Without a verb it shows what is shared. ADDRESS is s3://BUCKET/PATH, gs://BUCKET/PATH, "
                   "azblob://CONTAINER/PATH, ssh://HOST/PATH or a directory.",
        .options = { OPTION(STATE_PASSPHRASE_FILE), OPTION(YES), OPTION(EVENTS), OPTION(FROM_CACHE),
                     OPTION(ALLOW_DATA_LOSS) },
        .words = { WORDS_STATE, WORDS_STATE },
        .run = run_state,
    },
    {
        .name = "recover",
        .arguments = "[ID FILE]",
        .summary = "Find deployments that are not on record here, and put one on record",
        .details = "Without arguments it lists what is there; FILE is the configuration that ID was deployed with.",
        .options = { CONFIG_OPTIONS, OPTION(NAME), OPTION(REGION) },
        .words = { WORDS_NONE, WORDS_FILE },
        .reads_config = true,
        .run = run_recover,
    },
    {
        .name = "doctor",
        .arguments = "PROVIDER",
        .summary = "Check whether a provider can work from this machine",
        .details = "With --trial it also deploys one node. First it says what it would create, and what that costs.",
        .options = { OPTION(SET), OPTION(REGION), OPTION(TRIAL), OPTION(STAGE), OPTION(YES), OPTION(REPORT),
                     OPTION(EVENTS) },
        .words = { WORDS_PROVIDER },
        .run = run_doctor,
    },
    {
        .name = "plugins",
        .arguments = "",
        .summary = "List the plugins that are found, and why others are refused",
        .run = run_plugins,
    },
    {
        .name = "version",
        .arguments = "",
        .summary = "Print the versions of program, library and plugin ABI",
        .needs_no_context = true,
        .run = run_version,
    },
    {
        .name = "help",
        .arguments = "[COMMAND]",
        .summary = "Explain the commands, or one of them",
        .words = { WORDS_COMMAND },
        .needs_no_context = true,
        .run = run_help,
    },
};
const size_t command_count = ARRAY_COUNT(commands);

const struct command *command_find(const char *name)
{
    return ARRAY_FIND(commands, command_count, name, name);
}

static unsigned count_words(const char *text, size_t length)
{
    unsigned count = 0;
    for (size_t i = 0; i < length; i++)
        count += !i || text[i - 1] == ' ';
    return count;
}

unsigned command_arguments_min(const struct command *command)
{
    return count_words(command->arguments, strcspn(command->arguments, "["));
}

unsigned command_arguments_max(const struct command *command)
{
    if (strstr(command->arguments, "..."))
        return UINT_MAX;
    return count_words(command->arguments, strlen(command->arguments)) + command->unlisted_arguments;
}
