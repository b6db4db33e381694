/* rules.c - all differences between the values of `defaults`, see rules.h */
#include "operations/config/rules.h"

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/text.h"

/* tests/unit/operations/config/test_rules.c compares the table in docs/operating/defaults.md with this one. */
const struct rule default_rules[] = {
    {
        .name = RULE_WITHHOLD_PRIVATE_FILES,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_DIRECTORY,
        .is_protection = true,
        .without = "`.env` and similar files are shipped to the nodes",
        .with = "`.env` and similar files are left out when a directory is packed",
    },
    {
        .name = RULE_EXEC_AS_SERVICE,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_BUILD,
        .is_protection = true,
        .without = "`exec --service` runs as root",
        .with = "`exec --service` runs under the service's account if the workload has a `build`",
    },
    {
        .name = RULE_CONFINE_JOBS,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_WORKLOAD,
        .is_protection = true,
        .without = "jobs and `memories run` can use `/home`, the host's `/tmp` and `sudo`",
        .with = "jobs and `memories run` have the same sandbox restrictions as their service",
    },
    {
        .name = RULE_ISOLATE_ROOT,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_WORKLOAD,
        .is_protection = true,
        .without = "commands that run as root can load code from the data directory or from a build's output",
        .with = "commands that run as root load no code from the data directory or from a build's output",
    },
    {
        .name = RULE_BUILD_VARIABLES,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_BUILD,
        .without = "a build gets no variables from `environment`",
        .with = "a build gets public variables such as `VITE_URL`",
    },
    {
        .name = RULE_REPEAT_RELEASE,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_RELEASE,
        .without = "the `release` command runs only once for each version of the application",
        .with = "the `release` command runs again when an update returns to an earlier version",
    },
    {
        .name = RULE_CLOSE_PORTS,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_SHARED_HOST,
        .is_protection = true,
        .without = "management ports and undeclared ports are open",
        .with = "management ports and undeclared ports are closed",
    },
    {
        .name = RULE_LOGIN_KEY,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_WITHOUT_LOGIN,
        .without = "logins to nodes need your own ssh key",
        .with = "nodes get an ssh login key, and port 22 is opened to the operators' addresses",
    },
    {
        .name = RULE_DATA_DISKS,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_NEW_ON_CLOUD,
        .without = "a new cloud deployment stores its data on its machines' boot disks",
        .with = "a new cloud deployment gets data disks, which are billed",
    },
    {
        .name = RULE_SITE_FEATURES,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_GATEWAY,
        .without = "gateways have no request log, compression, HTTP/2 or connection reuse",
        .with = "gateways log requests and reuse connections, and sites get compression and HTTP/2",
    },
    {
        .name = RULE_PROTECT_USED_DATABASE,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_DATABASE,
        .is_protection = true,
        .without = "`delete` removes a cluster that applications use",
        .with = "`delete` needs `--allow-data-loss` for a cluster that applications use",
    },
    {
        .name = RULE_OWN_DATABASE,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_DATABASE_USER,
        .is_protection = true,
        .without = "new applications share one PostgreSQL role and database, both named `app`",
        .with = "each new application gets its own PostgreSQL role and database",
    },
    {
        .name = RULE_DATABASE_GATEWAY,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_DATABASE_USER,
        .without = "applications connect directly to the members of a cluster",
        .with = "applications connect through a gateway, which needs port 8008 of the cluster",
    },
    {
        .name = RULE_DROP_UNNAMED_SLOTS,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_DATABASE,
        .without = "logical replication slots that clients create are kept",
        .with = "new logical replication slots are dropped unless `postgres.slots` lists them",
    },
    {
        .name = RULE_SHIP_LAUNCHER,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_DATABASE,
        .without = "operators need no access to port 8437 of a PostgreSQL cluster on AWS",
        .with = "operators must be able to reach port 8437 of a PostgreSQL cluster on AWS",
    },
    {
        .name = RULE_IMPORT_KEEPS_BOTH,
        .since = DEFAULTS_1_1,
        .scope = SCOPE_SERVER,
        .is_protection = true,
        .without = "an imported row with a numeric id replaces the stored note that has that id",
        .with = "if a different note already has an imported row's numeric id, both are kept",
    },
    {
        .name = RULE_STRICT_STATUS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_CALLER,
        .without = "a suspected fault, such as an emptied data directory, is a warning",
        .with = "a suspected fault makes the status `degraded`",
    },
    {
        .name = RULE_REFUSE_OLDER_STATE,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_CALLER,
        .without = "a change only warns if the shared state is older than the last change on a node",
        .with = "a change is refused if the shared state is older than the last change on a node",
    },
    {
        .name = RULE_LIMIT_PROGRAMS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_CALLER,
        .without = "in Python, the manager's `timeout` does not limit `run_command`",
        .with = "in Python, the manager's `timeout` also limits `run_command`",
    },
    {
        .name = RULE_LIMIT_TRANSFERS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_CALLER,
        .without = "a compiled plugin's backup or restore can outlast the time limit",
        .with = "the time limit also ends a compiled plugin's backup or restore",
    },
    {
        .name = RULE_LIMIT_SILENT_HOST,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_SHARED_HOST,
        .without = "a change waits for an unresponsive host until the change times out",
        .with = "without `--timeout`, a change waits two minutes for an unresponsive host",
    },
    {
        .name = RULE_BIND_VOLUMES,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_VOLUMES,
        .is_protection = true,
        .without = "a swarm's service can move to another node, where its volume is empty",
        .with = "in a swarm, a service with a volume must be bound to one node, or run on every node",
    },
    {
        .name = RULE_HEAL_NEEDS_CONSENT,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_CLUSTER_FILES,
        .is_protection = true,
        .without = "`heal` replaces a lost or broken node that has a volume's only copy, with a warning",
        .with = "`heal` replaces a node that has a volume's only copy only with `--node` or `--allow-data-loss`",
    },
    {
        .name = RULE_FORGET_NEEDS_COUNT,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_SERVER,
        .is_protection = true,
        .without = "the tool `forget` deletes any number of notes if `max_count` is missing",
        .with = "the tool `forget` needs `max_count` for more than 20 notes",
    },
    {
        .name = RULE_REFUSE_EMPTY_FILTERS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_SERVER,
        .is_protection = true,
        .without = "a search ignores a filter that has an empty value, and returns a warning",
        .with = "the server refuses a filter with an empty value",
    },
    {
        .name = RULE_IMPORT_CONVERTS_NUMBERS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_SERVER,
        .without = "an import stores formatted numbers in a table, such as 12,5, as text, with a warning",
        .with = "an import converts formatted numbers in a table (12,5 to 12.5), so range filters match them",
    },
    {
        .name = RULE_WITHHOLD_TOKENS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_DIRECTORY,
        .is_protection = true,
        .without = "a file that contains another deployment's generated token is uploaded to the nodes",
        .with = "a file with another deployment's token is left out when a directory is packed",
    },
    {
        .name = RULE_SHIP_COMMANDS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_COMMANDS,
        .is_protection = true,
        .without = "without direct file upload, `commands` and `LD_` variables can run a service's code as root",
        .with = "a workload with `commands` or an `LD_` variable gets its files by direct upload (port 8437)",
    },
    {
        .name = RULE_STRICT_SHIELD,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_RESTORE_TEST,
        .is_protection = true,
        .without = "a restore test can change files on this machine that no overlay file system protects",
        .with = "a restore test can't change this machine's files, and needs Linux 5.12",
    },
    {
        .name = RULE_EXPLICIT_TAKEOVER,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_ARCHIVE,
        .is_protection = true,
        .without = "`deploy --from` under the same name takes over an archive that is no longer written to",
        .with = "in a script, `deploy --from` takes over an archive only with `--take-over-archive`",
    },
    {
        .name = RULE_ROLLBACK_KEEPS_ARCHIVE,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_ARCHIVE,
        .is_protection = true,
        .without = "a rollback can turn the archive off, or move it back to a previous address",
        .with = "a rollback changes none of the archive's settings",
    },
    {
        .name = RULE_DEBIAN_IMAGE,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_NEW_ON_CLOUD,
        .without = "a new cloud deployment gets Ubuntu 24.04",
        .with = "a new deployment on AWS or Azure gets Debian 13, unless it has `hardware.gpu`",
    },
    {
        .name = RULE_ONE_LARGE_DISK,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_NEW_ON_CLOUD,
        .without = "`storage.size` sets the size of both the boot disk and the data disk of a new node",
        .with = "`storage` describes only a new node's data disk, and `root_volume` only its boot disk",
    },
    {
        .name = RULE_GPU_DRIVER,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_GPU,
        .without = "only new nodes that set neither `image` nor `commands` install a GPU driver",
        .with = "each cloud node with an NVIDIA GPU installs its driver",
    },
    {
        .name = RULE_CONTAINERS,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_DOCKERFILE,
        .is_protection = true,
        .without = "a Dockerfile's programs share the node's accounts, network and processes",
        .with = "a Dockerfile's programs run in containers, with the image's users and `ENTRYPOINT`",
    },
    {
        .name = RULE_PLAIN_BUILD_VARIABLES,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_BUILD,
        .without = "a build gets only the public variables of `environment`, such as `VITE_URL`",
        .with = "a build gets all variables of `environment` that are not secrets",
    },
    {
        .name = RULE_SERVER_NEEDS_HAPROXY,
        .since = DEFAULTS_1_2,
        .scope = SCOPE_NEW_LOCAL_SERVER,
        .without = "on `local` without HAProxy, a new deployment with `server` starts, but stores no notes",
        .with = "on `local` without HAProxy, a new deployment with `server` is refused",
    },
};
const size_t default_rule_count = ARRAY_COUNT(default_rules);

static const char *const texts[DEFAULTS_COUNT] = {
    [DEFAULTS_1_0] = "1.0",
    [DEFAULTS_1_1] = "1.1",
    [DEFAULTS_1_2] = "1.2",
};

static enum defaults effective(enum defaults defaults)
{
    return defaults == DEFAULTS_UNKNOWN ? DEFAULTS_IMPLICIT : defaults;
}

enum defaults defaults_parse(const char *text)
{
    for (enum defaults defaults = DEFAULTS_1_0; defaults < DEFAULTS_COUNT; defaults++)
        if (text_equals(text, texts[defaults]))
            return defaults;
    return DEFAULTS_UNKNOWN;
}

const char *defaults_text(enum defaults defaults)
{
    return texts[effective(defaults)];
}

bool defaults_have(enum defaults defaults, const char *name)
{
    array_each(default_rules, default_rule_count, rule)
        if (text_equals(rule->name, name))
            return effective(defaults) >= rule->since;
    return false;
}
