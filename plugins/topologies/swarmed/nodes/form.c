/* form.c - the steps of `converge` by which engines that run become the nodes of one swarm, see nodes.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/nodes/nodes.h"
#include "sdk/kit/http.h"

/* How many tasks of a replica Docker remembers: the present one, and the one before, which tells why it failed. */
#define TASK_HISTORY 2
/* An engine that runs finds its managers again within seconds. A worker that has not done so by then leaves the swarm
 * and joins again: if it came back in the moment in which the managers gave it up, SwarmKit accepts its heartbeats but
 * never calls it ready. */
#define REJOIN_MS 60000
/* After so long a manager hangs, or an engine does not answer although its supervisor has restarted it several times.
 */
#define LOST_MS 120000
/* The same, if its provider does not reach the machine either. */
#define UNSEEN_MS 15000
/* Docker tries to join for 20 s at a time. */
#define JOIN_MS 180000
/* A node that joins gets its entry first, and tells its name within seconds. */
#define NAMELESS_MS 10000

/* Nodes that leave are the task of `release`, which may be at work between two calls of `converge`. */
static bool stays(const struct swarm_node *node)
{
    return node->role;
}

static bool is_state(const struct swarm_node *node, const char *state)
{
    return text_equals(node->swarm_state, state);
}

/* ---- every engine answers ---- */

static int32_t check_engine(struct swarm *swarm, const struct swarm_node *node)
{
    if (node->is_too_old)
        return plugin_fail(swarm->call, MEMORIES_UNSUPPORTED, node->name,
                           "install docker.io 20.10 or newer on that node", "%s: %s", node->name, node->problem);
    if (is_state(node, "locked"))
        return plugin_fail(swarm->call, MEMORIES_CONFLICT, node->name,
                           "unlock the swarm with `docker swarm unlock` on that node",
                           "the swarm of %s is locked with a key that memories does not have", node->name);
    return MEMORIES_OK;
}

static bool is_in_swarm(const struct swarm *swarm)
{
    array_each(swarm->nodes, swarm->count, node)
        if (is_state(node, "active"))
            return true;
    return false;
}

/* Fails for an engine that has been in the swarm and does not answer, although its machine runs. A new engine may take
 * its time, as all may after a start. */
static int32_t give_up(struct swarm *swarm, const struct swarm_node *silent)
{
    bool is_starting = strcmp(silent->state, "ready") != 0 || swarm_comes_back(swarm);
    if (swarm_waits_for_ms(swarm) < LOST_MS || is_starting || !is_in_swarm(swarm))
        return MEMORIES_OK;
    int32_t code = swarm->manager ? swarm_read(swarm) : MEMORIES_OK;
    bool is_led = swarm->manager && !swarm->problem;
    if (code || (is_led ? !silent->listed : !swarm_wants_manager(silent)))
        return code;
    const char *id = swarm->deployment;
    const char *hint =
        is_led ? plugin_format(swarm->call,
                               "replace the node with: memories heal %s --node %s; see its last log lines with: "
                               "memories logs %s",
                               id, silent->name, id)
               : plugin_format(swarm->call,
                               "restart the deployment: memories stop %s, then memories start %s; see the last log "
                               "lines with: memories logs %s",
                               id, id, id);
    return plugin_fail(swarm->call, MEMORIES_FAILED, silent->name, hint,
                       "the Docker engine on %s does not respond, although the node is running: %s", silent->name,
                       silent->problem);
}

/* Fails for a node that neither this machine, nor its provider, nor the managers reach. */
static int32_t give_up_unseen(struct swarm *swarm, const struct swarm_node *silent)
{
    if (swarm_waits_for_ms(swarm) < UNSEEN_MS || swarm_comes_back(swarm) || !swarm->manager)
        return MEMORIES_OK;
    int32_t code = swarm_read(swarm);
    if (code || !silent->listed || !swarm_node_is_gone(silent))
        return code;
    const char *hint = plugin_format(
        swarm->call,
        "when the node is back, run: memories resume %s; if the node is permanently lost: memories heal %s --node %s "
        "--forget",
        swarm->deployment, swarm->deployment, silent->name);
    return plugin_fail(swarm->call, MEMORIES_FAILED, silent->name, hint,
                       "neither the machine of %s nor its Docker engine responds, and the managers report the node "
                       "as down: %s",
                       silent->name, silent->problem);
}

