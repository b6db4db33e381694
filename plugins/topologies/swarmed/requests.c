/* requests.c - requests to the nodes' Docker Engines, singly and in batches, see swarmed.h */
#include <string.h>

#include "plugins/topologies/swarmed/swarmed.h"

/* While managers elect, a follower takes up to 20 s to say that there is no leader. */
#define MANAGER_TIMEOUT_MS 25000
#define LISTS_BYTES_MAX (64u << 20)

struct memories_http_request swarm_request(struct swarm *swarm, const struct swarm_node *node, const char *method,
                                           const char *path, const char *body)
{
    const char *url = plugin_format(swarm->call, "%s%s%s", node->base, swarm->version ? swarm->version : "", path);
    struct memories_http_request request = http_node_request(url, node->connect, body);
    request.method = method;
    request.timeout_ms = swarm->timeout_ms ? swarm->timeout_ms : MANAGER_TIMEOUT_MS;
    request.max_response_bytes = LISTS_BYTES_MAX;
    return request;
}

struct memories_http_request swarm_post(struct swarm *swarm, const struct swarm_node *node, const char *path,
                                        json_object *body)
{
    const char *text = body ? json_object_to_json_string_ext(body, JSON_C_TO_STRING_PLAIN) : NULL;
    struct memories_http_request request = swarm_request(swarm, node, "POST", path, plugin_copy(swarm->call, text));
    if (!request.body)
        request.url = NULL; /* http_send_all reports it */
    return request;
}

struct memories_http_request swarm_leave(struct swarm *swarm, const struct swarm_node *node)
{
    return swarm_request(swarm, node, "POST", "/swarm/leave?force=true", "{}");
}

int32_t swarm_send(struct swarm *swarm, struct memories_http_request request,
                   const struct memories_http_response **response)
{
    return http_send_all(swarm->call, &request, 1, response);
}

bool swarm_accepted(const struct memories_http_response *response)
{
    return response->status >= 200 && response->status <= 299;
}

bool swarm_removed(const struct memories_http_response *response)
{
    return swarm_accepted(response) || response->status == 404;
}

json_object *swarm_document(const struct memories_http_response *response)
{
    return response && response->status == 200 && response->body ? json_tokener_parse(response->body) : NULL;
}

/* ---- Batches ---- */

static void *enlarge(struct batch *batch, const void *items, size_t item_bytes)
{
    void *larger = plugin_allocate(batch->swarm->call, batch->capacity * item_bytes);
    batch->failed |= !larger;
    return larger && items ? memcpy(larger, items, batch->count * item_bytes) : larger;
}

void batch_add(struct batch *batch, const struct swarm_node *node, struct memories_http_request request)
{
    if (!batch->failed && batch->count == batch->capacity) {
        batch->capacity = 2 * batch->capacity + 8;
        batch->requests = enlarge(batch, batch->requests, sizeof *batch->requests);
        batch->nodes = enlarge(batch, batch->nodes, sizeof *batch->nodes);
    }
    if (batch->failed)
        return;
    if (batch->timeout_ms)
        request.timeout_ms = batch->timeout_ms;
    batch->nodes[batch->count] = node;
    batch->requests[batch->count++] = request;
}

void batch_ask(struct batch *batch, const struct swarm_node *node, const char *method, const char *path)
{
    batch_add(batch, node, swarm_request(batch->swarm, node, method, path, NULL));
}

int32_t batch_send(struct batch *batch)
{
    struct memories_call *call = batch->swarm->call;
    batch->responses = plugin_allocate(call, (batch->count + 1) * sizeof *batch->responses);
    return batch->failed || !batch->responses ? plugin_no_memory(call)
                                              : http_send_all(call, batch->requests, batch->count, batch->responses);
}

int32_t swarm_ask_all(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count, const char *method,
                      const char *path, const struct memories_http_response ***responses)
{
    struct batch batch = { .swarm = swarm, .failed = !path };
    for (size_t i = 0; path && i < count; i++)
        batch_ask(&batch, nodes[i], method, path);
    int32_t code = batch_send(&batch);
    *responses = batch.responses;
    return code;
}
