/*
 * design.c - the slots prepare and lower, see driver.h
 *
 * The code of ssh prepares the nodes that have their machines, each on its own. The others only name their machine as
 * `address_resource`; the core creates it, and calls prepare again with its outputs as `assigned`.
 */
#include "sdk/driver/driver.h"

#include <string.h>

#include "plugins/providers/ssh/claim.h"
#include "plugins/providers/ssh/preflight.h"

#define IGNORED_KEY "has no effect on the machines of this provider"

struct design {
    struct memories_call *call;
    struct driver *driver;
    json_object *request, *result;
    json_object *nodes;   /* of the spec */
    json_object *listing; /* in prepare */
};

static json_object *choice_of(json_object *document, json_object *node)
{
    return json_get(json_get(json_get(document, "choices"), "nodes"), json_get_string(node, "name"));
}

static json_object *machine_of(const struct design *design, json_object *node)
{
    return json_get(choice_of(design->request, node), "assigned");
}

static const char *machine_key(struct memories_call *call, json_object *node)
{
    return plugin_format(call, MACHINE_KEY_PREFIX "%s", json_get_string(node, "name"));
}

static int32_t warn(const struct design *design, const char *where, const char *text)
{
    return !text || preflight_note(design->result, where, text, true) ? plugin_no_memory(design->call) : MEMORIES_OK;
}

int design_add_host(struct memories_call *call, struct driver *driver, json_object *entries, json_object *machine)
{
    json_object *entry = json_add_new_object(entries);
    return json_set_string(entry, "ssh", json_get_string(machine, "name")) ||
           json_set_string(entry, "address", json_get_string(machine, "private_address")) ||
           json_set_string(entry, "access_address", json_get_string(machine, "address")) ||
           access_register(call, driver, machine);
}

/* With a login key, a topology lists sshd's port among its own. That port is the machine's, and stays open. */
static void drop_ssh_listener(json_object *request)
{
    json_object *listeners = json_get_array(json_get(request, "spec"), "listeners");
    for (size_t i = json_count(listeners); i-- > 0;) {
        json_object *listener = json_at(listeners, i);
        if (json_get_int(listener, "port", 0) == SSH_PORT && json_says(listener, "access", "operators"))
            json_object_array_del_idx(listeners, i, 1);
    }
}

/* ---- What the service has ---- */

/* Its machines would count as this deployment's. */
static int32_t refuse_namesake(const struct design *design)
{
    json_object *machines = json_get(design->listing, "machines");
    for (size_t i = 0; i < json_count(machines); i++)
        if (text_equals(listing_label(json_at(machines, i), LABEL_DEPLOYMENT), design->driver->ssh->deployment))
            return plugin_fail(design->call, MEMORIES_CONFLICT, NULL, "run the command again",
                               "the hosting account already contains another deployment with the same id, because both "
                               "deployments were created in the same second");
    return MEMORIES_OK;
}

static bool is_switched_off(const struct design *design, json_object *node)
{
    json_object *machine = machine_of(design, node);
    return machine && json_says(listing_find(design->driver, design->listing, machine), "state", "stopped");
}

/* Only a login can change a node. */
static int32_t refuse_switched_off(const struct design *design)
{
    for (size_t i = 0; i < json_count(design->nodes); i++) {
        json_object *node = json_at(design->nodes, i);
        if (!is_switched_off(design, node))
            continue;

        const char *hint = plugin_format(design->call, "first run: memories start %s", design->driver->ssh->deployment);
        return plugin_fail(design->call, MEMORIES_CONFLICT, NULL, hint,
                           "machine %s is stopped, so its node can't be changed",
                           json_get_string(machine_of(design, node), "name"));
    }
    return MEMORIES_OK;
}

/* This shows that logins and credentials can work, before a machine is ordered or a node is released. */
static int32_t check_service(const struct design *design)
{
    json_object *previous = json_get(design->request, "choices");
    struct memories_error_detail error;
    if (listing_refuse_other_account(design->call, design->listing, previous, &error))
        return plugin_host->fail(design->call, &error);

    int32_t code = design->driver->logs_in ? access_require_ssh(design->call) : MEMORIES_OK;
    if (code)
        return code;
    if (!previous)
        return refuse_namesake(design);
    return json_says(design->request, "reason", "update") ? refuse_switched_off(design) : MEMORIES_OK;
}

