/* data.c - the lineage of the data, and their beginning, see data.h */
#include "data.h"

#include <string.h>
#include <sysexits.h>

#define SET "database"
#define PATRONI_KEYS "/service/postgres/"
#define ELECTION_MS 45000
/* Measuring takes a login on each node. */
#define MEASURE_AFTER_MS 15000
#define MEASURE_EVERY_MS 2000

/* ---- The plan ---- */

/* Never change this text: a command that differs runs again. */
static const char seed_script[] = "[ -e postgres ] || [ -L postgres ] || { umask 077 && rm -rf postgres.new && "
                                  "mkdir postgres.new && : >postgres.new/" SEED " && mv -T postgres.new postgres; }";

void postgres_plan_data(struct spec *spec, json_object *bootstrap, const char *node, bool is_first)
{
    json_object *etcd = json_find(json_get_array(bootstrap, "services"), "name", "etcd");
    json_object *command = json_object_new_array();
    SPEC_ADD_WORDS(spec, command, "sh", "-c", "exec \"$@\" $(cat \"$0\" 2>/dev/null)", "%d/etcd/" ETCD_FLAGS);
    spec->failed |= json_add_all(command, json_get_array(etcd, "command"));
    spec->failed |= json_set_new(etcd, "command", command);
    if (!is_first || json_get(json_get(spec->request, "joined"), node))
        return;
    command = json_object_new_array();
    SPEC_ADD_WORDS(spec, command, "sh", "-c", seed_script);
    spec->failed |= json_add(json_ensure_array(bootstrap, "commands"), command);
}

/* ---- The copies ---- */

json_object *postgres_data_record(const struct postgres *cluster)
{
    return json_get_object(json_get(cluster->request, "data"), SET);
}

static bool is_empty(const struct node *node)
{
    return json_says(node->patroni, "role", "uninitialized");
}

static size_t count_empty(const struct postgres *cluster)
{
    size_t count = 0;
    for (size_t i = 0; i < cluster->count; i++)
        count += is_empty(&cluster->nodes[i]);
    return count;
}

/* A failover drops the end of the log, which no standby had confirmed, and that is no loss. So the revision is the
 * place that every possible successor has reached. It falls below the recorded one only if the primary's log does. */
static int64_t confirmed_position(const struct postgres *cluster)
{
    int64_t recorded = json_get_int(postgres_data_record(cluster), "revision", 0);
    int64_t written = postgres_position(cluster->primary);
    int64_t confirmed = postgres_count_synchronous(cluster) ? written : 0;
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++)
        if (node->is_synchronous && postgres_position(node) < confirmed)
            confirmed = postgres_position(node);
    if (written < recorded)
        return written;
    return confirmed > recorded ? confirmed : recorded;
}

/* An upgrade gives the data another system identifier. A new copy may not tell the first one yet. */
static const char *lineage_of(const struct postgres *cluster, const struct node *node)
{
    const char *system = json_get_string(node->patroni, "database_system_identifier"), *first = NULL;
    for (size_t i = 0; system && !first && i < cluster->count; i++)
        first = json_get_string(postgres_tag(&cluster->nodes[i], "lineages"), system);
    return first ? first : system;
}

static int add_copy(const struct postgres *cluster, const struct node *node, json_object *copies)
{
    json_object *copy = json_add_new_object(copies);
    const char *lineage = lineage_of(cluster, node);
    int failed = json_set_string(copy, "node", node->name);
    if (is_empty(node))
        return failed | json_set(copy, "lineage", NULL);
    if (node->pages != PAGES_UNKNOWN)
        failed |= json_set_bool(copy, "damaged", node->pages == PAGES_DAMAGED);
    if (!lineage || postgres_position(node) < 0)
        return failed;
    bool is_current = node == cluster->primary || node->is_synchronous;
    bool streams = cluster->primary && !node->problem;
    int64_t revision = postgres_position(node);
    if (is_current || (streams && revision > confirmed_position(cluster)))
        revision = confirmed_position(cluster);
    failed |= json_set_string(copy, "lineage", lineage);
    failed |= json_set_int(copy, "revision", revision);
    return failed | json_set_bool(copy, "current", is_current);
}

/* An older core takes the first copy with the highest revision for the one that a backup has. So the primary's goes
 * first, and no standby that streams from it is ahead. */
