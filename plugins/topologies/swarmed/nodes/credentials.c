/*
 * credentials.c - replaces what Docker lets nodes into a swarm with: its join tokens, and its own certificate authority
 *
 * The managers refuse the certificate of a node that was removed from their list. But the node has seen a join token,
 * with which it would get another one; and a manager has had the key of the swarm's authority on its disk.
 */
#include <string.h>

#include "common/base/json.h"
#include "plugins/topologies/swarmed/nodes/nodes.h"

int32_t credentials_rotate_tokens(struct swarm *swarm, bool *rotated)
{
    json_object *cluster = swarm_find_cluster(swarm);
    const char *problem = NULL;
    int32_t code =
        cluster ? swarm_update_cluster(swarm, cluster, "&rotateWorkerToken=true&rotateManagerToken=true", &problem)
                : MEMORIES_OK;
    if (problem)
        swarm_wait(swarm, "replacing the join tokens: %s", problem);
    *rotated = cluster && !code && !problem;
    return code;
}

/* Docker makes a new authority when the counter ForceRotate changes. The label goes with the same request, so that a
 * later call knows that it was sent. */
static int32_t begin_rotation(struct swarm *swarm, json_object *cluster, const char *authority)
{
    json_object *spec = json_get_object(cluster, "Spec"), *settings = json_ensure_object(spec, "CAConfig");
    if (json_set_int(settings, "ForceRotate", json_get_int(settings, "ForceRotate", 0) + 1) ||
        json_set_string(json_ensure_object(spec, "Labels"), LABEL_AUTHORITY, authority))
        return plugin_no_memory(swarm->call);
    const char *problem = NULL;
    int32_t code = swarm_update_cluster(swarm, cluster, "", &problem);
    swarm_wait(swarm, "replacing the swarm's internal certificate authority%s%s", problem ? ": " : "",
               problem ? problem : "");
    return code;
}

static const char *trust_root(json_object *holder)
{
    return json_get_string_or(json_get_object(holder, "TLSInfo"), "TrustRoot", "");
}

/* The managers call the rotation finished when all nodes have new certificates. The nodes forget the old authority
 * after that. */
static void await_rotation(struct swarm *swarm, json_object *cluster)
{
    if (json_get_bool(cluster, "RootRotationInProgress", false)) {
        swarm_wait(swarm, "waiting until all nodes have certificates from the swarm's new certificate authority");
        return;
    }
    array_each_while(swarm->nodes, swarm->count, node, !swarm->waiting)
        if (node->listed && strcmp(trust_root(json_get_object(node->listed, "Description")), trust_root(cluster)))
            swarm_wait(swarm, "waiting until %s trusts only the swarm's new certificate authority", node->name);
}

int32_t credentials_rotate_authority(struct swarm *swarm)
{
    const char *wanted = json_get_string(swarm->request, "new_authority");
    json_object *cluster = wanted ? swarm_find_cluster(swarm) : NULL;
    if (!cluster)
        return MEMORIES_OK;
    const char *present = label_in(json_get_object(cluster, "Spec"), LABEL_AUTHORITY);
    if (!present || strcmp(present, wanted))
        return begin_rotation(swarm, cluster, wanted);
    await_rotation(swarm, cluster);
    return MEMORIES_OK;
}
