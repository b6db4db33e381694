/* commands.c - the description of every command and option */
#include "cli/command.h"

#include <limits.h>
#include <string.h>

const struct option_description option_descriptions[OPTION_COUNT] = {
    [OPTION_TOPOLOGY] = { "topology", "NAME", "use this topology, whatever the file says", WORDS_TOPOLOGY, 't' },
    [OPTION_PROVIDER] = { "provider", "NAME", "use this provider, whatever the file says", WORDS_PROVIDER, 'p' },
    [OPTION_NAME] = { "name", "NAME", "a name for the deployment, usable instead of its id", WORDS_NONE, 'n' },
    [OPTION_SET] = { "set", "PATH=VALUE", "change one value of the configuration (repeatable)", WORDS_NONE, 's' },
    [OPTION_SECRET] = { "secret", "NAME=FILE", "the value of secret:NAME (- is standard input; without =FILE a new random one)",
                        WORDS_NONE, 0 },
    [OPTION_REVEAL] = { "reveal", "NAME", "print the value of this secret, and nothing else", WORDS_NONE, 0 },
    [OPTION_REVEAL_VALUES] = { "reveal", NULL, "show arguments, variables and files, but never a secret:NAME",
                               WORDS_NONE, 0 },
    [OPTION_KEEP_ON_FAILURE] = { "keep-on-failure", NULL, "if it fails, keep what was created, to look at it",
                                 WORDS_NONE, 'k' },
    [OPTION_ALLOW_DATA_LOSS] = { "allow-data-loss", NULL, "also replace nodes that hold data; their data are lost", WORDS_NONE,
                                 0 },
    [OPTION_ROLLBACK] = { "rollback", NULL, "go back after any failure; without a change, go back now", WORDS_NONE, 0 },
    [OPTION_NO_ROLLBACK] = { "no-rollback", NULL, "keep the new configuration even if it fails", WORDS_NONE, 0 },
    [OPTION_YES] = { "yes", NULL, "do not ask", WORDS_NONE, 'y' },
    [OPTION_TIMEOUT] = { "timeout", "SECONDS", "give up waiting after this time, also like 5m", WORDS_NONE, 0 },
    [OPTION_WAIT] = { "wait", NULL, "return when the work is done (the default)", WORDS_NONE, 0 },
    [OPTION_NO_WAIT] = { "no-wait", NULL, "return early; the rest of the work goes on in the background", WORDS_NONE, 0 },
    [OPTION_EVENTS] = { "events", NULL, "report progress on standard error as lines of JSON", WORDS_NONE, 0 },
    [OPTION_SPEC] = { "spec", NULL, "print the spec: the provider-neutral form, as JSON", WORDS_NONE, 0 },
    [OPTION_RESOURCES] = { "resources", NULL, "print the resources: the provider's form, as JSON", WORDS_NONE, 0 },
    [OPTION_CALLS] = { "calls", NULL, "print how many calls of the provider's API it takes", WORDS_NONE, 0 },
    [OPTION_DEPLOYMENT] = { "deployment", "ID", "show what update would do to this one", WORDS_DEPLOYMENT, 'd' },
    [OPTION_REGION] = { "region", "NAME", "look in this region", WORDS_NONE, 0 },
    [OPTION_AUDIT] = { "audit", NULL, "also print what was done to it, when and by whom", WORDS_NONE, 'a' },
    [OPTION_LAST] = { "last", "N", "print the last N entries of the audit trail", WORDS_NONE, 0 },
    [OPTION_EXIT_CODE] = { "exit-code", NULL, "exit with 1 unless all of it runs", WORDS_NONE, 0 },
    [OPTION_DETAILED_EXITCODE] = { "detailed-exitcode", NULL, "exit with 0 for no change, 1 for an error, 2 for changes",
                                   WORDS_NONE, 0 },
    [OPTION_METRIC] = { "metric", "NAME", "show this metric only (repeatable)", WORDS_METRIC, 'm' },
    [OPTION_START] = { "start", "TIME", "from this time on: RFC 3339, or relative like -1h (default: -1h)", WORDS_NONE,
                       0 },
    [OPTION_END] = { "end", "TIME", "up to this time (default: now)", WORDS_NONE, 0 },
    [OPTION_PERIOD] = { "period", "SECONDS", "length of one point, also like 5m (default: 300)", WORDS_NONE, 0 },
    [OPTION_PLOT] = { "plot", NULL, "draw a chart of each metric", WORDS_NONE, 0 },
    [OPTION_NODE] = { "node", "NAME", "of this node only", WORDS_NODE, 0 },
    [OPTION_LINES] = { "lines", "N", "begin with the last N lines of each log, or \"all\" (default: 100)", WORDS_NONE,
                       'n' },
    [OPTION_FOLLOW] = { "follow", NULL, "go on with new lines until Ctrl-C", WORDS_NONE, 'f' },
    [OPTION_LOG_SERVICE] = { "service", "NAME", "of this service only", WORDS_SERVICE, 0 },
    [OPTION_SINCE] = { "since", "TIME", "from this time on: RFC 3339, or relative like 1h or \"30m ago\"", WORDS_NONE, 0 },
    [OPTION_UNTIL] = { "until", "TIME", "before this time", WORDS_NONE, 0 },
    [OPTION_TIMESTAMPS] = { "timestamps", NULL, "print when each line was written", WORDS_NONE, 't' },
    [OPTION_JSON_LINES] = { "json-lines", NULL, "print each line as a JSON object on a line of its own", WORDS_NONE, 0 },
    [OPTION_WORKER_NODES] = { "worker-nodes", "N", "the wanted number of workers", WORDS_NONE, 0 },
    [OPTION_MANAGER_NODES] = { "manager-nodes", "N", "the wanted number of managers", WORDS_NONE, 0 },
    [OPTION_GROUP] = { "group", "NAME=N", "the wanted number of nodes of this kind (repeatable)", WORDS_NONE, 0 },
    [OPTION_ONCE] = { "once", NULL, "end after one decision", WORDS_NONE, 0 },
    [OPTION_DRY_RUN] = { "dry-run", NULL, "only say what would be done, and why", WORDS_NONE, 0 },
    [OPTION_INTERVAL] = { "interval", "SECONDS", "time between two decisions, also like 1m (default: 15)", WORDS_NONE,
                          0 },
    [OPTION_LOAD_PERIOD] = { "period", "SECONDS", "the load is the mean of this time, also like 5m (default: 60)",
                             WORDS_NONE, 0 },
    [OPTION_LOST_NODE] = { "node", "NAME", "replace this node, whatever its state (repeatable)", WORDS_NODE, 0 },
    [OPTION_FORCE_NEW_CLUSTER] = { "force-new-cluster", "NODE",
                                   "start a new cluster with this node's data; all other data are lost", WORDS_NODE,
                                   0 },
    [OPTION_FROM] = { "from", "BACKUP", "begin with the data of this backup; FILE may be left out", WORDS_FILE, 0 },
    [OPTION_SEAL] = { "seal", NULL, "encrypt the backup with a passphrase, which is asked for", WORDS_NONE, 0 },
    [OPTION_PASSPHRASE_FILE] = { "passphrase-file", "FILE", "the backup's passphrase is the first line of this file",
                                 WORDS_FILE, 0 },
    [OPTION_CA] = { "ca", NULL, "give it a new certificate authority too: nothing signed before is accepted any more",
                    WORDS_NONE, 0 },
    [OPTION_EXEC_NODE] = { "node", "NAME", "on this node (default: the first one that runs)", WORDS_NODE, 0 },
    [OPTION_RESTARTED_NODE] = { "node", "NAME", "restart this node only (repeatable)", WORDS_NODE, 0 },
    [OPTION_RESTARTED_SERVICE] = { "service", "NAME", "restart this service, and nothing else", WORDS_SERVICE, 0 },
    [OPTION_FOR] = { "for", "status=STATUS", "what to wait for (default: status=running)", WORDS_CONDITION, 0 },
    [OPTION_LISTED_TOPOLOGY] = { "topology", "NAME", "list those of this topology only", WORDS_TOPOLOGY, 't' },
    [OPTION_LISTED_PROVIDER] = { "provider", "NAME", "list those on this provider only", WORDS_PROVIDER, 'p' },
    [OPTION_LISTED_NAME] = { "name", "PATTERN", "list only those with such a name, like \"web-*\"", WORDS_NAME, 'n' },
    [OPTION_LISTED_STATUS] = { "status", "STATUS", "list those with this status only", WORDS_STATUS, 0 },
    [OPTION_SERVICE] = { "service", "NAME", "in a container of this service, or on its node", WORDS_SERVICE, 0 },
    [OPTION_INTERACTIVE] = { "interactive", NULL, "let it read standard input", WORDS_NONE, 'i' },
    [OPTION_TTY] = { "tty", NULL, "let it use the terminal", WORDS_NONE, 't' },
    [OPTION_TRIAL] = { "trial", NULL, "try it: deploy one node on the account, change it, and remove it again", WORDS_NONE, 0 },
    [OPTION_REPORT] = { "report", "FILE", "write what the trial found to this file (default: memories-trial-PROVIDER.json)",
                        WORDS_FILE, 0 },
    [OPTION_INSTALL] = { "install", NULL, "have systemd run it with the other options, now and after a reboot", WORDS_NONE, 0 },
    [OPTION_UNINSTALL] = { "uninstall", NULL, "stop that unit and remove it", WORDS_NONE, 0 },
    [OPTION_LISTEN] = { "listen", "[ADDRESS:]PORT", "serve a page and /metrics there, on loopback", WORDS_NONE, 0 },
    [OPTION_LINK] = { "link", NULL, "print the link to the page of the agent that runs, with its token", WORDS_NONE, 0 },
    [OPTION_MAIL] = { "mail", "ADDRESS", "send every notice to this e-mail address (repeatable)", WORDS_NONE, 0 },
    [OPTION_WEBHOOK_FILE] = { "webhook-file", "FILE", "send every notice to the URL in this file", WORDS_FILE, 0 },
    [OPTION_JSON] = { "json", NULL, "print the result as one JSON document", WORDS_NONE, 'j' },
    [OPTION_QUIET] = { "quiet", NULL, "no progress, only results, warnings and errors", WORDS_NONE, 'q' },
    [OPTION_VERBOSE] = { "verbose", NULL, "report every step and what plugins log", WORDS_NONE, 'v' },
    [OPTION_STATE_DIR] = { "state-dir", "DIR", "where deployments are recorded", WORDS_DIRECTORY, 0 },
    [OPTION_PLUGIN_PATH] = { "plugin-path", "DIR[:DIR...]", "where plugins are looked for", WORDS_DIRECTORY, 0 },
    [OPTION_ISOLATE] = { "isolate", "PLUGIN", "run this plugin in a process of its own (repeatable)", WORDS_PROVIDER, 0 },
    [OPTION_TRACE_PLUGIN] = { "trace-plugin", "PLUGIN", "write each call of this plugin as a line of JSON (repeatable)",
                              WORDS_PROVIDER, 0 },
    [OPTION_TRACE_FILE] = { "trace-file", "FILE", "append them to this file, not to standard error", WORDS_FILE, 0 },
    [OPTION_FAULT] = { "fault", "PLUGIN:SLOT:N:ERROR", "make the Nth call of a plugin's slot fail (repeatable)", WORDS_NONE, 0 },
    [OPTION_HELP] = { "help", NULL, "print this help", WORDS_NONE, 'h' },
    [OPTION_VERSION] = { "version", NULL, "print the version", WORDS_NONE, 'V' },
};

