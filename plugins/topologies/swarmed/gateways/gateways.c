/*
 * gateways.c - the service memories-gateway in the swarm: its definition, its nodes, and its ports
 *
 * It has a task on each node with LABEL_GATEWAY. A task that is told to end drains first (docs/internals/gateway.md),
 * so Docker's own ways to end one lose no request.
 */

#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/sites.h"

/* After its drain a gateway gives open requests 30 s. */
#define FINISH_S 45
/* Workers look for a manager that they miss once a minute. */
#define GOSSIP_MS 75000

static json_object *balancer_of(const struct swarm *swarm)
{
    return json_get_object(swarm->spec, "load_balancer");
}

bool service_is_gateway(json_object *service)
{
    return json_says(service, "name", GATEWAY_SERVICE);
}

bool service_is_route(json_object *service)
{
    return json_get_bool(service, "is_route", false);
}

bool service_has_gateway_image(json_object *service)
{
    return service_is_gateway(service) || service_is_route(service);
}

bool service_orders_certificates(json_object *service)
{
    return json_get_bool(service, "orders_certificates", false);
}

json_object *gateways_service(const struct swarm *swarm)
{
    return balancer_of(swarm) ? service_of_spec(swarm, GATEWAY_SERVICE) : NULL;
}

int64_t gateways_drain_ms(const struct swarm *swarm)
{
    return json_get_int(json_get_object(swarm->request, "load_balancer"), "drain_s", 0) * 1000;
}

/* ---- The definition ---- */

static bool is_of_worker(const struct swarm *swarm, const char *address)
{
    for (const struct swarm_node *node = swarm->nodes; node < swarm->nodes + swarm->count; node++)
        if (text_equals(node->role, WORKERS) && text_equals(node->address, address))
            return true;
    return false;
}

/* Other settings replace all gateways, so workers, which come and go, are left out. A name that points to one gets its
 * certificate all the same, as it does behind NAT. */
static int settle_acme(const struct swarm *swarm, json_object *file)
{
    AUTO_JSON json_object *settings = json_tokener_parse(json_get_string(file, "content"));
    json_object *addresses = json_set_new_array(json_get(settings, "acme"), "addresses");
    int failed = !addresses;
    json_each_string(json_get_array(json_get(swarm->request, "load_balancer"), "addresses"), entry)
        if (!is_of_worker(swarm, entry))
            failed |= json_add_string(addresses, entry);
    AUTO_FREE char *text = failed ? NULL : json_write(settings, JSON_C_TO_STRING_NOSLASHESCAPE);
    return !text || json_set_string(file, "content", text);
}

/* The label lets anybody who has Docker's lists know what a gateway does. Its certificates are only named there. */
int32_t gateways_settle(struct swarm *swarm)
{
    json_object *gateway = gateways_service(swarm), *command = json_get_array(gateway, "command");
    if (!gateway)
        return MEMORIES_OK;
    json_object *file = json_at(json_get_array(gateway, "files"), 0);
    if (service_orders_certificates(gateway) && settle_acme(swarm, file))
        return plugin_no_memory(swarm->call);
    const char *proxy = json_get_string(json_get_object(swarm->request, "load_balancer"), "proxy_from");
    const char *settings = json_get_string(file, "content");
    int64_t drain_s = gateways_drain_ms(swarm) / 1000;
    const char *seconds = plugin_format(swarm->call, "%lld", (long long)drain_s);
    int failed = !seconds || json_add_string(command, "--drain") || json_add_string(command, seconds) ||
                 (proxy && (json_add_string(command, "--proxy-from") || json_add_string(command, proxy))) ||
                 json_set_int(gateway, "stop_timeout_s", drain_s + FINISH_S) ||
                 json_set_string(json_set_new_object(gateway, "labels"), LABEL_ROUTES, settings);
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}

/* Of a ContainerSpec; NULL: it is not a gateway's. */
static const char *settings_of(json_object *container)
{
    return label_in(container, LABEL_ROUTES);
}

static const char *settings_of_task(json_object *task)
{
    return settings_of(json_get_object(json_get_object(task, "Spec"), "ContainerSpec"));
}

