/* discover.c - finds the objects of deployments in a project by their marks, see discovery.h */
#include <stdatomic.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/discovery.h"
#include "plugins/providers/gcp/inspect/inspect.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/nodes/instance.h"
#include "plugins/providers/gcp/nodes/user_data.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "sdk/kit/machine/cloud_config.h"
#include "sdk/kit/plugin.h"

/* Rates are counted by the minute, so the next try comes within this time. */
#define LISTED_FOR_MS 90000

static struct gcp *provider_of(const struct discovery *discovery)
{
    return (struct gcp *)discovery->cloud;
}

/* ---- What is marked ---- */

/* "us-west1" out of "…/regions/us-west1/subnetworks/a" or "…/zones/us-west1-a/instances/b". */
static const char *region_of(struct memories_call *call, const char *link)
{
    const char *region = link ? strstr(link, "/regions/") : NULL, *zone = link ? strstr(link, "/zones/") : NULL;
    if (region)
        return plugin_format(call, "%.*s", (int)strcspn(region + 9, "/"), region + 9);
    if (!zone)
        return NULL;
    const char *name = plugin_format(call, "%.*s", (int)strcspn(zone + 7, "/"), zone + 7);
    char *dash = name ? strrchr(name, '-') : NULL;
    return dash ? plugin_format(call, "%.*s", (int)(dash - name), name) : NULL;
}

/* Only Compute Engine chooses by marks: other services show what is of other deployments, too. The strings as of
 * marks_identify. */
static bool is_sought(const struct discovery *discovery, json_object *seen, const char **deployment, const char **key,
                      const char **token)
{
    return marks_identify(discovery->call, seen, deployment, key, token) &&
           (!discovery->deployment || text_equals(*deployment, discovery->deployment));
}

/* The region of an object. Global objects, and those of the project, have it in their marks. */
static const char *region_of_seen(struct memories_call *call, json_object *seen)
{
    const char *region = region_of(call, json_get_string(seen, "selfLink"));
    return region ? region : marks_get(call, seen, MARK_REGION);
}

static void add_resource(struct discovery *discovery, const struct kind *kind, json_object *seen)
{
    const char *deployment, *key, *token;
    struct observed observed = { .state = MEMORIES_STATE_READY };
    if (!is_sought(discovery, seen, &deployment, &key, &token) || (kind == &kind_disk && disk_is_copy(seen)))
        return;
    if (!strcmp(key, BALANCER_KEY)) /* it is in the list of addresses */
        kind = &kind_balancer;
    if (kind->judge)
        kind->judge(seen, &observed);
    if (observed.state == MEMORIES_STATE_ABSENT)
        return;
    json_object *outputs = json_object_new_object(), *home = json_set_new_object(outputs, "home");
    discovery->failed |= json_set_string(home, "project", discovery->account) |
                         json_set_string(home, "region", region_of_seen(discovery->call, seen)) |
                         json_set_string(outputs, "path", seen_path(seen)) |
                         (kind->tell ? kind->tell(seen, outputs) : 0);
    const struct found_resource found = { deployment, key, kind->type, token, node_of_key(key), observed.state };
    discovery_add(discovery, &found, outputs);
}

/* ---- Back to what was chosen ---- */

static bool has_lasting_disk(json_object *instance)
{
    json_object *disk = json_find(json_get(instance, "disks"), "deviceName", DATA_DEVICE);
    return disk && !json_get_bool(disk, "autoDelete", false);
}

static void add_node_choice(struct discovery *discovery, json_object *subnets, json_object *seen, const char *key)
{
    json_object *node = json_set_new_object(json_get_object(discovery->choices, "nodes"), key + strlen(NODE_PREFIX));
    json_object *interface = json_at(json_get_array(seen, "networkInterfaces"), 0);
    const char *subnet = rest_name(json_get_string(interface, "subnetwork"));
    discovery->failed |=
        json_set_optional_string(node, "subnet", json_get_string(json_find(subnets, "name", subnet), "key"));
    discovery->failed |= json_set_string(node, "present", json_get_string(interface, "networkIP")) |
                         json_set_string(node, "zone", rest_name(json_get_string(seen, "zone"))) |
                         json_set_string(node, "machine_type", rest_name(json_get_string(seen, "machineType"))) |
                         json_set_new(node, "disks", instance_disks(seen));
    if (has_lasting_disk(seen)) /* an adopted one has no marks */
        discovery->failed |= json_set_bool(node, "data_disk", true);
}