int32_t form_await_engines(struct swarm *swarm)
{
    size_t wanted = 0, answering = 0;
    const struct swarm_node *silent = NULL;
    array_each(swarm->nodes, swarm->count, node) {
        if (!stays(node))
            continue;
        int32_t code = check_engine(swarm, node);
        if (code)
            return code;
        wanted++;
        answering += node->swarm_state != NULL;
        if (!node->swarm_state && (!silent || (node->is_unseen && !silent->is_unseen)))
            silent = node;
    }
    if (!silent)
        return MEMORIES_OK;
    swarm_wait_steadily(
        swarm,
        swarm_format(swarm, "%zu of %zu Docker engines respond; waiting for %s", answering, wanted, silent->name),
        silent->problem);
    int32_t code = silent->is_unseen ? give_up_unseen(swarm, silent) : MEMORIES_OK;
    return code ? code : give_up(swarm, silent);
}

/* ---- a swarm ---- */

/* Only when every engine says that it is in no swarm: one that does not answer could hold the swarm's state. */
static const struct swarm_node *first_manager(const struct swarm *swarm)
{
    array_each(swarm->nodes, swarm->count, node)
        if (stays(node) && !is_state(node, "inactive"))
            return NULL;
    array_each(swarm->nodes, swarm->count, node)
        if (swarm_wants_manager(node))
            return node;
    return NULL;
}

static int64_t heartbeat_period_ns(const struct swarm *swarm)
{
    return json_get_int(json_get_object(swarm->spec, "swarm"), "heartbeat_period_s", 5) * 1000000000;
}

int form_set_addresses(struct swarm *swarm, const struct swarm_node *node, json_object *body)
{
    const char *listen = swarm_format(swarm, "%s:%d", node->private_address, SWARM_PORT);
    return json_set_string(body, "ListenAddr", listen) || json_set_string(body, "AdvertiseAddr", listen) ||
           json_set_string(body, "DataPathAddr", node->private_address);
}

static json_object *init_request(struct swarm *swarm, const struct swarm_node *node)
{
    json_object *wanted = json_get_object(swarm->spec, "swarm");
    AUTO_JSON json_object *body = json_object_new_object();
    int failed = form_set_addresses(swarm, node, body);
    failed |= json_add_string(json_set_new_array(body, "DefaultAddrPool"), json_get_string(wanted, "address_pool"));
    failed |= json_fill(body, JSON_INT("SubnetSize", json_get_int(wanted, "subnet_prefix", 24)),
                        JSON_OBJECT("Spec", JSON_OBJECT("Labels", JSON_TEXT(LABEL_DEPLOYMENT, swarm->deployment)),
                                    JSON_OBJECT("Dispatcher", JSON_INT("HeartbeatPeriod", heartbeat_period_ns(swarm))),
                                    JSON_OBJECT("Orchestration", JSON_INT("TaskHistoryRetentionLimit", TASK_HISTORY))));
    return failed ? NULL : STEAL(body);
}

int32_t form_swarm(struct swarm *swarm)
{
    if (swarm->manager)
        return MEMORIES_OK;
    const struct swarm_node *node = first_manager(swarm);
    if (!node) {
        swarm_wait(swarm, "waiting for a manager of the swarm");
        return MEMORIES_OK;
    }
    AUTO_JSON json_object *body = init_request(swarm, node);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_post(swarm, node, "/swarm/init", body), &response);
    if (code)
        return code;
    if (response->status >= 400 && response->status < 500)
        return plugin_fail(swarm->call, MEMORIES_FAILED, node->name, NULL, "%s can't initialize the swarm: %s",
                           node->name, http_problem(swarm->call, response));
    if (swarm_accepted(response))
        swarm_wait(swarm, "initializing the swarm on %s", node->name);
    else
        swarm_wait(swarm, "initializing the swarm on %s: %s", node->name, http_problem(swarm->call, response));
    return MEMORIES_OK;
}

