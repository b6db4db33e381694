/* definition.c - a service of the spec in Docker's words */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/quote.h"

#define RESTART_DELAY_NS 500000000
#define NODE_NAME_TEMPLATE "{{.Node.Hostname}}"

/* parts: the texts between which the name of the task's node stands. */
static int add_variable_with_node(struct swarm *swarm, json_object *list, const char *name, json_object *parts)
{
    struct buffer line = plugin_buffer(swarm->call);
    buffer_printf(&line, "%s=", name);
    for (size_t i = 0; i < json_count(parts); i++) {
        buffer_add(&line, i ? NODE_NAME_TEMPLATE : "");
        quote_go_template(&line, json_string_at(parts, i));
    }
    return json_add_string(list, buffer_text(&line));
}

static int add_environment(struct swarm *swarm, json_object *container, json_object *service)
{
    json_object *list = json_set_new_array(container, "Env"), *asked = json_get_object(service, "env");
    int failed = json_add_string(list, "MEMORIES_NODE_NAME=" NODE_NAME_TEMPLATE);
    json_each_member(asked, name, value) {
        struct buffer line = plugin_buffer(swarm->call);
        buffer_printf(&line, "%s=", name);
        quote_go_template(&line, json_object_get_string(value));
        failed |= json_add_string(list, buffer_text(&line));
    }

    json_each_member(json_get(service, "node_env"), variable, parts)
        failed |= add_variable_with_node(swarm, list, variable, parts);
    return failed;
}

json_object *container_add_mount(json_object *container, const char *type, const char *source, const char *target)
{
    json_object *mount = json_add_new_object(json_ensure_array(container, "Mounts"));
    int failed = !source || !target || json_set_string(mount, "Type", type) ||
                 json_set_string(mount, "Source", source) || json_set_string(mount, "Target", target);
    return failed ? NULL : mount;
}

static int add_mounts(struct swarm *swarm, json_object *container, json_object *service)
{
    int failed = 0;
    json_each(json_get_array(service, "volumes"), volume) {
        struct buffer path = plugin_buffer(swarm->call);
        quote_go_template(&path, json_get_string(volume, "path"));
        json_object *mount =
            container_add_mount(container, "volume", json_get_string(volume, "name"), buffer_text(&path));
        failed |= !mount || json_set_optional_ref(mount, "ReadOnly", json_get(volume, "read_only"));
    }
    if (json_get(service, "host_usr"))
        failed |= json_set_bool(container_add_mount(container, "bind", "/usr", "/usr"), "ReadOnly", true);
    if (service_orders_certificates(service))
        failed |= !container_add_mount(container, "volume", GATEWAY_VOLUME, GATEWAY_STATE);
    return failed;
}

static int add_health(json_object *container, json_object *service)
{
    json_object *health = json_get_object(service, "health");
    if (!health)
        return 0;
    json_object *check = json_set_new_object(container, "Healthcheck");
    json_object *test = json_set_new_array(check, "Test"), *command = json_get_array(health, "command");
    int failed = json_add_string(test, "CMD") || json_add_all(test, command);
    failed |= json_set_int(check, "Interval", json_get_int(health, "interval_s", 5) * 1000000000);
    failed |= json_set_int(check, "Timeout", json_get_int(health, "timeout_s", 3) * 1000000000);
    failed |= json_set_int(check, "Retries", json_get_int(health, "retries", 3));
    if (json_get(health, "start_period_s")) /* without, a service made earlier stays as it is */
        failed |= json_set_int(check, "StartPeriod", json_get_int(health, "start_period_s", 0) * 1000000000);
    return failed;
}

static int add_amount(json_object *resources, const char *key, json_object *amount)
{
    if (!amount)
        return 0;
    json_object *to = json_set_new_object(resources, key);
    int failed = to ? 0 : MEMORIES_NO_MEMORY;
    if (json_get(amount, "cpus"))
        failed |= json_set_int(to, "NanoCPUs", (int64_t)(json_object_get_double(json_get(amount, "cpus")) * 1e9));
    if (json_get(amount, "memory_mb"))
        failed |= json_set_int(to, "MemoryBytes", json_get_int(amount, "memory_mb", 0) * 1000000);
    return failed;
}

static int add_resources(json_object *task, json_object *service)
{
    json_object *asked = json_get_object(service, "resources");
    if (!asked)
        return 0;
    json_object *resources = json_set_new_object(task, "Resources");
    return add_amount(resources, "Limits", json_get_object(asked, "limits")) |
           add_amount(resources, "Reservations", json_get_object(asked, "reservations"));
}

/* Also an empty one. A manager that compares a task which has a placement with a service that has none crashes, and
 * does so again at each start (nodeMatches in SwarmKit's manager/orchestrator/task.go). */
