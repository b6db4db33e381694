/* network.c - subnets, and the places of nodes in them */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/providers/gcp/objects/objects.h"
#include "plugins/providers/gcp/prepare/prepare.h"
#include "sdk/kit/block.h"
#include "sdk/kit/plugin.h"

/* Of a network that tells none, as those that earlier versions have created. */
#define GOOGLE_MTU 1460

/* ---- The MTU ---- */

/* It is told once, and only if there are nodes that talk to each other. */
static bool mtu_matters(const struct preparation *preparation)
{
    return !preparation->earlier && preparation->count > 1;
}

/* Before an existing network has been asked. */
static void assume_mtu(struct preparation *preparation, bool is_own)
{
    int64_t mtu = is_own && !preparation->earlier ? GCP_MTU : json_get_int(preparation->earlier, "mtu", GOOGLE_MTU);
    preparation->failed |= json_set_int(preparation->choices, "mtu", mtu);
}

static void take_mtu(struct preparation *preparation, const char *where, const struct question *network)
{
    int64_t mtu = json_get_int(network->answer, "mtu", GOOGLE_MTU);
    preparation->failed |= json_set_int(preparation->choices, "mtu", mtu);
    if (network->answer && mtu < GCP_MTU && mtu_matters(preparation))
        preparation_note(preparation, where,
                         "the network's MTU is %lld, but Docker assumes %d: the network of a swarm's services is "
                         "adjusted automatically, but Docker networks that you create need --opt "
                         "com.docker.network.driver.mtu=%lld",
                         (long long)mtu, GCP_MTU, (long long)mtu);
}

/* A refusal stops nothing: who may use a shared subnet need not be allowed to see its network. */
static int32_t ask_mtu(struct preparation *preparation, const char *network)
{
    struct question question = { .action = "networks.get", .path = network };
    int32_t code = preparation_ask(preparation, &question, 1);
    take_mtu(preparation, "config.subnetwork", &question);
    return code;
}

/* ---- An existing subnet ---- */

static bool needs_addresses(const struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (demand->has_address && !address_of_earlier(demand))
            return true;
    return balancers_is_internal(preparation) && !balancer_earlier_address(preparation);
}

/* Part of all places' objects of a kind. */
static struct question ask_everywhere(const struct preparation *preparation, const char *collection, const char *action,
                                      const char *fields)
{
    const char *path =
        plugin_format(preparation->call, "projects/%s/aggregated/%s", gcp_preparing(preparation)->project, collection);
    return (struct question){
        .action = action,
        .path = url_query(preparation->call, path, "fields", fields, "maxResults", "500", NULL),
        .member = "items",
    };
}

/* The subnet, and everything that has an address when nodes need addresses in it; or the network, and all subnets. */
size_t network_ask_ahead(struct preparation *preparation, struct question *questions)
{
    const char *path = json_get_string(preparation->cloud->config, "subnetwork");
    const char *network = json_get_string(preparation->cloud->config, "vpc_network");
    size_t count = 0;
    if (network) {
        questions[count++] = (struct question){ .action = "networks.get", .path = network };
        questions[count++] =
            ask_everywhere(preparation, "subnetworks", "subnetworks.aggregatedList",
                           "nextPageToken,items/*/subnetworks(name,network,ipCidrRange,secondaryIpRanges/ipCidrRange)");
        return count;
    }
    if (path)
        questions[count++] = (struct question){ .action = "subnetworks.get", .path = path };
    if (path && needs_addresses(preparation)) {
        questions[count++] = ask_everywhere(preparation, "instances", "instances.aggregatedList",
                                            "nextPageToken,items/*/instances/networkInterfaces(networkIP,subnetwork)");
        questions[count++] = ask_everywhere(preparation, "addresses", "addresses.aggregatedList",
                                            "nextPageToken,items/*/addresses(address,subnetwork)");
    }
    return count;
}

/* Asks those questions. The first is about the subnet or network that the configuration names: it must exist. */
static int32_t ask_named(struct preparation *preparation, struct question *questions, size_t *count)
{
    *count = network_ask_ahead(preparation, questions);
    int32_t code = preparation_ask(preparation, questions, *count);
    if (code || questions[0].reason != REASON_NOT_FOUND)
        return code ? code : answers_check(preparation, questions, *count);
    bool is_network = !strcmp(questions[0].action, "networks.get");
    return plugin_fail(preparation->call, MEMORIES_INVALID, is_network ? "config.vpc_network" : "config.subnetwork",
                       is_network ? "choose a network from the output of: gcloud compute networks list"
                                  : "choose a subnet from the output of: gcloud compute networks subnets list",
                       "there is no %s %s", is_network ? "network" : "subnet", questions[0].path);
}

