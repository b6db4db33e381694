/* joins.c - joined deployments, see joins.h */
#include "plugins/providers/local/joins.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/definition.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/rootless.h"
#include "sdk/kit/plugin.h"

#define WHERE "config.network.join"

static json_object *read_record(const struct local *local, const char *deployment)
{
    struct problem ignored;
    return network_record(local, deployment, &ignored);
}

/* ---- The deployments of this state directory ---- */

struct networks {
    struct joined_network *items;
    size_t count;
};

static void networks_clear(struct networks *networks)
{
    for (size_t i = 0; i < networks->count; i++) {
        free(networks->items[i].local.deployment);
        json_object_put(networks->items[i].record);
    }
    free(networks->items);
}
#define AUTO_NETWORKS __attribute__((cleanup(networks_clear)))

static int32_t networks_read(const struct local *local, struct networks *networks, struct problem *problem)
{
    AUTO_LOCAL_NAMES struct local_names names = { 0 };
    *networks = (struct networks){ 0 };
    if (local_directory_list(local->state, &names, problem))
        return problem->code;
    networks->items = calloc(names.count + 1, sizeof *networks->items);
    if (!networks->items)
        problem_no_memory(problem);
    for (size_t i = 0; networks->items && i < names.count; i++) {
        json_object *record = read_record(local, names.names[i]);
        if (!record)
            continue;
        struct joined_network *one = &networks->items[networks->count++];
        one->record = record;
        one->local = (struct local){ .state = local->state, .deployment = STEAL(names.names[i]) };
    }
    return problem->code;
}

static const struct joined_network *find_network(const struct networks *networks, const char *key, const char *value)
{
    for (size_t i = 0; value && i < networks->count; i++)
        if (json_says(networks->items[i].record, key, value))
            return &networks->items[i];
    return NULL;
}

/* Finds the joined deployment by its id, or else the one that has its name now. */
static const struct joined_network *find_joined(const struct networks *networks, json_object *join)
{
    const struct joined_network *found = find_network(networks, "deployment", json_get_string(join, "id"));
    return found ? found : find_network(networks, "deployment_name", json_get_string(join, "name"));
}

/* ---- Choosing ---- */

/* The core adds those of config.uses to network.join. */
static json_object *used_of(const struct preparation *preparation)
{
    return json_get_array(preparation->local->config, "uses");
}

bool joins_need_process(const struct preparation *preparation)
{
    json_each_string(used_of(preparation), entry) {
        const char *id = json_get_string(json_find(preparation->local->joined, "name", entry), "id");
        AUTO_JSON json_object *record = id ? read_record(preparation->local, id) : NULL;
        if (id && (!record || !local_has_namespaces(json_get_string(record, "isolation"))))
            return true;
    }
    return false;
}

static int32_t refuse(struct preparation *preparation, const char *hint, const char *name, const char *reason)
{
    problem_set(&preparation->problem, MEMORIES_INVALID, "can't join the network of the deployment \"%s\": %s", name,
                reason);
    problem_where(&preparation->problem, "%s", json_has_string(used_of(preparation), name) ? "config.uses" : WHERE);
    return problem_hint(&preparation->problem, "%s", hint);
}

static bool any_overlaps(json_object *blocks, struct block network)
{
    struct block block;
    for (size_t i = 0; i < json_count(blocks); i++)
        if (block_parse(json_string_at(blocks, i), &block) && block_overlaps(block, network))
            return true;
    return false;
}

/* Both networks may have the same private addresses. But the network of one must not contain the access addresses of
 * the other's nodes. */
static int32_t check_addresses(struct preparation *preparation, const char *name, json_object *other)
{
    const char *cidr = json_get_string(json_get_object(preparation->choices, "network"), "cidr");
    const char *other_cidr = json_get_string(other, "cidr");
    struct block block;
    bool own = block_parse(cidr, &block) && any_overlaps(json_get_array(other, "blocks"), block);
    if (!own &&
        !(block_parse(other_cidr, &block) && any_overlaps(json_get_array(preparation->choices, "blocks"), block)))
        return 0;
    AUTO_FREE char *reason =
        text_format("the network %s of %s overlaps the access addresses at which this machine reaches the nodes "
                    "of %s",
                    own ? cidr : other_cidr, own ? "this deployment" : name, own ? name : "this deployment");
    if (!reason)
        return problem_no_memory(&preparation->problem);
    return refuse(preparation, "set the overlapping network's `cidr` to a block outside of 100.64.0.0/10", name,
                  reason);
}