static int add_placement(struct swarm *swarm, json_object *task, json_object *service)
{
    json_object *placement = json_get_object(service, "placement");
    const char *role = json_get_string(placement, "role"), *node = json_get_string(placement, "node");
    json_object *asked = json_get_array(placement, "constraints");
    json_object *list = json_set_new_array(json_set_new_object(task, "Placement"), "Constraints");
    int failed = list ? 0 : MEMORIES_NO_MEMORY;
    if (role)
        failed |= json_add_string(list, plugin_format(swarm->call, "node.role==%s", role));
    if (node)
        failed |= json_add_string(list, plugin_format(swarm->call, "node.hostname==%s", node));
    if (service == gateways_service(swarm))
        failed |= json_add_string(list, "node.labels." LABEL_GATEWAY "==true");
    return failed | json_add_all(list, asked);
}

/* A service without "networks" is in that of the services. */
static int add_networks(struct swarm *swarm, json_object *task, json_object *service)
{
    json_object *asked = json_get_array(service, "networks"), *list = json_set_new_array(task, "Networks");
    int failed = 0;
    if (!asked || json_has_string(asked, SERVICE_NETWORK))
        failed |= json_set_string(json_add_new_object(list), "Target", services_network(swarm));
    if (json_has_string(asked, MODEL_NETWORK))
        failed |= json_set_string(json_add_new_object(list), "Target", MODEL_NETWORK);
    return failed;
}

/* Docker would drop the fraction of a second. */
int64_t service_stop_timeout_ms(json_object *service)
{
    if (json_get(service, "stop_timeout_ms"))
        return (json_get_int(service, "stop_timeout_ms", 0) + 999) / 1000 * 1000;
    return json_get(service, "stop_timeout_s") ? json_get_int(service, "stop_timeout_s", 0) * 1000 : -1;
}

static int add_task(struct swarm *swarm, json_object *spec, json_object *service, const char *image)
{
    static const char *const members[][2] = { { "command", "Command" },       { "arguments", "Args" },
                                              { "working_dir", "Dir" },       { "user", "User" },
                                              { "hostname", "Hostname" },     { "labels", "Labels" },
                                              { "stop_signal", "StopSignal" } };
    json_object *task = json_set_new_object(spec, "TaskTemplate");
    json_object *container = json_set_new_object(task, "ContainerSpec");
    int failed = json_set_string(container, "Image", image);
    for (size_t i = 0; i < ARRAY_COUNT(members); i++)
        failed |= json_set_optional_ref(container, members[i][1], json_get(service, members[i][0]));
    if (service_stop_timeout_ms(service) >= 0)
        failed |= json_set_int(container, "StopGracePeriod", service_stop_timeout_ms(service) * 1000000);
    failed |= add_environment(swarm, container, service);
    failed |= add_mounts(swarm, container, service);
    failed |= builtin_mount_haproxy(swarm->spec, service, container);
    failed |= files_refer(swarm, service, container);
    failed |= add_health(container, service);
    failed |= add_networks(swarm, task, service);
    json_object *restart = json_set_new_object(task, "RestartPolicy");
    failed |= json_set_string(restart, "Condition", "any") | json_set_int(restart, "Delay", RESTART_DELAY_NS);
    return failed | add_placement(swarm, task, service) | add_resources(task, service);
}

bool service_is_global(json_object *service)
{
    return json_says(service, "mode", "global");
}

static int add_mode(json_object *spec, json_object *service)
{
    json_object *mode = json_set_new_object(spec, "Mode");
    if (service_is_global(service))
        return json_set_new_object(mode, "Global") ? 0 : MEMORIES_NO_MEMORY;
    return json_set_int(json_set_new_object(mode, "Replicated"), "Replicas", json_get_int(service, "replicas", 1));
}

int64_t definition_delay_ms(const struct swarm *swarm, json_object *service)
{
    return UPDATE_DELAY_MS + (service == gateways_service(swarm) ? gateways_drain_ms(swarm) : 0);
}

/* A task that holds a port or a volume of its node must go before the next one can come. So must that of a global
 * service, unless requests depend on it. */
static int add_update(struct swarm *swarm, json_object *spec, json_object *service)
{
    bool exclusive = json_get(service, "ports") || json_get(service, "volumes") ||
                     (service_is_global(service) && !json_get(service, "balanced_ports") && !service_is_route(service));
    int64_t delay_ms = api_is_paced(swarm, service) ? NOTES_MS : definition_delay_ms(swarm, service);
    json_object *update = json_set_new_object(spec, "UpdateConfig");
    int failed =
        json_fill(update, JSON_INT("Parallelism", 1), JSON_TEXT("FailureAction", "pause"),
                  JSON_INT("Delay", delay_ms * 1000000), JSON_INT("Monitor", services_watch_ms(swarm) * 1000000));
    return failed | json_set_string(update, "Order", exclusive ? "stop-first" : "start-first");
}