static int32_t ask_existing(struct preparation *preparation)
{
    struct gcp_preparation *own = gcp_preparing(preparation);
    struct question questions[QUESTIONS_AHEAD_MAX];
    size_t count;
    int32_t code = ask_named(preparation, questions, &count);
    own->neighbours = preparation_keep(preparation, json_object_new_array());
    for (size_t i = 1; !code && i < count; i++)
        preparation->failed |= json_add_all(own->neighbours, questions[i].answer);
    own->subnetwork = questions[0].answer;
    return code;
}

static int32_t take_existing(struct preparation *preparation, const char *path)
{
    int32_t code = ask_existing(preparation);
    if (code)
        return code;
    json_object *seen = gcp_preparing(preparation)->subnetwork;
    const char *region = rest_name(json_get_string(seen, "region"));
    if (region && strcmp(region, preparation->region) != 0)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.subnetwork",
                           plugin_format(preparation->call, "set `region: %s`, or choose another subnet", region),
                           "the subnet is in %s, but the nodes are configured for the region %s", region,
                           preparation->region);
    json_object *network = json_set_new_object(preparation->choices, "network");
    json_object *chosen = json_add_new_object(json_set_new_array(preparation->choices, "subnets"));
    const char *network_path = link_path(json_get_string(seen, "network"));
    preparation->failed |= json_set_string(network, "id", network_path) | json_set_bool(network, "existing", true) |
                           json_set_string(chosen, "key", "subnet/existing") | json_set_string(chosen, "id", path) |
                           json_set_string(chosen, "cidr", json_get_string(seen, "ipCidrRange"));
    return network_path && mtu_matters(preparation) ? ask_mtu(preparation, network_path) : MEMORIES_OK;
}

/* ---- An existing network ---- */

static int32_t ask_network(struct preparation *preparation, const char *path)
{
    struct gcp_preparation *own = gcp_preparing(preparation);
    struct question questions[QUESTIONS_AHEAD_MAX];
    size_t count;
    int32_t code = ask_named(preparation, questions, &count);
    if (!code && json_get(questions[0].answer, "IPv4Range"))
        code = plugin_fail(preparation->call, MEMORIES_INVALID, "config.vpc_network", "choose another network",
                           "the network %s is a legacy network, which has no subnets", path);
    if (!code)
        take_mtu(preparation, "config.vpc_network", &questions[0]);
    own->foreign = preparation_keep(preparation, json_object_new_array());
    json_each_while(questions[1].answer, subnet, !code)
        if (text_equals(link_path(json_get_string(subnet, "network")), path))
            preparation->failed |= json_add(own->foreign, json_ref(subnet));
    return code;
}

static bool has_part_of(json_object *subnet, struct block block)
{
    struct block taken;
    bool has = block_parse(json_get_string(subnet, "ipCidrRange"), &taken) && block_overlaps(taken, block);
    json_each_while(json_get_array(subnet, "secondaryIpRanges"), range, !has)
        has = block_parse(json_get_string(range, "ipCidrRange"), &taken) && block_overlaps(taken, block);
    return has;
}

/* The subnet that takes some of a block; NULL: none. */
static const char *find_taker(const struct preparation *preparation, struct block block)
{
    json_each(gcp_preparing(preparation)->foreign, subnet)
        if (has_part_of(subnet, block))
            return json_get_string(subnet, "name");
    return NULL;
}

/* If neither the network nor a subnet has a configured CIDR, takes the first free /16 as if it was configured. Networks
 * in auto mode have Google's own subnets from 10.128.0.0 on. */
static void ask_for_free_block(struct preparation *preparation)
{
    json_object *network = json_get_object(preparation->spec, "network");
    bool asked = preparation->earlier || json_get_string(network, "cidr");
    struct block whole, block;
    json_each(json_get_array(network, "subnets"), subnet)
        asked |= json_get_string(subnet, "cidr") != NULL;
    block_parse("10.0.0.0/9", &whole);
    for (uint32_t i = 0; !asked && block_part(whole, 16, i, &block); i++) {
        if (find_taker(preparation, block))
            continue;
        preparation->failed |= json_set_string(network, "cidr", BLOCK_TEXT(block));
        return;
    }
}

static int32_t check_subnets_free(struct preparation *preparation)
{
    json_each(json_get_array(preparation->choices, "subnets"), subnet) {
        const char *cidr = json_get_string(subnet, "cidr"), *taker;
        struct block block;
        if (json_find(json_get(preparation->earlier, "subnets"), "key", json_get_string(subnet, "key")) ||
            !block_parse(cidr, &block))
            continue;
        taker = find_taker(preparation, block);
        if (taker)
            return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.cidr",
                               "set network.cidr to a CIDR block that is free in the network, or remove that key",
                               "the CIDR block %s is not free: it overlaps the network's subnet %s", cidr, taker);
    }
    return MEMORIES_OK;
}

