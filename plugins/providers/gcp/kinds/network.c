/* network.c - a deployment's own network: subnets, the way out of it, static addresses, what is let in */
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/discovery.h"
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
static int firewall_fill_rules(const struct object *object, json_object *body)
{
    return kind_copy(body, "allowed", object, "allowed") | kind_copy(body, "sourceRanges", object, "sources") |
           json_add_string(json_set_new_array(body, "targetTags"), json_get_string(object->inputs, "tag"));
}

static int firewall_fill_change(const struct objects *objects, const struct object *object, json_object *body)
{
    return firewall_fill_rules(object, body) | json_set_bool(body, "disabled", false);
}

static int firewall_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return kind_copy(body, "network", object, "network") | json_set_string(body, "direction", "INGRESS") |
           firewall_fill_rules(object, body);
}

/* Whether each element of `part` is in `whole`. Google gives them back in an order of its own. */
static bool is_within(json_object *part, json_object *whole)
{
    json_each(part, element)
        if (!json_has(whole, element))
            return false;
    return true;
}

char *firewall_describe(json_object *seen)
{
    struct buffer text = { 0 };
    json_each(json_get_array(seen, "allowed"), entry) {
        AUTO_FREE char *ports = json_join(json_get_array(entry, "ports"), NULL, ", ", SIZE_MAX);
        buffer_printf(&text, "%s%s%s%s", text.length ? "; " : "", json_get_string_or(entry, "IPProtocol", "all"),
                      ports && *ports ? " " : "", ports ? ports : "");
    }

    AUTO_FREE char *sources = json_join(json_get_array(seen, "sourceRanges"), NULL, ", ", SIZE_MAX);
    buffer_printf(&text, " from %s", sources && *sources ? sources : "other instances");
    return buffer_take(&text);
}

static int compare_list(json_object *seen, const char *member, const struct object *object, const char *input,
                        json_object *names)
{
    json_object *present = json_get_array(seen, member), *wanted = json_get_array(object->inputs, input);
    bool has_more = !is_within(present, wanted);
    if (!has_more && is_within(wanted, present))
        return 0;

    AUTO_FREE char *text = firewall_describe(seen);
    json_object *entry =
        text ? difference_add(names, input, "the firewall's %s list was changed: it allows %s", member, text) : NULL;
    return json_set_bool(entry, "opens_port", has_more);
}

static int firewall_compare(const struct object *object, json_object *seen, json_object *names)
{
    if (json_get_bool(seen, "disabled", false))
        return difference_add(names, "allowed", "it was disabled") ? 0 : MEMORIES_NO_MEMORY;

    json_object *targets = json_get_array(seen, "targetTags");
    if (json_count(targets) != 1 || !json_says(object->inputs, "tag", json_string_at(targets, 0)))
        return difference_add(
                   names, "allowed",
                   "the firewall applies to other instances than the intended ones: its target tags were changed")
                   ? 0
                   : MEMORIES_NO_MEMORY;

    int failed = 0;
    if (json_get(seen, "sourceTags") || json_get(seen, "sourceServiceAccounts"))
        failed = json_set_bool(
            difference_add(names, NULL,
                           "the firewall allows traffic from instances by tag or service account, which the "
                           "configuration does not ask for"),
            "opens_port", true);
    return failed | compare_list(seen, "sourceRanges", object, "sources", names) |
           compare_list(seen, "allowed", object, "allowed", names);
}

const struct kind kind_firewall = {
    .type = "gcp.firewall",
    .scope = GCP_GLOBAL,
    .collection = "firewalls",
    .fill = firewall_fill,
    .fill_change = firewall_fill_change,
    .compare = firewall_compare,
};
