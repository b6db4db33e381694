/* discover_balancer.c - finds a deployment's load balancer and its parts by their names, see discover.h */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/inspect/discover.h"
#include "plugins/providers/aws/kinds/kinds.h"

/* Other deployments need no permission to look for one. */
static bool may_have_balancer(const struct discovery *discovery)
{
    json_object *asked = json_get(json_get_object(discovery->cloud->config, "network"), "load_balancer");
    bool may_have = json_object_is_type(asked, json_type_object) || json_object_get_boolean(asked);
    json_each(json_get_array(discovery->choices, "subnets"), subnet)
        may_have |= balancer_has_subnet_key(json_get_string(subnet, "key"));
    return may_have;
}

/* Adds what the kind sees of an object that has these inputs. key NULL: there was no memory for it. */
static void add_found(struct discovery *discovery, const struct snapshot *snapshot, const struct kind *kind,
                      const char *key, json_object *inputs)
{
    const struct object object = { .kind = kind, .inputs = inputs };
    struct observed observed = { .state = MEMORIES_STATE_ABSENT };
    kind_look(snapshot, &object, &observed);
    if (observed.state == MEMORIES_STATE_ABSENT)
        return;
    const struct found_resource found = {
        .deployment = discovery->deployment, .key = key, .type = kind->type, .state = observed.state
    };
    discovery->failed |= !key || json_set(observed.outputs, "home", json_ref(json_get(discovery->choices, "home")));
    discovery_add(discovery, &found, observed.outputs);
}

static void add_named(struct discovery *discovery, const struct snapshot *snapshot, const struct kind *kind,
                      const char *key, const char *name)
{
    AUTO_JSON json_object *inputs = json_object_new_object();
    discovery->failed |= json_set_string(inputs, "name", name);
    add_found(discovery, snapshot, kind, key, inputs);
}

static void add_groups(struct discovery *discovery, const struct snapshot *snapshot, const char *balancer)
{
    size_t length = strlen(balancer);
    json_each(snapshot->lists[LIST_TARGET_GROUPS].items, group) {
        const char *name = json_get_string(group, "TargetGroupName");
        if (!name || strncmp(name, balancer, length) != 0 || name[length] != '-')
            continue;
        int port = (int)strtol(name + length + 1, NULL, 10);
        add_named(discovery, snapshot, &kind_target_group,
                  plugin_format(discovery->call, TARGET_GROUP_KEY_FORMAT, port), name);
    }
}

static void add_listeners(struct discovery *discovery, const struct snapshot *snapshot, const char *arn)
{
    json_each(snapshot->lists[LIST_LISTENERS].items, listener) {
        int port = json_object_get_int(json_get(listener, "Port"));
        AUTO_JSON json_object *inputs = json_object_new_object();
        discovery->failed |= json_set_string(inputs, "balancer", arn) | json_set_int(inputs, "port", port);
        add_found(discovery, snapshot, &kind_listener, plugin_format(discovery->call, LISTENER_KEY_FORMAT, port),
                  inputs);
    }
}

/* A deployment that failed for want of the permissions for a balancer must be deleted without them. */
static int32_t take(struct discovery *discovery, struct snapshot *snapshot, const char *arn)
{
    const struct snapshot_scope scope = { .deployment = discovery->deployment, .names[LIST_LISTENERS] = arn };
    int32_t code = snapshot_take(snapshot, (struct aws *)discovery->cloud, discovery->call, discovery->region, &scope);
    for (int list = 0; !code && list < LIST_COUNT; list++) {
        const struct memories_error_detail *error = &snapshot->lists[list].error;
        if (error->code == MEMORIES_DENIED)
            plugin_log(discovery->call, MEMORIES_LOG_WARNING,
                       "can't search AWS for load balancer resources that are missing from the stored state: %s",
                       error->message);
        else if (error->code)
            code = plugin_host->fail(discovery->call, error);
    }
    return code;
}

static int32_t find_listeners(struct discovery *discovery, const char *arn)
{
    AUTO_SNAPSHOT struct snapshot snapshot = { .wanted[LIST_LISTENERS] = true };
    int32_t code = take(discovery, &snapshot, arn);
    if (!code)
        add_listeners(discovery, &snapshot, arn);
    return code;
}

int32_t discover_balancer(struct discovery *discovery)
{
    if (!may_have_balancer(discovery))
        return MEMORIES_OK;
    const char *name = balancer_name(discovery->call, discovery->deployment);
    if (!name)
        return plugin_no_memory(discovery->call);
    AUTO_SNAPSHOT struct snapshot snapshot = { .wanted = { [LIST_BALANCERS] = true, [LIST_TARGET_GROUPS] = true } };
    int32_t code = take(discovery, &snapshot, NULL);
    const char *arn = json_get_string(json_at(snapshot.lists[LIST_BALANCERS].items, 0), "LoadBalancerArn");
    if (!code) {
        add_named(discovery, &snapshot, &kind_load_balancer, BALANCER_KEY, name);
        add_groups(discovery, &snapshot, name);
    }
    if (!code && arn)
        code = find_listeners(discovery, arn);
    return code;
}