json_object *gateways_listed(const struct swarm *swarm)
{
    json_object *listed = service_listed(swarm, GATEWAY_SERVICE);
    return settings_of(service_container(service_listed_spec(listed))) ? listed : NULL;
}

/* ---- Routes and ports ---- */

static bool leads_to(json_object *entry, json_object *service)
{
    json_each(json_get_array(service, "balanced_ports"), port)
        if (json_object_equal(json_get(port, "published"), json_get(entry, "to")))
            return true;
    return false;
}

static json_object *find_route(json_object *settings, json_object *port)
{
    json_each(json_get_array(settings, "routes"), route)
        if (json_object_equal(json_get(route, "port"), port))
            return route;
    return NULL;
}

static bool checks_alike(json_object *one, json_object *two)
{
    static const char *const keys[] = { "targets", "check", "check_host", "proxy_protocol", "tls" };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (!json_object_equal(json_get(one, keys[i]), json_get(two, keys[i])))
            return false;
    return true;
}

/* Docker lists the network by its id, and the label has its name. */
static bool is_in_network(const struct swarm *swarm, json_object *listed)
{
    AUTO_JSON json_object *definition = definition_essence(service_listed_spec(listed));
    json_object *networks = json_get_array(json_get_object(definition, "TaskTemplate"), "Networks");
    return text_equals(json_get_string(json_at(networks, 0), "Target"), services_network(swarm));
}

static json_object *site_routes(json_object *settings)
{
    return json_get_array(json_get(settings, "sites"), "routes");
}

/* Whether a present site leads to the service, and checks it as one of the wanted settings does, under any name. */
static bool site_judges(json_object *site, json_object *service, json_object *wanted)
{
    const char *port = text_after(json_string_at(json_get(site, "targets"), 0), json_get_string(service, "name"));
    for (size_t i = 0; port && *port == ':' && i < json_count(site_routes(wanted)); i++)
        if (checks_alike(site, json_at(site_routes(wanted), i)))
            return true;
    return false;
}

/* If the CA is replaced in one round, the present gateways refuse the certificates of sound new tasks. */
static bool site_refuses_new_tasks(const struct swarm *swarm, json_object *site)
{
    return json_get_bool(site, "verify", false) && json_get_bool(swarm->request, "authority_is_untrusted", false);
}

/* Gateways call a site by its first name and its path. */
static const char *name_site(struct swarm *swarm, json_object *site)
{
    const char *name = json_string_at(json_get(site, "names"), 0), *path = json_get_string(site, "path");
    return swarm_format(swarm, SITE_ROUTE "%s%s", name ? name : "", path ? path : "");
}

size_t gateways_checked_routes(struct swarm *swarm, json_object *service, const char *routes[ROUTES_MAX])
{
    json_object *listed = gateways_listed(swarm), *entries = json_get_array(balancer_of(swarm), "ports");
    const char *file = json_get_string(json_at(json_get_array(gateways_service(swarm), "files"), 0), "content");
    if (!listed || !file || !json_get(service, "balanced_ports") || !is_in_network(swarm, listed))
        return 0;
    AUTO_JSON json_object *present = json_tokener_parse(settings_of(service_container(service_listed_spec(listed))));
    AUTO_JSON json_object *wanted = json_tokener_parse(file);
    size_t count = 0;
    json_each_while(entries, entry, count < GATEWAY_ROUTES_MAX) {
        json_object *port = json_get(entry, "port");
        if (leads_to(entry, service) && checks_alike(find_route(present, port), find_route(wanted, port)))
            routes[count++] = swarm_format(swarm, PORT_ROUTE "%d", json_object_get_int(port));
    }
    json_each_while(site_routes(present), site, count < ROUTES_MAX)
        if (site_judges(site, service, wanted) && !site_refuses_new_tasks(swarm, site))
            routes[count++] = name_site(swarm, site);
    return count;
}

/* A task of a gateway that runs, or is yet to run or to end. The managers never learn of its end if its node is lost.
 */
static bool is_alive(const struct swarm *swarm, json_object *task)
{
    return settings_of_task(task) && !task_has_ended(task) && !task_is_lost(swarm, task);
}

bool gateways_exist(const struct swarm *swarm)
{
    for (size_t i = 0; i < json_count(swarm->tasks_listed); i++)
        if (is_alive(swarm, json_at(swarm->tasks_listed, i)))
            return true;
    return gateways_listed(swarm);
}

