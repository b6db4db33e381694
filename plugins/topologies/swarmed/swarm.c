/* swarm.c - asking the nodes' Docker Engines, see swarmed.h */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/variadic.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/swarmed.h"
#include "sdk/kit/http.h"

/* The newest API whose documents are as they are read here. An engine with an older one is asked in that. */
#define API_MINOR_MAX 52
#define API_MINOR_MIN 41
/* {"label":["memories.deployment"]} */
#define OWN_NETWORKS "%7B%22label%22%3A%5B%22" LABEL_DEPLOYMENT "%22%5D%7D"

const char *swarm_keep(struct swarm *swarm, const char *text)
{
    swarm->out_of_memory |= !text;
    return text ? text : "";
}

const char *swarm_format(struct swarm *swarm, const char *format, ...)
{
    struct buffer text = plugin_buffer(swarm->call);
    VARIADIC_CALL(format, buffer_vprintf, &text);
    return swarm_keep(swarm, buffer_text(&text));
}

void swarm_wait(struct swarm *swarm, const char *format, ...)
{
    char text[512];
    VARIADIC_WRITE(text, sizeof text, format);
    swarm->waiting = swarm_format(swarm, "%s", text);
}

void swarm_wait_steadily(struct swarm *swarm, const char *what, const char *problem)
{
    const char *before = json_get_string(swarm->request, "waiting_for");
    if (text_begins_with(text_after(before, what), ": "))
        swarm_wait(swarm, "%s", before);
    else
        swarm_wait(swarm, "%s%s%s", what, problem ? ": " : "", problem ? problem : "");
}

void swarm_note_progress(struct swarm *swarm, const char *key, int64_t value)
{
    json_object *earlier = json_get_object(swarm->request, "progress");
    if (!swarm->progress)
        swarm->progress = earlier ? json_copy(earlier) : json_object_new_object();
    swarm->out_of_memory |= json_set_int(swarm->progress, key, value) != 0;
}

int64_t swarm_waits_for_ms(const struct swarm *swarm)
{
    bool is_same = json_says(swarm->request, "waiting_for", swarm->waiting);
    return is_same ? json_get_int(swarm->request, "waiting_ms", 0) : 0;
}

bool swarm_comes_back(const struct swarm *swarm)
{
    return text_equals(swarm->reason, "start") || json_get_bool(swarm->request, "booting", false);
}

struct swarm_node *swarm_find(struct swarm *swarm, const char *name)
{
    return ARRAY_FIND(swarm->nodes, swarm->count, name, name);
}

bool swarm_wants_manager(const struct swarm_node *node)
{
    return text_equals(node->role, "manager");
}

bool swarm_is_encrypted(const struct swarm *swarm)
{
    return json_get_bool(json_get_object(swarm->spec, "swarm"), "encrypted", false);
}

bool swarm_node_is_gone(const struct swarm_node *node)
{
    return strcmp(node->state, "ready") != 0 || (node->listed && !strcmp(listed_state(node->listed), "down"));
}

const struct swarm_node *swarm_node_of(const struct swarm *swarm, json_object *task)
{
    const char *id = json_get_string(task, "NodeID");
    int64_t at = id ? json_get_int(swarm->positions, id, -1) : -1;
    return at < 0 ? NULL : &swarm->nodes[at];
}

struct managers swarm_count_managers(const struct swarm *swarm)
{
    struct managers managers = { 0 };
    array_each(swarm->nodes, swarm->count, node) {
        if (!swarm_wants_manager(node))
            continue;
        managers.count++;
        managers.answering += node->is_manager || node->is_late;
    }
    managers.needed = managers.count / 2 + 1;
    return managers;
}

bool swarm_is_absent(const struct swarm *swarm)
{
    array_each(swarm->nodes, swarm->count, node)
        if (node->swarm_state ? strcmp(node->swarm_state, "inactive") != 0 : !strcmp(node->state, "ready"))
            return false;
    return true;
}

