/*
 * provider.c - the provider "@NAME@": answers the core with the functions of cloud.h
 *
 * memories-provider(3) says what each slot has to do, and `memories-plugin check` checks it. The functions
 * memories_kit_… are in memories-kit(3). This file is valid C11 and C++20.
 */
#include <stdlib.h>
#include <string.h>

#define MEMORIES_KIT_NO_SHORT_NAMES
#include <memories/kit.h>

#include "cloud.h"

#define NETWORK_TYPE "@NAME@.network"
#define MACHINE_TYPE "@NAME@.machine"

/* The addresses if the configuration has none: TEST-NET-1, which nobody uses (RFC 5737). */
#define DEFAULT_NETWORK "192.0.2.0/24"
#define FIRST_HOST 10

/* The core opens an instance for each deployment that it works on. When it is closed, only the objects in the cloud are
 * left. */
struct instance {
    char *deployment; /* NULL: the instance was opened to look at all deployments */
    int64_t machine_limit;
};

MEMORIES_PLUGIN_DESCRIPTION(
    description,
    "{\"version\": 1,"
    " \"summary\": \"machines in the memory of this process\","
    " \"schema\": {\"properties\": {"
    "   \"machine_limit\": {\"type\": \"integer\", \"minimum\": 1, \"default\": 100,"
    "     \"title\": \"machine limit\", \"description\": \"The maximum number of machines at one time\"}}},"
    " \"cheap_read\": true, \"restarts_services\": true,"
    " \"enforces_firewall\": " CLOUD_ENFORCES_FIREWALL ","
    " \"resource_types\": {"
    "   \"" NETWORK_TYPE "\": {\"title\": \"network\", \"replace_on\": [\"cidr\"]},"
    "   \"" MACHINE_TYPE "\": {\"title\": \"machine\", \"is_node\": true, \"power\": true,"
    "     \"replace_on\": [\"address\", \"network\", \"bootstrap\"], \"timeout_s\": 60}}}")

static int32_t describe(struct memories_call *call)
{
    return memories_kit_plugin_host->result(call, description);
}

static void close_instance(void *opened)
{
    struct instance *instance = (struct instance *)opened;
    free(instance->deployment);
    free(instance);
}

static int32_t open_instance(struct memories_call *call, const char *request, void **opened)
{
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of open");
    if (!document)
        return MEMORIES_INTERNAL;
    const char *deployment = memories_kit_json_get_string(document, "deployment");
    struct instance *instance = (struct instance *)calloc(1, sizeof *instance);
    if (instance) {
        instance->deployment = deployment ? strdup(deployment) : NULL;
        instance->machine_limit =
            memories_kit_json_get_int(memories_kit_json_get_object(document, "config"), "machine_limit", 100);
    }
    if (!instance || (deployment && !instance->deployment)) {
        free(instance);
        return memories_kit_plugin_no_memory(call);
    }
    *opened = instance;
    return MEMORIES_OK;
}

/* ---- Prepare: refuses what can't work before anything is created, and chooses addresses ---- */

static const char *cidr_of(json_object *spec)
{
    const char *cidr = memories_kit_json_get_string(memories_kit_json_get(spec, "network"), "cidr");
    return cidr ? cidr : DEFAULT_NETWORK;
}

/* Adds a note for each setting that this provider does not support. Settings must not be ignored silently. */
static int add_notes(json_object *notes, json_object *node)
{
    static const char *const ignored[] = { "instance_type", "vm_size", NULL };
    int failed = 0;
    for (const char *const *key = ignored; *key; key++) {
        if (!memories_kit_json_get(memories_kit_json_get(node, "machine"), *key))
            continue;
        json_object *note = memories_kit_json_add_new_object(notes);
        failed |= memories_kit_json_set_string(note, "where", *key);
        failed |= memories_kit_json_set_string(note, "text",
                                               "this key has no effect: @NAME@ uses the key `machine_type` instead");
    }
    return failed;
}

static int choose(json_object *chosen, const char *name, const char *address)
{
    json_object *choice = memories_kit_json_set_new_object(chosen, name);
    int failed = memories_kit_json_set_string(choice, "address", address);
    return failed | memories_kit_json_add_string(memories_kit_json_set_new_array(choice, "addresses"), address);
}

