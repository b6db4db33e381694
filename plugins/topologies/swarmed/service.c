/* service.c - the services of the swarm: making them as the spec says */
#include <stdio.h>
#include <string.h>

#include "plugins/common/cleanup.h"
#include "plugins/common/http.h"
#include "plugins/common/json.h"
#include "plugins/common/quote.h"
#include "plugins/topologies/swarmed/swarmed.h"

#define RESTART_DELAY_NS 500000000
#define UPDATE_MONITOR_NS 2000000000
/* Between a task that runs and the next one's turn. Without it Docker may have ended the next one already when it
 * learns that the first has failed. */
#define UPDATE_DELAY_NS 500000000

/* Docker stops what is in a network that ends, and tells so late. */
#define NETWORK_MS 30000

/* Docker can't change a network that is there. The other kind has another name, to which each service moves. */
static bool is_encrypted(const struct swarm *swarm)
{
    return json_get_bool(json_get_object(swarm->spec, "swarm"), "encrypted", false);
}

static const char *network_name(const struct swarm *swarm)
{
    return is_encrypted(swarm) ? ENCRYPTED_NETWORK : SERVICE_NETWORK;
}

/* ---- from the spec's words to Docker's ---- */

static int add_environment(struct swarm *swarm, json_object *container, json_object *service)
{
    json_object *list = json_set_new_array(container, "Env"), *asked = json_get_object(service, "env");
    int failed = json_add_string(list, "MEMORIES_NODE_NAME={{.Node.Hostname}}");
    if (!asked)
        return failed;
    json_object_object_foreach(asked, name, value) {
        struct plugin_text line = PLUGIN_TEXT(swarm->call);
        plugin_text_printf(&line, "%s=", name);
        quote_go_template(&line, json_object_get_string(value));
        failed |= json_add_string(list, plugin_text_take(&line));
    }
    return failed;
}

static int add_mounts(struct swarm *swarm, json_object *container, json_object *service)
{
    json_object *volumes = json_get_array(service, "volumes");
    json_object *list = json_count(volumes) ? json_set_new_array(container, "Mounts") : NULL;
    int failed = 0;
    for (size_t i = 0; i < json_count(volumes); i++) {
        json_object *mount = json_add_new_object(list);
        struct plugin_text path = PLUGIN_TEXT(swarm->call);
        quote_go_template(&path, json_get_string(json_at(volumes, i), "path"));
        const char *target = plugin_text_take(&path);
        failed |= json_set_string(mount, "Type", "volume");
        failed |= json_set_string(mount, "Source", json_get_string(json_at(volumes, i), "name"));
        failed |= target ? json_set_string(mount, "Target", target) : MEMORIES_NO_MEMORY;
    }
    return failed;
}

