/* cluster.c - asks the nodes' Patronis, and finds out who is the primary and who follows it */
#include <memories/kit/base64.h>
#include <stdlib.h>
#include <string.h>

#include "postgres.h"

#define POLL_MS 300
#define STALLED_MS 8000
#define POLL_SLOWLY_MS 1500
#define ANSWER_BYTES_MAX (1 << 20)

int32_t postgres_read(struct postgres *cluster, struct memories_call *call, const char *request)
{
    *cluster = (struct postgres){ .call = call, .request = plugin_parse(call, request, "request") };
    if (!cluster->request)
        return MEMORIES_INTERNAL;
    json_object *spec = json_get_object(cluster->request, "spec");
    json_object *nodes = json_get_array(cluster->request, "nodes");
    cluster->settings = json_get_object(spec, "postgres");
    json_object *uses = json_get(spec, "memories_uses");
    cluster->has_accounts = json_get_bool(spec, "accounts", false);
    cluster->accounts = json_get_object(uses, "accounts");
    cluster->serials = json_get_object(uses, "serials");
    cluster->generation = json_get_int(json_get(uses, "passwords"), "generation", 0);
    cluster->stand_ins = json_get_int(json_get(uses, "passwords"), "stand_ins", 0);
    cluster->deployment = json_get_string(cluster->request, "deployment");
    if (!cluster->deployment || !nodes)
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                           "the request to the topology plugin lacks the field `deployment` or `nodes`");
    if (json_count(nodes) > NODES_MAX)
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                           "the request to the topology plugin has more than %d nodes", NODES_MAX);
    if (!(cluster->nodes = plugin_allocate(call, (json_count(nodes) + 1) * sizeof *cluster->nodes)))
        return plugin_no_memory(call);
    for (size_t i = 0; i < json_count(nodes); i++) {
        json_object *entry = json_at(nodes, i);
        struct node *node = &cluster->nodes[cluster->count++];
        node->name = json_get_string(entry, "name");
        node->state = json_get_string(entry, "state");
        node->address = json_get_string(json_get_object(entry, "outputs"), "address");
        node->is_wanted = json_find(json_get_array(spec, "nodes"), "name", node->name);
        node->is_unannounced = json_get_bool(entry, "unannounced", false);
        if (!node->name || !node->state)
            return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                               "a node of the request to the topology plugin lacks its name or its state");
    }
    return MEMORIES_OK;
}

void postgres_close(struct postgres *cluster)
{
    plugin_etcd_close(&cluster->etcd);
    for (size_t i = 0; i < cluster->count; i++)
        json_object_put(cluster->nodes[i].patroni);
    json_object_put(cluster->request);
}

bool postgres_has_rule(json_object *document, const char *rule)
{
    return json_get_bool(json_get(document, "memories_rules"), rule, true);
}

bool postgres_is_rolling(const struct postgres *cluster)
{
    json_object *unchanged = json_get_object(cluster->request, "unchanged");
    return unchanged && json_object_object_length(unchanged);
}

bool postgres_is_stalled(const struct postgres *cluster)
{
    return json_get_int(cluster->request, "elapsed_ms", 0) >= STALLED_MS && !cluster->upgrade &&
           !json_get_bool(cluster->request, "never_worked", false) &&
           !json_get_bool(cluster->request, "restored", false);
}

/* The core finds out whether a firewall is in the way. Patroni starts only beside an etcd that works. */
static int add_awaited(const struct postgres *cluster, json_object *answer)
{
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        bool lacks_etcd = (node->is_mute || node->patroni) && plugin_etcd_problem(cluster->etcd, node->name);
        if (!lacks_etcd && !node->is_mute)
            continue;
        json_object *awaited = json_set_new_object(answer, "awaited");
        int port = postgres_port(cluster->settings, lacks_etcd ? PORT_ETCD_CLIENT : PORT_PATRONI);
        return json_set_string(awaited, "node", node->name) ||
               json_add(json_set_new_array(awaited, "ports"), json_object_new_int(port));
    }
    return 0;
}