/* An address stays as long as the network has it. So does that of a node which is leaving, and may still run. */
static int keep_choices(json_object *earlier, struct memories_kit_block network, json_object *chosen,
                        json_object *taken)
{
    int failed = 0;
    struct json_object_iter node;
    json_object_object_foreachC(earlier, node) {
        const char *address = memories_kit_json_get_string(node.val, "address");
        uint32_t number;
        if (address && memories_kit_block_address_parse(address, &number) &&
            memories_kit_block_contains(network, number))
            failed |= choose(chosen, node.key, address) | memories_kit_json_set_bool(taken, address, true);
    }
    return failed;
}

static int32_t choose_all(struct memories_call *call, struct memories_kit_block network, json_object *nodes,
                          json_object *earlier)
{
    MEMORIES_KIT_AUTO_JSON json_object *result = json_object_new_object(), *taken = json_object_new_object();
    json_object *choices = memories_kit_json_set_new_object(result, "choices");
    json_object *chosen = memories_kit_json_set_new_object(choices, "nodes");
    json_object *notes = memories_kit_json_set_new_array(result, "notes");
    int failed = earlier ? keep_choices(earlier, network, chosen, taken) : 0;
    uint32_t next = FIRST_HOST;
    for (size_t i = 0; !failed && i < memories_kit_json_count(nodes); i++) {
        const char *name = memories_kit_json_get_string(memories_kit_json_at(nodes, i), "name");
        failed = add_notes(notes, memories_kit_json_at(nodes, i));
        if (!name || memories_kit_json_get(chosen, name))
            continue;
        char address[MEMORIES_KIT_BLOCK_TEXT_BYTES];
        do
            memories_kit_block_address_format(network.address + next++, address);
        while (memories_kit_json_get(taken, address));
        if (next >= memories_kit_block_size(network)) /* the last address is for broadcasts */
            return memories_kit_plugin_fail(call, MEMORIES_INVALID, "config.network.cidr", "use a larger network",
                                            "the network has no address left for %s", name);
        failed |= choose(chosen, name, address);
    }
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(result));
}

static int32_t prepare(void *opened, struct memories_call *call, const char *request)
{
    const struct instance *instance = (const struct instance *)opened;
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of prepare");
    if (!document)
        return MEMORIES_INTERNAL;
    json_object *spec = memories_kit_json_get(document, "spec"), *nodes = memories_kit_json_get(spec, "nodes");
    struct memories_kit_block network;
    if (!memories_kit_block_parse(cidr_of(spec), &network))
        return memories_kit_plugin_fail(call, MEMORIES_INVALID, "config.network.cidr",
                                        "use a network such as " DEFAULT_NETWORK, "\"%s\" is not an IPv4 network",
                                        cidr_of(spec));
    if (memories_kit_json_count(nodes) > (size_t)instance->machine_limit)
        return memories_kit_plugin_fail(call, MEMORIES_QUOTA, "config.machine_limit",
                                        "raise `machine_limit` in the configuration, or request fewer nodes",
                                        "%zu nodes are requested, but only %lld machines are allowed",
                                        memories_kit_json_count(nodes), (long long)instance->machine_limit);
    json_object *earlier = memories_kit_json_get_object(memories_kit_json_get(document, "choices"), "nodes");
    return choose_all(call, network, nodes, earlier);
}

/* ---- Lower: the spec in this provider's own objects ---- */

/* Adds a resource. Returns its inputs, which are empty; borrowed. NULL without memory. */
static json_object *add_resource(json_object *resources, const char *key, const char *type, const char *node)
{
    json_object *resource = memories_kit_json_add_new_object(resources);
    int failed = memories_kit_json_set_string(resource, "key", key);
    failed |= memories_kit_json_set_string(resource, "type", type);
    failed |= memories_kit_json_set_string(resource, "node", node);
    json_object *inputs = memories_kit_json_set_new_object(resource, "inputs");
    return failed ? NULL : inputs;
}

/* Adds one entry for each source and range of ports, which is the form that most services take. */
static int add_rule(json_object *entries, json_object *rule, const char *cidr)
{
    json_object *sources = memories_kit_json_get(rule, "source_ranges"), *ports = memories_kit_json_get(rule, "ports");
    size_t port_count = memories_kit_json_count(ports) ? memories_kit_json_count(ports) : 1; /* none means all */
    int failed = 0;
    for (size_t i = 0; i < memories_kit_json_count(sources) * port_count; i++) {
        const char *source = memories_kit_json_string_at(sources, i / port_count);
        json_object *entry = memories_kit_json_add_new_object(entries);
        failed |= memories_kit_json_set_string(entry, "protocol", memories_kit_json_get_string(rule, "protocol"));
        failed |= memories_kit_json_set_string(entry, "ports", memories_kit_json_string_at(ports, i % port_count));
        failed |=
            memories_kit_json_set_string(entry, "source", memories_kit_text_equals(source, "network") ? cidr : source);
    }
    return failed;
}

