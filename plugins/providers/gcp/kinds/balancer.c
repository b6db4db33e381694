/*
 * balancer.c - the parts of a regional passthrough load balancer
 *
 * A forwarding rule for each port leads from the address to the one backend service. That has a health check, and
 * groups of network endpoints, which hold the members (members.c).
 */
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/kinds/kinds.h"

#define CHECK_INTERVAL_S 5
#define CHECK_TIMEOUT_S 3
/* So many checks in a row change a member's health. */
#define CHECK_THRESHOLD 2

static bool is_internal(const struct object *object)
{
    return json_get_bool(object->inputs, "internal", false);
}

/* Addresses have the same words for their type as the other parts have for their scheme. */
static const char *scheme_of(const struct object *object)
{
    return is_internal(object) ? "INTERNAL" : "EXTERNAL";
}

static int compare_scheme(const struct object *object, const char *present, json_object *names)
{
    return text_equals(present, scheme_of(object)) ? 0 : json_add_string(names, "internal");
}

/* ---- The address ---- */

static int address_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    int failed = json_set_string(body, "addressType", scheme_of(object));
    if (!is_internal(object))
        return failed | json_set_string(body, "networkTier", GCP_STATIC_TIER);
    return failed | kind_copy(body, "subnetwork", object, "subnet") | kind_copy(body, "address", object, "address") |
           json_set_string(body, "purpose", "SHARED_LOADBALANCER_VIP");
}

static int address_tell(json_object *seen, json_object *outputs)
{
    return json_set_string(outputs, "address", json_get_string(seen, "address"));
}

static int address_compare(const struct object *object, json_object *seen, json_object *names)
{
    return compare_scheme(object, json_get_string(seen, "addressType"), names);
}

const struct kind kind_balancer = {
    .type = "gcp.balancer_address",
    .scope = GCP_REGIONAL,
    .collection = "addresses",
    .fill = address_fill,
    .tell = address_tell,
    .judge = address_judge,
    .compare = address_compare,
};

/* ---- The health check ---- */

static int check_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *http = json_set_new_object(body, "httpHealthCheck");
    return json_set_string(body, "type", "HTTP") | kind_copy(http, "port", object, "port") |
           kind_copy(http, "requestPath", object, "request_path") |
           json_fill(body, JSON_INT("checkIntervalSec", CHECK_INTERVAL_S), JSON_INT("timeoutSec", CHECK_TIMEOUT_S),
                     JSON_INT("healthyThreshold", CHECK_THRESHOLD), JSON_INT("unhealthyThreshold", CHECK_THRESHOLD));
}

const struct kind kind_check = {
    .type = "gcp.health_check",
    .scope = GCP_REGIONAL,
    .collection = "healthChecks",
    .api_name = "regionHealthChecks",
    .fill = check_fill,
    .witness = &kind_service,
};

/* ---- A group: the members of one zone and subnet ---- */

static int group_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return json_set_string(body, "networkEndpointType", "GCE_VM_IP") | kind_copy(body, "network", object, "network") |
           kind_copy(body, "subnetwork", object, "subnet");
}

const struct kind kind_group = {
    .type = "gcp.endpoint_group",
    .scope = GCP_ZONAL,
    .collection = "networkEndpointGroups",
    .fill = group_fill,
    .witness = &kind_service,
};

/* ---- The backend service ---- */

static int service_fill_change(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *groups = json_get_array(object->inputs, "groups"), *backends = json_set_new_array(body, "backends");
    int failed = json_add_string(json_set_new_array(body, "healthChecks"), json_get_string(object->inputs, "check"));
    json_each_string_while(groups, group, !failed) {
        const char *link = plugin_format(objects->call, GCP_LINK_PREFIX "%s", group);
        failed = !link || json_add_object(backends, JSON_TEXT("group", link), JSON_TEXT("balancingMode", "CONNECTION"));
    }
    return failed;
}

/* By default the TCP connections of a member that turns unhealthy go on, which a gateway relies on when it drains. */
static int service_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return json_set_string(body, "loadBalancingScheme", scheme_of(object)) | json_set_string(body, "protocol", "TCP") |
           (is_internal(object) ? kind_copy(body, "network", object, "network") : 0) |
           service_fill_change(objects, object, body);
}

static const char *group_at(json_object *seen, size_t index)
{
    return link_path(json_get_string(json_at(json_get_array(seen, "backends"), index), "group"));
}

static int service_refer(json_object *seen, json_object *referred)
{
    const char *check = link_path(json_string_at(json_get_array(seen, "healthChecks"), 0));
    int failed = check ? json_set_bool(referred, check, true) : 0;
    for (size_t i = 0; group_at(seen, i); i++)
        failed |= json_set_bool(referred, group_at(seen, i), true);
    return failed;
}

static int service_compare(const struct object *object, json_object *seen, json_object *names)
{
    json_object *groups = json_get_array(object->inputs, "groups");
    bool same = json_count(groups) == json_count(json_get_array(seen, "backends"));
    for (size_t i = 0; same && group_at(seen, i); i++)
        same = json_has_string(groups, group_at(seen, i));
    return (same ? 0 : json_add_string(names, "groups")) |
           compare_scheme(object, json_get_string(seen, "loadBalancingScheme"), names);
}

const struct kind kind_service = {
    .type = "gcp.backend_service",
    .scope = GCP_REGIONAL,
    .collection = "backendServices",
    .api_name = "regionBackendServices",
    .has_fingerprint = true,
    .fill = service_fill,
    .fill_change = service_fill_change,
    .refer = service_refer,
    .compare = service_compare,
};

/* ---- A forwarding rule ---- */

/* An internal one names its tier too: the project's default may be Standard, which Google refuses for it. */
static int rule_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return json_set_string(body, "loadBalancingScheme", scheme_of(object)) |
           kind_copy(body, "IPAddress", object, "address") | json_set_string(body, "IPProtocol", "TCP") |
           json_add_string(json_set_new_array(body, "ports"), json_get_string(object->inputs, "port")) |
           kind_copy(body, "backendService", object, "service") |
           json_set_string(body, "networkTier", GCP_STATIC_TIER) |
           (is_internal(object) ? kind_copy(body, "subnetwork", object, "subnet") : 0);
}

const struct kind kind_rule = {
    .type = "gcp.forwarding_rule",
    .scope = GCP_REGIONAL,
    .collection = "forwardingRules",
    .fill = rule_fill,
};