/* And whether one keeps the nodes from each other. */
static int add_peers(const struct postgres *cluster, json_object *answer)
{
    json_object *peers = json_set_new_object(answer, "peers"), *ports = json_set_new_array(peers, "ports");
    int failed = json_add(json_set_new_array(peers, "signs_of_life"),
                          json_object_new_int(postgres_port(cluster->settings, PORT_ETCD_CLIENT)));
    for (enum port port = 0; port < PORT_COUNT; port++)
        if (port != PORT_ETCD_CLIENT)
            failed |= json_add(ports, json_object_new_int(postgres_port(cluster->settings, port)));
    return failed;
}

void postgres_wait_on(const struct postgres *cluster, const struct node *node)
{
    cluster->nodes[node - cluster->nodes].is_awaited = true;
}

static int add_waiting_on(const struct postgres *cluster, json_object *answer)
{
    json_object *request = cluster->request;
    if (!json_get(request, "leaving") && !json_get(request, "action") && !json_says(request, "reason", "accounts"))
        return 0; /* in an ordinary `converge` the core watches all nodes */

    json_object *names = json_set_new_array(answer, "waiting_on");
    int failed = !names;
    for (size_t i = 0; !failed && i < cluster->count; i++)
        if (cluster->nodes[i].is_awaited)
            failed = json_add_string(names, cluster->nodes[i].name);
    return failed;
}

int32_t postgres_answer(const struct postgres *cluster, const char *waiting, json_object *result)
{
    AUTO_JSON json_object *answer = json_object_new_object();
    bool logs_in = cluster->primary && postgres_is_stalled(cluster) && postgres_first_problem(cluster);
    int failed = json_set_bool(answer, "done", !waiting);
    if (waiting)
        failed |= json_set_string(answer, "message", waiting) | add_peers(cluster, answer) |
                  add_waiting_on(cluster, answer) |
                  json_set_int(answer, "poll_after_ms", logs_in ? POLL_SLOWLY_MS : POLL_MS);
    else if (result)
        failed |= json_set(answer, "result", json_ref(result));
    if (waiting && json_get(cluster->request, "progress"))
        failed |= json_set(answer, "progress", json_ref(json_get(cluster->request, "progress")));
    if (waiting && cluster->etcd && postgres_is_stalled(cluster))
        failed |= add_awaited(cluster, answer);
    return plugin_result(cluster->call, failed ? NULL : json_ref(answer));
}

/* ---- Requests ---- */

static struct memories_http_request make_request(const struct postgres *cluster, const struct node *node,
                                                 const char *path, const char *body)
{
    int port = postgres_port(cluster->settings, PORT_PATRONI);
    const char *url = plugin_format(cluster->call, "https://%s:%d%s", node->name, port, path);
    struct memories_http_request request =
        http_node_request(url, http_authority(cluster->call, node->address, port), body);
    request.max_response_bytes = ANSWER_BYTES_MAX;
    return request;
}

int32_t postgres_send(const struct postgres *cluster, const struct node *node, const char *method, const char *path,
                      const char *body, const struct memories_http_response **response)
{
    struct memories_http_request request = make_request(cluster, node, path, body);
    request.method = method;
    return http_send_all(cluster->call, &request, 1, response);
}

/* After a failed allocation nothing is sent any more. */
const char *postgres_encode(struct memories_call *call, const char *text)
{
    const char *encoded = text ? plugin_base64(call, text, strlen(text), 0) : NULL;
    return encoded ? encoded : "";
}

static int32_t ask_etcd(const struct postgres *cluster, const char *path, const char *body,
                        const struct memories_http_response **response)
{
    int32_t code = plugin_etcd_post(cluster->etcd, path, body, response);
    if (code || (*response)->status == 200)
        return code;
    return plugin_fail(cluster->call, MEMORIES_TRANSIENT, NULL, NULL, "etcd: %s",
                       http_problem(cluster->call, *response));
}

