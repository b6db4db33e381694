/* etcd.c - a running cluster as memories/kit/etcd.h shows it */
#include "common/base/json.h"
#include "sdk/kit/etcd/cluster.h"

struct plugin_etcd {
    struct cluster cluster;
};

int32_t plugin_etcd_probe(struct plugin_etcd **etcd, struct memories_call *call, json_object *request, int client_port,
                          int peer_port)
{
    if (!(*etcd = plugin_allocate(call, sizeof **etcd)))
        return plugin_no_memory(call);
    struct cluster *cluster = &(*etcd)->cluster;
    int32_t code = cluster_read(cluster, call, json_ref(request), client_port, peer_port);
    if (code || (code = cluster_ask(cluster)))
        return code;
    cluster_find_leader(cluster);
    return MEMORIES_OK;
}

void plugin_etcd_close(struct plugin_etcd **etcd)
{
    if (*etcd)
        cluster_release(&(*etcd)->cluster);
    *etcd = NULL;
}

bool plugin_etcd_has_quorum(const struct plugin_etcd *etcd)
{
    return etcd->cluster.spokesman;
}

const char *plugin_etcd_problem(const struct plugin_etcd *etcd, const char *node)
{
    const struct member *member = cluster_find_member(&etcd->cluster, node);
    return member ? member->problem : "the deployment has no such node";
}

int32_t plugin_etcd_post(struct plugin_etcd *etcd, const char *path, const char *body,
                         const struct memories_http_response **response)
{
    struct cluster *cluster = &etcd->cluster;
    if (cluster->spokesman)
        return cluster_post(cluster, cluster->spokesman, path, body, response);
    const char *hint =
        plugin_format(cluster->call, "list the cluster's members with: memories status %s", cluster->deployment);
    return plugin_fail(cluster->call, MEMORIES_TRANSIENT, NULL, hint, "the etcd cluster of %s has no quorum",
                       cluster->deployment);
}

int32_t plugin_etcd_converge(struct plugin_etcd *etcd, const char **waiting)
{
    return cluster_gather(&etcd->cluster, true, waiting);
}

int32_t plugin_etcd_hand_over(struct plugin_etcd *etcd, json_object *nodes, const char **waiting)
{
    return cluster_hand_over(&etcd->cluster, nodes, waiting);
}

int32_t plugin_etcd_release(struct plugin_etcd *etcd)
{
    return cluster_answer_release(&etcd->cluster);
}

int32_t plugin_etcd_tell_listed(struct plugin_etcd *etcd)
{
    return cluster_tell_listed(&etcd->cluster);
}

int32_t plugin_etcd_report(struct plugin_etcd *etcd, json_object *members)
{
    int32_t code = cluster_ask_peers(&etcd->cluster);
    json_each_while(members, entry, !code) {
        const struct member *member = cluster_find_member(&etcd->cluster, json_get_string(entry, "name"));
        if (member && cluster_report_member(member, entry))
            code = plugin_no_memory(etcd->cluster.call);
    }
    return code;
}
