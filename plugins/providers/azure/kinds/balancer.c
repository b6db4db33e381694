/* balancer.c - a Standard Load Balancer, see kinds.h */
#include "plugins/providers/azure/kinds/kinds.h"

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/discovery.h"
#include "plugins/providers/azure/objects/looks.h"

#define FRONTEND_NAME "frontend"
#define PROBE_NAME "gateway"
/* The least that Azure takes. */
#define PROBE_INTERVAL_S 5
#define PROBES_IN_A_ROW 2
/* The most that it takes. By default it ends a connection after four idle minutes. */
#define IDLE_TIMEOUT_MINUTES 30

/* ---- What Azure shows ---- */

static json_object *properties_of(json_object *object)
{
    return json_get_object(object, "properties");
}

static json_object *find_part(json_object *seen, const char *list, const char *name)
{
    return id_find(json_get_array(properties_of(seen), list), "name", name);
}

json_object *balancer_frontend(json_object *seen)
{
    return find_part(seen, "frontendIPConfigurations", FRONTEND_NAME);
}

json_object *balancer_pool(json_object *seen)
{
    return find_part(seen, "backendAddressPools", POOL_NAME);
}

json_object *balancer_entries(json_object *seen)
{
    return json_get_array(properties_of(balancer_pool(seen)), "loadBalancerBackendAddresses");
}

bool balancer_is_busy(json_object *seen)
{
    return azure_state_goes_on(azure_state_of(seen));
}

bool balancer_has_failed(json_object *seen)
{
    return azure_state_of(seen) && !balancer_is_busy(seen) && !is_same_id(azure_state_of(seen), "Succeeded");
}

static const char *address_of(const struct view *view, json_object *seen)
{
    json_object *frontend = properties_of(balancer_frontend(seen));
    const char *id = json_get_string(json_get_object(frontend, "publicIPAddress"), "id");
    if (!id)
        return json_get_string(frontend, "privateIPAddress");
    return json_get_string(properties_of(view_find(view, &kind_address, id)), "ipAddress");
}

static int balancer_tell(const struct view *view, json_object *seen, json_object *outputs)
{
    return json_set_string(outputs, "address", address_of(view, seen));
}

static bool lacks_address(const struct view *view, json_object *seen)
{
    return !address_of(view, seen);
}

static void balancer_judge(json_object *seen, struct observed *observed)
{
    observed->state = balancer_is_busy(seen) ? MEMORIES_STATE_PENDING : MEMORIES_STATE_READY;
    observed->poll_ms = BALANCER_LOOK_MS;
}

static bool has_rule(json_object *rules, json_object *port)
{
    for (size_t i = 0; i < json_count(rules); i++) {
        json_object *rule = properties_of(json_at(rules, i));
        if (json_get_int(rule, "frontendPort", 0) == json_get_int(port, "port", 0))
            return json_get_int(rule, "backendPort", 0) == json_get_int(port, "node_port", 0);
    }
    return false;
}

static bool has_ports(const struct object *object, json_object *seen)
{
    json_object *ports = json_get_array(object->inputs, "ports");
    json_object *rules = json_get_array(properties_of(seen), "loadBalancingRules");
    json_each(ports, port)
        if (!has_rule(rules, port))
            return false;
    return json_count(ports) == json_count(rules);
}

static bool has_check(const struct object *object, json_object *seen)
{
    json_object *probe = properties_of(find_part(seen, "probes", PROBE_NAME));
    json_object *check = json_get_object(object->inputs, "check");
    return json_get_int(probe, "port", 0) == json_get_int(check, "port", 0) &&
           text_equals(json_get_string(probe, "requestPath"), json_get_string(check, "path"));
}

static int compare_ports(const struct object *object, json_object *seen, json_object *names)
{
    if (has_ports(object, seen))
        return 0;

    struct buffer text = { 0 };
    bool has_more = false;
    json_each(json_get_array(properties_of(seen), "loadBalancingRules"), rule) {
        int64_t port = json_get_int(properties_of(rule), "frontendPort", 0);
        has_more |= !json_find_int(json_get_array(object->inputs, "ports"), "port", port);
        buffer_printf(&text, " %d to %d,", (int)port, (int)json_get_int(properties_of(rule), "backendPort", 0));
    }

    AUTO_FREE char *rules = buffer_take(&text);
    json_object *entry =
        rules ? difference_add(names, "ports", "the load balancer's rules were changed: it forwards%s and nothing else",
                               *rules ? rules : " no port")
              : NULL;
    return json_set_bool(entry, "opens_port", has_more);
}

static int balancer_compare(const struct object *object, json_object *seen, json_object *names)
{
    bool is_internal = json_get(properties_of(balancer_frontend(seen)), "subnet");
    return compare_ports(object, seen, names) | (has_check(object, seen) ? 0 : json_add_string(names, "check")) |
           (is_internal == !!json_get(object->inputs, "subnet") ? 0 : json_add_string(names, "subnet"));
}

/* ---- Requests ---- */

/* Returns the properties of a new element of a list. */
static json_object *add_part(json_object *list, const char *name)
{
    json_object *part = json_add_new_object(list);
    return !name || json_set_string(part, "name", name) ? NULL : json_set_new_object(part, "properties");
}