int32_t postgres_get(const struct postgres *cluster, const char *key, struct entry *entry)
{
    struct memories_call *call = cluster->call;
    const struct memories_http_response *response;
    const char *body = plugin_format(call, "{\"key\":\"%s\"}", postgres_encode(call, key));
    int32_t code = ask_etcd(cluster, "/v3/kv/range", body, &response);
    if (code)
        return code;
    AUTO_JSON json_object *answer = json_tokener_parse(response->body);
    json_object *found = json_at(json_get_array(answer, "kvs"), 0);
    const char *value = json_get_string(found, "value"), *revision = json_get_string(found, "mod_revision");
    size_t length;
    entry->value = value ? (const char *)plugin_base64_decode(call, value, strlen(value), 0, &length) : NULL;
    entry->revision = revision ? strtoll(revision, NULL, 10) : 0;
    return MEMORIES_OK;
}

int32_t postgres_put(const struct postgres *cluster, const char *key, const char *value)
{
    struct memories_call *call = cluster->call;
    const struct memories_http_response *response;
    const char *body = plugin_format(call, "{\"key\":\"%s\",\"value\":\"%s\"}", postgres_encode(call, key),
                                     postgres_encode(call, value));
    return ask_etcd(cluster, "/v3/kv/put", body, &response);
}

static bool can_ask(const struct node *node)
{
    return node->address && text_equals(node->state, "ready");
}

/* Patroni calls a primary "master" before version 4. */
static bool runs_as_primary(const struct node *node)
{
    return json_says(node->patroni, "role", "primary") || json_says(node->patroni, "role", "master");
}

/* GET /primary has the body of GET /patroni, and the status 200 only with the leader's lock. A primary that is cut off
 * believes in its lock for some seconds, but its successor has a later timeline. */
static void read_answer(struct postgres *cluster, struct node *node, const struct memories_http_response *response)
{
    AUTO_JSON json_object *body =
        response->status == 200 || response->status == 503 ? json_tokener_parse(response->body) : NULL;
    const char *state = json_get_string(body, "state");
    if (!state) {
        node->is_mute = !response->status && !response->sent;
        node->problem = plugin_format(cluster->call, "Patroni: %s", http_problem(cluster->call, response));
        return;
    }
    node->patroni = json_ref(body);
    if (!text_equals(state, "running"))
        node->problem = plugin_format(cluster->call, "PostgreSQL: %.40s", state);
    else if (response->status == 200 && runs_as_primary(node) &&
             (!cluster->primary || postgres_timeline(node) > postgres_timeline(cluster->primary)))
        cluster->primary = node;
}

static int32_t ask_patronis(struct postgres *cluster)
{
    struct memories_call *call = cluster->call;
    struct memories_http_request *requests = plugin_allocate(call, (cluster->count + 1) * sizeof *requests);
    const struct memories_http_response **responses = plugin_allocate(call, (cluster->count + 1) * sizeof *responses);
    if (!requests || !responses)
        return plugin_no_memory(call);
    size_t asked = 0;
    for (size_t i = 0; i < cluster->count; i++)
        if (can_ask(&cluster->nodes[i]))
            requests[asked++] = make_request(cluster, &cluster->nodes[i], "/primary", NULL);
    int32_t code = asked ? http_send_all(call, requests, asked, responses) : MEMORIES_OK;
    for (size_t i = 0; !code && i < cluster->count; i++) {
        struct node *node = &cluster->nodes[i];
        if (can_ask(node))
            read_answer(cluster, node, *responses++);
        else if (text_equals(node->state, "ready"))
            node->problem = "the node has no address";
        else
            node->problem = plugin_format(call, "the node is %s", node->state);
    }
    return code;
}

/* A standby runs also without any connection, so the primary's pg_stat_replication decides. */
static void judge_standby(const struct postgres *cluster, struct node *node)
{
    json_object *senders = cluster->primary ? json_get_array(cluster->primary->patroni, "replication") : NULL;
    json_object *sender = json_find(senders, "application_name", node->name);
    if (runs_as_primary(node))
        node->problem = "the node has lost the leader lock, and is not a standby yet";
    else if (!cluster->primary)
        node->problem = "the standby's primary is missing or does not respond";
    else if (json_says(sender, "state", "catchup"))
        node->problem = "the standby is catching up with the primary";
    else if (!json_says(sender, "state", "streaming"))
        node->problem = "the standby is not streaming from the primary";
    else if (postgres_lacks_slots(cluster, node))
        node->problem = "the standby has not copied the primary's logical replication slots yet";
    else
        node->is_synchronous =
            json_says(sender, "sync_state", "sync") && json_get_bool(node->patroni, "sync_standby", false);
}

