/*
 * peers.c - whether the others still work with a member that does not answer this machine
 *
 * etcd's API does not tell, but its metrics do. A member has a line for each peer that it has ever been connected to,
 * with 1 as long as it is (rafthttp/peer_status.go); it gives a connection up after five seconds of silence:
 *
 *     etcd_network_active_peers{Local="9482eb0017e95ced",Remote="65a11ab1e0c2e2c"} 1
 *
 * That may stay 1 after the peer has gone. What the leader has received from it, several times a second as long as it
 * is there, lets somebody who asks twice tell the difference:
 *
 *     etcd_network_peer_received_bytes_total{From="65a11ab1e0c2e2c"} 1.204338e+06
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/etcd/cluster.h"
#include "sdk/kit/plugin.h"

#define METRIC "\netcd_network_active_peers{"
#define RECEIVED_METRIC "\netcd_network_peer_received_bytes_total{From=\"%" PRIx64 "\"} "
/* They have about 150 KiB, and more with `--metrics extensive`. */
#define METRICS_BYTES_MAX (4u << 20)

static bool is_silent(const struct member *member)
{
    return !member->answered && !strcmp(member->state, "ready");
}

static bool has_silent(const struct cluster *cluster)
{
    array_each(cluster->members, cluster->count, member)
        if (is_silent(member))
            return true;
    return false;
}

static bool is_connected(const char *metrics, uint64_t peer)
{
    for (const char *line = metrics; (line = strstr(line, METRIC)); line++) {
        uint64_t remote;
        int connections;
        if (sscanf(line + strlen(METRIC), "Local=\"%*16[0-9a-f]\",Remote=\"%16" SCNx64 "\"} %9d", &remote,
                   &connections) == 2 &&
            remote == peer)
            return connections > 0;
    }
    return false;
}

/* The counter as it is printed, since only its changes matter; NULL: there is none. */
static const char *received_from(struct cluster *cluster, const char *metrics, uint64_t peer)
{
    char name[sizeof RECEIVED_METRIC + 16];
    int length = snprintf(name, sizeof name, RECEIVED_METRIC, peer);
    const char *line = strstr(metrics, name);
    if (!line)
        return NULL;
    return cluster_format(cluster, "%.*s", (int)strcspn(line + length, "\n"), line + length);
}

/* One witness is enough, since a member may take a peer for unconnected by mistake (cluster_reconfigure). */
static void take_metrics(struct cluster *cluster, json_object *list, const struct member *witness,
                         const struct memories_http_response *response)
{
    if (response->status != 200 || !response->body || !strstr(response->body, METRIC))
        return;
    array_each(cluster->members, cluster->count, member) {
        if (!is_silent(member))
            continue;
        member->peers_have_told = true;
        uint64_t id = cluster_number(cluster_find_listed(list, member), "ID");
        member->is_seen_by_peers |= is_connected(response->body, id);
        if (witness == cluster->leader)
            member->heard = received_from(cluster, response->body, id);
    }
}

int32_t cluster_ask_peers(struct cluster *cluster)
{
    if (!cluster->spokesman || !has_silent(cluster))
        return MEMORIES_OK;
    size_t room = cluster->count + 1, count = 0;
    struct question *questions = plugin_allocate(cluster->call, room * sizeof *questions);
    const struct memories_http_response **responses = plugin_allocate(cluster->call, room * sizeof *responses);
    if (!questions || !responses)
        return plugin_no_memory(cluster->call);
    questions[count++] =
        (struct question){ .member = cluster->spokesman, .path = "/v3/cluster/member/list", .body = "{}" };
    array_each(cluster->members, cluster->count, member)
        if (member->healthy)
            questions[count++] =
                (struct question){ .member = member, .path = "/metrics", .max_response_bytes = METRICS_BYTES_MAX };
    int32_t code = cluster_send(cluster, questions, count, responses);
    if (code || responses[0]->status != 200)
        return code;
    AUTO_JSON json_object *answer = json_tokener_parse(responses[0]->body);
    json_object *list = json_get_array(answer, "members");
    for (size_t i = 1; list && i < count; i++)
        take_metrics(cluster, list, questions[i].member, responses[i]);
    return MEMORIES_OK;
}

int cluster_report_member(const struct member *member, json_object *entry)
{
    int failed = member->learner ? 0 : json_set_bool(entry, "voting", member->healthy);
    failed |= member->peers_have_told ? json_set_bool(entry, "seen_by_peers", member->is_seen_by_peers) : 0;
    failed |= member->heard ? json_set_string(entry, "heard", member->heard) : 0;
    return failed;
}
