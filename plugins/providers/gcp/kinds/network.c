/* network.c - a deployment's own network: subnets, the way out of it, static addresses, what is let in */
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/kinds/kinds.h"

/* ---- Network ---- */

/* Without autoCreateSubnetworks Google would create a legacy network, which has no subnets. The MTU is the one that
 * Docker assumes; with Google's 1460 a full packet of an overlay network would not fit. */
static int network_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return json_set_bool(body, "autoCreateSubnetworks", false) | json_set_int(body, "mtu", GCP_MTU) |
           json_set_string(json_set_new_object(body, "routingConfig"), "routingMode", "REGIONAL");
}

const struct kind kind_network = {
    .type = "gcp.network",
    .scope = GCP_GLOBAL,
    .collection = "networks",
    .fill = network_fill,
    .witness = &kind_instance,
};

/* ---- Subnet ---- */

/* Nodes without a public address reach Google's own services all the same. */
static int subnetwork_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return kind_copy(body, "network", object, "network") | kind_copy(body, "ipCidrRange", object, "cidr") |
           json_set_bool(body, "privateIpGoogleAccess", true);
}

const struct kind kind_subnetwork = {
    .type = "gcp.subnetwork",
    .scope = GCP_REGIONAL,
    .collection = "subnetworks",
    .fill = subnetwork_fill,
    .witness = &kind_instance,
};

/* ---- The way out for nodes without a public address ---- */

static int router_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *nat = json_add_new_object(json_set_new_array(body, "nats"));
    return kind_copy(body, "network", object, "network") | json_set_string(nat, "name", "nat") |
           json_set_string(nat, "natIpAllocateOption", "AUTO_ONLY") |
           json_set_string(nat, "sourceSubnetworkIpRangesToNat", "ALL_SUBNETWORKS_ALL_IP_RANGES");
}

const struct kind kind_router = {
    .type = "gcp.router",
    .scope = GCP_REGIONAL,
    .collection = "routers",
    .fill = router_fill,
};

/* ---- A node's static public address ---- */

static int address_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return json_set_string(body, "addressType", "EXTERNAL") | json_set_string(body, "networkTier", GCP_STATIC_TIER);
}

static int address_tell(json_object *seen, json_object *outputs)
{
    return json_set_string(outputs, "public_ip", json_get_string(seen, "address"));
}

void address_judge(json_object *seen, struct observed *observed)
{
    if (!json_get_string(seen, "address") || text_equals(json_get_string(seen, "status"), "RESERVING"))
        observed->state = MEMORIES_STATE_PENDING;
}

/* An instance is no witness of it: the instance does not tell whether its address is still reserved. */
const struct kind kind_address = {
    .type = "gcp.address",
    .scope = GCP_REGIONAL,
    .collection = "addresses",
    .fill = address_fill,
    .tell = address_tell,
    .judge = address_judge,
};

/* ---- Firewall ---- */

/* The inputs are in Google's words. */
static int firewall_fill_change(const struct objects *objects, const struct object *object, json_object *body)
{
    return kind_copy(body, "allowed", object, "allowed") | kind_copy(body, "sourceRanges", object, "sources");
}

static int firewall_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return kind_copy(body, "network", object, "network") | json_set_string(body, "direction", "INGRESS") |
           json_add_string(json_set_new_array(body, "targetTags"), json_get_string(object->inputs, "tag")) |
           firewall_fill_change(objects, object, body);
}

/* Whether each element of `one` is in `other`, which is as long; Google gives them back in an order of its own. */
static bool has_same(json_object *one, json_object *other)
{
    for (size_t i = 0; i < json_count(one); i++)
        if (!json_has(other, json_at(one, i)))
            return false;
    return json_count(one) == json_count(other);
}

static int firewall_compare(const struct object *object, json_object *seen, json_object *names)
{
    bool same_sources = has_same(json_get_array(object->inputs, "sources"), json_get_array(seen, "sourceRanges"));
    bool same_allowed = has_same(json_get_array(object->inputs, "allowed"), json_get_array(seen, "allowed"));
    return (same_sources ? 0 : json_add_string(names, "sources")) |
           (same_allowed ? 0 : json_add_string(names, "allowed"));
}

const struct kind kind_firewall = {
    .type = "gcp.firewall",
    .scope = GCP_GLOBAL,
    .collection = "firewalls",
    .fill = firewall_fill,
    .fill_change = firewall_fill_change,
    .compare = firewall_compare,
};