static int add_network(json_object *resources, json_object *spec)
{
    static const char everybody[] = "[{\"protocol\": \"all\", \"source_ranges\": [\"0.0.0.0/0\", \"::/0\"]}]";
    json_object *firewall = memories_kit_json_get(memories_kit_json_get(spec, "network"), "firewall");
    MEMORIES_KIT_AUTO_JSON json_object *rules =
        firewall ? memories_kit_json_ref(memories_kit_json_get(firewall, "rules")) : json_tokener_parse(everybody);

    json_object *inputs = add_resource(resources, "network", NETWORK_TYPE, NULL);
    int failed = memories_kit_json_set_string(inputs, "cidr", cidr_of(spec));
    json_object *entries = memories_kit_json_set_new_array(inputs, "rules");
    for (size_t i = 0; i < memories_kit_json_count(rules); i++)
        failed |= add_rule(entries, memories_kit_json_at(rules, i), cidr_of(spec));
    return failed | !entries;
}

/* The network's id is only known when the network exists. {"$output": …} makes the core wait for it and put it in. */
static int add_machine(struct memories_call *call, json_object *resources, json_object *node, json_object *chosen)
{
    static const char *const copied[] = { "machine", "hardware", "bootstrap", NULL };
    const char *name = memories_kit_json_get_string(node, "name");
    const char *address = memories_kit_json_get_string(memories_kit_json_get(chosen, name), "address");
    const char *key = memories_kit_plugin_format(call, "node/%s", name);
    json_object *inputs = add_resource(resources, key, MACHINE_TYPE, name);
    json_object *network_id = json_tokener_parse("{\"$output\": [\"network\", \"id\"]}");
    int failed = memories_kit_json_set_new(inputs, "network", network_id);
    failed |= memories_kit_json_set_string(inputs, "address", address);
    failed |= memories_kit_json_take_members(inputs, node, copied);
    return failed;
}

static int32_t lower(void *opened, struct memories_call *call, const char *request)
{
    (void)opened;
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of lower");
    if (!document)
        return MEMORIES_INTERNAL;
    json_object *spec = memories_kit_json_get(document, "spec"), *nodes = memories_kit_json_get(spec, "nodes");
    json_object *chosen = memories_kit_json_get(memories_kit_json_get(document, "choices"), "nodes");
    MEMORIES_KIT_AUTO_JSON json_object *result = json_object_new_object();
    int failed = memories_kit_json_set_int(result, "version", 1);
    json_object *resources = memories_kit_json_set_new_array(result, "resources");
    failed |= add_network(resources, spec);
    for (size_t i = 0; !failed && i < memories_kit_json_count(nodes); i++)
        failed = add_machine(call, resources, memories_kit_json_at(nodes, i), chosen);
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(result));
}

/* ---- Batches ---- */

/* One operation of a batch. */
struct work {
    const struct instance *instance;
    struct memories_call *call;
    const struct memories_operation *operation;
    size_t index;
};

static int32_t fail_operation(const struct work *work, int32_t code, const char *hint, const char *message)
{
    return memories_kit_plugin_operation_fail(work->call, work->index, code, work->operation->key, hint, "%s", message);
}

/* The outputs: what other resources need to know about the object, and what this provider needs to find it again. */
static json_object *outputs_of(const struct cloud_object *object)
{
    MEMORIES_KIT_AUTO_JSON json_object *outputs = json_object_new_object();
    int failed = memories_kit_json_set_string(outputs, "id", object->id);
    if (object->address) {
        failed |= memories_kit_json_set_string(outputs, "instance_id", object->id);
        failed |= memories_kit_json_set_string(outputs, "address", object->address);
        failed |= memories_kit_json_set_string(outputs, "private_address", object->address);
        failed |= memories_kit_json_set_string(outputs, "public_ip", NULL);
        failed |= memories_kit_json_set_string(outputs, "zone", NULL);
        failed |= memories_kit_json_set_string(outputs, "machine_type", "memory");
    }
    return failed ? NULL : memories_kit_json_ref(outputs);
}