static int add_health(json_object *container, json_object *service)
{
    json_object *health = json_get_object(service, "health");
    if (!health)
        return 0;
    json_object *check = json_set_new_object(container, "Healthcheck");
    json_object *test = json_set_new_array(check, "Test"), *command = json_get_array(health, "command");
    int failed = json_add_string(test, "CMD");
    for (size_t i = 0; i < json_count(command); i++)
        failed |= json_add(test, json_ref(json_at(command, i)));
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

static int add_placement(struct swarm *swarm, json_object *task, json_object *service)
{
    json_object *placement = json_get_object(service, "placement");
    if (!placement)
        return 0;
    const char *role = json_get_string(placement, "role"), *node = json_get_string(placement, "node");
    json_object *asked = json_get_array(placement, "constraints");
    json_object *list = json_set_new_array(json_set_new_object(task, "Placement"), "Constraints");
    int failed = 0;
    if (role)
        failed |= json_add_string(list, plugin_format(swarm->call, "node.role==%s", role));
    if (node)
        failed |= json_add_string(list, plugin_format(swarm->call, "node.hostname==%s", node));
    for (size_t i = 0; i < json_count(asked); i++)
        failed |= json_add(list, json_ref(json_at(asked, i)));
    return failed;
}

static int add_task(struct swarm *swarm, json_object *spec, json_object *service, const char *image)
{
    json_object *task = json_set_new_object(spec, "TaskTemplate");
    json_object *container = json_set_new_object(task, "ContainerSpec");
    int failed = json_set_string(container, "Image", image);
    if (json_get(service, "command"))
        failed |= json_set(container, "Command", json_ref(json_get(service, "command")));
    if (json_get(service, "user"))
        failed |= json_set_string(container, "User", json_get_string(service, "user"));
    failed |= add_environment(swarm, container, service);
    failed |= add_mounts(swarm, container, service);
    failed |= add_health(container, service);
    json_object *network = json_add_new_object(json_set_new_array(task, "Networks"));
    failed |= json_set_string(network, "Target", network_name(swarm));
    json_object *restart = json_set_new_object(task, "RestartPolicy");
    failed |= json_set_string(restart, "Condition", "any") | json_set_int(restart, "Delay", RESTART_DELAY_NS);
    return failed | add_placement(swarm, task, service) | add_resources(task, service);
}

bool service_is_global(json_object *service)
{
    const char *mode = json_get_string(service, "mode");
    return mode && !strcmp(mode, "global");
}

static int add_mode(json_object *spec, json_object *service)
{
    json_object *mode = json_set_new_object(spec, "Mode");
    if (service_is_global(service))
        return json_set_new_object(mode, "Global") ? 0 : MEMORIES_NO_MEMORY;
    return json_set_int(json_set_new_object(mode, "Replicated"), "Replicas", json_get_int(service, "replicas", 1));
}

/* A task that holds a port or a volume of its node must go before the next one can come. */
static int add_update(json_object *spec, json_object *service)
{
    bool exclusive = json_get(service, "ports") || json_get(service, "volumes") || service_is_global(service);
    json_object *update = json_set_new_object(spec, "UpdateConfig");
    int failed = json_set_int(update, "Parallelism", 1);
    failed |= json_set_string(update, "FailureAction", "pause");
    failed |= json_set_int(update, "Delay", UPDATE_DELAY_NS);
    failed |= json_set_int(update, "Monitor", UPDATE_MONITOR_NS);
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
    for (size_t i = 0; i < json_count(ports); i++) {
        json_object *from = json_at(ports, i), *port = json_add_new_object(list);
        failed |= json_set_string(port, "Protocol", json_get_string(from, "protocol"));
        failed |= json_set_int(port, "TargetPort", json_get_int(from, "target", 0));
        failed |= json_set_int(port, "PublishedPort", json_get_int(from, "published", 0));
        failed |= json_set_string(port, "PublishMode", "host");
    }
    return failed;
}

/* The whole, with itself as a label: what Docker gives back has defaults in it, and could not be compared. */
static int32_t make_spec(struct swarm *swarm, json_object *service, json_object **made)
{
    const char *image;
    int32_t code = image_of(swarm, service, &image);
    if (code)
        return code;
    AUTO_JSON json_object *spec = json_object_new_object();
    int failed = json_set_string(spec, "Name", json_get_string(service, "name"));
    failed |= add_task(swarm, spec, service, image);
    failed |= add_mode(spec, service);
    failed |= add_update(spec, service);
    failed |= add_endpoint(spec, service);
    const char *text = failed ? NULL : json_object_to_json_string_ext(spec, JSON_C_TO_STRING_PLAIN);
    const char *definition = plugin_copy(swarm->call, text);
    json_object *labels = definition ? json_set_new_object(spec, "Labels") : NULL;
    failed |= json_set_string(labels, LABEL_DEPLOYMENT, swarm->deployment);
    failed |= json_set_string(labels, LABEL_DEFINITION, definition);
    if (failed || !labels)
        return plugin_no_memory(swarm->call);
    *made = STEAL(spec);
    return MEMORIES_OK;
}

/* ---- existing services ---- */

json_object *service_listed_spec(json_object *listed)
{
    return json_get_object(listed, "Spec");
}

static const char *label_of(json_object *spec, const char *label)
{
    return json_get_string(json_get_object(spec, "Labels"), label);
}

static json_object *service_listed(struct swarm *swarm, const char *name)
{
    for (size_t i = 0; i < json_count(swarm->services_listed); i++) {
        json_object *listed = json_at(swarm->services_listed, i);
        const char *found = json_get_string(service_listed_spec(listed), "Name");
        if (found && !strcmp(found, name))
            return listed;
    }
    return NULL;
}

int64_t service_replicas(json_object *spec)
{
    return json_get_int(json_get_object(json_get_object(spec, "Mode"), "Replicated"), "Replicas", -1);
}

/* ---- restarts ---- */

const char *service_restart_at(const struct swarm *swarm, const char *name)
{
    json_object *restart = json_get_object(swarm->request, "restart");
    const char *service = json_get_string(restart, "service");
    return service && !strcmp(service, name) ? json_get_string(restart, "at") : NULL;
}

int64_t service_restarts(json_object *task_spec)
{
    return json_get_int(task_spec, "ForceUpdate", 0);
}

static bool is_same(const char *one, const char *two)
{
    return one && two ? !strcmp(one, two) : one == two;
}

/* Docker replaces the tasks when their number of restarts is another one. So each spec has the number of the one before
 * it, and the label tells which restart has been counted. */
static int count_restarts(struct swarm *swarm, json_object *listed, json_object *spec)
{
    json_object *former = service_listed_spec(listed);
    const char *counted = label_of(former, LABEL_RESTART);
    const char *asked = service_restart_at(swarm, json_get_string(spec, "Name"));
    bool is_due = asked && !is_same(asked, counted);
    int64_t restarts = service_restarts(json_get_object(former, "TaskTemplate")) + is_due;
    int failed = restarts ? json_set_int(json_get_object(spec, "TaskTemplate"), "ForceUpdate", restarts) : 0;
    if (asked || counted)
        failed |= json_set_string(json_get_object(spec, "Labels"), LABEL_RESTART, asked ? asked : counted);
    return failed;
}

/* Replicas are compared too: a release of nodes raises them for a while, and may have been called off. */
static bool is_as_wanted(json_object *listed, json_object *wanted)
{
    const char *present = label_of(service_listed_spec(listed), LABEL_DEFINITION);
    return present && !strcmp(present, label_of(wanted, LABEL_DEFINITION)) &&
           is_same(label_of(service_listed_spec(listed), LABEL_RESTART), label_of(wanted, LABEL_RESTART)) &&
           service_replicas(service_listed_spec(listed)) == service_replicas(wanted);
}

bool service_is_ours(const struct swarm *swarm, json_object *listed)
{
    const char *owner = label_of(service_listed_spec(listed), LABEL_DEPLOYMENT);
    return owner && !strcmp(owner, swarm->deployment);
}

/* ---- making it so ---- */

static const char *update_path(struct swarm *swarm, json_object *listed)
{
    return plugin_format(swarm->call, "/services/%s/update?version=%lld", json_get_string(listed, "ID"),
                         (long long)json_get_int(json_get_object(listed, "Version"), "Index", 0));
}

int32_t service_update(struct swarm *swarm, json_object *listed, json_object *spec)
{
    const char *path = update_path(swarm, listed);
    if (!path)
        return plugin_no_memory(swarm->call);
    const struct memories_http_request request = swarm_post(swarm, swarm->manager, path, spec);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, &request, &response);
    if (!code && !swarm_accepted(response))
        swarm_wait(swarm, "updating %s: %s", json_get_string(service_listed_spec(listed), "Name"),
                   http_problem(swarm->call, response));
    return code;
}

