/*
 * backup.c - chooses the node whose data are dumped
 *
 * A dump, unlike a copy of the files, fits later major versions, other CPUs and other C libraries. It is taken on the
 * primary, since a standby cancels long queries that hold up its replay; but not on one with damaged pages.
 */
#include <stdlib.h>

#include "damage.h"
#include "data.h"
#include "switchover.h"

static int32_t answer_read(const struct postgres *cluster, const struct node *node)
{
    AUTO_JSON json_object *answer = json_object_new_object();
    json_object *read = json_set_new_object(answer, "read");
    bool is_primary = node == cluster->primary;
    int failed = json_set_string(answer, "node", node->name) | json_set_string(read, "node", node->name) |
                 json_set_string(read, "script",
                                 postgresql_script(cluster->call, cluster->request, is_primary ? "dump" : "rescue"));
    json_object *warnings = is_primary ? NULL : json_set_new_array(answer, "warnings");
    if (!is_primary && cluster->primary && postgres_is_damaged(cluster, cluster->primary))
        failed |= json_add_string(warnings, plugin_format(cluster->call,
                                                          "the primary, %s, has damaged pages: replace it with "
                                                          "`memories heal %s`",
                                                          cluster->primary->name, cluster->deployment));
    if (!is_primary)
        failed |= json_add_string(
            warnings,
            plugin_format(cluster->call, "%s is not a primary, so its copy of the data may lack the latest commits",
                          node->name));
    return plugin_result(cluster->call, failed ? NULL : json_ref(answer));
}

static int32_t answer_probes(const struct postgres *cluster)
{
    AUTO_JSON json_object *answer = json_object_new_object();
    json_object *probes = json_set_new_object(json_set_new_object(answer, "read"), "probes");
    const char *script = postgresql_script(cluster->call, cluster->request, "identify");
    int failed = !probes;
    for (size_t i = 0; i < cluster->count; i++)
        if (text_equals(cluster->nodes[i].state, "ready"))
            failed |= json_set_string(probes, cluster->nodes[i].name, script);
    return plugin_result(cluster->call, failed ? NULL : json_ref(answer));
}

struct copy {
    uint64_t system, timeline, position;
};

/* identity: "7301…\n00000002 0/03000060\n", or NULL. What it lacks is 0. */
static struct copy parse_copy(const char *identity)
{
    char *rest;
    struct copy copy = { .system = strtoull(identity ? identity : "", &rest, 10) };
    copy.timeline = strtoull(rest, &rest, 16);
    uint64_t high = strtoull(rest, &rest, 16);
    copy.position = *rest == '/' ? high << 32 | strtoull(rest + 1, NULL, 16) : 0;
    return copy;
}

/* A former primary's log may be longer than its successor's, but no commit in that part was acknowledged. */
static bool goes_further(const struct copy *one, const struct copy *other)
{
    return one->timeline != other->timeline ? one->timeline > other->timeline : one->position > other->position;
}

const struct node *postgres_find_furthest(const struct postgres *cluster, json_object *probed)
{
    uint64_t recorded = parse_copy(json_get_string(postgres_data_record(cluster), "lineage")).system;
    const struct node *best = NULL;
    struct copy furthest = { 0 };
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        struct copy copy = parse_copy(json_get_string(probed, node->name));
        if (copy.system && (!recorded || copy.system == recorded) && (!best || goes_further(&copy, &furthest))) {
            furthest = copy;
            best = node;
        }
    }
    return best;
}

/* The damage may be in an index, which a dump does not read. So without a sound standby the primary is tried. */
static const struct node *choose_sound(const struct postgres *cluster)
{
    const struct node *standby =
        postgres_is_damaged(cluster, cluster->primary) ? postgres_choose_successor(cluster, NULL) : NULL;
    return standby && !postgres_is_damaged(cluster, standby) ? standby : cluster->primary;
}

int32_t postgres_backup(struct memories_call *call, const char *request)
{
    AUTO_POSTGRES struct postgres cluster;
    int32_t code = postgres_read(&cluster, call, request);
    if (code || (code = postgres_probe(&cluster)))
        return code;
    json_object *probed = json_get_object(cluster.request, "probed");
    const struct node *node = postgres_find(&cluster, json_get_string(postgres_data_record(&cluster), "best"));
    if (!cluster.primary) /* the core knows only the copies whose servers run */
        node = postgres_find_furthest(&cluster, probed);
    else if (!node)
        node = choose_sound(&cluster);
    if (node)
        return answer_read(&cluster, node);
    if (!probed)
        return answer_probes(&cluster);
    const char *hint =
        plugin_format(call, "check which nodes are running and have data: memories status %s", cluster.deployment);
    return plugin_fail(call, MEMORIES_FAILED, NULL, hint, "no node reports a copy of the data");
}
