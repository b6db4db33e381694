/* cache.c - Redis as one more service, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include <memories/kit/run.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/conditions.h"
#include "common/product/packages.h"
#include "common/product/specifiers.h"
#include "plugins/topologies/standalone/finding.h"

#define SERVICE "memories-cache"
#define CACHE_PORT 8439
/* On this machine: above the ports of the versions that overlap, and those that the kernel hands out. */
#define LOCAL_PORT_FIRST 61000
#define LOCAL_PORT_COUNT 4000
/* Redis reads its settings from a pipe, so that the password is in no file and no argument. It may take a quarter of
 * the memory, and then drops only keys that would expire: the others may be a queue's. */
#define START                                                                                            \
    "mkdir -p .redis && cd .redis && exec redis-server - <<END\n"                                        \
    "bind 127.0.0.1\nport $PORT\nrequirepass $REDISCLI_AUTH\nsave 60 1\nmaxmemory-policy volatile-lru\n" \
    "maxmemory $(($(getconf _PHYS_PAGES) / 4 * $(getconf PAGE_SIZE)))\nEND\n"

static const char *port_of(struct spec *spec)
{
    return plugin_format(spec->call, "%d", forms_choose_port(spec, CACHE_PORT, LOCAL_PORT_FIRST, LOCAL_PORT_COUNT));
}

/* Clients do not agree on a URL for a Unix socket. */
int32_t cache_expand(struct spec *spec, json_object *workload)
{
    if (!json_get(workload, "cache"))
        return MEMORIES_OK;
    if (json_find(json_get_array(workload, "services"), "name", SERVICE))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.services", "give the service another name",
                           SERVICE " is the reserved name of the service for workload.cache");
    json_object *variables = json_ensure_object(workload, "environment");
    const char *port = port_of(spec);
    const char *url = port ? plugin_format(spec->call, "redis://default:" NODE_PASSWORD "@127.0.0.1:%s/0", port) : NULL;
    if (json_get(variables, "REDIS_URL"))
        spec_warn(spec, "REDIS_URL in workload.environment overrides the URL of workload.cache");
    else
        spec->failed |= !url || json_set_string(variables, "REDIS_URL", url);
    spec->failed |= packages_require(workload, "redis-server", "redis-server");
    return MEMORIES_OK;
}

/* It stops last, since a worker puts its job back into the queue. */
void cache_add_service(struct spec *spec, json_object *workload, json_object *services)
{
    if (!json_get(workload, "cache"))
        return;
    json_each(services, service)
        if (!json_get(service, "stops_before"))
            spec->failed |= json_set_string(service, "stops_before", SERVICE);
    json_object *service = json_add_new_object(services), *variables = json_set_new_object(service, "environment");
    spec->failed |= json_set_string(service, "name", SERVICE) || json_set_string(service, "restart", "always") ||
                    json_set_string(variables, "PORT", port_of(spec)) ||
                    json_set_string(variables, "REDISCLI_AUTH", NODE_PASSWORD);
    spec_set_user(spec, service, workload);
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "command"), "sh", "-c", START);
}

/* ---- The running cache ---- */

#define PROBE_TIMEOUT_MS 25000
#define SAVE_TIMEOUT_MS (15 * 60 * 1000)
/* The workload is held meanwhile, and may even have frozen the file system. */
#define HELD_SAVE_TIMEOUT_MS 30000
#define SEE_LOG "; see the log of the service " SERVICE

/* redis-cli takes the password from REDISCLI_AUTH. Its exit code is 0 even if the reply is an error. */
#define CLIENT                   \
    "PATH=/usr/bin:/bin:$PATH\n" \
    "ask() { timeout 10 redis-cli -h 127.0.0.1 -p \"$PORT\" \"$@\"; }\n"

/* Prints one word. Redis checks SETRANGE like any write, but an empty value neither creates nor changes a key. */
static const char probe_script[] =
    CLIENT "reply=$(ask SETRANGE memories:probe 0 '')\n"
           "case $? in 0) ;; 1 | 124) echo silent; exit ;; *) exit 1 ;; esac\n"
           "case $reply in\n"
           "[0-9]* | WRONGTYPE*) echo writable ;; LOADING*) echo starting ;; BUSY*) echo silent ;;\n"
           "OOM*) echo full ;; MISCONF*) echo unsaved ;; *'number of clients'*) echo crowded ;; *) echo refusing ;;\n"
           "esac\n";