/* The services' network: made once, and never changed. */
static int32_t ensure_network(struct swarm *swarm)
{
    const char *path = is_encrypted(swarm) ? "/networks/" ENCRYPTED_NETWORK "?scope=swarm"
                                           : "/networks/" SERVICE_NETWORK "?scope=swarm";
    const struct memories_http_request look = swarm_request(swarm, swarm->manager, "GET", path, NULL);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, &look, &response);
    if (code || response->status == 200)
        return code;
    AUTO_JSON json_object *body = json_object_new_object();
    int failed = json_set_string(body, "Name", network_name(swarm)) | json_set_string(body, "Driver", "overlay");
    failed |= json_set_bool(body, "Attachable", true) | json_set_bool(body, "CheckDuplicate", true);
    failed |= json_set_string(json_set_new_object(body, "Labels"), LABEL_DEPLOYMENT, swarm->deployment);
    if (is_encrypted(swarm))
        failed |= json_set_string(json_set_new_object(body, "Options"), "encrypted", "");
    const struct memories_http_request make =
        swarm_post(swarm, swarm->manager, "/networks/create", failed ? NULL : body);
    code = swarm_send(swarm, &make, &response);
    if (!code && !swarm_accepted(response) && response->status != 409)
        swarm_wait(swarm, "making the services' network: %s", http_problem(swarm->call, response));
    return code;
}

struct change {
    json_object *listed; /* NULL: to be created */
    json_object *spec;   /* owned; NULL: to be removed */
};

static int32_t note_changes(struct swarm *swarm, struct change *changes, size_t *count)
{
    json_object *services = json_get_array(swarm->spec, "services");
    AUTO_JSON json_object *wanted = json_object_new_object();
    for (size_t i = 0; i < json_count(services); i++) {
        const char *name = json_get_string(json_at(services, i), "name");
        json_object *listed = service_listed(swarm, name), *spec = NULL;
        if (json_set_bool(wanted, name, true))
            return plugin_no_memory(swarm->call);
        if (listed && !service_is_ours(swarm, listed))
            return plugin_fail(swarm->call, MEMORIES_CONFLICT, name,
                               "remove that service, or give this one another name",
                               "the swarm has a service %s that does not belong to %s", name, swarm->deployment);
        int32_t code = make_spec(swarm, json_at(services, i), &spec);
        if (code)
            return code;
        if (count_restarts(swarm, listed, spec)) {
            json_object_put(spec);
            return plugin_no_memory(swarm->call);
        }
        if (listed && is_as_wanted(listed, spec))
            json_object_put(spec);
        else
            changes[(*count)++] = (struct change){ listed, spec };
    }
    for (size_t i = 0; i < json_count(swarm->services_listed); i++) {
        json_object *listed = json_at(swarm->services_listed, i);
        if (service_is_ours(swarm, listed) && !json_get(wanted, json_get_string(service_listed_spec(listed), "Name")))
            changes[(*count)++] = (struct change){ listed, NULL };
    }
    return MEMORIES_OK;
}