int32_t form_set_heartbeat(struct swarm *swarm)
{
    json_object *cluster = swarm_find_cluster(swarm);
    json_object *dispatcher = json_get_object(json_get_object(cluster, "Spec"), "Dispatcher");
    if (!dispatcher || json_get_int(dispatcher, "HeartbeatPeriod", 0) == heartbeat_period_ns(swarm))
        return MEMORIES_OK;
    if (json_set_int(dispatcher, "HeartbeatPeriod", heartbeat_period_ns(swarm)))
        return plugin_no_memory(swarm->call);
    const char *problem = NULL;
    int32_t code = swarm_update_cluster(swarm, cluster, "", &problem);
    swarm_wait(swarm, "changing the heartbeat period%s%s", problem ? ": " : "", problem ? problem : "");
    return code;
}

/* ---- joining ---- */

/* *tokens: {"Manager", "Worker"}, to be put; they are kept nowhere. Without them the slot waits. */
static int32_t read_tokens(struct swarm *swarm, json_object **tokens)
{
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "GET", "/swarm", NULL), &response);
    if (code)
        return code;
    AUTO_JSON json_object *answer = swarm_document(response);
    *tokens = json_ref(json_get_object(answer, "JoinTokens"));
    if (!json_get_string(*tokens, "Manager") || !json_get_string(*tokens, "Worker"))
        swarm_wait(swarm, "requesting the swarm's join tokens from %s: %s", swarm->manager->name,
                   http_problem(swarm->call, response));
    return MEMORIES_OK;
}

static json_object *join_request(struct swarm *swarm, const struct swarm_node *node, json_object *tokens)
{
    AUTO_JSON json_object *body = json_object_new_object();
    int failed = form_set_addresses(swarm, node, body);
    failed |=
        json_set_string(body, "JoinToken", json_get_string(tokens, swarm_wants_manager(node) ? "Manager" : "Worker"));
    json_object *remotes = json_set_new_array(body, "RemoteAddrs");
    array_each(swarm->nodes, swarm->count, other)
        if (other->is_manager && !other->problem)
            failed |= json_add_string(remotes, swarm_format(swarm, "%s:%d", other->private_address, SWARM_PORT));
    return failed ? NULL : STEAL(body);
}

/* Chooses the nodes that join now: all workers that are in no swarm, and one manager unless another one is joining.
 * Each new manager changes the size of the majority. */
static size_t choose_joiners(struct swarm *swarm, const struct swarm_node **joiners)
{
    size_t count = 0;
    bool manager_under_way = false;
    for (size_t i = 0; i < swarm->count; i++)
        manager_under_way |= swarm_wants_manager(&swarm->nodes[i]) && is_state(&swarm->nodes[i], "pending");
    array_each(swarm->nodes, swarm->count, node) {
        if (!stays(node) || (!is_state(node, "inactive") && !is_state(node, "error")))
            continue;
        if (swarm_wants_manager(node) && manager_under_way)
            continue;
        manager_under_way |= swarm_wants_manager(node);
        joiners[count++] = node;
    }
    return count;
}

/* *refused: the first node whose request was refused, and *problem why; NULL: all were accepted. */
static int32_t send_joins(struct swarm *swarm, const struct swarm_node *const *joiners, size_t count,
                          json_object *tokens, const struct swarm_node **refused, const char **problem)
{
    struct batch batch = { .swarm = swarm };
    for (size_t i = 0; i < count; i++) {
        /* After a failed join the engine is half in the swarm: it leaves, and joins in the next step. */
        bool leaves = is_state(joiners[i], "error");
        AUTO_JSON json_object *body = leaves ? NULL : join_request(swarm, joiners[i], tokens);
        batch_add(&batch, joiners[i],
                  leaves ? swarm_leave(swarm, joiners[i]) : swarm_post(swarm, joiners[i], "/swarm/join", body));
    }
    int32_t code = batch_send(&batch);
    for (size_t i = 0; !code && i < count && !*refused; i++)
        if (!swarm_accepted(batch.responses[i])) {
            *refused = joiners[i];
            *problem = http_problem(swarm->call, batch.responses[i]);
        }
    return code;
}

