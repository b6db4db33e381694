/*
 * network.c - the resource local.network: a deployment's claims on addresses and, with namespaces, its network
 *
 * This resource is created first and deleted last, so it also owns the deployment's directory: everything that is
 * still in the directory is deleted with it.
 */
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/joins.h"
#include "plugins/providers/local/local.h"
#include "sdk/kit/plugin.h"

static char *record_path(const struct local *local, const char *deployment)
{
    return text_format("%s/%s/network.json", local->state, deployment);
}

json_object *network_record(const struct local *local, const char *deployment, struct problem *problem)
{
    AUTO_FREE char *path = record_path(local, deployment);
    return local_json_read(path, problem);
}

static bool has_namespaces(json_object *network)
{
    return local_has_namespaces(json_get_string(network, "isolation"));
}

/* The deployment is stopped, and another one has its addresses. */
static bool has_yielded(json_object *network)
{
    return json_get_bool(network, "yielded", false);
}

static bool is_whole(const struct local *local, json_object *network)
{
    return json_get_bool(network, "ready", false) &&
           (!has_namespaces(network) || has_yielded(network) || fabric_exists(local));
}

/* Whether there are nodes, or a balancer. */
static bool is_needed(const struct local *local)
{
    AUTO_LOCAL_NAMES struct local_names nodes = { 0 };
    struct problem ignored;
    return balancer_exists(local) || (!local_nodes_list(local, &nodes, &ignored) && nodes.count);
}

/* Namespaces disappear when the machine restarts. Then the network is absent: it is created again, and the nodes keep
 * their data. If nothing needs it, the state is broken, because the rest can be deleted without a loss. */
uint32_t network_state(const struct local *local, json_object **network)
{
    AUTO_FREE char *directory = local_deployment_directory(local);
    struct problem ignored;
    *network = network_record(local, local->deployment, &ignored);
    if (*network && is_whole(local, *network))
        return MEMORIES_STATE_READY;
    if (!directory || !local_exists(directory))
        return MEMORIES_STATE_ABSENT;
    return is_needed(local) ? MEMORIES_STATE_ABSENT : MEMORIES_STATE_BROKEN;
}

json_object *network_outputs(json_object *network)
{
    AUTO_JSON json_object *outputs = json_object_new_object();
    int failed = json_set_string(outputs, "id", json_get_string(network, "id"));
    failed |= json_set_string(outputs, "name", json_get_string(network, "name"));
    failed |= json_set_string(outputs, "isolation", json_get_string(network, "isolation"));
    failed |= json_set_string(outputs, "cidr", json_get_string(network, "cidr"));
    failed |= json_set(outputs, "addresses", json_ref(json_get_array(network, "blocks")));
    return failed ? NULL : STEAL(outputs);
}

/* Releases all claims of the deployment except those on `blocks` (NULL: all of them). */
static int32_t release_other_claims(const struct local *local, json_object *blocks, struct problem *problem)
{
    AUTO_FREE char *claims = local_claims_directory(local);
    int32_t failed = 0;
    AUTO_LOCAL_NAMES struct local_names names = { 0 };
    if (local_directory_list(claims, &names, problem))
        return problem->code;
    for (size_t i = 0; i < names.count && !failed; i++) {
        struct block block;
        char *separator = strchr(names.names[i], '_');
        if (separator)
            *separator = '/';
        if (!json_has_string(blocks, names.names[i]) && block_parse(names.names[i], &block))
            failed = block_release(claims, block, local->deployment, problem);
    }
    if (!blocks)
        rmdir(claims); /* fails while others have claims */
    return failed;
}

static int32_t take_claims(const struct local *local, json_object *network, struct problem *problem)
{
    AUTO_FREE char *claims = local_claims_directory(local);
    json_object *blocks = json_get_array(network, "blocks");
    if (!claims)
        return problem_no_memory(problem);
    for (size_t i = 0; i < json_count(blocks); i++) {
        struct block block;
        if (!block_parse(json_string_at(blocks, i), &block))
            return problem_set(problem, MEMORIES_INTERNAL,
                               "the stored list of the network's address blocks is damaged");
        if (block_claim(claims, block, local->deployment, problem))
            return problem->code;
    }
    return release_other_claims(local, blocks, problem);
}

static int32_t remove_nodes(const struct local *local, struct problem *problem)
{
    AUTO_LOCAL_NAMES struct local_names nodes = { 0 };
    if (local_nodes_list(local, &nodes, problem))
        return problem->code;
    AUTO_FREE struct problem *problems = calloc(nodes.count + 1, sizeof *problems);
    if (!problems)
        return problem_no_memory(problem);
    nodes_remove(local, (const char *const *)nodes.names, nodes.count, problems);
    for (size_t i = 0; i < nodes.count; i++) {
        if (problems[i].code) {
            *problem = problems[i];
            return problem->code;
        }
    }
    return 0;
}

/* Deletes the network, the rest of its nodes and its balancer, and the deployment's directory. */
static int32_t remove_all(const struct batch *batch, struct problem *problem)
{
    const struct local *local = batch->local;
    if (balancer_remove(local, problem) || remove_nodes(local, problem) ||
        (fabric_may_exist(local) && fabric_remove(local, problem)) || release_other_claims(local, NULL, problem) ||
        joins_leave(local, problem))
        return problem->code;
    joins_tell(batch);
    rmdir(local->state); /* fails while there are other deployments */
    return 0;
}