static uint32_t state_of(const struct cloud_object *object, int64_t now_ms)
{
    if (!object->address)
        return MEMORIES_STATE_READY;
    if (!object->on)
        return MEMORIES_STATE_STOPPED;
    return now_ms < object->ready_ms ? MEMORIES_STATE_PENDING : MEMORIES_STATE_READY;
}

/* Answers one operation with the present state. A machine that starts is pending: the plugin does not wait for it. */
static int32_t answer(const struct work *work, const struct cloud_object *object)
{
    if (!object)
        return memories_kit_plugin_operation_result(work->call, work->index, MEMORIES_STATE_ABSENT, NULL, 0);
    uint32_t state = state_of(object, memories_kit_plugin_host->monotonic_ms(work->call));
    json_object *outputs = outputs_of(object);
    if (!outputs)
        return memories_kit_plugin_no_memory(work->call);
    return memories_kit_plugin_operation_result(work->call, work->index, state, outputs, CLOUD_BOOT_MS);
}

/* By the recorded id; by the token if the answer to create was lost; by the key only if there is neither, because a
 * successor has the same key. */
static struct cloud_object *find(const struct work *work)
{
    const struct memories_operation *operation = work->operation;
    MEMORIES_KIT_AUTO_JSON json_object *outputs = operation->outputs ? json_tokener_parse(operation->outputs) : NULL;
    const char *id = memories_kit_json_get_string(outputs, "id");
    if (id)
        return cloud_find_id(id);
    if (operation->token && *operation->token)
        return cloud_find_token(work->instance->deployment, operation->token);
    return cloud_find_key(work->instance->deployment, operation->key);
}

static struct cloud_size size_of(json_object *inputs)
{
    json_object *machine = memories_kit_json_get(inputs, "machine"),
                *hardware = memories_kit_json_get(inputs, "hardware");
    json_object *disk = memories_kit_json_get(memories_kit_json_get(hardware, "storage"), "root_volume");
    struct cloud_size size = {
        .machine_type = memories_kit_json_get_string(machine, "machine_type"),
        .vcpus = memories_kit_json_get_int(memories_kit_json_get(hardware, "cpu"), "vcpus", 0),
        .memory_gb = json_object_get_double(memories_kit_json_get(memories_kit_json_get(hardware, "memory"), "ram")),
        .disk_gb = memories_kit_json_get_int(disk, "size", memories_kit_json_get_int(machine, "storage_size", 0)),
    };
    return size;
}

/* Puts a machine's size or a network's rules into the order, which then points into the inputs. False: no memory. */
static bool add_settings(const struct work *work, json_object *inputs, struct cloud_order *order)
{
    json_object *entries = memories_kit_json_get(inputs, "rules");
    size_t count = memories_kit_json_count(entries);
    struct cloud_rule *rules = (struct cloud_rule *)memories_kit_plugin_allocate(work->call, count * sizeof *rules);
    if (!inputs || !rules)
        return false;

    for (size_t i = 0; i < count; i++) {
        json_object *entry = memories_kit_json_at(entries, i);
        rules[i].protocol = memories_kit_json_get_string(entry, "protocol");
        rules[i].ports = memories_kit_json_get_string(entry, "ports");
        rules[i].source = memories_kit_json_get_string(entry, "source");
    }

    order->network = memories_kit_json_get_string(inputs, "network");
    order->size = size_of(inputs);
    order->rules = rules;
    order->rule_count = count;
    return true;
}

/* The service takes only short names; its tags keep the whole deployment and key. */
static int32_t create_object(const struct work *work, const char *address, const char *user_data)
{
    const struct memories_operation *operation = work->operation;
    const char *name = memories_kit_plugin_format(work->call, "%s/%s", work->instance->deployment, operation->key);
    struct cloud_order order;
    memset(&order, 0, sizeof order);
    order.name = memories_kit_plugin_short_name(work->call, name, CLOUD_NAME_MAX);
    order.deployment = work->instance->deployment;
    order.key = operation->key;
    order.type = operation->type;
    order.token = operation->token;
    order.address = address;
    order.user_data = user_data;
    order.on = operation->power_on != 0;
    order.now_ms = memories_kit_plugin_host->monotonic_ms(work->call);

    MEMORIES_KIT_AUTO_JSON json_object *inputs = json_tokener_parse(operation->inputs);
    struct cloud_object *object = order.name && add_settings(work, inputs, &order) ? cloud_create(&order) : NULL;
    return object ? answer(work, object) : memories_kit_plugin_no_memory(work->call);
}