/* ---- The nodes that have machines ---- */

/* The code of ssh follows a host to another address only in an update, and never in a cluster. So the previous place
 * goes to it only as far as it still holds. New reference; NULL: no memory. */
static json_object *place_for_ssh(const struct design *design, json_object *node, json_object *entry)
{
    json_object *machine = machine_of(design, node), *previous = choice_of(design->request, node);
    const char *name = json_get_string(machine, "name"), *address = json_get_string(previous, "address");
    AUTO_JSON json_object *place = json_object_new_object();
    if (json_set_string(place, "ssh", name))
        return NULL;
    if (!address || !json_says(previous, "ssh", name))
        return json_ref(place);

    if (json_take_members(place, previous, (const char *const[]){ "host", "architecture", "second_address", NULL }))
        return NULL;
    if (json_count(design->nodes) == 1 || json_says(machine, "private_address", address))
        return json_ref(place);

    const char *text = plugin_format(design->call,
                                     "the address of machine %s has changed from %s to %s, but the other nodes still "
                                     "use the previous address; replace the node with: memories heal %s --node %s",
                                     name, address, json_get_string(machine, "private_address"),
                                     design->driver->ssh->deployment, json_get_string(node, "name"));
    return !text || preflight_note(design->result, NULL, text, true) || json_set_string(entry, "address", address)
               ? NULL
               : json_ref(place);
}

/* A machine that is switched off would only keep a login waiting. */
static bool keeps_place(const struct design *design, json_object *node)
{
    return is_switched_off(design, node) && json_get_string(choice_of(design->request, node), "host");
}

/* Without peers, a node has no use for a private network, and its programs should listen where the clients arrive. */
static bool has_peer_ports(const struct design *design)
{
    json_object *listeners = json_get_array(json_get(design->request, "spec"), "listeners");
    return !listeners || json_count(design->nodes) > 1 || json_find(listeners, "access", "network");
}

/* A request with only those nodes, each of which stays on its host. New reference; NULL: no memory. */
static json_object *request_for_ssh(const struct design *design, json_object *entries)
{
    AUTO_JSON json_object *request = json_copy(design->request);
    json_object *nodes = json_set_new_array(json_get(request, "spec"), "nodes");
    json_object *places = json_set_new_object(json_ensure_object(request, "choices"), "nodes");
    if (!nodes || !places)
        return NULL;

    json_object_object_del(request, "replaced");
    json_object_object_del(request, "given_up");
    for (size_t i = 0; i < json_count(design->nodes); i++) {
        json_object *node = json_at(design->nodes, i), *machine = machine_of(design, node);
        if (!machine || keeps_place(design, node))
            continue;
        if (json_add(nodes, json_ref(node)) || design_add_host(design->call, design->driver, entries, machine))
            return NULL;

        json_object *entry = json_at(entries, json_count(entries) - 1);
        if (!has_peer_ports(design) && json_get_bool(machine, "owns_address", false) &&
            json_set_string(entry, "address", json_get_string(machine, "address")))
            return NULL;
        if (json_set_new(places, json_get_string(node, "name"), place_for_ssh(design, node, entry)))
            return NULL;
    }
    return json_ref(request);
}

/* ---- Keys and changes ---- */