/* The message keeps the reason of the last refusal between two tries of the same node, and while it joins. */
static int32_t await_joins(struct swarm *swarm, size_t in_swarm, size_t wanted, const struct swarm_node *missing,
                           const char *problem)
{
    const char *what =
        swarm_format(swarm, "%zu of %zu nodes are in the swarm; waiting for %s", in_swarm, wanted, missing->name);
    swarm_wait_steadily(swarm, what, problem ? problem : missing->problem);
    bool has_failed = strlen(swarm->waiting) > strlen(what);
    if (!has_failed || swarm_comes_back(swarm) || swarm_waits_for_ms(swarm) < JOIN_MS)
        return MEMORIES_OK;
    return plugin_fail(
        swarm->call, MEMORIES_FAILED, missing->name,
        plugin_format(swarm->call,
                      "allow the nodes to reach each other at 2377/tcp and at 7946/tcp and udp, then run: memories "
                      "resume %s",
                      swarm->deployment),
        "%s can't join the swarm%s", missing->name, swarm->waiting + strlen(what));
}

int32_t form_join(struct swarm *swarm)
{
    const struct swarm_node **joiners = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *joiners);
    if (!joiners)
        return plugin_no_memory(swarm->call);
    size_t count = choose_joiners(swarm, joiners), wanted = 0, in_swarm = 0;
    const struct swarm_node *missing = NULL;
    array_each(swarm->nodes, swarm->count, node) {
        bool is_in = is_state(node, "active");
        if (!stays(node))
            continue;
        wanted++;
        in_swarm += is_in;
        missing = missing || is_in ? missing : node;
    }
    if (!missing)
        return MEMORIES_OK;
    /* The nodes get their images before the swarm gives them tasks. */
    int32_t code = images_load(swarm, joiners, count);
    AUTO_JSON json_object *tokens = NULL;
    const struct swarm_node *refused = NULL;
    const char *problem = NULL;
    if (!code && count)
        code = read_tokens(swarm, &tokens);
    if (!code && json_get_string(tokens, "Worker"))
        code = send_joins(swarm, joiners, count, tokens, &refused, &problem);
    if (code || swarm->waiting)
        return code;
    return await_joins(swarm, in_swarm, wanted, refused ? refused : missing, problem);
}

/* ---- the swarm's list of nodes ---- */

int32_t form_read_lists(struct swarm *swarm)
{
    int32_t code = swarm_read(swarm);
    if (!code && swarm->problem)
        swarm_wait(swarm, "waiting for the managers: %s", swarm->problem);
    return code;
}

/* Removes an entry from the managers' list: of a node that came back under another id, that was deleted, or whose join
 * failed. A manager that votes is demoted first and removed in the next step; another one can't be demoted. */
static int32_t forget(struct swarm *swarm, json_object *listed)
{
    if (!strcmp(listed_role(listed), "manager") && listed_is_member(listed)) {
        const struct node_change change = { .listed = listed, .role = "worker", .leaving = true };
        swarm_wait(swarm, "removing the lost manager %s from the swarm's node list", listed_hostname(listed));
        return swarm_update_nodes(swarm, &change, 1);
    }
    const char *path = swarm_format(swarm, "/nodes/%s?force=true", json_get_string(listed, "ID"));
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "DELETE", path, NULL), &response);
    if (!code && !swarm_removed(response))
        swarm_wait(swarm, "removing the lost node %s: %s", listed_hostname(listed),
                   http_problem(swarm->call, response));
    return code;
}

/* Whether an entry that no node of the deployment has is to be removed from the managers' list; namesake: the node with
 * the entry's name, or NULL. An entry that is up may belong to somebody else's node. A swarm that was formed again
 * takes all nodes for alive for a while; and a join that broke off left an entry without a name, which never changes
 * its state. */
static bool is_lost(struct swarm *swarm, json_object *listed, const struct swarm_node *namesake)
{
    if (!strcmp(listed_state(listed), "down"))
        return true;
    if (namesake && namesake->listed)
        swarm_wait(swarm, "waiting for the managers to notice that the previous %s is gone", namesake->name);
    if (*listed_hostname(listed) || strcmp(listed_state(listed), "unknown"))
        return false;
    swarm_wait(swarm, "waiting for the swarm to report the host name of node %s", json_get_string(listed, "ID"));
    return swarm_waits_for_ms(swarm) >= NAMELESS_MS;
}

static int32_t forget_lost(struct swarm *swarm)
{
    for (size_t i = 0; i < json_count(swarm->nodes_listed); i++) {
        json_object *listed = json_at(swarm->nodes_listed, i);
        const struct swarm_node *namesake = swarm->namesakes[i];
        if ((namesake && namesake->listed == listed) || !is_lost(swarm, listed, namesake))
            continue;
        int32_t code = forget(swarm, listed);
        if (code)
            return code;
    }
    return MEMORIES_OK;
}

