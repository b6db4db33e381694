/* fabric.c - creates and deletes a deployment's network, see fabric.h */
#include "plugins/providers/local/fabric_change.h"

#include <net/if.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"
#include "plugins/providers/local/rootless/holder.h"

/* The network's end of its connection with this machine. */
#define HOST_PORT "host"

/* Translates access addresses to private ones and back. The maps get an element for each node. The last rule is for a
 * node that calls another one by its access address: the answer has to come back by the same way. */
const char fabric_rules[] = "table ip memories {\n"
                            "    map inside { type ipv4_addr : ipv4_addr; }\n"
                            "    map outside { type ipv4_addr : ipv4_addr; }\n"
                            "    chain prerouting {\n"
                            "        type nat hook prerouting priority dstnat; policy accept;\n"
                            "        dnat to ip daddr map @inside\n"
                            "    }\n"
                            "    chain postrouting {\n"
                            "        type nat hook postrouting priority srcnat; policy accept;\n"
                            "        oifname \"" HOST_PORT "\" snat to ip saddr map @outside\n"
                            "        ct status dnat snat to ip saddr map @outside\n"
                            "    }\n"
                            "}\n";

bool fabric_exists(const struct local *local)
{
    struct fabric fabric = { .holder = rootless() ? rootless_directory(local) : NULL };
    fabric_names(local, &fabric.names);
    fabric_find_spaces(&fabric);
    bool exists = (fabric.holder || !rootless()) && fabric_space_exists(&fabric, fabric.names.space);
    free(fabric.holder);
    return exists;
}

bool fabric_may_exist(const struct local *local)
{
    AUTO_FREE char *holder = rootless_directory(local);
    return !rootless() || (holder && local_exists(holder));
}

/* The addresses of both ends of the connection between this machine and the network: .1 and .2 of its first access
 * addresses. */
static bool host_ends(json_object *network, char here[BLOCK_TEXT_BYTES], char there[BLOCK_TEXT_BYTES])
{
    struct block block;
    if (!block_parse(json_string_at(json_get_array(network, "blocks"), 0), &block))
        return false;
    block_address_format(block.address + 1, here);
    block_address_format(block.address + 2, there);
    return true;
}

/* This machine gets one end of a veth pair, and routes to all access addresses. Without root it gets nothing, and the
 * network is in the holder's own namespace. */
static void write_host_side(struct buffer *out, const struct fabric *fabric, json_object *network, bool whole,
                            const char *here, const char *there)
{
    const struct fabric_names *names = &fabric->names;
    if (fabric->holder) {
        if (!whole)
            buffer_printf(out, "netns attach %s %d\n", names->space, holder_pid(fabric->holder));
        return;
    }

    if (!whole) {
        buffer_printf(out, "netns add %s\n", names->space);
        buffer_printf(out, "link add %s type veth peer name " HOST_PORT " netns %s\n", names->link, names->space);
        buffer_printf(out, "addr add %s peer %s/32 dev %s\n", here, there, names->link);
        buffer_printf(out, "link set %s up\n", names->link);
    }

    /* When the network is created, another program's route to these addresses must not be replaced. */
    json_each_string(json_get_array(network, "blocks"), block)
        buffer_printf(out, "route %s %s via %s dev %s\n", whole ? "replace" : "add", block, there, names->link);
}

static void write_bridge(struct buffer *out, struct block subnet, const char *gateway)
{
    char name[BLOCK_TEXT_BYTES];
    fabric_bridge_name(subnet, name);
    uint32_t address = subnet.address;
    /* The bridge gets a fixed hardware address, which would otherwise change with each new node. */
    buffer_printf(out, "link add %s address 02:6d:%02x:%02x:%02x:%02x type bridge\n", name, address >> 24,
                  address >> 16 & 255, address >> 8 & 255, address & 255);
    buffer_printf(out, "addr add %s/%u dev %s\n", gateway, subnet.prefix, name);
    buffer_printf(out, "link set %s up\n", name);
}

static int32_t write_fabric_side(struct buffer *out, const struct fabric *fabric, json_object *network,
                                 json_object *links, const char *here, const char *there, struct problem *problem)
{
    json_object *subnets = json_get_array(network, "subnets");
    if (!links && fabric->holder)
        buffer_printf(out, "link set lo up\naddr add " RELAY_ADDRESS "/32 dev lo\n");
    else if (!links)
        buffer_printf(out, "link set lo up\naddr add %s peer %s/32 dev " HOST_PORT "\nlink set " HOST_PORT " up\n",
                      there, here);
    AUTO_JSON json_object *wanted = json_object_new_object();
    for (size_t i = 0; i < json_count(subnets); i++) {
        struct block subnet;
        char name[BLOCK_TEXT_BYTES];
        json_object *one = json_at(subnets, i);
        if (!block_parse(json_get_string(one, "cidr"), &subnet))
            return problem_set(problem, MEMORIES_INTERNAL, "the network has a subnet without a CIDR block");
        fabric_bridge_name(subnet, name);
        if (json_set_bool(wanted, name, true))
            return problem_no_memory(problem);
        if (!json_get(links, name))
            write_bridge(out, subnet, json_get_string(one, "gateway"));
    }

    json_each_member(links, name, state) {
        if (name[0] == 'b' && !json_get(wanted, name))
            buffer_printf(out, "link del %s\n", name);
    }
    return 0;
}