/* ---- the engines ---- */

/* All engines of one swarm may differ in age: the oldest sets the version. */
static void take_version(struct swarm *swarm, struct swarm_node *node, const struct memories_http_response *response)
{
    const char *header = header_find(response, "api-version");
    unsigned major = 0, minor = 0, known = 0;
    if (!header || sscanf(header, "%u.%u", &major, &minor) != 2 || major != 1 || minor < API_MINOR_MIN) {
        node->is_too_old = true;
        node->problem = swarm_format(swarm, "the node's Docker engine has the API version %s, but 1.%d is required",
                                     header ? header : "(none)", API_MINOR_MIN);
        return;
    }
    if (minor > API_MINOR_MAX)
        minor = API_MINOR_MAX;
    if (!swarm->version || (sscanf(swarm->version, "/v1.%u", &known) == 1 && minor < known))
        swarm->version = swarm_format(swarm, "/v1.%u", minor);
}

static void take_info(struct swarm *swarm, struct swarm_node *node, const struct memories_http_response *response)
{
    node->info = swarm_document(response);
    json_object *state = json_get_object(node->info, "Swarm");
    node->swarm_state = json_get_string(state, "LocalNodeState");
    node->is_late = response->error_code == MEMORIES_TIMEOUT;
    if (!node->swarm_state) {
        node->problem = response->status == 200 ? "the node responds, but not with a valid Docker Engine response"
                                                : swarm_keep(swarm, http_problem(swarm->call, response));
        return;
    }
    take_version(swarm, node, response);
    node->node_id = json_get_string(state, "NodeID");
    node->is_manager = json_get_bool(state, "ControlAvailable", false);
    const char *complaint = json_get_string(state, "Error");
    if (complaint && *complaint && !node->problem)
        node->problem = complaint;
    /* A worker that has come with its disk to a machine at another address still advertises the former one. */
    const char *advertised = json_get_string(state, "NodeAddr");
    if (!node->is_manager && advertised && *advertised && node->private_address &&
        strcmp(advertised, node->private_address) != 0)
        node->swarm_state = "error";
}

/* A manager without complaint; else one that has a complaint, so that somebody can say what is wrong. */
static void find_manager(struct swarm *swarm)
{
    array_each(swarm->nodes, swarm->count, node) {
        if (!node->is_manager || strcmp(node->swarm_state, "active"))
            continue;
        if (!swarm->manager || (swarm->manager->problem && !node->problem))
            swarm->manager = node;
    }
}

int32_t swarm_ask(struct swarm *swarm)
{
    struct batch batch = { .swarm = swarm };
    for (struct swarm_node *node = swarm->nodes; node < swarm->nodes + swarm->count; node++) {
        if (node->connect && !strcmp(node->state, "ready"))
            batch_add(&batch, node, http_node_request(swarm_format(swarm, "%s/info", node->base), node->connect, NULL));
        else
            node->problem = swarm_format(swarm, "the node is %s", node->connect ? node->state : "not there");
    }
    int32_t code = batch_send(&batch);
    for (size_t i = 0; !code && i < batch.count; i++)
        take_info(swarm, &swarm->nodes[batch.nodes[i] - swarm->nodes], batch.responses[i]);
    find_manager(swarm);
    return code;
}

/* ---- the request ---- */

/* Workers share a certificate (plan.c). */
static const char *certificate_name(const char *node)
{
    return strncmp(node, WORKERS "-", strlen(WORKERS "-")) ? node : WORKERS;
}