/* The same token gives the same machine again, so the limit does not apply to it. */
static int32_t create_machine(const struct work *work)
{
    bool known = cloud_find_token(work->instance->deployment, work->operation->token) != NULL;
    if (!known && cloud_count(MACHINE_TYPE) >= work->instance->machine_limit)
        return fail_operation(work, MEMORIES_QUOTA, "delete a deployment, or raise the setting `machine_limit`",
                              "the maximum number of machines has been reached");
    MEMORIES_KIT_AUTO_JSON json_object *inputs = json_tokener_parse(work->operation->inputs);
    const char *address = memories_kit_json_get_string(inputs, "address");
    if (!address)
        return fail_operation(work, MEMORIES_INVALID, NULL, "a machine needs the input \"address\"");
    struct memories_kit_linux_node node = {
        .bootstrap = memories_kit_json_get(inputs, "bootstrap"),
        .access_address = address,
        .hostname = memories_kit_text_after(work->operation->key, "node/"),
    };
    /* This fetches the secrets. They go to the machine alone: never into outputs, logs, progress or errors. */
    const char *user_data;
    int32_t code = memories_kit_linux_cloud_config(work->call, &node, &user_data);
    if (code)
        return code;
    memories_kit_plugin_host->progress(work->call, work->index, "starting");
    return create_object(work, address, user_data);
}

static int32_t create_one(const struct work *work)
{
    if (memories_kit_text_equals(work->operation->type, MACHINE_TYPE))
        return create_machine(work);
    if (memories_kit_text_equals(work->operation->type, NETWORK_TYPE))
        return create_object(work, NULL, NULL);
    return fail_operation(work, MEMORIES_UNSUPPORTED, NULL, "@NAME@ has no resources of this type");
}

static int32_t read_one(const struct work *work)
{
    return answer(work, find(work));
}

/* For the inputs that are not in "replace_on": the rules and the size. */
static int32_t update_one(const struct work *work)
{
    MEMORIES_KIT_AUTO_JSON json_object *inputs = json_tokener_parse(work->operation->inputs);
    struct cloud_order order;
    memset(&order, 0, sizeof order);
    if (!add_settings(work, inputs, &order))
        return memories_kit_plugin_no_memory(work->call);

    struct cloud_object *object = find(work);
    if (object)
        cloud_update(object, &order);
    return answer(work, object);
}

/* An object that does not exist any more counts as deleted now. */
static int32_t destroy_one(const struct work *work)
{
    struct cloud_object *object = find(work);
    if (object)
        cloud_delete(object);
    return answer(work, NULL);
}

static int32_t power_one(const struct work *work)
{
    struct cloud_object *object = find(work);
    if (object && !object->address)
        return fail_operation(work, MEMORIES_UNSUPPORTED, NULL, "a network can't be started or stopped");
    if (object)
        cloud_switch(object, work->operation->power_on != 0, memories_kit_plugin_host->monotonic_ms(work->call));
    return answer(work, object);
}

/* Answers each operation, whatever happens to the others. If your service can do several things in one request, send
 * one request. */
static int32_t each(void *opened, struct memories_call *call, const struct memories_operation *const *operations,
                    size_t count, int32_t (*one)(const struct work *work))
{
    const struct instance *instance = (const struct instance *)opened;
    memories_kit_plugin_begin();
    if (!instance->deployment)
        return memories_kit_plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                                        "this instance of @NAME@ was opened without a deployment");
    for (size_t i = 0; i < count; i++) {
        if (memories_kit_plugin_host->cancelled(call))
            return memories_kit_plugin_fail(call, MEMORIES_CANCELLED, NULL, NULL, "stopped on request");
        struct work work = { instance, call, operations[i], i };
        int32_t code = one(&work);
        if (code)
            return code;
    }
    return MEMORIES_OK;
}

#define BATCH_SLOT(name, one) \
    static int32_t name(void *opened, struct memories_call *call, const struct memories_operation *const *operations, size_t count) \
    { return each(opened, call, operations, count, one); }
