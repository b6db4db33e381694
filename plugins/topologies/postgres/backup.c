/*
 * backup.c - chooses the node whose data are dumped
 *
 * A dump, unlike a copy of the files, fits later major versions, other CPUs and other C libraries. It is taken on the
 * primary, since a standby cancels long queries that hold up its replay.
 */
#include <stdlib.h>

#include "data.h"

static int32_t answer_read(const struct postgres *cluster, const struct node *node)
{
    AUTO_JSON json_object *answer = json_object_new_object();
    json_object *read = json_set_new_object(answer, "read");
    bool is_primary = node == cluster->primary;
    int failed = json_set_string(answer, "node", node->name) | json_set_string(read, "node", node->name) |
                 json_set_string(read, "script", postgres_script(cluster, is_primary ? "dump" : "rescue"));
    if (!is_primary)
        failed |= json_add_string(
            json_set_new_array(answer, "warnings"),
            plugin_format(cluster->call, "%s is not a primary, so its copy may lack the last commits", node->name));
    return plugin_result(cluster->call, failed ? NULL : json_ref(answer));
}

static int32_t answer_probes(const struct postgres *cluster)
{
    AUTO_JSON json_object *answer = json_object_new_object();
    json_object *probes = json_set_new_object(json_set_new_object(answer, "read"), "probes");
    const char *script = postgres_script(cluster, "identify");
    int failed = !probes;
    for (size_t i = 0; i < cluster->count; i++)
        if (text_equals(cluster->nodes[i].state, "ready"))
            failed |= json_set_string(probes, cluster->nodes[i].name, script);
    return plugin_result(cluster->call, failed ? NULL : json_ref(answer));
}

/* How far a copy goes at least; 0 if it is not of the recorded data. identity: "7301…\n0/3000060\n", or NULL. */
static uint64_t reach_of(const struct postgres *cluster, const struct node *node, const char *identity)
{
    const char *lineage = json_get_string(postgres_data_record(cluster), "lineage");
    char *rest = NULL;
    uint64_t system = identity ? strtoull(identity, &rest, 10) : 0;
    if (!system || (lineage && system != strtoull(lineage, NULL, 10)))
        return 0;
    if (postgres_position(node) > 0)
        return (uint64_t)postgres_position(node);
    uint64_t high = strtoull(rest, &rest, 16);
    return *rest == '/' ? high << 32 | strtoull(rest + 1, NULL, 16) : 0;
}

static const struct node *find_furthest(const struct postgres *cluster, json_object *probed)
{
    const struct node *best = NULL;
    uint64_t furthest = 0;
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        uint64_t reach = reach_of(cluster, node, json_get_string(probed, node->name));
        if (reach > furthest) {
            furthest = reach;
            best = node;
        }
    }
    return best;
}

int32_t postgres_backup(struct memories_call *call, const char *request)
{
    AUTO_POSTGRES struct postgres cluster;
    int32_t code = postgres_read(&cluster, call, request);
    if (code || (code = postgres_probe(&cluster)))
        return code;
    json_object *probed = json_get_object(cluster.request, "probed");
    const struct node *node = postgres_find(&cluster, json_get_string(postgres_data_record(&cluster), "best"));
    if (!node)
        node = cluster.primary ? cluster.primary : find_furthest(&cluster, probed);
    if (node)
        return answer_read(&cluster, node);
    if (!probed)
        return answer_probes(&cluster);
    const char *hint = plugin_format(call, "see which nodes run and have data: memories status %s", cluster.deployment);
    return plugin_fail(call, MEMORIES_FAILED, NULL, hint, "no node has shown a copy of the data");
}
