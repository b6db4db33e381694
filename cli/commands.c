/* commands.c - the description of every command; their options are in common/product/options.def */
#include "cli/command.h"

#include <limits.h>
#include <string.h>

#include "common/base/array.h"

const struct command commands[] = {
    {
        .name = "deploy",
        .arguments = "[FILE]",
        .summary = "Create a deployment from a configuration file",
        .details = "FILE is YAML or JSON, or - for standard input. Without FILE, the deployment of memories.yaml is "
                   "created, or updated if it already exists. If a new deployment fails, its resources are deleted.",
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_deploy,
    },
    {
        .name = "plan",
        .arguments = "[ID] [FILE]",
        .summary = "Preview the changes that deploy or update would make",
        .details = "With FILE, this command plans a new deployment. With ID and FILE, it plans an update. With "
                   "only ID, or --deployment ID, it plans an update of the stored configuration with the "
                   "changes given by --set.",
        .words = { WORDS_DEPLOYMENT_OR_FILE, WORDS_FILE },
        .reads_config = true,
        .run = run_plan,
    },
    {
        .name = "validate",
        .arguments = "FILE",
        .summary = "Check a configuration file without deploying it",
        .details = "All errors in the file are reported at once.",
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_validate,
    },
    {
        .name = "init",
        .arguments = "[DIR]",
        .summary = "Generate a configuration file for an application",
        .details = "This command first looks for a production Dockerfile, a Compose file and a Procfile. It "
                   "also recognizes Python, Node.js, Deno, Ruby, Go, Rust, Java, .NET, Elixir, Gleam, CMake and "
                   "Meson projects, and static sites. It runs none of the application's code, and overwrites no "
                   "file.",
        .words = { WORDS_DIRECTORY },
        .reads_config = true,
        .run = run_init,
    },
    {
        .name = "import",
        .arguments = "FILE",
        .summary = "Convert a Docker Compose file to a configuration file",
        .details = "The configuration is printed on standard output. Settings that can't be converted are listed on "
                   "standard error.",
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_import,
    },
    {
        .name = "schema",
        .arguments = "TOPOLOGY PROVIDER",
        .summary = "Print the JSON Schema of a configuration file",
        .details = "Editors use the schema to check and complete configuration files.",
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
        .summary = "Show a deployment and its resources",
        .words = { WORDS_DEPLOYMENT },
        .run = run_show,
    },
    {
        .name = "events",
        .arguments = "ID",
        .summary = "Print or follow the event history of a deployment",
        .details = "Each event is one line of text, or of JSON with --json. --follow shows the work of any process, "
                   "including a command that was started with --no-wait.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_events,
    },
    {
        .name = "export",
        .arguments = "ID",
        .summary = "Print the stored configuration of a deployment",
        .details =
            "The output is YAML, or JSON with --json. Values that may be secret are replaced by "
            "references, which the commands update, plan and deploy resolve.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_export,
    },
    {
        .name = "status",
        .arguments = "ID",
        .summary = "Show the status of a deployment and its nodes",
        .words = { WORDS_DEPLOYMENT },
        .run = run_status,
    },
    {
        .name = "services",
        .arguments = "ID",
        .summary = "List the services of a deployment",
        .words = { WORDS_DEPLOYMENT },
        .run = run_services,
    },
    {
        .name = "env",
        .arguments = "ID",
        .summary = "Print the environment variables for connecting to a deployment",
        .details = "After eval \"$(memories env ID)\", clients such as etcdctl and docker connect to the deployment.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_env,
    },
    {
        .name = "exec",
        .arguments = "ID [-- COMMAND...]",
        .summary = "Run a program on a node or in a service's container",
        .details = "Without COMMAND, a shell is opened. memories exits with the exit code of the program that "
                   "it ran.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_exec,
    },
    {
        .name = "run",
        .arguments = "ID [-- COMMAND...]",
        .summary = "Run a one-off command or a job of an application",
        .details = "The command runs with the directory, user account and environment variables of the current "
                   "release. Without COMMAND, it opens a shell.",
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
        .details = "On a terminal, or with --service, --since, --until, --timestamps or --json-lines, lines are "
                   "ordered by time, and --json prints one object per line. Otherwise the logs are printed one after "
                   "another.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_logs,
    },
    {
        .name = "update",
        .arguments = "ID [FILE]",
        .summary = "Apply a new configuration or new code to a deployment",
        .details =
            "With ID but no FILE, the stored configuration and files are used, with any changes given by "
            "--set and --secret. Nodes that the change does not affect keep running. If the deployment "
            "does not become healthy, it is rolled back to the previous configuration.",
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .reads_config = true,
        .run = run_update,
    },
    {
        .name = "releases",
        .arguments = "ID",
        .summary = "List the recent releases of a deployment",
        .details = "A release is a configuration that was deployed successfully. The list shows each release's "
                   "number, time, author and changes.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_releases,
    },
    {
        .name = "rollback",
        .arguments = "ID [N]",
        .summary = "Roll back to an earlier release",
        .details = "N is a release number. The default is the previous release or, after a failed update, the last "
                   "release that worked.",
        .words = { WORDS_DEPLOYMENT, WORDS_RELEASE },
        .run = run_rollback,
    },
    {
        .name = "migrate",
        .arguments = "ID [FILE]",
        .summary = "Move a standalone deployment to another topology",
        .details = "The new deployment takes over the name, data, tokens, certificate authority, domain and database "
                   "role. Writes pause during the move. The original deployment is stopped, and keeps its data.",
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .reads_config = true,
        .run = run_migrate,
    },
    {
        .name = "scale",
        .arguments = "ID",
        .summary = "Change the number of nodes in a deployment",
        .details = "A node is drained before it is removed, so that the other nodes take over its work.",
        .unlisted_arguments = 1, /* run_scale tells what a number without its option lacks */
        .words = { WORDS_DEPLOYMENT },
        .run = run_scale,
    },
    {
        .name = "autoscale",
        .arguments = "ID",
        .summary = "Scale a deployment automatically according to its load",
        .details = "The command runs until you press Ctrl-C. The deployment's configuration sets the target "
                   "load and the minimum and maximum number of nodes.",
        .words = { WORDS_DEPLOYMENT },
        .reads_config = true,
        .run = run_autoscale,
    },
    {
        .name = "heal",
        .arguments = "ID",
        .summary = "Replace lost nodes and start stopped nodes",
        .words = { WORDS_DEPLOYMENT },
        .run = run_heal,
    },
    {
        .name = "rotate",
        .arguments = "ID",
        .summary = "Replace the keys and certificates of a deployment",
        .words = { WORDS_DEPLOYMENT },
        .run = run_rotate,
    },
    {
        .name = "maintenance",
        .arguments = "ID on|off",
        .summary = "Turn the maintenance page of an application on or off",
        .details = "While the maintenance page is on, visitors get HTTP status 503, and the application keeps "
                   "running.",
        .words = { WORDS_DEPLOYMENT, WORDS_ON_OFF },
        .run = run_maintenance,
    },
    {
        .name = "defragment",
        .arguments = "ID",
        .summary = "Reclaim free space in the databases of a cluster",
        .details = "The members are defragmented one at a time. If the cluster is full, its old revisions are "
                   "deleted first, so that it accepts writes again.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_defragment,
    },
    {
        .name = "action",
        .arguments = "ID [NAME [KEY=VALUE...]]",
        .summary = "List or run the actions that a deployment's topology offers",
        .details = "If an action that changes the deployment is interrupted, memories resume finishes it.",
        .words = { WORDS_DEPLOYMENT, WORDS_ACTION },
        .run = run_action,
    },
    {
        .name = "stop",
        .arguments = "ID...",
        .summary = "Stop a deployment, keeping its data",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_stop,
    },
    {
        .name = "start",
        .arguments = "ID...",
        .summary = "Start a stopped deployment",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_start,
    },
    {
        .name = "restart",
        .arguments = "ID...",
        .summary = "Restart the nodes or one service of a deployment",
        .details = "The nodes of a cluster restart one at a time (a rolling restart). With --service, only that "
                   "service is restarted on each node.",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_restart,
    },
    {
        .name = "wait",
        .arguments = "ID...",
        .summary = "Wait until a deployment reaches a status",
        .details = "Without --timeout, it waits indefinitely.",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_wait,
    },
    {
        .name = "resume",
        .arguments = "ID",
        .summary = "Finish the work of an interrupted command",
        .details = "The deployment is brought to the state that was last requested.",
        .words = { WORDS_DEPLOYMENT },
        .run = run_resume,
    },
    {
        .name = "delete",
        .arguments = "ID...",
        .summary = "Delete a deployment, including all of its data",
        .details = "In an interactive shell, the command asks for confirmation. In a script, it does not ask, "
                   "and ID is required.",
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_delete,
    },
    {
        .name = "backup",
        .arguments = "ID FILE",
        .summary = "Back up the data and configuration of a deployment",
        .details =
            "A consensus cluster keeps running; other services are stopped while their files are read. FILE may be a "
            "URL such as s3://BUCKET/NAME, or - for standard output. To restore an encrypted backup on another "
            "machine, you need only its passphrase. With --allow-data-loss, a backup without data may replace a "
            "backup that has data. On a terminal, the command asks before it replaces a file.",
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_backup,
    },
    {
        .name = "backups",
        .arguments = "ID|ADDRESS",
        .summary = "List the backups and points in time that can be restored",
        .details = "ADDRESS is the URL or directory of an archive or of a folder of backups.",
        .words = { WORDS_DEPLOYMENT_OR_FILE },
        .run = run_backups,
    },
    {
        .name = "restore",
        .arguments = "ID [FILE|ADDRESS]",
        .summary = "Restore data from a backup or to a point in time",
        .details = "--at selects a point in time from the archive or backups at ADDRESS, or from those of the "
                   "deployment. If the deployment does not work with the restored data, its previous data is put "
                   "back. To create a new deployment from a backup, use `deploy --from FILE`.",
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_restore,
    },
    {
        .name = "agent",
        .arguments = "",
        .summary = "Monitor, heal, scale and back up all deployments",
        .details = "The agent runs in the foreground until you press Ctrl-C. Each deployment's configuration "
                   "selects the tasks that the agent performs for it and the notifications that the agent sends.",
        .is_own_program = true,
        .needs_no_context = true,
        .run = run_agent,
    },
    {
        .name = "state",
        .arguments = "[VERB [ADDRESS|ID]]",
        .summary = "Share deployments with a team through an encrypted bucket",
        .details = "`init ADDRESS` creates the shared state, `join ADDRESS` connects this machine to it, and `leave` "
                   "disconnects this machine. `push ID` moves a deployment to the shared state, and `pull ID` moves "
                   "it back. `rekey` replaces the key and the passphrase. `forget ID` removes damaged records. If "
                   "the bucket was lost or reverted, `push --from-cache` uploads this machine's cached copy, and "
                   "`reset` accepts the bucket's current content. Without VERB, the command lists the shared "
                   "deployments. ADDRESS is s3://BUCKET/PATH, gs://BUCKET/PATH, azblob://CONTAINER/PATH, "
                   "ssh://HOST/PATH or a directory.",
        .words = { WORDS_STATE, WORDS_STATE },
        .run = run_state,
    },
    {
        .name = "recover",
        .arguments = "[ID FILE]",
        .summary = "Find and adopt deployments that are missing from the state",
        .details = "Without arguments, the command lists the deployments that exist at the provider. FILE is "
                   "the configuration that the deployment ID was created with.",
        .words = { WORDS_NONE, WORDS_FILE },
        .reads_config = true,
        .run = run_recover,
    },
    {
        .name = "doctor",
        .arguments = "PROVIDER",
        .summary = "Check whether this machine can use a provider",
        .details = "With --trial, the command also deploys one test node, after showing what it will create and "
                   "what that costs.",
        .words = { WORDS_PROVIDER },
        .run = run_doctor,
    },
    {
        .name = "plugins",
        .arguments = "",
        .summary = "List the plugins, and why any of them can't be loaded",
        .run = run_plugins,
    },
    {
        .name = "version",
        .arguments = "",
        .summary = "Print the versions of the program, library and plugin ABI",
        .needs_no_context = true,
        .run = run_version,
    },
    {
        .name = "help",
        .arguments = "[COMMAND]",
        .summary = "Show help for all commands or for one command",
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
