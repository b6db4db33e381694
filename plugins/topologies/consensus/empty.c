/*
 * empty.c - whether nothing was ever written to a cluster
 *
 * etcd counts the writes of a cluster, beginning with revision 1, and memories writes to each cluster that it forms.
 * A loss is noticed by the lineage (data.h). This is for one that has happened before any lineage was on record.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/consensus/consensus.h"

bool cluster_is_empty(const struct cluster *cluster)
{
    return cluster->spokesman && member_revision(cluster->spokesman) == 1;
}

/* The key is put by a transaction within a transaction. Before 3.5.33 and 3.6.14, etcd does not count that against the
 * quota, so that it works in a full cluster too. */
int32_t cluster_write_mark(struct cluster *cluster, int64_t *revision)
{
    static const char put[] = "{\"success\":[{\"request_txn\":{\"success\":[{\"request_put\":" ETCD_OWN_KEY "}]}}]}";
    const struct memories_http_response *response;
    int32_t code = cluster_post(cluster, cluster->spokesman, "/v3/kv/txn", put, &response);
    if (!code)
        code = cluster_post(cluster, cluster->spokesman, "/v3/kv/deleterange", ETCD_OWN_KEY, &response);

    AUTO_JSON json_object *answer = !code && response->status == 200 ? json_tokener_parse(response->body) : NULL;
    if (answer && revision)
        *revision = (int64_t)cluster_number(json_get_object(answer, "header"), "revision");
    return code;
}