static int32_t read_node(struct swarm *swarm, struct swarm_node *node, json_object *from, int port)
{
    struct memories_call *call = swarm->call;
    json_object *outputs = json_get_object(from, "outputs");
    const char *address = json_get_string(outputs, "address");
    node->name = json_get_string(from, "name");
    node->role = json_get_string(from, "role");
    node->state = json_get_string(from, "state");
    node->is_unseen = json_get_bool(from, "unseen", false);
    if (!node->name || !node->state)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                           "the request to the topology plugin contains a node without a name or a state");
    node->private_address = json_get_string_or(outputs, "private_address", address);
    if (!address)
        return MEMORIES_OK;
    node->address = address;
    node->connect = http_authority(call, address, port);
    node->base = plugin_format(call, "https://%s:%d", certificate_name(node->name), port);
    return node->connect && node->base ? MEMORIES_OK : plugin_no_memory(call);
}

static int32_t read_request(struct swarm *swarm)
{
    json_object *nodes = json_get_array(swarm->request, "nodes");
    swarm->spec = json_get_object(swarm->request, "spec");
    swarm->deployment = json_get_string(swarm->request, "deployment");
    swarm->reason = json_get_string(swarm->request, "reason");
    swarm->elapsed_ms = json_get_int(swarm->request, "elapsed_ms", 0);
    if (json_get_bool(swarm->request, "pin", false)) /* it comes before there are nodes */
        return MEMORIES_OK;
    if (!swarm->deployment || !json_count(nodes))
        return plugin_fail(swarm->call, MEMORIES_INTERNAL, NULL, NULL,
                           "the request to the topology plugin names no deployment, or lists no nodes");
    int port = (int)json_get_int(json_get_object(swarm->spec, "swarm"), "engine_port", ENGINE_PORT);
    struct swarm_node *list = plugin_host->allocate(swarm->call, json_count(nodes) * sizeof *list);
    if (!list)
        return plugin_no_memory(swarm->call);
    swarm->nodes = list;
    swarm->count = json_count(nodes);
    for (size_t i = 0; i < swarm->count; i++) {
        int32_t code = read_node(swarm, &swarm->nodes[i], json_at(nodes, i), port);
        if (code)
            return code;
    }
    return ports_settle(swarm);
}

int32_t swarm_begin(struct swarm *swarm, struct memories_call *call, const char *request)
{
    *swarm = (struct swarm){ .call = call };
    swarm->request = plugin_parse(call, request, "request");
    return swarm->request ? read_request(swarm) : MEMORIES_INTERNAL;
}

int32_t swarm_open(struct swarm *swarm, struct memories_call *call, const char *request)
{
    return FIRST_FAILURE(swarm_begin(swarm, call, request), swarm_ask(swarm));
}

void swarm_close(struct swarm *swarm)
{
    array_each(swarm->nodes, swarm->count, node)
        json_object_put(node->info);
    json_object_put(swarm->nodes_listed);
    json_object_put(swarm->positions);
    json_object_put(swarm->stopped);
    json_object_put(swarm->progress);
    json_object_put(swarm->services_listed);
    json_object_put(swarm->tasks_listed);
    json_object_put(swarm->networks_listed);
    json_object_put(swarm->put_off);
    json_object_put(swarm->request);
}

/* ---- what the manager knows ---- */

const char *label_in(json_object *holder, const char *label)
{
    return json_get_string(json_get_object(holder, "Labels"), label);
}

const char *swarm_update_path(struct swarm *swarm, const char *kind, json_object *listed)
{
    long long version = json_get_int(json_get_object(listed, "Version"), "Index", 0);
    return swarm_format(swarm, "/%s/%s/update?version=%lld", kind, json_get_string(listed, "ID"), version);
}

const char *listed_hostname(json_object *listed)
{
    return json_get_string_or(json_get_object(listed, "Description"), "Hostname", "");
}

const char *swarm_name_problem(struct swarm *swarm, const struct swarm_node *node)
{
    const char *name = listed_hostname(node->listed);
    if (!*name || !strcmp(name, node->name))
        return NULL;
    return swarm_format(swarm,
                        "node %s has the host name \"%.64s\" instead of its node name, so no service can be bound to "
                        "it; prevent the machine image from changing the host name, and restart the node",
                        node->name, name);
}

const char *listed_role(json_object *listed)
{
    return json_get_string_or(json_get_object(listed, "Spec"), "Role", "");
}