/* SAVE would block the clients. A save that is already running lacks the latest writes, so another one follows it. */
static const char save_script[] =
    CLIENT "fail() { echo \"$1\" >&2; exit 1; }\n"
           "while reply=$(ask BGSAVE) || fail 'Redis does not answer'; do\n"
           "    case $reply in\n"
           "    *started*) break ;; *'in progress'*) sleep 0.2 ;; LOADING*) exit ;; *) fail \"$reply\" ;;\n"
           "    esac\n"
           "done\n"
           "while reply=$(ask INFO persistence) || fail 'Redis does not answer'; do\n"
           "    case $reply in\n"
           "    *rdb_bgsave_in_progress:1*) sleep 0.2 ;;\n"
           "    *rdb_last_bgsave_status:ok*) exit ;;\n"
           "    *) fail 'BGSAVE has failed' ;;\n"
           "    esac\n"
           "done\n";

static const char skip_if_saved[] =
    CLIENT "case $(ask INFO persistence) in *rdb_changes_since_last_save:0*) exit ;; esac\n";

static const struct finding findings[] = {
    { "writable\n", CONDITION_OK, NULL, false },
    { "starting\n", CONDITION_STARTING, "the cache does not accept commands yet", false },
    { "silent\n", CONDITION_DEGRADED, "the cache does not respond" SEE_LOG, false },
    { "full\n", CONDITION_DEGRADED,
      "the cache refuses writes because it has reached maxmemory: delete keys, give them an expiry, or add memory",
      true },
    { "unsaved\n", CONDITION_DEGRADED, "the cache refuses writes because it can't save its data to disk" SEE_LOG,
      true },
    { "crowded\n", CONDITION_WARNING, "the application has used up all connections of the cache", false },
    { "refusing\n", CONDITION_DEGRADED,
      "the cache refuses writes: undo any changes to its password, permissions or replication", false },
};

static bool has_cache(json_object *spec)
{
    json_object *bootstrap = json_get(json_find(json_get(spec, "nodes"), "name", NODE), "bootstrap");
    json_object *service = json_find(json_get(json_get(bootstrap, "shipment"), "services"), "name", SERVICE);
    return json_says(json_get(service, "environment"), "REDISCLI_AUTH", NODE_PASSWORD);
}

static int32_t check_writable(struct memories_call *call, json_object *request, json_object *status)
{
    static const struct part_check check = {
        .part = PART_CACHE, .findings = findings, .count = ARRAY_COUNT(findings), .tolerates_failure = true
    };
    const struct memories_command_result *result;
    int32_t code = finding_run(call, SERVICE, probe_script, PROBE_TIMEOUT_MS, &result);
    if (code)
        return code;

    return finding_add(call, check.part, finding_judge(call, request, &check, result), status);
}

/* Also for a backup that stops Redis, where a failed save would go unnoticed. Without a login, all backups do. */
static int32_t save(struct memories_call *call, const char *script, uint32_t timeout_ms, json_object *status)
{
    const struct memories_command_result *result;
    int32_t code = finding_run(call, SERVICE, script, timeout_ms, &result);
    if (code || result->error_code == MEMORIES_UNSUPPORTED)
        return code;
    if (!result->exit_code)
        return json_set_bool(status, "ask_when_held", true) ? plugin_no_memory(call) : MEMORIES_OK;

    const char *message =
        plugin_format(call, "the cache could not save its data (%s)" SEE_LOG, plugin_run_problem(call, result));
    if (!message || json_add_object(json_ensure_array(status, "excluded_data"), JSON_TEXT("node", NODE),
                                    JSON_TEXT("name", "the latest writes to the cache"), JSON_TEXT("message", message)))
        return plugin_no_memory(call);
    return MEMORIES_OK;
}

int32_t cache_report(struct memories_call *call, json_object *request, json_object *status)
{
    if (!has_cache(json_get(request, "spec")) || json_says(status, "status", "stopped"))
        return MEMORIES_OK;
    if (json_get_bool(request, "for_backup", false))
        return save(call, save_script, SAVE_TIMEOUT_MS, status);
    return finding_is_wanted(request) ? check_writable(call, request, status) : MEMORIES_OK;
}

int32_t cache_answer_held(struct memories_call *call)
{
    AUTO_JSON json_object *status = json_object_new_object();
    const char *script = plugin_format(call, "%s%s", skip_if_saved, save_script);
    if (!status || !script)
        return plugin_no_memory(call);

    int32_t code = save(call, script, HELD_SAVE_TIMEOUT_MS, status);
    return code ? code : plugin_result(call, STEAL(status));
}