static struct memories_http_request change_request(struct swarm *swarm, const struct change *change)
{
    if (change->listed && change->spec)
        return swarm_post(swarm, swarm->manager, swarm_keep(swarm, update_path(swarm, change->listed)), change->spec);
    if (change->spec)
        return swarm_post(swarm, swarm->manager, "/services/create", change->spec);
    const char *path = plugin_format(swarm->call, "/services/%s", json_get_string(change->listed, "ID"));
    return swarm_request(swarm, swarm->manager, "DELETE", swarm_keep(swarm, path), NULL);
}

static int32_t send_changes(struct swarm *swarm, const struct change *changes, size_t count)
{
    struct memories_http_request *requests = plugin_host->allocate(swarm->call, count * sizeof *requests);
    const struct memories_http_response **responses = plugin_host->allocate(swarm->call, count * sizeof *responses);
    if (!requests || !responses)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++)
        requests[i] = change_request(swarm, &changes[i]);
    int32_t code = http_send_all(swarm->call, requests, count, responses);
    for (size_t i = 0; !code && i < count; i++) {
        const char *name =
            json_get_string(changes[i].spec ? changes[i].spec : service_listed_spec(changes[i].listed), "Name");
        if (responses[i]->status == 400)
            return plugin_fail(swarm->call, MEMORIES_INVALID, name, "correct the service's configuration",
                               "Docker does not take service %s: %s", name, http_problem(swarm->call, responses[i]));
        if (!swarm_accepted(responses[i]))
            swarm_wait(swarm, "service %s: %s", name, http_problem(swarm->call, responses[i]));
    }
    if (!code && !swarm->waiting)
        swarm_wait(swarm, "%zu services are made", json_count(json_get_array(swarm->spec, "services")));
    return code;
}

/* Every node that stays gets new images before a task needs them. */
static int32_t load_everywhere(struct swarm *swarm)
{
    const struct swarm_node **nodes = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *nodes);
    size_t count = 0;
    if (!nodes)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < swarm->count; i++)
        if (swarm->nodes[i].role)
            nodes[count++] = &swarm->nodes[i];
    return images_load(swarm, nodes, count);
}

/* As after each backup and each restoration, which remove such services before they begin. */
static bool creates_volumes(const struct change *changes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        json_object *container = json_get_object(json_get_object(changes[i].spec, "TaskTemplate"), "ContainerSpec");
        if (!changes[i].listed && json_count(json_get_array(container, "Mounts")))
            return true;
    }
    return false;
}

int32_t services_apply(struct swarm *swarm)
{
    size_t most = json_count(json_get_array(swarm->spec, "services")) + json_count(swarm->services_listed), count = 0;
    struct change *changes = plugin_host->allocate(swarm->call, (most + 1) * sizeof *changes);
    if (!changes)
        return plugin_no_memory(swarm->call);
    int32_t code = note_changes(swarm, changes, &count);
    if (!code && count)
        code = load_everywhere(swarm);
    if (!code && count)
        code = ensure_network(swarm);
    if (!code && !swarm->waiting && creates_volumes(changes, count))
        code = volume_access_sweep(swarm);
    if (!code && count && !swarm->waiting)
        code = send_changes(swarm, changes, count);
    for (size_t i = 0; i < count; i++)
        json_object_put(changes[i].spec);
    return code;
}

static const char *former_network(const struct swarm *swarm)
{
    const char *former = is_encrypted(swarm) ? SERVICE_NETWORK : ENCRYPTED_NETWORK;
    for (size_t i = 0; i < json_count(swarm->networks_listed); i++) {
        json_object *network = json_at(swarm->networks_listed, i);
        const char *name = json_get_string(network, "Name"), *owner = label_of(network, LABEL_DEPLOYMENT);
        if (name && owner && !strcmp(name, former) && !strcmp(owner, swarm->deployment))
            return json_get_string(network, "Id");
    }
    return NULL;
}

/* Containers of others may be in it, and stay so: then the next change tries again. */
int32_t services_leave_network(struct swarm *swarm)
{
    const char *id = former_network(swarm);
    if (!id)
        return MEMORIES_OK;
    const char *path = swarm_keep(swarm, plugin_format(swarm->call, "/networks/%s", id));
    const struct memories_http_request request = swarm_request(swarm, swarm->manager, "DELETE", path, NULL);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, &request, &response);
    if (code || swarm_accepted(response) || response->status == 404)
        return code;
    swarm_wait(swarm, "the services' former network is still in use");
    if (swarm_waits_for_ms(swarm) >= NETWORK_MS)
        swarm->waiting = NULL;
    return MEMORIES_OK;
}