const char *listed_state(json_object *listed)
{
    return json_get_string_or(json_get_object(listed, "Status"), "State", "unknown");
}

const char *listed_availability(json_object *listed)
{
    return json_get_string_or(json_get_object(listed, "Spec"), "Availability", "active");
}

bool listed_is_member(json_object *listed)
{
    return json_get(listed, "ManagerStatus");
}

bool listed_is_leader(json_object *listed)
{
    return json_get_bool(json_get_object(listed, "ManagerStatus"), "Leader", false);
}

bool listed_is_leaving(json_object *listed)
{
    return json_get(json_get_object(json_get_object(listed, "Spec"), "Labels"), LABEL_LEAVING);
}

bool listed_has_gateway(json_object *listed)
{
    return json_get(json_get_object(json_get_object(listed, "Spec"), "Labels"), LABEL_GATEWAY);
}

/* A node that came back under its old name is listed twice: its engine knows which entry is its own. Without its word,
 * the entry that is not down. */
static bool is_entry_of(const struct swarm_node *node, json_object *listed)
{
    if (node->node_id && *node->node_id)
        return json_says(listed, "ID", node->node_id);
    return !node->listed || strcmp(listed_state(listed), "down") != 0;
}

/* By name and by id. The id goes first: a node that has just joined is listed without a name, and its image may have
 * given it another. */
static json_object *positions_of(const struct swarm *swarm)
{
    AUTO_JSON json_object *positions = json_object_new_object();
    int failed = positions ? 0 : MEMORIES_NO_MEMORY;
    for (size_t i = 0; i < swarm->count; i++) {
        const char *id = swarm->nodes[i].node_id;
        failed |= json_set_int(positions, swarm->nodes[i].name, (int64_t)i);
        failed |= id && *id ? json_set_int(positions, id, (int64_t)i) : 0;
    }
    return failed ? NULL : STEAL(positions);
}

static int32_t match_nodes(struct swarm *swarm)
{
    AUTO_JSON json_object *positions = positions_of(swarm);
    size_t count = json_count(swarm->nodes_listed);
    swarm->namesakes = plugin_host->allocate(swarm->call, (count + 1) * sizeof *swarm->namesakes);
    if (!positions || !swarm->namesakes)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++) {
        json_object *listed = json_at(swarm->nodes_listed, i);
        const char *id = json_get_string(listed, "ID");
        int64_t by_name = json_get_int(positions, listed_hostname(listed), -1);
        int64_t at = id ? json_get_int(positions, id, by_name) : by_name;
        struct swarm_node *node = swarm->namesakes[i] = at < 0 ? NULL : &swarm->nodes[at];
        if (node && is_entry_of(node, listed))
            node->listed = listed;
    }
    return MEMORIES_OK;
}

static int32_t index_nodes(struct swarm *swarm)
{
    json_replace(&swarm->positions, json_object_new_object());
    int failed = swarm->positions ? 0 : MEMORIES_NO_MEMORY;
    for (size_t i = 0; i < swarm->count; i++)
        if (swarm->nodes[i].listed)
            failed |= json_set_int(swarm->positions, json_get_string(swarm->nodes[i].listed, "ID"), (int64_t)i);
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}

static json_object *take_list(struct swarm *swarm, const struct memories_http_response *response)
{
    json_object *list = swarm_document(response);
    if (json_object_is_type(list, json_type_array))
        return list;
    json_object_put(list);
    swarm->problem = swarm_keep(swarm, http_problem(swarm->call, response));
    return NULL;
}

