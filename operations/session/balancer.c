/* balancer.c - a deployment's load balancer on record, see report.h */
#include "operations/session/addresses.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/session/resources.h"

json_object *balancer_of(json_object *record)
{
    return json_get_object(record_spec(record), "load_balancer");
}

/* Whether clients find the real ports at the nodes' own addresses. */
static bool is_on_nodes(json_object *record)
{
    return json_get_bool(balancer_of(record), "direct", false) || json_get_bool(balancer_of(record), "shared", false);
}

bool balancer_is_provided(const struct session *session)
{
    return json_get_bool(session->provider->description, "load_balancer", false) && !is_on_nodes(session->record);
}

int64_t balancer_drain_s(json_object *record)
{
    return gateway_drain_s(record_spec(record), record_choices(record));
}

const char *balancer_address(const struct session *session, json_object *resources)
{
    json_each(resources, resource) {
        enum resource_state state = resource_state(resource);
        if (session_type_is(session, resource, "is_balancer") && state != RESOURCE_NO_STATE && state != RESOURCE_LOST)
            return json_get_string(resource_outputs(resource), "address");
    }
    return NULL;
}

json_object *balancer_entrances(const struct session *session, json_object *resources)
{
    AUTO_JSON json_object *hosts = json_object_new_array();
    const char *address = balancer_address(session, resources);
    if (balancer_is_provided(session))
        return address && json_add_string(hosts, address) ? NULL : STEAL(hosts);
    json_object *members = json_get_array(balancer_of(session->record), "nodes");
    json_each(resources, resource) {
        address = json_get_string(resource_outputs(resource), "address");
        if (address && session_type_is(session, resource, "is_node") &&
            json_has_string(members, resource_node(resource)) && json_add_string(hosts, address))
            return NULL;
    }
    return STEAL(hosts);
}

int balancer_entrance_port(const struct session *session, json_object *port)
{
    bool is_real = balancer_is_provided(session) || is_on_nodes(session->record);
    return (int)json_get_int(port, is_real ? "port" : "node_port", 0);
}

char *balancer_endpoint(const char *scheme, const char *host, int port)
{
    bool is_ipv6 = strchr(host, ':');
    return text_format("%s%s%s%s%s:%d", scheme ? scheme : "", scheme ? "://" : "", is_ipv6 ? "[" : "", host,
                       is_ipv6 ? "]" : "", port);
}

json_object *balancer_site_urls(json_object *record)
{
    AUTO_JSON json_object *urls = json_object_new_array();
    json_each(json_get_array(balancer_of(record), "sites"), site) {
        json_each_string(json_get_array(site, "names"), name)
            if (*name != '*' && json_add_format(urls, "https://%s%s", name, json_get_string_or(site, "path", "")))
                return NULL;
    }
    return STEAL(urls);
}

int balancer_tell(const struct session *session, json_object *record, json_object *resources, json_object *request)
{
    if (!balancer_of(record))
        return 0;
    const char *address = balancer_address(session, resources);
    json_object *told = json_set_new_object(request, "load_balancer");
    return json_set_int(told, "drain_s", balancer_drain_s(record)) ||
           json_set_new(told, "addresses", balancer_entrances(session, resources)) ||
           (address && json_set_string(told, "address", address)) ||
           json_take_members(told, json_get_object(record_choices(record), "load_balancer"),
                             (const char *const[]){ "proxy_from", NULL });
}

int balancer_add_second_addresses(json_object *record, json_object *hosts)
{
    json_each_string(json_get(balancer_of(record), "nodes"), member) {
        json_object *choice = json_get(json_get(record_choices(record), "nodes"), member);
        if (json_get(choice, "second_address") && json_add(hosts, json_ref(json_get(choice, "second_address"))))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}
