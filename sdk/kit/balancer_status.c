/* balancer_status.c - where clients reach a balanced port, see balancer.h */
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/balancer.h"
#include "sdk/kit/http.h"

json_object *balancer_port_to(json_object *spec, int port)
{
    json_object *ports = json_get_array(json_get(spec, "load_balancer"), "ports"), *found = NULL;
    json_each(ports, entry) {
        if (json_get_int(entry, "to", 0) != port)
            continue;
        if (text_equals(json_get_string(entry, "scheme"), "https"))
            return entry;
        found = found ? found : entry;
    }
    return found;
}

int balancer_bypass(json_object *spec, int port)
{
    json_object *redirect = json_find_int(json_get_array(spec, "redirects"), "to", port);
    return (int)json_get_int(redirect, "port", port);
}

static json_object *planned(json_object *request, const char *member)
{
    return json_get(json_get(json_get(request, "spec"), "load_balancer"), member);
}

static bool is_direct(json_object *request)
{
    return json_object_get_boolean(planned(request, "direct"));
}

/* NULL unless the node is a member that runs. */
static const char *gateway_authority(struct memories_call *call, json_object *request, json_object *node,
                                     json_object *entry)
{
    const char *address = json_get_string(json_get(node, "outputs"), "address");
    if (!address || !json_says(node, "state", "ready") ||
        !json_has_string(planned(request, "nodes"), json_get_string(node, "name")))
        return NULL;
    return http_authority(call, address, (int)json_get_int(entry, is_direct(request) ? "port" : "node_port", 0));
}

const char *balancer_authority(struct memories_call *call, json_object *request, json_object *entry)
{
    const char *balancer = json_get_string(json_get(request, "load_balancer"), "address"), *unseen = NULL;
    if (!entry)
        return NULL;
    if (balancer)
        return plugin_format(call, "%s:%d", balancer, (int)json_get_int(entry, "port", 0));
    json_each(json_get_array(request, "nodes"), node) {
        const char *authority = gateway_authority(call, request, node, entry);
        if (authority && !json_get_bool(node, "unseen", false))
            return authority;
        unseen = unseen ? unseen : authority;
    }
    return unseen;
}

static int add_endpoint(struct memories_call *call, json_object *endpoints, json_object *entry, const char *authority)
{
    const char *scheme = json_get_string(entry, "scheme");
    const char *endpoint = authority && scheme ? plugin_format(call, "%s://%s", scheme, authority) : authority;
    return authority && (!endpoint || json_add_string(endpoints, endpoint));
}

int balancer_add_endpoints(struct memories_call *call, json_object *request, json_object *endpoints)
{
    json_object *ports = planned(request, "ports"), *nodes = json_get_array(request, "nodes");
    int failed = 0;
    json_each(planned(request, "sites"), site)
        json_each_string(json_get_array(site, "names"), name)
            failed |= json_add_format(endpoints, "https://%s%s", name, json_get_string_or(site, "path", ""));
    json_each(ports, entry) {
        if (json_get_bool(entry, "sites", false))
            continue;
        if (!is_direct(request))
            failed |= add_endpoint(call, endpoints, entry, balancer_authority(call, request, entry));
        json_each_while(nodes, node, is_direct(request))
            failed |= add_endpoint(call, endpoints, entry, gateway_authority(call, request, node, entry));
    }
    return failed;
}