static int32_t take_network(struct preparation *preparation, const char *path)
{
    int32_t code = json_get_string(preparation->cloud->config, "subnetwork")
                       ? plugin_fail(preparation->call, MEMORIES_INVALID, "config.vpc_network",
                                     "remove `vpc_network`: the key `subnetwork` already determines the network",
                                     "the configuration sets both `subnetwork` and `vpc_network`")
                       : ask_network(preparation, path);
    if (code)
        return code;
    ask_for_free_block(preparation);
    code = subnets_choose(preparation);
    json_object *network = json_get_object(preparation->choices, "network");
    if (!code)
        preparation->failed |= json_set_string(network, "id", path) | json_set_bool(network, "existing", true);
    return code ? code : check_subnets_free(preparation);
}

static int take_neighbours(const struct preparation *preparation, json_object *taken)
{
    int failed = !taken;
    json_each_while(gcp_preparing(preparation)->neighbours, neighbour, !failed) {
        const char *address = json_get_string(neighbour, "address");
        failed = address ? json_set_bool(taken, address, true) : 0;
        json_each_while(json_get_array(neighbour, "networkInterfaces"), interface, !failed) {
            address = json_get_string(interface, "networkIP");
            failed = address ? json_set_bool(taken, address, true) : 0;
        }
    }
    return failed;
}

/* ---- Nodes ---- */

/* A node that nothing ties to a zone may be in any that has its type and had room: Google chooses. */
static void set_zone(struct preparation *preparation, const struct demand *demand, json_object *choice)
{
    json_object *earlier = json_get_array(demand->earlier, "zones");
    json_object *zones = json_get_array(gcp_preparing(preparation)->region, "zones");
    bool asked =
        json_get_string(json_get_object(demand->node, "machine"), "zone") || json_get_string(demand->earlier, "zone");
    if (demand->has_address || demand->has_data_disk || (asked && !demand->displaced)) {
        preparation->failed |= json_set_string(choice, "zone", demand->chosen_zone);
        return;
    }
    if (earlier && !demand->displaced) {
        json_object *excluded = json_get_array(demand->earlier, "excluded_zones");
        preparation->failed |=
            json_set(choice, "zones", json_ref(earlier)) | json_set_optional_ref(choice, "excluded_zones", excluded);
        return;
    }
    json_object *list = json_set_new_array(choice, "zones"), *excluded = json_set_new_array(choice, "excluded_zones");
    for (size_t i = 0; i < json_count(zones); i++) {
        const char *zone = rest_name(json_string_at(zones, i));
        bool fits = machine_is_offered(preparation, demand, zone) &&
                    !place_is_refused(preparation->cloud, zone, demand->chosen_type);
        preparation->failed |= json_add_string(fits ? list : excluded, zone);
    }
}

const char *network_address_key(struct preparation *preparation, const struct demand *demand)
{
    if (!json_get_bool(demand->node, "static_ip", false))
        return NULL;
    const char *key = plugin_format(preparation->call, "address/%s", demand->name);
    preparation->failed |= !key;
    return key;
}

static int32_t add_node(struct preparation *preparation, json_object *nodes, const struct demand *demand,
                        json_object *taken)
{
    json_object *choice = json_set_new_object(nodes, demand->name), *gpu = json_get_object(demand->hardware, "gpu");
    int32_t code = subnets_place_node(preparation, demand, taken, choice);
    if (code)
        return code;
    set_zone(preparation, demand, choice);
    const char *address_key = network_address_key(preparation, demand);
    preparation->failed |= json_set_optional_string(choice, "access_resource", address_key);
    preparation->failed |= machine_set_gpus(preparation, demand->chosen_type, gpu, choice);
    const char *former = json_get_string(demand->earlier, "machine_type");
    if (former && strcmp(former, demand->chosen_type) != 0)
        preparation->failed |= json_set_string(choice, "former_type", former);
    return gcp_disks_choose(preparation, demand, choice);
}

int32_t network_choose(struct preparation *preparation)
{
    const char *existing = json_get_string(preparation->cloud->config, "subnetwork");
    const char *network = json_get_string(preparation->cloud->config, "vpc_network");
    assume_mtu(preparation, !network && !existing);
    int32_t code = network    ? take_network(preparation, network)
                   : existing ? take_existing(preparation, existing)
                              : subnets_choose(preparation);
    json_object *nodes = code ? NULL : json_set_new_object(preparation->choices, "nodes");
    AUTO_JSON json_object *taken = addresses_taken(preparation);
    preparation->failed |= take_neighbours(preparation, taken);
    if (balancer_earlier_address(preparation))
        preparation->failed |= json_set_bool(taken, balancer_earlier_address(preparation), true);
    array_each_while(preparation->demands, preparation->count, demand, !code && !preparation->failed)
        code = add_node(preparation, nodes, demand, taken);
    if (!code && !preparation->failed)
        code = balancer_choose(preparation, taken);
    return code || preparation->failed ? code : ranges_check_room(preparation);
}