static int32_t check_joined(struct preparation *preparation, json_object *known, const char *name)
{
    const char *id = json_get_string(known, "id"), *provider = json_get_string(known, "provider");
    if (!id)
        return refuse(preparation, "create that deployment first, or give an id or name that `memories list` shows",
                      name, "there is no deployment of this name or id");
    if (!strcmp(id, preparation->local->deployment))
        return refuse(preparation,
                      "remove this deployment from its own list of deployments to join: its nodes already reach "
                      "each other",
                      name, "a deployment can't join its own network");
    if (provider && strcmp(provider, "local") != 0)
        return refuse(preparation,
                      "remove that deployment from the list of deployments to join: only the networks of "
                      "deployments on this machine can be joined",
                      name, "that deployment is not on this machine");
    AUTO_JSON json_object *record = read_record(preparation->local, id);
    if (record && !local_has_namespaces(json_get_string(record, "isolation")))
        return refuse(preparation,
                      "create the other deployment with `isolation: namespace`, or this deployment with "
                      "`isolation: process`",
                      name,
                      "that deployment has `isolation: process`, so its nodes have loopback addresses, which nodes "
                      "in network namespaces can't reach");
    return check_addresses(preparation, name, record);
}

static int32_t choose_one(struct preparation *preparation, const char *name, json_object *chosen)
{
    json_object *known = json_find(preparation->local->joined, "name", name);
    json_object *earlier = json_find(json_get_array(preparation->earlier, "joins"), "name", name);
    /* A joined deployment that was deleted must not prevent changes of this one. */
    if (!known && earlier) {
        int failed =
            notes_add(preparation->notes, WHERE,
                      "the joined deployment %s no longer exists; the nodes can reach it as soon as it is deployed "
                      "again",
                      name);
        return failed | json_add(chosen, json_ref(earlier)) ? problem_no_memory(&preparation->problem) : 0;
    }
    if (check_joined(preparation, known, name))
        return preparation->problem.code;
    int failed = json_add_object(chosen, JSON_TEXT("name", name), JSON_TEXT("id", json_get_string(known, "id")));
    return failed ? problem_no_memory(&preparation->problem) : 0;
}

int32_t joins_choose(struct preparation *preparation)
{
    json_object *wanted = json_get_array(json_get_object(preparation->local->config, "network"), "join");
    if (!json_count(wanted) || (!preparation->has_namespaces && json_equal(wanted, used_of(preparation))))
        return 0;
    if (!preparation->has_namespaces)
        return notes_add(preparation->notes, WHERE,
                         "network.join is not needed: without namespaces, nodes can reach every deployment on this "
                         "machine, at the addresses that `memories status` prints")
                   ? problem_no_memory(&preparation->problem)
                   : 0;
    if (preparation->has_relays)
        return refuse(preparation,
                      "run as root, or use `isolation: process`, with which deployments reach each other without "
                      "joining their networks",
                      json_string_at(wanted, 0), "joining the network of another deployment requires root");
    json_object *chosen = json_set_new_array(preparation->choices, "joins");
    if (!chosen)
        return problem_no_memory(&preparation->problem);
    for (size_t i = 0; i < json_count(wanted); i++)
        if (choose_one(preparation, json_string_at(wanted, i), chosen))
            return preparation->problem.code;
    return 0;
}

/* ---- Names ---- */

static char *names_path(const struct local *local)
{
    return text_format("%s/%s/joined.json", local->state, local->deployment);
}

static int add_balancer_name(json_object *names, const char *name, const struct local *called)
{
    AUTO_JSON json_object *record = NULL;
    balancer_state(called, &record);
    const char *address = json_get_string(json_get(record, "inputs"), "address");
    if (!address)
        return 0;
    AUTO_FREE char *whole = text_format("balancer.%s", name);
    return whole ? json_set_string(names, whole, address) : MEMORIES_NO_MEMORY;
}

/* NAME for the first node, NODE.NAME for each, and balancer.NAME unless a node has that name. */
static int32_t add_names(json_object *names, const char *name, const struct local *called, struct problem *problem)
{
    struct plugged_nodes nodes;
    if (plugged_nodes_read(called, &nodes, problem))
        return problem->code;
    int failed = add_balancer_name(names, name, called);
    for (size_t i = 0; i < nodes.count; i++) {
        const char *address = ADDRESS_TEXT(nodes.plugs[i].access);
        AUTO_FREE char *whole = text_format("%s.%s", nodes.plugs[i].node, name);
        failed |= i ? 0 : json_set_string(names, name, address);
        failed |= whole ? json_set_string(names, whole, address) : MEMORIES_NO_MEMORY;
    }
    plugged_nodes_clear(&nodes);
    return failed ? problem_no_memory(problem) : 0;
}

/* {name: address} of all nodes that a deployment reaches in others. */
static json_object *joined_names(const struct joined_network *caller, const struct networks *networks,
                                 struct problem *problem)
{
    AUTO_JSON json_object *names = json_object_new_object();
    json_object *joins = json_get_array(caller->record, "joins");
    if (!names)
        problem_no_memory(problem);
    for (size_t i = 0; !problem->code && i < json_count(joins); i++) {
        const struct joined_network *called = find_joined(networks, json_at(joins, i));
        if (called)
            add_names(names, json_get_string(json_at(joins, i), "name"), &called->local, problem);
    }
    return problem->code ? NULL : STEAL(names);
}