/* A disk whose instance is gone is all that tells where its node is to be. */
static void add_disk_choices(struct discovery *discovery, const struct rest_list *disks)
{
    json_object *nodes = json_get_object(discovery->choices, "nodes");
    const char *deployment, *key, *token;
    json_each(disks->items, seen) {
        const char *name = is_sought(discovery, seen, &deployment, &key, &token) ? text_after(key, DISK_PREFIX) : NULL;
        if (!name || disk_is_copy(seen))
            continue;
        json_object *node = json_get(nodes, name) ? json_get(nodes, name) : json_set_new_object(nodes, name);
        json_object *own = json_get(node, "disks") ? json_get(node, "disks") : json_set_new_object(node, "disks");
        discovery->failed |= json_set_bool(node, "data_disk", true) | json_set_new(own, "data", disk_described(seen)) |
                             json_set_string(node, "zone", rest_name(json_get_string(seen, "zone")));
    }
}

static void add_choices(struct discovery *discovery, const struct rest_list *subnetworks,
                        const struct rest_list *instances)
{
    json_object *subnets = json_set_new_array(discovery->choices, "subnets");
    const char *deployment, *key, *token;
    discovery->failed |= !json_set_new_object(discovery->choices, "nodes");
    json_each(subnetworks->items, seen)
        if (is_sought(discovery, seen, &deployment, &key, &token))
            discovery->failed |=
                json_add_object(subnets, JSON_TEXT("key", key), JSON_TEXT("name", json_get_string(seen, "name")),
                                JSON_TEXT("cidr", json_get_string(seen, "ipCidrRange")));
    json_each(instances->items, seen)
        if (is_sought(discovery, seen, &deployment, &key, &token))
            add_node_choice(discovery, subnets, seen, key);
    discovery->failed |= json_fill(discovery->choices, JSON_OBJECT("home", JSON_TEXT("project", discovery->account),
                                                                   JSON_TEXT("region", discovery->region)));
}

/* Such addresses count against the quota already, which the preflight has to know. */
static void add_reserved(struct discovery *discovery, const struct rest_list *addresses)
{
    json_object *reserved = json_set_new_object(discovery->choices, "reserved");
    const char *deployment, *key, *token;
    json_each(addresses->items, item)
        if (is_sought(discovery, item, &deployment, &key, &token))
            discovery->failed |= json_set_bool(reserved, key, true);
}

static json_object *find_key(const struct discovery *discovery, const struct rest_list *list, const char *wanted)
{
    const char *deployment, *key, *token;
    json_each(list->items, item)
        if (is_sought(discovery, item, &deployment, &key, &token) && !strcmp(key, wanted))
            return item;
    return NULL;
}

static void add_balancer_choice(struct discovery *discovery, const struct rest_list *addresses,
                                const struct rest_list *groups)
{
    json_object *address = find_key(discovery, addresses, BALANCER_KEY);
    const char *deployment, *key, *token;
    if (!address && !json_count(groups->items))
        return;
    json_object *choice = json_set_new_object(discovery->choices, "load_balancer");
    json_object *places = json_set_new_array(choice, "groups");
    if (json_get(address, "subnetwork"))
        discovery->failed |= json_set_string(choice, "private_ip", json_get_string(address, "address"));
    json_each(groups->items, item)
        if (is_sought(discovery, item, &deployment, &key, &token) &&
            !strncmp(key, BALANCER_GROUP_PREFIX, strlen(BALANCER_GROUP_PREFIX)))
            discovery->failed |= json_add_string(places, key + strlen(BALANCER_GROUP_PREFIX));
}

/* Asks for those lists that no earlier try has got. listed: of resume_listing. */
static int32_t list_missing(struct discovery *discovery, json_object *listed, struct rest_list lists[KINDS_LISTED],
                            size_t first, size_t end)
{
    json_object *known = json_get_object(listed, "items");
    const struct kind *missing[KINDS_LISTED];
    struct rest_list asked[KINDS_LISTED] = { 0 };
    size_t count = 0;
    for (size_t i = first; i < end; i++) {
        lists[i].items = json_ref(json_get_array(known, kinds[i]->type));
        if (!lists[i].items)
            missing[count++] = kinds[i];
    }
    if (!count)
        return MEMORIES_OK;
    int32_t code = kinds_list(provider_of(discovery), discovery->call, discovery->account, discovery->deployment,
                              missing, count, asked);
    for (size_t i = 0; i < count; i++) {
        lists[kind_index(missing[i])] = asked[i];
        if (asked[i].items && !asked[i].unreachable)
            discovery->failed |= json_set(known, missing[i]->type, json_ref(asked[i].items));
    }
    return code;
}