/* Each task publishes its node's own port, and names resolve to the tasks' addresses: Docker's virtual addresses and
 * its routing mesh need IPVS in the nodes' kernel, which not every kernel has. */
static int add_endpoint(json_object *spec, json_object *service)
{
    json_object *ports = json_get_array(service, "ports");
    json_object *endpoint = json_set_new_object(spec, "EndpointSpec");
    json_object *list = json_count(ports) ? json_set_new_array(endpoint, "Ports") : NULL;
    int failed = json_set_string(endpoint, "Mode", "dnsrr");
    json_each(ports, from)
        failed |= json_add_object(list, JSON_TEXT("Protocol", json_get_string(from, "protocol")),
                                  JSON_INT("TargetPort", json_get_int(from, "target", 0)),
                                  JSON_INT("PublishedPort", json_get_int(from, "published", 0)),
                                  JSON_TEXT("PublishMode", "host"));
    return failed;
}

static int add_version(const struct swarm *swarm, json_object *service, json_object *labels)
{
    json_object *version = json_get(json_get(swarm_builder_shipment(swarm->spec), "engine"), "version");
    return json_get(service, "of_workload") ? json_set_optional_ref(labels, LABEL_VERSION, version) : 0;
}

/* The whole, with itself as a label: what Docker gives back has defaults in it, and could not be compared. */
int32_t definition_make(struct swarm *swarm, json_object *service, json_object **made)
{
    const char *image;
    int32_t code = image_of(swarm, service, &image);
    if (code)
        return code;
    AUTO_JSON json_object *spec = json_object_new_object();
    int failed = json_set_string(spec, "Name", json_get_string(service, "name"));
    failed |= add_task(swarm, spec, service, image);
    failed |= add_mode(spec, service);
    failed |= add_update(swarm, spec, service);
    failed |= add_endpoint(spec, service);
    const char *text = failed ? NULL : json_object_to_json_string_ext(spec, JSON_C_TO_STRING_PLAIN);
    const char *definition = plugin_copy(swarm->call, text);
    json_object *labels = definition ? json_set_new_object(spec, "Labels") : NULL;
    failed |= json_set_string(labels, LABEL_DEPLOYMENT, swarm->deployment);
    failed |= json_set_string(labels, LABEL_DEFINITION, definition);
    failed |= registry_label(swarm, service, labels) | add_version(swarm, service, labels);
    if (failed || !labels)
        return plugin_no_memory(swarm->call);
    *made = STEAL(spec);
    return MEMORIES_OK;
}

/* An empty placement is as good as none. */
json_object *definition_essence(json_object *spec)
{
    const char *text = label_in(spec, LABEL_DEFINITION);
    AUTO_JSON json_object *definition = text ? json_tokener_parse(text) : NULL;
    json_object *task = json_get_object(definition, "TaskTemplate");
    if (!task)
        return NULL;
    json_object_object_del(definition, "UpdateConfig");
    if (!json_count(json_get_array(json_get_object(task, "Placement"), "Constraints")))
        json_object_object_del(task, "Placement");
    return STEAL(definition);
}

bool definition_is_same(json_object *one, json_object *two)
{
    AUTO_JSON json_object *first = definition_essence(one);
    AUTO_JSON json_object *second = definition_essence(two);
    return first && json_object_equal(first, second);
}

bool definition_has_same_tasks(json_object *one, json_object *two)
{
    AUTO_JSON json_object *first = definition_essence(one);
    AUTO_JSON json_object *second = definition_essence(two);
    return json_object_equal(json_get(first, "TaskTemplate"), json_get(second, "TaskTemplate"));
}

/* The placement has to be there, see add_placement. */
int definition_take_from_task(json_object *spec, json_object *task)
{
    AUTO_JSON json_object *definition = definition_essence(spec);
    AUTO_JSON json_object *template = json_copy(json_get(task, "Spec"));
    if (!json_ensure_object(template, "Placement") || json_set(spec, "TaskTemplate", json_ref(template)) ||
        json_set(definition, "TaskTemplate", json_ref(template)))
        return MEMORIES_NO_MEMORY;
    const char *text = json_object_to_json_string_ext(definition, JSON_C_TO_STRING_PLAIN);
    return text ? json_set_string(json_get_object(spec, "Labels"), LABEL_DEFINITION, text) : MEMORIES_NO_MEMORY;
}

bool definition_replaces_tasks(json_object *one, json_object *two)
{
    AUTO_JSON json_object *first = definition_essence(one);
    AUTO_JSON json_object *second = definition_essence(two);
    return !json_object_equal(json_get(first, "TaskTemplate"), json_get(second, "TaskTemplate")) ||
           !json_object_equal(json_get(first, "EndpointSpec"), json_get(second, "EndpointSpec")) ||
           service_restarts(json_get(one, "TaskTemplate")) != service_restarts(json_get(two, "TaskTemplate"));
}