BATCH_SLOT(create, create_one)
BATCH_SLOT(read_batch, read_one)
BATCH_SLOT(update, update_one)
BATCH_SLOT(destroy, destroy_one)
BATCH_SLOT(power, power_one)

/* ---- Enter: the way into a node, for `memories exec`, backups, and the commands of topologies ---- */

static int32_t enter(void *opened, struct memories_call *call, const char *request)
{
    /* Machines in memory have no sshd, so this connects nowhere. For real ones, name the user and the key instead,
     * and add "service_units": "memories-" to the description. */
    static const char *const options[] = { "-o", "ProxyCommand=false", NULL };
    (void)opened;
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of enter");
    json_object *outputs = memories_kit_json_get(memories_kit_json_get(document, "resource"), "outputs");
    struct memories_kit_ssh_login login = { .destination = memories_kit_json_get_string(outputs, "address"),
                                            .options = options,
                                            .host_key_alias = memories_kit_json_get_string(outputs, "id") };
    return document ? memories_kit_ssh_enter(call, document, &login) : MEMORIES_INTERNAL;
}

/* ---- Discovery, metrics and logs ---- */

static int add_discovered(json_object *resources, const struct cloud_object *object, int64_t now_ms)
{
    static const char *const states[] = { "absent", "pending", "ready", "stopped", "broken" };
    json_object *resource = memories_kit_json_add_new_object(resources);
    int failed = memories_kit_json_set_string(resource, "deployment", object->deployment);
    failed |= memories_kit_json_set_string(resource, "key", object->key);
    failed |= memories_kit_json_set_string(resource, "type", object->type);
    failed |= memories_kit_json_set_string(resource, "node", memories_kit_text_after(object->key, "node/"));
    /* By the token the core recognizes a duplicate. */
    failed |= memories_kit_json_set_string(resource, "token", object->token);
    failed |= memories_kit_json_set_string(resource, "state", states[state_of(object, now_ms)]);
    failed |= memories_kit_json_set_new(resource, "outputs", outputs_of(object));
    return failed;
}

static int32_t discover(void *opened, struct memories_call *call, const char *request)
{
    (void)opened;
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of discover");
    if (!document)
        return MEMORIES_INTERNAL;
    const char *deployment = memories_kit_json_get_string(document, "deployment");
    MEMORIES_KIT_AUTO_JSON json_object *result = json_object_new_object();
    json_object *resources = memories_kit_json_set_new_array(result, "resources");
    json_object *choices = memories_kit_json_set_new_object(result, "choices");
    json_object *chosen = memories_kit_json_set_new_object(choices, "nodes");
    int failed = !resources;
    for (const struct cloud_object *object = cloud_all(); !failed && object; object = object->next) {
        if (deployment && !memories_kit_text_equals(deployment, object->deployment))
            continue;
        failed = add_discovered(resources, object, memories_kit_plugin_host->monotonic_ms(call));
        const char *node = memories_kit_text_after(object->key, "node/");
        if (deployment && node) /* `memories recover` needs what prepare has chosen */
            failed |= choose(chosen, node, object->address);
    }
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(result));
}

/* The machine that belongs to a resource of the request. NULL for a network, or if it does not exist any more. */
static const struct cloud_object *machine_of(json_object *resource)
{
    const char *id = memories_kit_json_get_string(memories_kit_json_get_object(resource, "outputs"), "id");
    const struct cloud_object *object = id ? cloud_find_id(id) : NULL;
    return object && object->address ? object : NULL;
}

/* These machines do nothing, so their values are constant. A period has a point if the machine existed at its
 * beginning. */
static int add_points(json_object *points, const char *metric, int64_t since_ms, json_object *document, int64_t now_ms)
{
    int64_t start_ms = memories_kit_json_get_int(document, "start_ms", 0);
    int64_t end_ms = memories_kit_json_get_int(document, "end_ms", 0);
    int64_t period_ms = 1000 * memories_kit_json_get_int(document, "period_s", 300);
    double value = strcmp(metric, "memory_usage") ? 0.0 : (double)sizeof(struct cloud_object) / 1e9;
    int failed = 0;
    if (since_ms > start_ms)
        start_ms += (since_ms - start_ms + period_ms - 1) / period_ms * period_ms;
    for (int64_t at_ms = start_ms; !failed && at_ms < end_ms && at_ms <= now_ms; at_ms += period_ms) {
        json_object *point = memories_kit_json_add_new_object(points);
        failed = memories_kit_json_set_int(point, "timestamp_ms", at_ms);
        failed |= memories_kit_json_set_new(point, "value", json_object_new_double(value));
    }
    return failed;
}