/* The record: the inputs, and members that the provider adds. */
static json_object *make_record(const struct local *local, const struct memories_operation *operation,
                                struct problem *problem)
{
    struct fabric_names names;
    fabric_names(local, &names);
    AUTO_JSON json_object *record = json_tokener_parse(operation->inputs ? operation->inputs : "{}");
    int failed = json_fill(record, JSON_INT("version", DOCUMENT_VERSION), JSON_TEXT("id", names.space),
                           JSON_TEXT("deployment", local->deployment), JSON_TEXT("deployment_name", local->name),
                           JSON_TEXT("token", operation->token), JSON_INT("generation", operation->generation),
                           JSON_BOOL("ready", false));
    if (!failed)
        return STEAL(record);
    problem_no_memory(problem);
    return NULL;
}

/* After a restart of the machine the nodes still exist, and are connected again. A balancer that still runs would
 * stay behind in the former namespace. */
static int32_t build(const struct local *local, json_object *record, bool whole, struct problem *problem)
{
    if (!has_namespaces(record))
        return 0;
    bool moves_balancer = !whole && balancer_state(local, NULL) == MEMORIES_STATE_READY;
    if ((moves_balancer && balancer_stop(local, problem)) || fabric_make(local, record, whole, problem) ||
        (moves_balancer && balancer_start(local, problem)))
        return problem->code;
    struct plugged_nodes nodes;
    if (plugged_nodes_read(local, &nodes, problem))
        return problem->code;
    if (!fabric_plug(local, nodes.plugs, nodes.count, problem) && whole)
        fabric_filter(local, nodes.plugs, nodes.count, problem);
    plugged_nodes_clear(&nodes);
    return problem->code;
}

static int32_t occupy(const struct local *local, const char *path, json_object *record, bool whole,
                      struct problem *problem)
{
    if (take_claims(local, record, problem) || local_json_write(path, record, problem) ||
        build(local, record, whole, problem))
        return problem->code;
    return has_namespaces(record) ? joins_connect(local, problem) : 0;
}

/* Leaves the nodes as a restart of the machine would. */
static int32_t vacate(const struct local *local, struct problem *problem)
{
    if (fabric_may_exist(local) && fabric_remove(local, problem))
        return problem->code;
    return release_other_claims(local, NULL, problem);
}

static int32_t make(const struct local *local, json_object *record, bool whole, struct problem *problem)
{
    AUTO_FREE char *directory = local_deployment_directory(local);
    AUTO_FREE char *path = record_path(local, local->deployment);
    /* The directory is created before the claims, because a claim is free when its holder has no directory. */
    if (local_directory_make(directory, problem) ||
        (has_yielded(record) ? vacate(local, problem) : occupy(local, path, record, whole, problem)))
        return problem->code;
    if (json_set_bool(record, "ready", true))
        return problem_no_memory(problem);
    return local_json_write(path, record, problem);
}

static int32_t create_one(const struct batch *batch, const struct memories_operation *operation, json_object **record,
                          struct problem *problem)
{
    const struct local *local = batch->local;
    AUTO_JSON json_object *existing = NULL;
    uint32_t state = network_state(local, &existing);
    if (state == MEMORIES_STATE_READY && json_says(existing, "token", operation->token)) {
        *record = STEAL(existing);
        return 0;
    }
    *record = make_record(local, operation, problem);
    if (!*record || make(local, *record, false, problem) == 0)
        return problem->code;
    /* After a failed creation everything is deleted, unless something needs the network. */
    struct problem ignored = { 0 };
    if (!is_needed(local))
        remove_all(batch, &ignored);
    return problem->code;
}

static int32_t update_one(const struct local *local, const struct memories_operation *operation, json_object **record,
                          struct problem *problem)
{
    AUTO_JSON json_object *existing = NULL;
    bool whole = network_state(local, &existing) == MEMORIES_STATE_READY && !has_yielded(existing);
    *record = make_record(local, operation, problem);
    return *record ? make(local, *record, whole, problem) : problem->code;
}

/* *record: the caller's, or NULL. *state is left as it is if the network is ready afterwards. */
static int32_t operate(const struct batch *batch, size_t index, uint32_t *state, json_object **record,
                       struct problem *problem)
{
    switch (batch->verb) {
    case VERB_CREATE:
        plugin_host->progress(batch->call, index, "creating the network");
        return create_one(batch, batch->operations[index], record, problem);
    case VERB_UPDATE:
        return update_one(batch->local, batch->operations[index], record, problem);
    case VERB_DESTROY:
        plugin_host->progress(batch->call, index, "deleting the network");
        *state = MEMORIES_STATE_ABSENT;
        return remove_all(batch, problem);
    default:
        *state = network_state(batch->local, record);
        return 0;
    }
}

/* A deployment has one network, but each operation of a batch gets its answer. */
int32_t network_batch(const struct batch *batch)
{
    if (batch->verb == VERB_POWER)
        return plugin_fail(batch->call, MEMORIES_UNSUPPORTED, batch->operations[0]->key, NULL,
                           "a network can't be started or stopped");
    for (size_t i = 0; i < batch->count; i++) {
        AUTO_JSON json_object *record = NULL;
        struct problem problem = { 0 };
        uint32_t state = MEMORIES_STATE_READY;
        if (operate(batch, i, &state, &record, &problem))
            problem_fail_operation(batch->call, i, &problem);
        else
            plugin_operation_result(batch->call, i, state, record ? network_outputs(record) : NULL, 0);
    }
    return MEMORIES_OK;
}