static int32_t choose_keys(const struct design *design)
{
    json_object *configured = json_get_array(json_get(design->driver->ssh->request, "config"), "ssh_keys");
    json_object *previous = json_get_array(json_get(design->request, "choices"), "ssh_keys");
    AUTO_JSON json_object *keys = json_copy(configured ? configured : previous);
    if (!configured && !previous)
        keys = access_own_keys(design->call);
    if (json_set_new(json_get(design->result, "choices"), "ssh_keys", json_ref(keys)))
        return plugin_no_memory(design->call);

    if (!json_count(keys) && !json_get_bool(json_get(design->request, "spec"), "login_key", false))
        return plugin_fail(design->call, MEMORIES_INVALID, "config.ssh_keys",
                           "add your public key to config.ssh_keys, or set login_key: true",
                           "no SSH key would be able to log in to the machines");
    if (json_get(design->request, "choices") || configured)
        return MEMORIES_OK;

    const char *text =
        json_count(keys) ? "the SSH keys in ~/.ssh can also log in to the machines; `memories recover` needs such a "
                           "login if the state directory is lost"
                         : "only the deployment's own SSH key can log in to the machines; if the state directory is "
                           "lost, so is that key: `recover` can find the machines, but you can then only `delete` them";
    return preflight_note(design->result, "config.ssh_keys", text, false) ? plugin_no_memory(design->call)
                                                                          : MEMORIES_OK;
}

static bool changes_own_keys(const struct design *design)
{
    json_object *config = json_get(design->driver->ssh->request, "config");
    json_object *previous = json_get(design->request, "former_config");
    json_object *properties = json_get_object(json_get(design->driver->description, "schema"), "properties");
    if (!previous || !properties)
        return false;

    json_object_object_foreach(properties, name, property) {
        if (!json_get_bool(property, "writeOnly", false) &&
            !json_equal(json_get(config, name), json_get(previous, name)))
            return true;
    }
    return false;
}

/* A driver can't change a machine, and an update must not look as if it had. */
static int32_t warn_of_kept_machines(const struct design *design)
{
    json_object *previous_nodes = json_get(json_get(design->request, "former_spec"), "nodes");
    bool is_changed = changes_own_keys(design), has_machines = false;
    for (size_t i = 0; i < json_count(design->nodes); i++) {
        json_object *node = json_at(design->nodes, i);
        json_object *previous = json_find(previous_nodes, "name", json_get_string(node, "name"));
        if (!previous || !machine_of(design, node))
            continue;

        has_machines = true;
        is_changed |= !json_equal(json_get(node, "machine"), json_get(previous, "machine")) ||
                      !json_equal(json_get(node, "hardware"), json_get(previous, "hardware"));
    }
    if (!is_changed || !has_machines)
        return MEMORIES_OK;

    return warn(design, NULL,
                plugin_format(design->call,
                              "the changed settings apply only to new machines, and existing machines stay as they "
                              "are; to replace a machine and lose its data, run: memories heal %s --node NODE",
                              design->driver->ssh->deployment));
}

/* The author names the keys that the driver reads, in `honours` or in its own schema. */
static int32_t warn_of_ignored_keys(const struct design *design)
{
    static const char *const keys[] = { "hardware", "storage",  "instance_type", "machine_type", "vm_size",
                                        "region",   "location", "zone",          "project_id",   "resource_group" };
    json_object *config = json_get(design->driver->ssh->request, "config"), *own = design->driver->description;
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < sizeof keys / sizeof *keys; i++) {
        bool is_read = json_has_string(json_get(own, "honours"), keys[i]) ||
                       json_get(json_get(json_get(own, "schema"), "properties"), keys[i]);
        if (json_get(config, keys[i]) && !is_read)
            code = warn(design, plugin_format(design->call, "config.%s", keys[i]), IGNORED_KEY);
    }

    if (!code && !json_get_bool(json_get(config, "network"), "public_ip", true))
        code = warn(design, "config.network.public_ip", IGNORED_KEY);
    return code;
}

/* ---- prepare ---- */

static int name_machines(const struct design *design)
{
    static const char *const account[] = { "account", NULL };
    json_object *choices = json_get(design->result, "choices"), *places = json_ensure_object(choices, "nodes");
    json_object *source = json_get(design->listing, "account") ? design->listing : json_get(design->request, "choices");
    int failed = json_take_members(choices, source, account);
    for (size_t i = 0; !failed && i < json_count(design->nodes); i++) {
        json_object *node = json_at(design->nodes, i), *machine = machine_of(design, node);
        const char *name = json_get_string(node, "name");
        if (keeps_place(design, node) && json_set_new(places, name, json_copy(choice_of(design->request, node))))
            return MEMORIES_NO_MEMORY;

        json_object *place = json_ensure_object(places, name);
        failed = json_set_string(place, "address_resource", machine_key(design->call, node)) ||
                 (machine ? json_set(place, "login", json_ref(machine)) : json_set(place, "address", NULL));
    }
    return failed;
}