int32_t postgres_probe(struct postgres *cluster)
{
    int32_t code = plugin_etcd_probe(&cluster->etcd, cluster->call, cluster->request,
                                     postgres_port(cluster->settings, PORT_ETCD_CLIENT),
                                     postgres_port(cluster->settings, PORT_ETCD_PEER));
    if (code || (code = ask_patronis(cluster)))
        return code;
    for (size_t i = 0; i < cluster->count; i++)
        if (!cluster->nodes[i].problem && &cluster->nodes[i] != cluster->primary)
            judge_standby(cluster, &cluster->nodes[i]);
    return MEMORIES_OK;
}

/* ---- What the answers mean ---- */

const struct node *postgres_find(const struct postgres *cluster, const char *name)
{
    for (size_t i = 0; i < cluster->count; i++)
        if (text_equals(cluster->nodes[i].name, name))
            return &cluster->nodes[i];
    return NULL;
}

/* Patroni depends on the etcd of its node, which therefore is the likelier cause. */
const char *postgres_problem(const struct postgres *cluster, const struct node *node)
{
    const char *of_etcd = can_ask(node) ? plugin_etcd_problem(cluster->etcd, node->name) : NULL;
    return of_etcd ? plugin_format(cluster->call, "etcd: %s", of_etcd) : node->problem;
}

const char *postgres_first_problem(const struct postgres *cluster)
{
    for (size_t i = 0; i < cluster->count; i++) {
        const char *problem = postgres_problem(cluster, &cluster->nodes[i]);
        if (problem)
            return plugin_format(cluster->call, "%s: %s", cluster->nodes[i].name, problem);
    }
    return NULL;
}

const char *postgres_explain_missing_primary(const struct postgres *cluster)
{
    const char *text = NULL;
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++)
        if (can_ask(node) && !node->patroni)
            text = plugin_format(cluster->call, "%s, and %s does not respond (%s)",
                                 text ? text : "no primary was found", node->name, node->problem);
    return text ? text : "there is no primary";
}

size_t postgres_count_synchronous(const struct postgres *cluster)
{
    size_t count = 0;
    for (size_t i = 0; i < cluster->count; i++)
        count += cluster->nodes[i].is_synchronous;
    return count;
}

const char *postgres_name(const struct node *node)
{
    return node ? node->name : NULL;
}

json_object *postgres_tag(const struct node *node, const char *name)
{
    return node ? json_get(json_get(node->patroni, "tags"), name) : NULL;
}

int64_t postgres_timeline(const struct node *node)
{
    return json_get_int(node->patroni, "timeline", 0);
}

int64_t postgres_position(const struct node *node)
{
    json_object *log = json_get_object(node->patroni, "xlog");
    return json_get_int(log, "location", json_get_int(log, "replayed_location", -1));
}

int postgres_major_version(const struct node *node)
{
    return (int)(json_get_int(node->patroni, "server_version", 0) / 10000);
}

const char *postgres_endpoint(const struct postgres *cluster, const struct node *node)
{
    return http_authority(cluster->call, node->address, postgres_port(cluster->settings, PORT_POSTGRES));
}

int32_t postgres_refuse(const struct postgres *cluster, const char *what, const char *why)
{
    const char *hint = plugin_format(cluster->call, "check the nodes with: memories status %s", cluster->deployment);
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL, hint, "%s %s", what, why);
}

int32_t postgres_refuse_without_primary(const struct postgres *cluster)
{
    const char *subject = plugin_format(cluster->call, "%s:", cluster->deployment);
    return postgres_refuse(cluster, subject, postgres_explain_missing_primary(cluster));
}