int32_t joins_add_hosts(const struct local *local, json_object *hosts, struct problem *problem)
{
    AUTO_FREE char *path = names_path(local);
    if (!path)
        return problem_no_memory(problem);
    struct problem ignored;
    AUTO_JSON json_object *names = local_exists(path) ? local_json_read(path, &ignored) : NULL;
    json_each_member(names, name, address)
        if (!json_get(hosts, name) && json_set(hosts, name, json_ref(address)))
            return problem_no_memory(problem);
    return 0;
}

static int32_t write_names(const struct joined_network *caller, const struct networks *networks,
                           struct problem *problem)
{
    AUTO_FREE char *path = names_path(&caller->local);
    if (!path)
        return problem_no_memory(problem);
    bool has_joins = json_count(json_get_array(caller->record, "joins"));
    AUTO_JSON json_object *names = has_joins ? joined_names(caller, networks, problem) : NULL;
    if (has_joins && (!names || local_json_write(path, names, problem)))
        return problem->code;
    if (!has_joins && unlink(path) && errno != ENOENT)
        return problem_set_errno(problem, errno, "can't remove %s", path);
    return definition_renew_hosts(&caller->local, problem);
}

/* ---- Links ---- */

/* Only one process at a time changes the links and names of a state directory, so that each sees the records of those
 * before. */
static int lock_joins(const struct local *local, struct problem *problem)
{
    AUTO_FD int fd = open(local->state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0)
        return local_file_lock(fd, local->state, problem) ? -1 : steal_fd(&fd);
    if (errno != ENOENT)
        problem_set_errno(problem, errno, "can't open %s", local->state);
    return -1;
}

static int32_t link_to_named(const struct joined_network *caller, const struct networks *networks, int lock,
                             struct problem *problem)
{
    json_object *joins = json_get_array(caller->record, "joins");
    AUTO_FREE const struct joined_network **called = calloc(json_count(joins) + 1, sizeof *called);
    size_t count = 0;
    if (!called)
        return problem_no_memory(problem);
    for (size_t i = 0; i < json_count(joins); i++) {
        const struct joined_network *one = find_joined(networks, json_at(joins, i));
        if (one && local_has_namespaces(json_get_string(one->record, "isolation")))
            called[count++] = one;
    }
    if (rootless())
        return 0;
    if (link_remove_others(&caller->local, called, count, lock, problem))
        return problem->code;
    for (size_t i = 0; i < count; i++)
        if (link_make(caller, called[i], lock, problem))
            return problem->code;
    return 0;
}

static bool is_link(const struct joined_network *caller, const struct networks *networks,
                    const struct joined_network *called)
{
    json_each_while(json_get_array(caller->record, "joins"), join, caller != called)
        if (find_joined(networks, join) == called)
            return true;
    return false;
}

int32_t joins_connect(const struct local *local, struct problem *problem)
{
    AUTO_FD int lock = lock_joins(local, problem);
    AUTO_NETWORKS struct networks networks = { 0 };
    if (lock < 0 || networks_read(local, &networks, problem))
        return problem->code;
    const struct joined_network *own = find_network(&networks, "deployment", local->deployment);
    if (!own || !local_has_namespaces(json_get_string(own->record, "isolation")))
        return 0;
    if (link_to_named(own, &networks, lock, problem) || write_names(own, &networks, problem))
        return problem->code;
    for (size_t i = 0; i < networks.count; i++)
        if (is_link(&networks.items[i], &networks, own) &&
            (link_make(&networks.items[i], own, lock, problem) || write_names(&networks.items[i], &networks, problem)))
            return problem->code;
    return 0;
}

/* Also true for a deployment that does not exist any more. */
static bool may_name(const struct joined_network *caller, const struct local *called)
{
    json_each(json_get_array(caller->record, "joins"), join) {
        const char *id = json_get_string(join, "id"), *name = json_get_string(join, "name");
        if (!strcmp(id, called->deployment) || (called->name && !strcmp(name, called->name)))
            return true;
    }
    return false;
}

void joins_tell(const struct batch *batch)
{
    struct problem problem = { 0 };
    AUTO_FD int lock = lock_joins(batch->local, &problem);
    AUTO_NETWORKS struct networks networks = { 0 };
    if (problem.code || (lock >= 0 && networks_read(batch->local, &networks, &problem)))
        problem_log(batch->call, MEMORIES_LOG_WARNING, NULL, &problem);
    for (size_t i = 0; !problem.code && i < networks.count; i++) {
        struct problem one = { 0 };
        if (may_name(&networks.items[i], batch->local) && write_names(&networks.items[i], &networks, &one))
            problem_log(batch->call, MEMORIES_LOG_WARNING, NULL, &one);
    }
}

int32_t joins_leave(const struct local *local, struct problem *problem)
{
    AUTO_FREE char *directory = local_deployment_directory(local);
    if (!directory)
        return problem_no_memory(problem);
    AUTO_FD int lock = lock_joins(local, problem);
    return problem->code ? problem->code : rootless_directory_remove(directory, problem);
}