int32_t swarm_read(struct swarm *swarm)
{
    const struct memories_http_request requests[] = {
        swarm_request(swarm, swarm->manager, "GET", "/nodes", NULL),
        swarm_request(swarm, swarm->manager, "GET", "/services?status=true", NULL),
        swarm_request(swarm, swarm->manager, "GET", "/tasks", NULL),
        swarm_request(swarm, swarm->manager, "GET", "/networks?filters=" OWN_NETWORKS, NULL),
    };
    const struct memories_http_response *responses[ARRAY_COUNT(requests)];
    json_object **const lists[] = { &swarm->nodes_listed, &swarm->services_listed, &swarm->tasks_listed,
                                    &swarm->networks_listed };
    int32_t code = http_send_all(swarm->call, requests, ARRAY_COUNT(requests), responses);
    swarm->problem = NULL;
    for (size_t i = 0; !code && i < ARRAY_COUNT(lists); i++)
        json_replace(lists[i], take_list(swarm, responses[i]));
    return FIRST_FAILURE(code, match_nodes(swarm), index_nodes(swarm));
}

/* ---- changing the swarm's settings ---- */

json_object *swarm_cluster(const struct swarm *swarm)
{
    return swarm->manager ? json_get_object(json_get_object(swarm->manager->info, "Swarm"), "Cluster") : NULL;
}

json_object *swarm_find_cluster(struct swarm *swarm)
{
    json_object *cluster = swarm_cluster(swarm);
    if (json_get_string(json_get_object(cluster, "Spec"), "Name"))
        return cluster;
    swarm_wait(swarm, "waiting for %s to report the swarm's settings", swarm->manager->name);
    return NULL;
}

int32_t swarm_update_cluster(struct swarm *swarm, json_object *cluster, const char *query, const char **problem)
{
    long long version = json_get_int(json_get_object(cluster, "Version"), "Index", 0);
    const char *path = swarm_format(swarm, "/swarm/update?version=%lld%s", version, query);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_post(swarm, swarm->manager, path, json_get(cluster, "Spec")), &response);
    *problem = code || swarm_accepted(response) ? NULL : swarm_keep(swarm, http_problem(swarm->call, response));
    return code;
}

/* ---- changing a node ---- */

static int set_label(json_object *labels, const char *label, bool is_set)
{
    if (labels && !is_set)
        json_object_object_del(labels, label);
    return is_set ? json_set_string(labels, label, "true") : 0;
}

static json_object *node_spec(const struct node_change *change)
{
    AUTO_JSON json_object *spec = json_copy(json_get_object(change->listed, "Spec"));
    int failed = change->role ? json_set_string(spec, "Role", change->role) : 0;
    failed |= change->availability ? json_set_string(spec, "Availability", change->availability) : 0;
    json_object *labels = json_ensure_object(spec, "Labels");
    failed |= set_label(labels, LABEL_LEAVING, change->leaving) | set_label(labels, LABEL_GATEWAY, change->has_gateway);
    return labels && !failed ? STEAL(spec) : NULL;
}

/* A change that somebody else made in between is refused by Docker; then the next step sees it and tries again. */
int32_t swarm_update_nodes(struct swarm *swarm, const struct node_change *changes, size_t count)
{
    struct batch batch = { .swarm = swarm };
    for (const struct node_change *change = changes; change < changes + count; change++) {
        AUTO_JSON json_object *spec = node_spec(change);
        batch_add(&batch, NULL,
                  swarm_post(swarm, swarm->manager, swarm_update_path(swarm, "nodes", change->listed), spec));
    }
    int32_t code = batch_send(&batch);
    for (size_t i = 0; !code && i < count; i++)
        if (!swarm_accepted(batch.responses[i]))
            swarm_wait(swarm, "changing %s: %s", listed_hostname(changes[i].listed),
                       http_problem(swarm->call, batch.responses[i]));
    return code;
}

/* All nodes are in the network "ingress". */
int32_t swarm_ask_gossip(struct swarm *swarm, const struct swarm_node *node, bool *is_alone)
{
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, node, "GET", "/networks/ingress", NULL), &response);
    AUTO_JSON json_object *network = code ? NULL : swarm_document(response);
    *is_alone = network && json_count(json_get_array(network, "Peers")) < 2;
    return code;
}