static bool has_lasting_disks(const struct rest_list *instances)
{
    json_each(instances->items, item)
        if (has_lasting_disk(item))
            return true;
    return false;
}

/* Lists the kinds from position `first` up to `end`. Fails if a list fails, because an incomplete answer would look
 * complete. */
static int32_t take_range(struct discovery *discovery, json_object *listed, struct rest_list lists[KINDS_LISTED],
                          size_t first, size_t end)
{
    int32_t code = list_missing(discovery, listed, lists, first, end);
    for (size_t i = first; !code && i < end; i++) {
        /* An account that may not list objects of an optional kind has not created any either. */
        bool is_optional = kinds[i]->service != GCP_COMPUTE || i >= kind_index(&kind_address) ||
                           (kinds[i] == &kind_disk && !has_lasting_disks(&lists[kind_index(&kind_instance)]));
        bool unused = lists[i].error.code == MEMORIES_DENIED && is_optional;
        if (lists[i].error.code && !unused)
            code = plugin_host->fail(discovery->call, &lists[i].error);
        else if (json_count(lists[i].unreachable))
            code = plugin_fail(discovery->call, MEMORIES_TRANSIENT, "discover", "try again later",
                               "Google Cloud could not list the resources in some locations: %s",
                               json_object_to_json_string(lists[i].unreachable));
    }
    return code;
}

/* The instances count too, because `recover` may be given a configuration that lacks the key. */
static bool may_have_addresses(const struct discovery *discovery, const struct rest_list *instances)
{
    json_object *network = json_get_object(discovery->cloud->config, "network");
    bool may_have = !discovery->deployment || json_get_bool(network, "static_ips", false);
    json_each_while(instances->items, item, !may_have)
        may_have = access_config_is_marked(item);
    return may_have;
}

/* The same holds for the firewall that lets a balancer's checks in. */
static bool may_have_balancer(const struct discovery *discovery, const struct rest_list *firewalls)
{
    json_object *asked = json_get(json_get_object(discovery->cloud->config, "network"), "load_balancer");
    return json_object_is_type(asked, json_type_object) || json_object_get_boolean(asked) ||
           find_key(discovery, firewalls, BALANCER_FIREWALL_KEY);
}

/* What the try before has left, if it was for the same deployment and is fresh; else a new record. Owned:
 * {"deployment", "until_ms", "items": {type: its complete list}}. */
static json_object *resume_listing(struct discovery *discovery)
{
    const char *deployment = discovery->deployment ? discovery->deployment : "";
    AUTO_JSON json_object *left = atomic_exchange(&provider_of(discovery)->listed, NULL);
    if (text_equals(json_get_string(left, "deployment"), deployment) &&
        plugin_host->monotonic_ms(discovery->call) < json_get_int(left, "until_ms", 0))
        return STEAL(left);
    json_object *listed = json_object_new_object();
    discovery->failed |= json_set_string(listed, "deployment", deployment) | !json_set_new_object(listed, "items");
    return listed;
}

/* A try that is throttled leaves its lists to the next one. If each asked for all of them, none would get through a
 * limit that is lower than their number. */
static int32_t take_lists(struct discovery *discovery, struct rest_list lists[KINDS_LISTED])
{
    size_t addresses = kind_index(&kind_address);
    AUTO_JSON json_object *listed = resume_listing(discovery);
    int32_t code = take_range(discovery, listed, lists, 0, addresses);
    if (!code && may_have_balancer(discovery, &lists[kind_index(&kind_firewall)]))
        code = take_range(discovery, listed, lists, addresses, KINDS_LISTED);
    else if (!code && may_have_addresses(discovery, &lists[kind_index(&kind_instance)]))
        code = take_range(discovery, listed, lists, addresses, addresses + 1);
    if (code != MEMORIES_THROTTLED)
        return code;
    rest_lists_clear(lists, KINDS_LISTED); /* another thread may take their items now */
    if (!json_set_int(listed, "until_ms", plugin_host->monotonic_ms(discovery->call) + LISTED_FOR_MS))
        listed = atomic_exchange(&provider_of(discovery)->listed, listed);
    return code;
}