int32_t design_prepare(void *instance, struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of prepare");
    if (!request)
        return MEMORIES_INVALID;
    if (!json_get_object(request, "spec"))
        return plugin_fail(
            call, MEMORIES_INVALID, NULL, NULL,
            "the request to the plugin function `prepare` has no field `spec` (the deployment's design)");

    AUTO_JSON json_object *result = json_object_new_object(), *entries = json_object_new_array();
    struct memories_error_detail error;
    AUTO_JSON json_object *listing = listing_get(call, instance, false, &error);
    if (!listing)
        return plugin_host->fail(call, &error);

    json_object *nodes = json_get(json_get(request, "spec"), "nodes");
    const struct design design = { call, instance, request, result, nodes, listing };
    discovery_note_origin(design.driver, json_get(request, "choices"));
    drop_ssh_listener(request);
    int32_t code = check_service(&design);
    if (code)
        return code;

    AUTO_JSON json_object *narrowed = request_for_ssh(&design, entries);
    code = narrowed ? prepare_on_hosts(call, design.driver->ssh, entries, narrowed, result) : plugin_no_memory(call);
    if (!code)
        code = choose_keys(&design);
    if (!code)
        code = warn_of_kept_machines(&design);
    if (!code)
        code = warn_of_ignored_keys(&design);
    if (code)
        return code;
    return plugin_result(call, name_machines(&design) ? NULL : json_ref(result));
}

/* ---- lower ---- */

static int fill_machine(const struct design *design, json_object *node, json_object *inputs)
{
    static const char *const of_node[] = { "role", "machine", "hardware", NULL };
    static const char *const of_choices[] = { "origin", "account", "ssh_keys", NULL };
    json_object *spec = json_get(design->request, "spec");
    const char *title = json_get_string(design->driver->ssh->request, "name");
    bool may_move =
        memories_kit_own_driver->power && !json_get_bool(design->driver->description, "keeps_addresses", false);

    return json_set_string(inputs, "node", json_get_string(node, "name")) ||
           json_set_string(inputs, "title", title ? title : json_get_string(spec, "topology")) ||
           json_take_members(inputs, node, of_node) ||
           json_take_members(inputs, json_get(design->request, "choices"), of_choices) ||
           json_set_bool(inputs, "login_key", json_get_bool(spec, "login_key", false)) ||
           json_set_bool(inputs, "stays_on", may_move && json_count(design->nodes) > 1);
}

static int add_machine(const struct design *design, json_object *node, json_object *resources)
{
    const char *key = machine_key(design->call, node);
    json_object *inputs = json_get(json_find(resources, "node", json_get_string(node, "name")), "inputs");
    json_object *reference = json_set_new_array(json_set_new_object(inputs, "instance_id"), "$output");
    if (json_add_string(reference, key) || json_add_string(reference, "instance_id") ||
        json_take_members(inputs, json_get(design->request, "choices"), (const char *const[]){ "ssh_keys", NULL }))
        return MEMORIES_NO_MEMORY;

    json_object *machine = json_add_new_object(resources);
    return json_set_string(machine, "key", key) || json_set_string(machine, "type", MACHINE_TYPE) ||
           fill_machine(design, node, json_set_new_object(machine, "inputs"));
}

int32_t design_lower(void *instance, struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of lower");
    if (!request)
        return MEMORIES_INVALID;

    AUTO_JSON json_object *result = json_object_new_object();
    const struct design design = {
        call, instance, request, result, json_get(json_get(request, "spec"), "nodes"), NULL
    };
    drop_ssh_listener(request);
    int32_t code = lower_to_hosts(call, request, result);
    for (size_t i = 0; !code && i < json_count(design.nodes); i++)
        if (add_machine(&design, json_at(design.nodes, i), json_get(result, "resources")))
            code = plugin_no_memory(call);
    return code ? code : plugin_result(call, json_ref(result));
}