static int add_metric(struct memories_call *call, json_object *list, const char *metric, json_object *document)
{
    json_object *resources = memories_kit_json_get_array(document, "resources");
    int64_t now_ms = memories_kit_plugin_host->now_ms(call), age_ms;
    int failed = 0;
    for (size_t i = 0; !failed && i < memories_kit_json_count(resources); i++) {
        json_object *resource = memories_kit_json_at(resources, i);
        const struct cloud_object *machine = machine_of(resource);
        if (!machine)
            continue;
        age_ms = memories_kit_plugin_host->monotonic_ms(call) - machine->created_ms;
        json_object *series = memories_kit_json_add_new_object(list);
        failed = memories_kit_json_set_string(series, "node", memories_kit_json_get_string(resource, "node"));
        json_object *points = memories_kit_json_set_new_array(series, "points");
        failed |= add_points(points, metric, now_ms - age_ms, document, now_ms);
    }
    return failed;
}

static int32_t metrics(void *opened, struct memories_call *call, const char *request)
{
    (void)opened;
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of metrics");
    if (!document)
        return MEMORIES_INTERNAL;
    if (memories_kit_json_get_int(document, "period_s", 300) <= 0)
        return memories_kit_plugin_fail(call, MEMORIES_INVALID, "period_s", "request a period of one second or more",
                                        "the period must be positive");
    json_object *names = memories_kit_json_get_array(document, "metrics");
    MEMORIES_KIT_AUTO_JSON json_object *result = json_object_new_object();
    json_object *metrics_found = memories_kit_json_set_new_object(result, "metrics");
    int failed = !metrics_found;
    for (size_t i = 0; !failed && i < memories_kit_json_count(names); i++) {
        const char *metric = memories_kit_json_string_at(names, i);
        failed = add_metric(call, memories_kit_json_set_new_array(metrics_found, metric), metric, document);
    }
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(result));
}

/* Sends the last `lines` lines (0: all) of one machine. Returns non-zero if the listener wants no more. */
static int32_t send_log(struct memories_call *call, const char *node, const struct cloud_object *machine, int64_t lines)
{
    uint32_t kept = machine->log_count < CLOUD_LOG_LINES ? machine->log_count : CLOUD_LOG_LINES;
    uint32_t wanted = lines > 0 && lines < kept ? (uint32_t)lines : kept;
    for (uint32_t i = machine->log_count - wanted; i != machine->log_count; i++) {
        const char *line = machine->log[i % CLOUD_LOG_LINES];
        if (memories_kit_plugin_host->stream(call, node, line, strlen(line)))
            return 1;
    }
    return 0;
}

/* With "follow" this ends when everything was sent, because these machines write no log while a call runs. */
static int32_t logs(void *opened, struct memories_call *call, const char *request)
{
    (void)opened;
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of logs");
    if (!document)
        return MEMORIES_INTERNAL;
    const char *wanted = memories_kit_json_get_string(document, "node");
    json_object *resources = memories_kit_json_get_array(document, "resources");
    for (size_t i = 0; i < memories_kit_json_count(resources); i++) {
        json_object *resource = memories_kit_json_at(resources, i);
        const char *node = memories_kit_json_get_string(resource, "node");
        const struct cloud_object *machine = machine_of(resource);
        if (machine && node && (!wanted || !strcmp(wanted, node)) &&
            send_log(call, node, machine, memories_kit_json_get_int(document, "lines", 0)))
            break;
    }
    return MEMORIES_OK;
}

/* ---- The plugin ---- */

static const struct memories_provider_ops ops = {
    .size = sizeof ops,
    .reserved = 0,
    .init = memories_kit_plugin_init,
    .describe = describe,
    .open = open_instance,
    .close = close_instance,
    .prepare = prepare,
    .lower = lower,
    .create = create,
    .read = read_batch,
    .update = update,
    .destroy = destroy,
    .power = power,
    .discover = discover,
    .metrics = metrics,
    .logs = logs,
    .enter = enter,
};

MEMORIES_PLUGIN(provider, @NAME@, "0.1.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 0, &ops, sizeof ops)