#define BASIC_OPTIONS OPTION(STATE_DIR), OPTION(PLUGIN_PATH), OPTION(HELP)
#define COMMON_OPTIONS \
    BASIC_OPTIONS, OPTION(JSON), OPTION(QUIET), OPTION(VERBOSE), OPTION(ISOLATE), OPTION(TRACE_PLUGIN), \
        OPTION(TRACE_FILE), OPTION(FAULT)
const struct option_set program_options = { COMMON_OPTIONS, OPTION(VERSION) };
const struct option_set added_options[] = { { OPTION(REVEAL_VALUES) }, { OPTION(SEAL), OPTION(PASSPHRASE_FILE) } };
const size_t added_options_count = ARRAY_COUNT(added_options);

#define CONFIG_OPTIONS OPTION(TOPOLOGY), OPTION(PROVIDER), OPTION(SET), OPTION(SECRET)
#define WORK_OPTIONS OPTION(TIMEOUT), OPTION(WAIT), OPTION(NO_WAIT), OPTION(EVENTS)
#define CHANGE_OPTIONS WORK_OPTIONS, OPTION(ALLOW_DATA_LOSS)

const struct command commands[] = {
    {
        .name = "deploy",
        .arguments = "[FILE]",
        .summary = "Deploy what a configuration file describes",
        .details =
            "FILE is YAML or JSON, - for standard input. When a deployment fails, what was made is removed again.",
        .options = { CONFIG_OPTIONS, OPTION(NAME), OPTION(FROM), OPTION(PASSPHRASE_FILE), OPTION(KEEP_ON_FAILURE),
                     WORK_OPTIONS },
        .arguments_max = 1,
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
        .arguments_max = 2,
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
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_validate,
    },
    {
        .name = "import",
        .arguments = "FILE",
        .summary = "Print the configuration for a Compose file",
        .details = "What can't be carried over is named on standard error.",
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_FILE },
        .reads_config = true,
        .run = run_import,
    },
    {
        .name = "schema",
        .arguments = "TOPOLOGY PROVIDER",
        .summary = "Print the JSON Schema of a configuration file",
        .details = "Editors use it to check and complete configuration files.",
        .arguments_min = 2,
        .arguments_max = 2,
        .words = { WORDS_TOPOLOGY, WORDS_PROVIDER },
        .run = run_schema,
    },
    {
        .name = "list",
        .arguments = "",
        .summary = "List all deployments",
        .details = "",
        .options = { OPTION(LISTED_TOPOLOGY), OPTION(LISTED_PROVIDER), OPTION(LISTED_NAME), OPTION(LISTED_STATUS) },
        .run = run_list,
    },
    {
        .name = "show",
        .arguments = "ID",
        .summary = "Show one deployment and its resources",
        .details = "",
        .options = { OPTION(AUDIT), OPTION(LAST), OPTION(REVEAL) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_show,
    },
    {
        .name = "events",
        .arguments = "ID",
        .summary = "Print what was done to a deployment, and with --follow what is being done",
        .details = "A line an event, with --json as JSON. It follows work of any process, such as that of --no-wait.",
        .options = { OPTION(FOLLOW), OPTION(LAST) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_events,
    },
    {
        .name = "export",
        .arguments = "ID",
        .summary = "Print the configuration that a deployment has, as a file for update and deploy",
        .details = "YAML, or with --json JSON. Values that may be secrets are left out; update, plan and deploy know them.",
        .options = { OPTION(REVEAL_VALUES) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_export,
    },
    {
        .name = "status",
        .arguments = "ID",
        .summary = "Show the state of a deployment and its members",
        .details = "",
        .options = { OPTION(EXIT_CODE) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_status,
    },
    {
        .name = "services",
        .arguments = "ID",
        .summary = "List the services that run on a deployment's nodes",
        .details = "",
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_services,
    },
    {
        .name = "env",
        .arguments = "ID",
        .summary = "Print what a shell needs to talk to a deployment",
        .details = "For eval \"$(memories env ID)\": etcdctl, docker and others then find it.",
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_env,
    },
    {
        .name = "exec",
        .arguments = "ID [-- COMMAND...]",
        .summary = "Run a program on a node, or in a container of a service",
        .details = "Without COMMAND it is a shell. The exit code is the program's.",
        .options = { OPTION(EXEC_NODE), OPTION(SERVICE), OPTION(INTERACTIVE), OPTION(TTY) },
        .arguments_min = 1,
        .arguments_max = UINT_MAX,
        .words = { WORDS_DEPLOYMENT },
        .run = run_exec,
    },
    {
        .name = "metrics",
        .arguments = "ID",
        .summary = "Show the metrics of a deployment's nodes",
        .details = "",
        .options = { OPTION(METRIC), OPTION(START), OPTION(END), OPTION(PERIOD), OPTION(PLOT) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_metrics,
    },
    {
        .name = "logs",
        .arguments = "ID",
        .summary = "Print the logs of a deployment's nodes",
        .details = "With --service, --since, --until, --timestamps or --json-lines the lines of all logs come in the order of their "
                   "times, and --json prints one object a line. Otherwise they come log by log.",
        .options = { OPTION(NODE), OPTION(LINES), OPTION(FOLLOW), OPTION(LOG_SERVICE), OPTION(SINCE), OPTION(UNTIL),
                     OPTION(TIMESTAMPS), OPTION(JSON_LINES) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_logs,
    },
    {
        .name = "update",
        .arguments = "ID [FILE]",
        .summary = "Change a deployment to what a configuration file describes",
        .details = "Without FILE, --set and --secret change the configuration on record. Nodes that the change does not "
                   "concern go on undisturbed. A deployment that does not become healthy goes back to its former "
                   "configuration.",
        .options = { CONFIG_OPTIONS, CHANGE_OPTIONS, OPTION(ROLLBACK), OPTION(NO_ROLLBACK), OPTION(REVEAL_VALUES) },
        .arguments_min = 1,
        .arguments_max = 2,
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .reads_config = true,
        .run = run_update,
    },
    {
        .name = "releases",
        .arguments = "ID",
        .summary = "List the last configurations with which a deployment has worked",
        .details = "Each has its number, when and by whom it was made, and what it has changed.",
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_releases,
    },
    {
        .name = "rollback",
        .arguments = "ID [N]",
        .summary = "Go back to an earlier release",
        .details = "Without N it is the one before the present one; after a failed update, the last that worked.",
        .options = { CHANGE_OPTIONS, OPTION(DRY_RUN), OPTION(REVEAL_VALUES) },
        .arguments_min = 1,
        .arguments_max = 2,
        .words = { WORDS_DEPLOYMENT, WORDS_RELEASE },
        .run = run_rollback,
    },
    {
        .name = "scale",
        .arguments = "ID",
        .summary = "Change how many nodes a deployment has",
        .details = "Nodes that go are emptied first, while others take over what runs on them.",
        .options = { OPTION(WORKER_NODES), OPTION(MANAGER_NODES), OPTION(GROUP), CHANGE_OPTIONS },
        .arguments_min = 1,
        .arguments_max = 2, /* run_scale tells what a number without its option lacks */
        .words = { WORDS_DEPLOYMENT },
        .run = run_scale,
    },
    {
        .name = "autoscale",
        .arguments = "ID",
        .summary = "Let a deployment's load decide how many nodes it has",
        .details = "Goes on until Ctrl-C. Target and bounds are those of its configuration.",
        .options = { OPTION(ONCE), OPTION(DRY_RUN), OPTION(INTERVAL), OPTION(LOAD_PERIOD) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .reads_config = true,
        .run = run_autoscale,
    },
    {
        .name = "heal",
        .arguments = "ID",
        .summary = "Replace a deployment's lost nodes, and switch on those that are off",
        .details = "",
        .options = { OPTION(LOST_NODE), OPTION(FORCE_NEW_CLUSTER), OPTION(YES), CHANGE_OPTIONS },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_heal,
    },
    {
        .name = "rotate",
        .arguments = "ID",
        .summary = "Give a deployment's nodes and clients new keys and certificates, one node after the other",
        .details = "",
        .options = { OPTION(CA), WORK_OPTIONS },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_rotate,
    },
    {
        .name = "defragment",
        .arguments = "ID",
        .summary = "Give free room in a cluster's databases back, one member after the other",
        .details = "A cluster that is full loses its old revisions first, and then takes writes again.",
        .options = { OPTION(TIMEOUT), OPTION(EVENTS) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_defragment,
    },
    {
        .name = "stop",
        .arguments = "ID...",
        .summary = "Switch a deployment off, keeping its data and identity",
        .details = "",
        .options = { WORK_OPTIONS },
        .arguments_min = 1,
        .arguments_max = UINT_MAX,
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_stop,
    },
    {
        .name = "start",
        .arguments = "ID...",
        .summary = "Switch a stopped deployment on again",
        .details = "",
        .options = { CHANGE_OPTIONS },
        .arguments_min = 1,
        .arguments_max = UINT_MAX,
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_start,
    },
    {
        .name = "restart",
        .arguments = "ID...",
        .summary = "Switch a deployment's nodes off and on again, in turns where it is a cluster",
        .details = "With --service one service is restarted instead, on one node after the other.",
        .options = { OPTION(RESTARTED_NODE), OPTION(RESTARTED_SERVICE), WORK_OPTIONS },
        .arguments_min = 1,
        .arguments_max = UINT_MAX,
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_restart,
    },
    {
        .name = "wait",
        .arguments = "ID...",
        .summary = "Return when a deployment has a status, whoever works on it",
        .details = "Without --timeout it waits for as long as it takes.",
        .options = { OPTION(FOR), OPTION(TIMEOUT) },
        .arguments_min = 1,
        .arguments_max = UINT_MAX,
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_wait,
    },
    {
        .name = "resume",
        .arguments = "ID",
        .summary = "Finish what an interrupted command began",
        .details = "The deployment ends in the state that was last asked for.",
        .options = { CHANGE_OPTIONS },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_DEPLOYMENT },
        .run = run_resume,
    },
    {
        .name = "delete",
        .arguments = "ID...",
        .summary = "Delete a deployment with everything that belongs to it, also its data",
        .details = "On a terminal it asks first when ID is only the beginning of an id.",
        .options = { WORK_OPTIONS, OPTION(YES) },
        .arguments_min = 1,
        .arguments_max = UINT_MAX,
        .words = { WORDS_DEPLOYMENT, WORDS_DEPLOYMENT },
        .run = run_delete,
    },
    {
        .name = "backup",
        .arguments = "ID FILE",
        .summary = "Write a deployment's data and configuration to a file",
        .details = "A consensus cluster goes on working; services whose files are read are off for that time. FILE may "
                   "be - for standard output. A sealed backup needs only its passphrase on another machine. With "
                   "--allow-data-loss a backup without data may replace one that has some.",
        .options = { OPTION(SEAL), OPTION(PASSPHRASE_FILE), OPTION(ALLOW_DATA_LOSS), OPTION(EVENTS) },
        .arguments_min = 2,
        .arguments_max = 2,
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_backup,
    },
    {
        .name = "restore",
        .arguments = "ID FILE",
        .summary = "Replace a deployment's data by those of a backup",
        .details = "If it does not work with them, its own data come back. `deploy --from FILE` makes a new deployment.",
        .options = { OPTION(PASSPHRASE_FILE), OPTION(YES), WORK_OPTIONS },
        .arguments_min = 2,
        .arguments_max = 2,
        .words = { WORDS_DEPLOYMENT, WORDS_FILE },
        .run = run_restore,
    },
    {
        .name = "agent",
        .arguments = "",
        .summary = "Look after all deployments: heal, scale, make backups and send notices",
        .details = "It runs in the foreground until Ctrl-C, and does what each deployment's configuration asks for.",
        .options = { OPTION(INSTALL), OPTION(UNINSTALL), OPTION(LISTEN), OPTION(LINK), OPTION(MAIL),
                     OPTION(WEBHOOK_FILE) },
        .is_own_program = true,
        .run = run_agent,
    },
    {
        .name = "recover",
        .arguments = "[ID FILE]",
        .summary = "Find deployments that are not on record here, and put one on record",
        .details = "Without arguments it lists what is there; FILE is the configuration that ID was deployed with.",
        .options = { CONFIG_OPTIONS, OPTION(NAME), OPTION(REGION) },
        .arguments_max = 2,
        .words = { WORDS_NONE, WORDS_FILE },
        .reads_config = true,
        .run = run_recover,
    },
    {
        .name = "doctor",
        .arguments = "PROVIDER",
        .summary = "Check whether a provider can work from this machine",
        .details = "With --trial it also deploys one node. First it says what it would create, and what that costs.",
        .options = { OPTION(SET), OPTION(REGION), OPTION(TRIAL), OPTION(YES), OPTION(REPORT), OPTION(EVENTS) },
        .arguments_min = 1,
        .arguments_max = 1,
        .words = { WORDS_PROVIDER },
        .run = run_doctor,
    },
    {
        .name = "plugins",
        .arguments = "",
        .summary = "List the plugins that are found, and why others are refused",
        .details = "",
        .run = run_plugins,
    },
    {
        .name = "version",
        .arguments = "",
        .summary = "Print the versions of program, library and plugin ABI",
        .details = "",
        .run = run_version,
    },
    {
        .name = "help",
        .arguments = "[COMMAND]",
        .summary = "Explain the commands, or one of them",
        .details = "",
        .arguments_max = 1,
        .words = { WORDS_COMMAND },
        .run = run_help,
    },
};
const size_t command_count = ARRAY_COUNT(commands);

const struct command *command_find(const char *name)
{
    for (size_t i = 0; i < command_count; i++)
        if (strcmp(commands[i].name, name) == 0)
            return &commands[i];
    return NULL;
}

struct option_set command_common_options(const struct command *command)
{
    return command->is_own_program ? (struct option_set){ BASIC_OPTIONS } : (struct option_set){ COMMON_OPTIONS };
}

struct option_set command_options(const struct command *command)
{
    struct option_set options = command_common_options(command);
    for (int id = 0; id < OPTION_COUNT; id++)
        options.has[id] |= command->options.has[id];
    return options;
}

/* The Levenshtein distance, for words shorter than `limit`; otherwise `limit`. */
static unsigned distance(const char *a, const char *b)
{
    enum { limit = 16 };
    unsigned row[limit];
    size_t a_length = strlen(a), b_length = strlen(b);
    if (a_length >= limit || b_length >= limit)
        return limit;
    for (unsigned j = 0; j <= b_length; j++)
        row[j] = j;
    for (size_t i = 1; i <= a_length; i++) {
        unsigned diagonal = row[0];
        row[0] = (unsigned)i;
        for (size_t j = 1; j <= b_length; j++) {
            unsigned best = diagonal + (a[i - 1] != b[j - 1]);
            if (row[j] + 1 < best)
                best = row[j] + 1;
            if (row[j - 1] + 1 < best)
                best = row[j - 1] + 1;
            diagonal = row[j];
            row[j] = best;
        }
    }
    return row[b_length];
}

const struct command *command_suggest(const char *name)
{
    const struct command *nearest = NULL;
    unsigned nearest_distance = 3;
    for (size_t i = 0; i < command_count; i++) {
        unsigned d = distance(name, commands[i].name);
        if (d < nearest_distance) {
            nearest = &commands[i];
            nearest_distance = d;
        }
    }
    return nearest;
}
