/* endpoints.c - compares the sites and ports of two specs, see endpoints.h */
#include "operations/migration/endpoints.h"

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "core/base/json.h"
#include "operations/bootstrap/notes.h"
#include "operations/record/record.h"

static int add_port(json_object *endpoints, json_object *port)
{
    return json_set_bool(endpoints, SHORT_TEXT(32, "port %d", json_object_get_int(port)), true);
}

static int add_balanced(json_object *endpoints, json_object *balancer)
{
    int failed = 0;
    json_each(json_get(balancer, "sites"), site)
        json_each_string(json_get(site, "names"), name) {
            AUTO_FREE char *url = text_format("https://%s%s", name, json_get_string_or(site, "path", ""));
            failed |= !url || json_set_bool(endpoints, url, true);
        }

    json_each(json_get(balancer, "ports"), entry)
        if (!json_get_bool(entry, "sites", false))
            failed |= add_port(endpoints, json_get(entry, "port"));
    return failed;
}

static int add_published(json_object *endpoints, json_object *services)
{
    int failed = 0;
    json_each(services, service)
        json_each_while(json_get(service, "ports"), entry, !json_says(service, "name", GATEWAY_SERVICE))
            failed |= add_port(endpoints, json_get(entry, "published"));
    return failed;
}

/* A workload's port is closed if a gateway leads to it. A server's stays open. */
static int add_of_node(json_object *endpoints, json_object *spec, bool has_server)
{
    json_object *balancer = json_get(spec, "load_balancer");
    int failed = 0;
    json_each(json_get(json_get(json_at(json_get(spec, "nodes"), 0), "bootstrap"), "ports"), port) {
        int number = json_object_get_int(port);
        bool is_behind = json_find_int(json_get(balancer, "sites"), "to", number) ||
                         json_find_int(json_get(balancer, "ports"), "to", number);
        if (has_server || !is_behind)
            failed |= add_port(endpoints, port);
    }
    return failed;
}

/* {endpoint: true}. A swarm's nodes have only the ports of their engines. New reference; NULL without memory. */
static json_object *list_endpoints(json_object *config, json_object *spec)
{
    AUTO_JSON json_object *endpoints = json_object_new_object();
    json_object *services = json_get(spec, "services");
    int failed =
        add_balanced(endpoints, json_get(spec, "load_balancer")) ||
        (services ? add_published(endpoints, services) : add_of_node(endpoints, spec, json_get(config, "server")));
    return failed ? NULL : STEAL(endpoints);
}

int endpoints_compare(json_object *record, const struct blueprint *design, bool *are_kept)
{
    AUTO_JSON json_object *before = list_endpoints(record_config(record), record_spec(record));
    AUTO_JSON json_object *after = list_endpoints(design->config, design->spec);
    AUTO_JSON json_object *previous = json_keys(before), *present = json_keys(after);
    AUTO_JSON json_object *lost = json_except(previous, NULL, after);
    if (!before || !after || !previous || !present || !lost)
        return MEMORIES_NO_MEMORY;

    *are_kept = !json_count(lost);
    if (*are_kept)
        return 0;

    AUTO_FREE char *gone = json_join(lost, NULL, ", ", SIZE_MAX), *offered = json_join(present, NULL, ", ", SIZE_MAX);
    if (!gone || !offered)
        return MEMORIES_NO_MEMORY;

    AUTO_FREE char *text = text_format("clients of %s must be reconfigured: the new deployment serves at %s", gone,
                                       json_count(present) ? offered : "no port");
    return notes_warn(design->notes, NULL, text);
}