int postgres_tell_data(const struct postgres *cluster, json_object *status)
{
    json_object *set = json_set_new_object(json_set_new_object(status, "data"), SET);
    json_object *copies = json_set_new_array(set, "copies");
    int failed = json_set_string(set, "damage", "damaged pages (checksum failures)");
    failed |= cluster->primary ? add_copy(cluster, cluster->primary, copies) : 0;
    for (size_t i = 0; i < cluster->count; i++)
        if (&cluster->nodes[i] != cluster->primary)
            failed |= add_copy(cluster, &cluster->nodes[i], copies);
    return failed;
}

/* ---- After a loss ---- */

/* A single copy is enough if it is the last primary's, which takes its lock again within seconds. */
bool postgres_lacks_data(const struct postgres *cluster)
{
    if (cluster->primary || cluster->upgrade || !json_get(postgres_data_record(cluster), "lineage"))
        return false;
    size_t empty = count_empty(cluster);
    return empty == cluster->count ||
           (2 * empty >= cluster->count && json_get_int(cluster->request, "waiting_ms", 0) > ELECTION_MS);
}

/* By these keys Patroni refuses other data, and a standby that may lack commits. They stay once there is a leader. */
static int32_t forget_history(const struct postgres *cluster)
{
    static const char *const keys[] = { PATRONI_KEYS "initialize", PATRONI_KEYS "sync", PATRONI_KEYS "status",
                                        PATRONI_KEYS "history", PATRONI_KEYS "failsafe" };
    const struct memories_http_response *response;
    struct buffer body = plugin_buffer(cluster->call);
    buffer_printf(&body, "{\"compare\":[{\"key\":\"%s\",\"target\":\"VERSION\",\"version\":0}],\"success\":",
                  postgres_encode(cluster->call, PATRONI_KEYS "leader"));
    for (size_t i = 0; i < COUNT_OF(keys); i++)
        buffer_printf(&body, "%c{\"request_delete_range\":{\"key\":\"%s\"}}", i ? ',' : '[',
                      postgres_encode(cluster->call, keys[i]));
    buffer_add(&body, "]}");
    return plugin_etcd_post(cluster->etcd, "/v3/kv/txn", buffer_text(&body), &response);
}

int32_t postgres_begin_again(const struct postgres *cluster, const char **waiting)
{
    if (cluster->primary || !json_get_bool(postgres_data_record(cluster), "given_up", false))
        return MEMORIES_OK;
    *waiting = "waiting for a primary to start with the remaining data";
    const struct memories_command_result *result;
    int32_t code = forget_history(cluster);
    if (code || count_empty(cluster) < cluster->count ||
        (code = postgresql_run(POSTGRES_ON(cluster, cluster->nodes), "begin", 0, &result)))
        return code;
    const char *problem = plugin_run_problem(cluster->call, result);
    if (problem)
        *waiting = plugin_format(cluster->call, "%s can't initialize a new, empty database: %s", cluster->nodes->name,
                                 problem);
    return MEMORIES_OK;
}

/* ---- In a restore or an upgrade ---- */

int32_t postgres_await_data(const struct postgres *cluster, const char *waiting)
{
    if ((!json_get_bool(cluster->request, "restored", false) && !cluster->upgrade) ||
        json_get_int(cluster->request, "waiting_ms", 0) < MEASURE_AFTER_MS)
        return postgres_answer(cluster, waiting, NULL);
    AUTO_JSON json_object *answer = json_object_new_object();
    json_object *sizes = json_set_new_object(answer, "progress");
    int failed = json_set_bool(answer, "done", false) | json_set_string(answer, "message", waiting) |
                 json_set_int(answer, "poll_after_ms", MEASURE_EVERY_MS);
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        const struct memories_command_result *result;
        if (!node->problem)
            continue;
        int32_t code = postgresql_run(POSTGRES_ON(cluster, node), "measure", 0, &result);
        if (code)
            return code;
        if (result->exit_code == EX_DATAERR)
            return plugin_fail(cluster->call, MEMORIES_FAILED, node->name, NULL, "the dump can't be loaded: %.*s",
                               (int)strcspn(result->messages, "\n"), result->messages);
        failed |= json_set_string(sizes, node->name, result->output);
    }
    return plugin_result(cluster->call, failed ? NULL : json_ref(answer));
}