static int add_frontend(const struct object *object, json_object *frontends)
{
    json_object *own = add_part(frontends, FRONTEND_NAME);
    const char *subnet = json_get_string(object->inputs, "subnet");
    if (!subnet)
        return kind_set_link(own, "publicIPAddress", json_get_string(object->inputs, "public_address"));
    return kind_set_link(own, "subnet", subnet) | json_set_string(own, "privateIPAllocationMethod", "Static") |
           kind_copy(own, "privateIPAddress", object, "private_address") |
           kind_copy(json_at(frontends, 0), "zones", object, "zones");
}

/* Azure ignores the older numberOfProbes. */
static int add_probe(const struct object *object, json_object *probes)
{
    json_object *own = add_part(probes, PROBE_NAME), *check = json_get_object(object->inputs, "check");
    return json_fill(own, JSON_TEXT("protocol", "Http"), JSON_INT("port", json_get_int(check, "port", 0)),
                     JSON_TEXT("requestPath", json_get_string(check, "path")),
                     JSON_INT("intervalInSeconds", PROBE_INTERVAL_S), JSON_INT("probeThreshold", PROBES_IN_A_ROW));
}

/* The parts of a balancer name each other by whole ids. The nodes keep their own way to the internet. */
static int add_rule(struct memories_call *call, const char *id, json_object *port, json_object *rules)
{
    int64_t number = json_get_int(port, "port", 0);
    json_object *own = add_part(rules, plugin_format(call, "port-%d", (int)number));
    const char *frontend = plugin_format(call, "%s/frontendIPConfigurations/" FRONTEND_NAME, id);
    const char *pool = plugin_format(call, "%s/backendAddressPools/" POOL_NAME, id);
    const char *probe = plugin_format(call, "%s/probes/" PROBE_NAME, id);
    if (!frontend || !pool || !probe)
        return MEMORIES_NO_MEMORY;
    return kind_set_link(own, "frontendIPConfiguration", frontend) | kind_set_link(own, "backendAddressPool", pool) |
           kind_set_link(own, "probe", probe) |
           json_fill(own, JSON_TEXT("protocol", "Tcp"), JSON_INT("frontendPort", number),
                     JSON_INT("backendPort", json_get_int(port, "node_port", 0)),
                     JSON_INT("idleTimeoutInMinutes", IDLE_TIMEOUT_MINUTES), JSON_BOOL("enableTcpReset", true),
                     JSON_BOOL("enableFloatingIP", false), JSON_BOOL("disableOutboundSnat", true));
}

static int balancer_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties"), *ports = json_get_array(object->inputs, "ports");
    json_object *rules = json_set_new_array(properties, "loadBalancingRules");
    const char *id = object_id(objects, object);
    int failed = !id || !add_part(json_set_new_array(properties, "backendAddressPools"), POOL_NAME);
    failed |= json_set_string(json_set_new_object(body, "sku"), "name", "Standard") |
              add_frontend(object, json_set_new_array(properties, "frontendIPConfigurations")) |
              add_probe(object, json_set_new_array(properties, "probes"));
    json_each_while(ports, port, !failed)
        failed = add_rule(objects->call, id, port, rules);
    return failed;
}

int balancer_send_back(json_object *entries, json_object *entry)
{
    static const char *const writable[] = { "ipAddress", "virtualNetwork", "subnet", "adminState" };
    json_object *own = add_part(entries, json_get_string(entry, "name"));
    int failed = !own;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(writable); i++)
        failed = json_set_optional_ref(own, writable[i], json_get(properties_of(entry), writable[i]));
    return failed;
}

bool balancer_was_overtaken(const struct rest_reply *reply)
{
    return reply->reason == REASON_STALE || reply->reason == REASON_BUSY;
}

static int keep_members(json_object *body, json_object *seen)
{
    json_object *entries = json_set_new_array(properties_of(balancer_pool(body)), "loadBalancerBackendAddresses");
    int failed = !entries;
    for (size_t i = 0; !failed && i < json_count(balancer_entries(seen)); i++)
        failed = balancer_send_back(entries, json_at(balancer_entries(seen), i));
    return failed;
}

static void take_change(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (balancer_was_overtaken(reply))
        object_answer(objects, object, MEMORIES_STATE_PENDING, NULL, BALANCER_LOOK_MS);
    else
        object_take_change(objects, object, reply);
}

static int32_t balancer_advance(struct objects *objects, struct object *object, const struct view *view,
                                json_object *seen)
{
    bool is_repeated = balancer_has_failed(seen) && !json_get_bool(object->outputs, "creating", false);
    if (balancer_is_busy(seen) || (has_ports(object, seen) && has_check(object, seen) && !is_repeated))
        return MEMORIES_OK;
    AUTO_JSON json_object *body = object_body(objects, object);
    struct rest_request request = object_request(objects, object, "PUT", NULL, body);
    request.etag = json_get_string(seen, "etag");
    return keep_members(body, seen) ? plugin_no_memory(objects->call)
                                    : object_run_request(objects, object, request, take_change);
}

static const struct kind *const balancer_told_by[] = { &kind_address, NULL };

const struct kind kind_balancer = {
    .type = "azure.load_balancer",
    .provider = "Microsoft.Network/loadBalancers",
    .version = NETWORK_VERSION,
    .fill = balancer_fill,
    .told_by = balancer_told_by,
    .tell = balancer_tell,
    .judge = balancer_judge,
    .compare = balancer_compare,
    .advance = balancer_advance,
    .is_incomplete = lacks_address,
    .update_all = objects_begin_update,
};