/* A deployment is in one region. */
static void find_region(struct discovery *discovery, const struct rest_list lists[KINDS_LISTED])
{
    const char *deployment, *key, *token;
    for (size_t i = 0; i < KINDS_LISTED; i++)
        json_each_while(lists[i].items, item, !discovery->region)
            if (is_sought(discovery, item, &deployment, &key, &token))
                discovery->region = region_of_seen(discovery->call, item);
}

static int32_t find_marked(struct discovery *discovery)
{
    struct rest_list lists[KINDS_LISTED] = { 0 };
    int32_t code = take_lists(discovery, lists);
    if (!code)
        find_region(discovery, lists);
    for (size_t i = 0; !code && i < KINDS_LISTED; i++)
        json_each(lists[i].items, item)
            add_resource(discovery, kinds[i], item);
    if (!code && discovery->deployment) {
        add_choices(discovery, &lists[kind_index(&kind_subnetwork)], &lists[kind_index(&kind_instance)]);
        add_disk_choices(discovery, &lists[kind_index(&kind_disk)]);
        add_reserved(discovery, &lists[kind_index(&kind_address)]);
        add_balancer_choice(discovery, &lists[kind_index(&kind_address)], &lists[kind_index(&kind_group)]);
    }
    rest_lists_clear(lists, KINDS_LISTED);
    discovery->place = plugin_format(discovery->call, "the project %s", discovery->account);
    return code;
}

/* ---- What differs, and the secrets ---- */

static json_object *find_path(json_object *items, const char *path)
{
    json_each_while(items, item, path)
        if (text_equals(seen_path(item), path))
            return item;
    return NULL;
}

static void compare(struct discovery *discovery, json_object *resource, const struct kind *kind, json_object *seen)
{
    json_object *inputs = json_get_object(resource, "inputs"), *bootstrap = json_get_object(inputs, "bootstrap");
    const struct object object = { .kind = kind, .inputs = inputs };
    AUTO_JSON json_object *names = json_object_new_array();
    if (kind->compare && seen && inputs)
        discovery->failed |= kind->compare(&object, seen, names);
    if (seen && bootstrap && discovery->secrets) {
        const char *data = metadata_of(seen, USER_DATA_KEY), *wanted = user_data_fingerprint(discovery->call, inputs);
        if (!instance_runs_current(discovery->call, seen, inputs))
            discovery_compare_bootstrap(discovery, metadata_of(seen, RUNS_KEY), wanted, names);
        discovery->failed |= data ? cloud_config_secrets(discovery->call, data, bootstrap, discovery->secrets) : 0;
    }
    discovery_note_changed(discovery, json_get_string(resource, "key"), names);
}

static int32_t compare_all(struct discovery *discovery, json_object *resources)
{
    struct rest_list lists[KINDS_LISTED] = { 0 };
    int32_t code = take_lists(discovery, lists);
    json_each_while(resources, resource, !code) {
        const struct kind *kind = kind_of(json_get_string(resource, "type"));
        size_t list = kind ? kind_index(kind == &kind_balancer ? &kind_address : kind) : KINDS_LISTED;
        if (list >= KINDS_LISTED)
            continue;
        const char *path = json_get_string(json_get_object(resource, "outputs"), "path");
        compare(discovery, resource, kind, find_path(lists[list].items, path));
    }
    if (!code && discovery->differences)
        code = additions_find(discovery, resources, lists[kind_index(&kind_instance)].items);
    rest_lists_clear(lists, KINDS_LISTED);
    return code;
}

/* ---- The slot ---- */

static int32_t find_project(struct discovery *discovery)
{
    discovery->account = gcp_project(&provider_of(discovery)->client, discovery->call, NULL);
    return discovery->account ? MEMORIES_OK : MEMORIES_INVALID;
}

int32_t gcp_discover(void *instance, struct memories_call *call, const char *request)
{
    static const struct discovery_steps steps = { find_project, find_marked, compare_all };
    return discovery_run(instance, call, request, &steps);
}
