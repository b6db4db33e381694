/* commands.c - the description of every command; their options are in common/product/options.def */
#include "cli/command.h"

#include <limits.h>
#include <string.h>

#include "common/base/array.h"

const struct command commands[] = {
    {
        .name = "deploy",
        .arguments = "[FILE]",
        .summary = "Deploy what a configuration file describes",
        .details =
            "FILE is YAML or JSON, - for standard input. When a deployment fails, what was made is removed again.",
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
        .words = { WORDS_DEPLOYMENT_OR_FILE, WORDS_FILE },
        .reads_config = true,
        .run = run_plan,
    },
    {
        .name = "validate",
        .arguments = "FILE",
        .summary = "Check a configuration file, and touch nothing else",
        .details = "Everything wrong with it is told at once.",
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_validate,
    },
    {
        .name = "init",
        .arguments = "[DIR]",
        .summary = "Write a first configuration for the application in a directory",
        .details = "It reads a Dockerfile for production, a Compose file and a Procfile first. It also recognizes "
                   "Python, Node.js, Deno, Ruby, Go, Rust, Java, .NET, Elixir, Gleam, CMake and Meson projects, and "
                   "static sites. It runs none of the application's code, and overwrites no file.",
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
        .run = run_list,
    },
    {
        .name = "show",
        .arguments = "ID",
        .summary = "Show one deployment and its resources",
        .words = { WORDS_DEPLOYMENT },
        .run = run_show,
    },
    {
        .name = "events",
        .arguments = "ID",
        .summary = "Print what was done to a deployment, and with --follow what is being done",
        .details = "A line an event, with --json as JSON. It follows work of any process, such as that of --no-wait.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_events,
    },
    {
        .name = "export",
        .arguments = "ID",
        .summary = "Print the configuration that a deployment has, as a file for update and deploy",
        .details =
            "YAML, or with --json JSON. Values that may be secrets are left out; update, plan and deploy know them.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_export,
    },
    {
        .name = "status",
        .arguments = "ID",
        .summary = "Show the state of a deployment and its members",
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
        .words = { WORDS_DEPLOYMENT },
        .run = run_exec,
    },
    {
        .name = "run",
        .arguments = "ID [-- COMMAND...]",
        .summary = "Run a command or a job of an application",
        .details = "It gets the release's directory, account and variables. Without COMMAND it is a shell.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_run,
    },
    {
        .name = "metrics",
        .arguments = "ID",
        .summary = "Show the metrics of a deployment's nodes",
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
        .words = { WORDS_DEPLOYMENT, WORDS_RELEASE },
        .run = run_rollback,
    },
    {
        .name = "migrate",
        .arguments = "ID [FILE]",
        .summary = "Hand a standalone over to a new deployment of another topology",
        .details = "The new one gets its name, data, tokens, certificate authority, domain and database role. Writes "
                   "pause meanwhile. The old one stays, stopped, with its data.",
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .reads_config = true,
        .run = run_migrate,
    },
    {
        .name = "scale",
        .arguments = "ID",
        .summary = "Change how many nodes a deployment has",
        .details = "Nodes that go are emptied first, while others take over what runs on them.",
        .unlisted_arguments = 1, /* run_scale tells what a number without its option lacks */
        .words = { WORDS_DEPLOYMENT },
        .run = run_scale,
    },
    {
        .name = "autoscale",
        .arguments = "ID",
        .summary = "Let a deployment's load decide how many nodes it has",
        .details = "Goes on until Ctrl-C. Target and bounds are those of its configuration.",
        .words = { WORDS_DEPLOYMENT },
        .reads_config = true,
        .run = run_autoscale,
    },
    {
        .name = "heal",
        .arguments = "ID",
        .summary = "Replace a deployment's lost nodes, and switch on those that are off",
        .words = { WORDS_DEPLOYMENT },
        .run = run_heal,
    },
    {
        .name = "rotate",
        .arguments = "ID",
        .summary = "Give a deployment's nodes and clients new keys and certificates, one node after the other",
        .words = { WORDS_DEPLOYMENT },
        .run = run_rotate,
    },
    {
        .name = "defragment",
        .arguments = "ID",
        .summary = "Reclaim free space in a cluster's databases, one member at a time",
        .details = "A cluster that is full loses its old revisions first, and then takes writes again.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_defragment,
    },
    {
        .name = "action",
        .arguments = "ID [NAME [KEY=VALUE...]]",
        .summary = "List the actions of a deployment's topology, or run one",
        .details = "If one that changes something is interrupted, memories resume finishes it.",
        .words = { WORDS_DEPLOYMENT, WORDS_ACTION },
        .run = run_action,
    },
    {
        .name = "stop",
        .arguments = "ID...",
        .summary = "Switch a deployment off, keeping its data and identity",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_stop,
    },
    {
        .name = "start",
        .arguments = "ID...",
        .summary = "Switch a stopped deployment on again",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_start,
    },
    {
        .name = "restart",
        .arguments = "ID...",
        .summary = "Switch a deployment's nodes off and on again; a rolling restart in a cluster",
        .details = "With --service one service is restarted instead, on one node after the other.",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_restart,
    },
    {
        .name = "wait",
        .arguments = "ID...",
        .summary = "Return when a deployment has a status, whoever works on it",
        .details = "Without --timeout it waits for as long as it takes.",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_wait,
    },
    {
        .name = "resume",
        .arguments = "ID",
        .summary = "Finish what an interrupted command began",
        .details = "The deployment ends in the state that was last asked for.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_resume,
    },
    {
        .name = "delete",
        .arguments = "ID...",
        .summary = "Delete a deployment with everything that belongs to it, also its data",
        .details = "Typed at a shell's prompt, it asks first. In a script it does not.",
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
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_backup,
    },
    {
        .name = "backups",
        .arguments = "ID|ADDRESS",
        .summary = "List the backups and the moments that can be restored",
        .details = "ADDRESS is the URL or the directory of an archive, or of backups.",
        .words = { WORDS_DEPLOYMENT_OR_FILE },
        .run = run_backups,
    },
    {
        .name = "restore",
        .arguments = "ID [FILE|ADDRESS]",
        .summary = "Replace a deployment's data by those of a backup, or of a moment",
        .details = "--at chooses from the archive or the backups at ADDRESS, or else from its own. If it does not work "
                   "with the data, its own come back. `deploy --from FILE` makes a new deployment.",
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_restore,
    },
    {
        .name = "agent",
        .arguments = "",
        .summary = "Look after all deployments: heal, scale, back up and send notifications",
        .details = "It runs in the foreground until Ctrl-C, and does what each deployment's configuration asks for.",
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
        .words = { WORDS_STATE, WORDS_STATE },
        .run = run_state,
    },
    {
        .name = "recover",
        .arguments = "[ID FILE]",
        .summary = "Find deployments that are not on record here, and put one on record",
        .details = "Without arguments it lists what is there; FILE is the configuration that ID was deployed with.",
        .words = { WORDS_NONE, WORDS_FILE },
        .reads_config = true,
        .run = run_recover,
    },
    {
        .name = "doctor",
        .arguments = "PROVIDER",
        .summary = "Check whether a provider can work from this machine",
        .details = "With --trial it also deploys one node. First it says what it would create, and what that costs.",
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