static int32_t start_routing(const struct fabric *fabric, struct problem *problem)
{
    const char *arguments[] = { "ip",
                                "netns",
                                "exec",
                                fabric->names.space,
                                "sh",
                                "-c",
                                ROUTE_LOOPBACK " && echo 1 >/proc/sys/net/ipv4/ip_forward && exec nft -f -",
                                NULL };
    struct local_run run = {
        .arguments = arguments, .input = fabric_rules, .holder = fabric->holder, .held = fabric->lock
    };
    return local_run(&run, "enable routing between the network's subnets", problem);
}

static int32_t write_firewall(const struct local *local, json_object *network, struct problem *problem)
{
    AUTO_FREE char *path = text_format("%s/%s/firewall.nft", local->state, local->deployment);
    AUTO_FREE char *rules =
        firewall_ruleset(json_get_object(network, "firewall"), json_get_string(network, "cidr"), problem);
    return rules ? local_file_write(path, rules, strlen(rules), 0600, true, problem) : problem->code;
}

static int32_t try_to_remove_fabric(const struct fabric *fabric, struct problem *problem)
{
    AUTO_BUFFER struct buffer script = { 0 };
    /* The link is deleted first, so that it has disappeared when ip returns. With its namespace, it would disappear
     * some time later. */
    if (if_nametoindex(fabric->names.link))
        buffer_printf(&script, "link del %s\n", fabric->names.link);
    if (fabric_space_file_exists(fabric, fabric->names.space))
        buffer_printf(&script, "netns del %s\n", fabric->names.space);
    return fabric_run_ip(fabric, false, &script, "remove the network's namespace", problem);
}

/* Deletes the network, also an incomplete one, and this machine's end. Without root, the holder is ended with
 * everything in its namespaces. */
static int32_t remove_fabric(const struct fabric *fabric, struct problem *problem)
{
    if (fabric->holder)
        return rootless_release(fabric->holder, problem);

    for (int tries = 0; try_to_remove_fabric(fabric, problem); tries++) {
        if (tries == LOOK_TRIES)
            return problem->code;
        *problem = (struct problem){ 0 };
    }
    return 0;
}

int32_t fabric_make(const struct local *local, json_object *network, bool whole, struct problem *problem)
{
    AUTO_FABRIC struct fabric fabric = { 0 };
    char here[BLOCK_TEXT_BYTES], there[BLOCK_TEXT_BYTES];
    if (!host_ends(network, here, there))
        return problem_set(problem, MEMORIES_INTERNAL,
                           "the network has no block of access addresses (the addresses at which this "
                           "machine reaches the nodes)");

    AUTO_BUFFER struct buffer host_side = { 0 }, fabric_side = { 0 };
    if (fabric_begin(local, &fabric, problem) || write_firewall(local, network, problem) ||
        (!whole && remove_fabric(&fabric, problem)) || (fabric.holder && rootless_hold(fabric.holder, problem)))
        return problem->code;

    fabric_find_spaces(&fabric);
    write_host_side(&host_side, &fabric, network, whole, here, there);
    if (fabric_run_ip(&fabric, false, &host_side, "create the network's namespace and the route to it", problem))
        return problem->code;

    AUTO_JSON json_object *links = whole ? fabric_list_links(&fabric, problem) : NULL;
    if ((whole && !links) || write_fabric_side(&fabric_side, &fabric, network, links, here, there, problem) ||
        fabric_run_ip(&fabric, true, &fabric_side, "create the network's bridges", problem))
        return problem->code;
    return whole ? 0 : start_routing(&fabric, problem);
}

/* Deletes namespaces of nodes without a directory. They can only exist after a crash, or when somebody has deleted the
 * directory. */
static int32_t remove_stray_spaces(const struct fabric *fabric, struct problem *problem)
{
    AUTO_LOCAL_NAMES struct local_names spaces = { 0 };
    AUTO_BUFFER struct buffer script = { 0 };
    if (fabric->holder)
        return 0;
    if (local_directory_list(fabric->spaces, &spaces, problem))
        return problem->code;

    size_t length = strlen(fabric->names.space);
    for (size_t i = 0; i < spaces.count; i++)
        if (!strncmp(spaces.names[i], fabric->names.space, length) && spaces.names[i][length] == '-')
            buffer_printf(&script, "netns del %s\n", spaces.names[i]);
    return fabric_run_ip(fabric, false, &script, "remove the nodes' namespaces", problem);
}

int32_t fabric_remove(const struct local *local, struct problem *problem)
{
    AUTO_FABRIC struct fabric fabric = { 0 };
    if (fabric_begin(local, &fabric, problem) || remove_stray_spaces(&fabric, problem))
        return problem->code;
    return remove_fabric(&fabric, problem);
}
