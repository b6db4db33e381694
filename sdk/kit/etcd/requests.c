/* requests.c - sends requests to members: to their JSON gateway, or in gRPC if the cluster has users (grpc.h) */
#include "sdk/kit/etcd/cluster.h"
#include "sdk/kit/etcd/grpc.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

/* The name in the certificate of a deployment's client. */
#define CLIENT_NAME "memories-client"

/* A request without a body is for /health or /metrics, which need no user. */
static bool goes_by_grpc(const struct cluster *cluster, const struct question *question)
{
    return question->needs_grpc || (cluster->has_users && question->body);
}

static int32_t make_request(struct cluster *cluster, const struct question *question,
                            struct memories_http_request *request)
{
    const struct member *member = question->member;
    *request = http_node_request(plugin_format(cluster->call, "%s%s", member->base, question->path), member->connect,
                                 question->body);
    if (question->timeout_ms)
        request->timeout_ms = question->timeout_ms;
    if (question->max_response_bytes)
        request->max_response_bytes = question->max_response_bytes;
    request->on_body = question->on_body;
    request->user_data = question->user_data;
    return goes_by_grpc(cluster, question)
               ? grpc_translate_request(cluster->call, member->base, question->path, request)
               : MEMORIES_OK;
}

static int32_t send_once(struct cluster *cluster, const struct question *questions, size_t count,
                         const struct memories_http_response **responses)
{
    struct memories_http_request *requests = plugin_allocate(cluster->call, (count + 1) * sizeof *requests);
    int32_t code = requests ? MEMORIES_OK : plugin_no_memory(cluster->call);
    for (size_t i = 0; !code && i < count; i++)
        code = make_request(cluster, &questions[i], &requests[i]);
    if (!code)
        code = http_send_all(cluster->call, requests, count, responses);
    for (size_t i = 0; !code && i < count; i++) {
        if (!goes_by_grpc(cluster, &questions[i]))
            continue;
        code = grpc_translate_response(cluster->call, questions[i].path, &responses[i]);
        cluster->is_denied |= responses[i]->status == GRPC_DENIED;
    }
    return code;
}

/* The gateway has done nothing with what it has refused, and each slot begins with requests that change nothing. */
int32_t cluster_send(struct cluster *cluster, const struct question *questions, size_t count,
                     const struct memories_http_response **responses)
{
    int32_t code = send_once(cluster, questions, count, responses);
    for (size_t i = 0; !code && !cluster->has_users && i < count; i++) {
        cluster->has_users = grpc_is_needed(responses[i]);
        if (cluster->has_users)
            code = send_once(cluster, questions, count, responses);
    }
    return code;
}

int32_t cluster_post(struct cluster *cluster, const struct member *member, const char *path, const char *body,
                     const struct memories_http_response **response)
{
    const struct question question = { .member = member, .path = path, .body = body };
    return body ? cluster_send(cluster, &question, 1, response) : plugin_no_memory(cluster->call);
}

/* ---- The client's rights ---- */

/* Only the role root may list the users. */
int32_t cluster_ask_role(struct cluster *cluster)
{
    const struct memories_http_response *response;
    return cluster->has_users && cluster->spokesman
               ? cluster_post(cluster, cluster->spokesman, "/v3/auth/user/list", "{}", &response)
               : MEMORIES_OK;
}

static const char denial[] = "etcd's authentication is enabled, and its user " CLIENT_NAME " lacks the role root";

static const char *grant_hint(struct cluster *cluster)
{
    return plugin_format(cluster->call,
                         "grant the role: eval \"$(memories env %s)\"; etcdctl --user root user add " CLIENT_NAME
                         " --no-password; etcdctl --user root user grant-role " CLIENT_NAME " root",
                         cluster->deployment);
}

const char *cluster_denial_warning(struct cluster *cluster)
{
    return cluster_format(cluster, "%s, which is required for backups, defragmentation and membership changes; %s",
                          denial, cluster_keep(cluster, grant_hint(cluster)));
}

int32_t cluster_fail_denied(struct cluster *cluster)
{
    return plugin_fail(cluster->call, MEMORIES_DENIED, NULL, grant_hint(cluster), "%s refuses: %s", cluster->deployment,
                       denial);
}

int32_t cluster_require_root(struct cluster *cluster)
{
    int32_t code = cluster_ask_role(cluster);
    return !code && cluster->is_denied ? cluster_fail_denied(cluster) : code;
}