/* Roles change one at a time, as managers join; a node that has rested, or whose removal was called off, works again;
 * and the balancer's members get their label. */
static int32_t correct(struct swarm *swarm)
{
    array_each(swarm->nodes, swarm->count, node) {
        if (!node->listed || !stays(node))
            continue;
        bool other_role = strcmp(listed_role(node->listed), node->role);
        bool was_leaving = listed_is_leaving(node->listed);
        bool has_gateway = gateways_need_label(swarm, node);
        if (!other_role && !was_leaving && has_gateway == listed_has_gateway(node->listed))
            continue;
        if (!swarm->waiting && (other_role || was_leaving))
            swarm_wait(swarm, other_role ? "%s becomes a %s" : "%s is active again", node->name, node->role);
        else if (!swarm->waiting)
            swarm_wait(swarm, "setting the node labels that determine where the gateways run");
        const struct node_change change = { .listed = node->listed,
                                            .role = other_role ? node->role : NULL,
                                            .availability = was_leaving ? "active" : NULL,
                                            .has_gateway = has_gateway };
        int32_t code = swarm_update_nodes(swarm, &change, 1);
        if (code || other_role)
            return code;
    }
    return MEMORIES_OK;
}

static int32_t rejoin(struct swarm *swarm, const struct swarm_node *node)
{
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_leave(swarm, node), &response);
    if (code)
        return code;
    if (swarm_accepted(response))
        swarm_wait(swarm,
                   "%s is rejoining the swarm: its Docker engine is running, but the managers still report "
                   "the node as down",
                   node->name);
    else
        swarm_wait(swarm, "%s is leaving the swarm in order to rejoin: %s", node->name,
                   http_problem(swarm->call, response));
    return MEMORIES_OK;
}

static int32_t await_nodes(struct swarm *swarm)
{
    size_t wanted = 0, ready = 0;
    const struct swarm_node *missing = NULL;
    array_each(swarm->nodes, swarm->count, node) {
        if (!stays(node))
            continue;
        wanted++;
        bool is_well = node->listed && !strcmp(listed_state(node->listed), "ready") &&
                       (!swarm_wants_manager(node) ||
                        json_says(json_get(node->listed, "ManagerStatus"), "Reachability", "reachable"));
        ready += is_well;
        missing = is_well || missing ? missing : node;
    }
    if (!missing)
        return MEMORIES_OK;
    swarm_wait(swarm, "%zu of %zu nodes are ready; waiting for %s", ready, wanted, missing->name);
    if (!missing->listed || strcmp(listed_state(missing->listed), "down"))
        return MEMORIES_OK;
    if (!swarm_wants_manager(missing) && swarm_waits_for_ms(swarm) >= REJOIN_MS)
        return rejoin(swarm, missing);
    if (swarm_waits_for_ms(swarm) < LOST_MS)
        return MEMORIES_OK;
    return plugin_fail(
        swarm->call, MEMORIES_FAILED, missing->name,
        plugin_format(swarm->call, "replace the node with: memories heal %s --node %s", swarm->deployment,
                      missing->name),
        "%s can't rejoin the swarm: its Docker engine is running, but the managers report the node as down",
        missing->name);
}

/* Services are bound to a node by its host name, which outlasts the node's id. */
static void await_names(struct swarm *swarm)
{
    json_each_while(json_get_array(swarm->spec, "services"), service, !swarm->waiting) {
        json_object *placement = json_get_object(service, "placement");
        const struct swarm_node *node = swarm_find(swarm, json_get_string(placement, "node"));
        const char *problem = node ? swarm_name_problem(swarm, node) : NULL;
        if (problem)
            swarm_wait(swarm, "%s waits: %s", json_get_string(service, "name"), problem);
    }
}

int32_t form_tidy(struct swarm *swarm)
{
    int32_t code = FIRST_FAILURE(forget_lost(swarm), correct(swarm));
    if (!code)
        await_names(swarm);
    return code ? code : (swarm->waiting ? MEMORIES_OK : await_nodes(swarm));
}
