/* database_health.c - the condition of the node's own PostgreSQL, see database_health.h */
#include "plugins/topologies/standalone/database_health.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/conditions.h"
#include "plugins/topologies/standalone/finding.h"

#define PROBE_TIMEOUT_MS 32000

/* A word with a question mark holds only if the synchronous standbys are there, which the role app may not see. */
#define WRITE_STATE(otherwise)                                                                 \
    "CASE WHEN " POSTGRESQL_LACKS_TRANSACTION_IDS " THEN 'wraparound' "                        \
    "WHEN current_setting('transaction_read_only') = 'on' THEN 'read-only' "                   \
    "WHEN current_setting('synchronous_standby_names') <> '' "                                 \
    "AND current_setting('synchronous_commit') NOT IN ('local', 'off') THEN '" otherwise "?' " \
    "ELSE '" otherwise "' END"
#define QUERY_OF_APP "SELECT " WRITE_STATE("writable")
/* A refusal is harmless only if the application's own pool has taken the connections. */
#define QUERY_OF_SUPERUSER                                                                                  \
    "SELECT CASE WHEN rolcanlogin AND rolconnlimit <> 0 AND has_database_privilege(oid, 'app', 'CONNECT') " \
    "AND (SELECT datconnlimit <> 0 FROM pg_database WHERE datname = 'app') "                                \
    "AND EXISTS (SELECT FROM pg_stat_activity WHERE usename = 'app') "                                      \
    "THEN " WRITE_STATE("restricted") " ELSE 'refusing' END FROM pg_roles WHERE rolname = 'app'"

/* Prints one word. It logs in as the application does, and writes nothing. If that login is refused, the superuser asks
 * instead, without the application's search path. Debian's wrapper of psql is slow to start. The password
 * for TCP goes through a pipe, since the arguments of env are public. */
static const char probe_script[] =
    "PATH=/usr/bin:/bin\n"
    "for programs in /usr/lib/postgresql/*/bin; do PATH=$programs:$PATH; done\n"
    "run() { env -i PATH=\"$PATH\" PGHOST=\"$PGHOST\" PGOPTIONS=-csearch_path=pg_catalog timeout 7 \"$@\" -d app; }\n"
    "ask() { word=$(run psql -XAtqw -U \"$1\" -c \"$2\") && echo \"${word:-refusing}\"; }\n"
    "run pg_isready -q -t 6 -U app\n"
    "case $? in 0) ;; 1) echo starting; exit ;; 2 | 124) echo silent; exit ;; *) exit 1 ;; esac\n"
    "case $MEMORIES_POSTGRES in *'\"tcp_url\"'*)\n"
    "    url=${MEMORIES_POSTGRES##*'\"tcp_url\"'}; url=${url#*app:}; port=${url#*:}\n"
    "    case $(echo \"${url%%@*}\" | run sh -c 'read -r PGPASSWORD; export PGPASSWORD; exec \"$@\"' sh \\\n"
    "        psql -Xw -h 127.0.0.1 -p \"${port%%[!0-9]*}\" -U app -c '' 2>&1) in\n"
    "    *'authentication failed'* | *pg_hba.conf*) echo denied; exit ;;\n"
    "    esac\n"
    "esac\n"
    "state=$(ask app \"" QUERY_OF_APP "\" || ask postgres \"" QUERY_OF_SUPERUSER "\" || echo refusing)\n"
    "case $state in\n"
    "*'?') ask postgres \"SELECT CASE WHEN " POSTGRESQL_LACKS_STANDBYS " THEN 'waiting' ELSE '${state%?}' END\" ;;\n"
    "*) echo \"$state\" ;;\n"
    "esac\n";

static const struct finding findings[] = {
    { "writable\n", CONDITION_OK, NULL, false },
    { "restricted\n", CONDITION_WARNING,
      "the database refuses new connections of the role `app`; see the log of the service "
      "memories-database",
      false },
    { "starting\n", CONDITION_STARTING, "the database does not accept connections yet", false },
    { "silent\n", CONDITION_DEGRADED, "the database does not respond; see the log of the service memories-database",
      false },
    { "refusing\n", CONDITION_DEGRADED,
      "the database refuses connections; see the log of the service memories-database", false },
    { "denied\n", CONDITION_DEGRADED,
      "the database refuses the login in DATABASE_URL: if the password of the role `app` was "
      "changed, restart the service memories-database; if the password has expired, run ALTER ROLE "
      "app VALID UNTIL 'infinity'",
      true },
    { "waiting\n", CONDITION_DEGRADED,
      "the database's commits wait for a standby that is not connected: reset synchronous_standby_names", true },
    { "wraparound\n", CONDITION_DEGRADED, POSTGRESQL_WRAPAROUND_MESSAGE, true },
    { "read-only\n", CONDITION_DEGRADED,
      "the database is read-only: if its disk is nearly full, enlarge the disk, remove files, or "
      "drop a table in a transaction started with BEGIN READ WRITE; otherwise reset "
      "default_transaction_read_only",
      true },
};

static bool is_read_only_by_choice(json_object *request)
{
    json_object *parameters = json_get(json_get(json_get(request, "spec"), "postgres"), "parameters");
    const char *setting = json_object_get_string(json_get(parameters, "default_transaction_read_only"));
    return setting && (strspn(setting, "tTyY1") || !strcasecmp(setting, "on")); /* any prefix of true or yes */
}

static int32_t check_writable(const struct postgresql_node *node, json_object *status)
{
    const struct memories_command_result *result;
    int32_t code = finding_run(node->call, node->service, probe_script, PROBE_TIMEOUT_MS, &result);
    if (code)
        return code;

    const struct part_check check = { .part = PART_DATABASE,
                                      .findings = findings,
                                      .count = ARRAY_COUNT(findings),
                                      .accepted = is_read_only_by_choice(node->request) ? "read-only\n" : NULL };
    return finding_add(node->call, check.part, finding_judge(node->call, node->request, &check, result), status);
}

static int32_t check_pages(const struct postgresql_node *node, json_object *status)
{
    static const struct finding damaged = {
        "damaged\n", CONDITION_DEGRADED,
        "the database has damaged pages (checksum failures); its log names the files. Repair an index with REINDEX; "
        "otherwise restore a backup",
        true
    };
    const struct memories_command_result *result;
    int32_t code = postgresql_run(node, "scan", POSTGRESQL_SCAN_MS, &result);
    if (code)
        return code;

    if (result->exit_code)
        plugin_log(node->call, MEMORIES_LOG_WARNING, "the database's pages could not be checked: %s",
                   plugin_run_problem(node->call, result));
    if (!text_equals(result->output, damaged.output))
        return MEMORIES_OK;

    /* Cores up to 1.1 ask for this check too, and read no conditions. */
    if (json_fill(status, JSON_TEXT("status", "degraded"), JSON_TEXT("message", damaged.message)))
        return plugin_no_memory(node->call);
    return finding_add(node->call, PART_DATABASE, damaged, status);
}

int32_t database_health_report(const struct postgresql_node *node, json_object *status)
{
    int32_t code = MEMORIES_OK;
    if (finding_is_wanted(node->request))
        code = check_writable(node, status);
    if (!code && json_get_bool(node->request, "thorough", false))
        code = check_pages(node, status);
    return code;
}