static bool listens_at(json_object *settings, json_object *port)
{
    json_object *sites = json_get(settings, "sites");
    return find_route(settings, port) || json_object_equal(json_get(sites, "http_port"), port) ||
           json_object_equal(json_get(sites, "https_port"), port);
}

static bool has_port_of(json_object *task, json_object *ports)
{
    AUTO_JSON json_object *settings = json_tokener_parse(settings_of_task(task));
    json_each(ports, port)
        if (text_equals(json_get_string(port, "protocol"), "tcp") && listens_at(settings, json_get(port, "published")))
            return true;
    return false;
}

bool gateways_hold_port_of(const struct swarm *swarm, json_object *service)
{
    json_object *ports = json_get_array(service, "ports");
    for (size_t i = 0; ports && i < json_count(swarm->tasks_listed); i++)
        if (is_alive(swarm, json_at(swarm->tasks_listed, i)) && has_port_of(json_at(swarm->tasks_listed, i), ports))
            return true;
    return false;
}

int gateways_add_addresses(struct swarm *swarm, json_object *service, json_object *addresses)
{
    int failed = 0;
    json_each(json_get_array(balancer_of(swarm), "ports"), entry) {
        const char *authority = balancer_authority(swarm->call, swarm->request, entry);
        if (authority && leads_to(entry, service))
            failed |= json_add_string(addresses, authority);
    }
    json_each(json_get_array(balancer_of(swarm), "sites"), site) {
        const char *name = json_string_at(json_get(site, "names"), 0);
        if (!name || *name == '*' || !leads_to(site, service))
            continue;
        const char *authority = swarm_format(swarm, "%s:%d", name, SITE_HTTPS_PORT);
        failed |= !json_has_string(addresses, authority) && json_add_string(addresses, authority);
    }
    return failed;
}

/* ---- Nodes ---- */

/* When an active node loses the label, Docker takes its task for ended at once, though that still drains and has its
 * ports (rejectNoncompliantTasks in SwarmKit). So the label stays until the gateways are gone. */
bool gateways_need_label(const struct swarm *swarm, const struct swarm_node *node)
{
    if (balancer_of(swarm))
        return json_has_string(json_get_array(balancer_of(swarm), "nodes"), node->name);
    return listed_has_gateway(node->listed) && gateways_exist(swarm);
}

/* A restarted node learns the services' names from the others, by gossip. It calls the managers for that; the only
 * manager has to wait until a worker calls it (rejoinClusterBootStrap in libnetwork). Until then its gateway and its
 * tasks would find nobody. */
int32_t gateways_await_gossip(struct swarm *swarm)
{
    array_each_while(swarm->nodes, swarm->count, node, balancer_of(swarm)) {
        if (!node->role || !node->is_manager || !listed_is_leaving(node->listed))
            continue;
        bool is_alone;
        int32_t code = swarm_ask_gossip(swarm, node, &is_alone);
        if (code)
            return code;
        if (is_alone)
            swarm_wait(swarm, "waiting for the other nodes to reconnect to %s", node->name);
    }
    if (swarm_waits_for_ms(swarm) > GOSSIP_MS)
        swarm->waiting = NULL;
    return MEMORIES_OK;
}

/* Docker looks at the constraints of a paused node's tasks only when their service is updated, though without change
 * (reconcileServices in SwarmKit's manager/orchestrator/global). */
int32_t gateways_drain(struct swarm *swarm, const bool *leaving, const struct swarm_node **draining)
{
    bool is_overlooked = false;
    *draining = NULL;
    json_each(swarm->tasks_listed, task) {
        const struct swarm_node *node = swarm_node_of(swarm, task);
        if (!node || !leaving[node - swarm->nodes] || !is_alive(swarm, task))
            continue;
        *draining = *draining && *draining < node ? *draining : node;
        is_overlooked |= task_is_wanted(task) && !listed_has_gateway(node->listed);
    }
    json_object *listed = is_overlooked ? gateways_listed(swarm) : NULL;
    return listed ? service_update(swarm, listed, service_listed_spec(listed)) : MEMORIES_OK;
}
