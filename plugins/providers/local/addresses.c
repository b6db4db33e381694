/*
 * addresses.c - chooses the nodes' addresses
 *
 * Without namespaces a node has one address, out of a /24 network of loopback addresses that belongs to the
 * deployment alone (claims.h). With namespaces it has a private address in its subnet, which other deployments may
 * use as well, and an access address out of a network that belongs to the deployment alone. Without root the access
 * addresses are loopback addresses.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/port.h"
#include "plugins/providers/local/prepare.h"
#include "plugins/providers/local/rootless.h"

/* The default CIDR of the network. Its addresses are not visible outside. */
#define DEFAULT_CIDR "10.88.0.0/16"
#define DEFAULT_SUBNET "default"
/* In subnets of this size or smaller, the nodes begin at the first free address. */
#define SMALL_SUBNET_PREFIX 27
#define SMALL_SUBNET_FIRST_HOST 2
/* A smaller network has no room for a gateway and nodes. */
#define NETWORK_PREFIX_MAX 28

/* 127.64.0.0 - 127.127.255.255, which people seldom use by hand. */
static const struct block loopback_pool = { 0x7f400000, 10 };

/* After so many addresses on which the port is in use, it is taken to be in use on all. */
#define PORT_TRIES 64

struct address_block {
    struct block block;
    uint32_t next; /* host number to try */
    bool used[256];
};

struct chooser {
    struct preparation *preparation;
    struct problem *problem; /* the preparation's */
    struct block network;    /* with namespaces */
    struct address_block *blocks;
    size_t block_count;
    struct local_names claims;
    struct block *routes;
    size_t route_count;
};

/* ---- the network's own addresses (namespaces) ---- */

static int32_t bad_cidr(struct chooser *chooser, const char *what, const char *text)
{
    problem_set(chooser->problem, MEMORIES_INVALID, "%s: \"%s\" is not an IPv4 CIDR block", what, text);
    problem_where(chooser->problem, "config.network");
    return problem_hint(chooser->problem, "write a block such as 10.0.0.0/16, with all host bits set to zero");
}

/* Finds the first free part of the network that is large enough for all nodes. */
static bool carve(struct chooser *chooser, json_object *subnets, struct block *block)
{
    unsigned prefix = LOCAL_BLOCK_PREFIX;
    while (prefix > 1 && ((uint32_t)1 << (32 - prefix)) - LOCAL_FIRST_HOST - 1 <
                             json_count(json_get_array(chooser->preparation->spec, "nodes")))
        prefix--;
    if (prefix < chooser->network.prefix)
        prefix = chooser->network.prefix;
    uint64_t end = (uint64_t)chooser->network.address + block_size(chooser->network);
    for (uint64_t at = chooser->network.address; at < end; at += (uint64_t)1 << (32 - prefix)) {
        *block = (struct block){ (uint32_t)at, prefix };
        if (!subnets_overlap(subnets, *block))
            return true;
    }
    return false;
}

static int32_t add_subnet(struct chooser *chooser, json_object *subnets, const char *name, struct block block)
{
    const char *text = BLOCK_TEXT(block);
    if (subnets_overlap(subnets, block) || !block_contains(chooser->network, block.address) ||
        block.prefix < chooser->network.prefix) {
        problem_set(chooser->problem, MEMORIES_INVALID, "subnet %s: %s is not within %s, or overlaps another subnet",
                    name, text, BLOCK_TEXT(chooser->network));
        return problem_where(chooser->problem, "config.network");
    }
    json_object *subnet = json_add_new_object(subnets);
    return json_set_string(subnet, "name", name) | json_set_string(subnet, "cidr", text)
               ? problem_no_memory(chooser->problem)
               : 0;
}

static const char *subnet_name(json_object *subnet)
{
    return json_get_string_or(subnet, "name", DEFAULT_SUBNET);
}

/* Subnets with a CIDR in the configuration come first. The others get the remaining addresses. */
static int32_t choose_subnets(struct chooser *chooser, json_object *subnets)
{
    json_object *wanted = json_get_array(json_get_object(chooser->preparation->spec, "network"), "subnets");
    json_object *earlier = json_get_array(json_get_object(chooser->preparation->earlier, "network"), "subnets");
    for (int pass = 0; pass < 2; pass++) {
        for (size_t i = 0; i < json_count(wanted); i++) {
            const char *name = subnet_name(json_at(wanted, i));
            const char *cidr = json_get_string(json_at(wanted, i), "cidr");
            struct block block;
            if (!cidr)
                cidr = json_get_string(json_find(earlier, "name", name), "cidr");
            if ((cidr != NULL) != (pass == 0))
                continue;
            if (cidr && !block_parse(cidr, &block))
                return bad_cidr(chooser, name, cidr);
            if (!cidr && !carve(chooser, subnets, &block))
                return problem_set(chooser->problem, MEMORIES_INVALID,
                                   "the network has no free block for the subnet %s", name);
            if (add_subnet(chooser, subnets, name, block))
                return chooser->problem->code;
        }
    }
    struct block block;
    if (json_count(subnets) || !carve(chooser, subnets, &block))
        return 0;
    return add_subnet(chooser, subnets, DEFAULT_SUBNET, block);
}

/* Chooses the network's CIDR when only subnets have one: it contains these, and room for the other subnets. */
static bool cover_subnets(json_object *subnets, char cidr[BLOCK_TEXT_BYTES])
{
    struct block cover = { 0 }, subnet;
    for (size_t i = 0; i < json_count(subnets); i++) {
        if (!block_parse(json_get_string(json_at(subnets, i), "cidr"), &subnet))
            continue;
        cover = cover.prefix ? block_join(cover, subnet) : block_join(subnet, (struct block){ subnet.address, 16 });
    }
    block_format(cover, cidr);
    return cover.prefix > 0;
}

static int32_t choose_network(struct chooser *chooser)
{
    json_object *asked = json_get_object(chooser->preparation->spec, "network");
    const char *cidr = json_get_string(asked, "cidr");
    char cover[BLOCK_TEXT_BYTES];
    if (!cidr && cover_subnets(json_get_array(asked, "subnets"), cover))
        cidr = cover;
    if (!cidr)
        cidr = json_get_string(json_get_object(chooser->preparation->earlier, "network"), "cidr");
    if (!cidr)
        cidr = DEFAULT_CIDR;
    if (!block_parse(cidr, &chooser->network))
        return bad_cidr(chooser, "the network", cidr);
    if (chooser->network.prefix > NETWORK_PREFIX_MAX) {
        problem_set(chooser->problem, MEMORIES_INVALID, "the network %s is too small", cidr);
        problem_where(chooser->problem, "config.network.cidr");
        return problem_hint(chooser->problem, "use a block with at least 16 addresses, such as a /%d",
                            NETWORK_PREFIX_MAX);
    }
    json_object *network = json_set_new_object(chooser->preparation->choices, "network");
    json_object *subnets = json_set_new_array(network, "subnets");
    if (json_set_string(network, "cidr", cidr) || !subnets)
        return problem_no_memory(chooser->problem);
    return choose_subnets(chooser, subnets);
}

/* The next free addresses of one subnet. */
struct subnet_cursor {
    struct block block;
    const char *name;
    uint32_t next;
    json_object *used; /* addresses as keys; borrowed, and the same for all subnets, which do not overlap */
};

static struct subnet_cursor *cursors_new(json_object *subnets, json_object *used)
{
    size_t count = json_count(subnets);
    struct subnet_cursor *cursors = calloc(count + 1, sizeof *cursors);
    for (size_t i = 0; cursors && i < count; i++) {
        cursors[i].name = json_get_string(json_at(subnets, i), "name");
        cursors[i].used = used;
        block_parse(json_get_string(json_at(subnets, i), "cidr"), &cursors[i].block);
        cursors[i].next = cursors[i].block.prefix >= SMALL_SUBNET_PREFIX ? SMALL_SUBNET_FIRST_HOST : LOCAL_FIRST_HOST;
    }
    return cursors;
}

static struct subnet_cursor *cursor_of(struct chooser *chooser, struct subnet_cursor *cursors, size_t count,
                                       json_object *node)
{
    const char *wanted = json_get_string(node, "subnet");
    for (size_t i = 0; i < count; i++)
        if (!wanted || !strcmp(cursors[i].name, wanted))
            return &cursors[i];
    problem_set(chooser->problem, MEMORIES_INVALID, "the network has no subnet %s", wanted ? wanted : "at all");
    problem_where(chooser->problem, "node %s", json_get_string(node, "name"));
    return NULL;
}

static json_object *earlier_choice(struct chooser *chooser, const char *node)
{
    return json_get_object(json_get_object(chooser->preparation->earlier, "nodes"), node);
}

static int set_private_address(json_object *choice, struct subnet_cursor *cursor, const char *address)
{
    int failed = json_set_string(choice, "address", address) | json_set_string(choice, "subnet", cursor->name);
    return failed | json_set_bool(cursor->used, address, true);
}

/* A node keeps its address if this is still in its subnet. */
static int keep_private_address(struct chooser *chooser, struct subnet_cursor *cursor, json_object *node)
{
    const char *name = json_get_string(node, "name");
    const char *address = json_get_string(earlier_choice(chooser, name), "address");
    uint32_t parsed;
    if (!block_address_parse(address, &parsed) || !block_contains(cursor->block, parsed))
        return 0;
    return set_private_address(json_get_object(json_get_object(chooser->preparation->choices, "nodes"), name), cursor,
                               address);
}

static int32_t give_private_address(struct chooser *chooser, struct subnet_cursor *cursor, json_object *node)
{
    json_object *choice =
        json_get_object(json_get_object(chooser->preparation->choices, "nodes"), json_get_string(node, "name"));
    char address[BLOCK_TEXT_BYTES];
    if (json_get(choice, "address"))
        return 0;
    for (; cursor->next < block_size(cursor->block) - 1; cursor->next++) {
        block_address_format(cursor->block.address + cursor->next, address);
        if (!json_get(cursor->used, address))
            return set_private_address(choice, cursor, address) ? problem_no_memory(chooser->problem) : 0;
    }
    block_format(cursor->block, address);
    problem_set(chooser->problem, MEMORIES_INVALID, "the subnet %s (%s) has no free address for another node",
                cursor->name, address);
    return problem_where(chooser->problem, "node %s", json_get_string(node, "name"));
}

static int32_t choose_private_addresses(struct chooser *chooser)
{
    json_object *subnets = json_get_array(json_get_object(chooser->preparation->choices, "network"), "subnets");
    json_object *nodes = json_get_array(chooser->preparation->spec, "nodes");
    size_t count = json_count(subnets);
    AUTO_JSON json_object *used = json_object_new_object();
    AUTO_FREE struct subnet_cursor *cursors = cursors_new(subnets, used);
    if (!used || !cursors)
        return problem_no_memory(chooser->problem);
    for (int pass = 0; pass < 2; pass++) {
        json_each_while(nodes, node, !chooser->problem->code) {
            struct subnet_cursor *cursor = cursor_of(chooser, cursors, count, node);
            if (cursor && pass == 0 && keep_private_address(chooser, cursor, node))
                problem_no_memory(chooser->problem);
            else if (cursor && pass == 1)
                give_private_address(chooser, cursor, node);
        }
    }
    return chooser->problem->code;
}

/* ---- blocks of addresses that are this deployment's alone ---- */

/* Reads this machine's routes, except for the default one, because access addresses must not overlap them. Their
 * numbers are in network byte order (proc(5)). */
static int32_t read_routes(struct chooser *chooser)
{
    AUTO_FILE FILE *lines = fopen("/proc/net/route", "re");
    char line[256];
    while (lines && fgets(line, sizeof line, lines)) {
        unsigned destination, mask;
        if (sscanf(line, "%*s %x %*x %*x %*d %*d %*d %x", &destination, &mask) != 2 || !mask)
            continue;
        struct block route = { __builtin_bswap32(destination), (unsigned)__builtin_popcount(mask) };
        if (!ARRAY_APPEND(chooser->routes, chooser->route_count, route))
            return problem_no_memory(chooser->problem);
    }
    return 0;
}

static bool is_taken(void *context, struct block block)
{
    struct chooser *chooser = context;
    char name[BLOCK_TEXT_BYTES];
    const char *key = name;
    block_claim_name(block, name);
    if (chooser->claims.count && bsearch(&key, chooser->claims.names, chooser->claims.count,
                                         sizeof *chooser->claims.names, text_compare_elements))
        return true;
    for (size_t i = 0; i < chooser->block_count; i++)
        if (block_overlaps(chooser->blocks[i].block, block))
            return true;
    if (!chooser->preparation->has_namespaces)
        return false;
    for (size_t i = 0; i < chooser->route_count; i++)
        if (block_overlaps(chooser->routes[i], block))
            return true;
    return block_overlaps(chooser->network, block);
}

static bool append_block(struct chooser *chooser, struct block block)
{
    return ARRAY_APPEND(chooser->blocks, chooser->block_count,
                        (struct address_block){ .block = block, .next = LOCAL_FIRST_HOST });
}

static struct block pool_of(const struct preparation *preparation)
{
    return preparation->has_namespaces && !preparation->has_relays ? LOCAL_ACCESS_POOL : loopback_pool;
}

static int32_t new_block(struct chooser *chooser)
{
    struct block block;
    if (!block_pick(pool_of(chooser->preparation), LOCAL_BLOCK_PREFIX, is_taken, chooser, &block))
        return problem_set(chooser->problem, MEMORIES_QUOTA,
                           "all IP address blocks that the local provider can assign to a deployment are in use");
    return append_block(chooser, block) ? 0 : problem_no_memory(chooser->problem);
}

static int32_t read_earlier_blocks(struct chooser *chooser)
{
    json_each_string(json_get_array(chooser->preparation->earlier, "blocks"), text) {
        struct block block;
        if (block_parse(text, &block) && !append_block(chooser, block))
            return problem_no_memory(chooser->problem);
    }
    return 0;
}

/* The member of a node's choice that has the address of the claimed networks. */
static const char *member_name(const struct chooser *chooser)
{
    return chooser->preparation->has_namespaces ? "access_address" : "address";
}

static int32_t keep_address(struct chooser *chooser, const char *node, const char *address)
{
    uint32_t parsed;
    if (!block_address_parse(address, &parsed))
        return 0;
    for (size_t i = 0; i < chooser->block_count; i++) {
        if (!block_contains(chooser->blocks[i].block, parsed))
            continue;
        chooser->blocks[i].used[parsed & 255] = true;
        json_object *choice = json_get_object(json_get_object(chooser->preparation->choices, "nodes"), node);
        return json_set_string(choice, member_name(chooser), address) ? problem_no_memory(chooser->problem) : 0;
    }
    return 0;
}

/* The predecessor's first block has its balancer and its first node. No node can be created until it gives that up. */
static int32_t inherit_addresses(struct chooser *chooser, json_object *nodes)
{
    const struct preparation *preparation = chooser->preparation;
    struct block block;
    if (!block_parse(json_string_at(json_get(preparation->predecessor, "blocks"), 0), &block) ||
        !block_holds(pool_of(preparation), block))
        return 0;

    json_object *inherited = json_set_new_array(preparation->choices, "inherited");
    int failed = !append_block(chooser, block);
    json_each(nodes, node)
        failed |= json_add_string(inherited, json_get_string(node, "name"));
    if (failed)
        return problem_no_memory(chooser->problem);

    json_object *first = json_get(json_get(preparation->predecessor, "nodes"), "node1");
    const char *address = json_get_string_or(first, "access_address", json_get_string(first, "address"));
    return keep_address(chooser, json_get_string(json_at(nodes, 0), "name"), address);
}

/* Whether the node's ports are free on the address: all of them without namespaces, and the relayed ones without
 * root. */
static enum port_state ports_state(struct chooser *chooser, json_object *node, uint32_t address, uint16_t *port)
{
    const struct preparation *preparation = chooser->preparation;
    json_object *ports = json_get_array(json_get_object(node, "bootstrap"), "ports");
    json_object *firewall = json_get_object(json_get_object(preparation->spec, "network"), "firewall");
    AUTO_JSON json_object *relayed = preparation->has_relays ? relay_ports(firewall, ports) : NULL;
    if (preparation->has_relays)
        ports = relayed;
    else if (preparation->has_namespaces)
        return PORT_FREE;
    for (size_t i = 0; i < json_count(ports); i++) {
        *port = (uint16_t)json_object_get_int64(json_at(ports, i));
        enum port_state state = port_state(address, *port);
        if (state != PORT_FREE)
            return state;
    }
    return PORT_FREE;
}

static bool next_candidate(struct chooser *chooser, uint32_t *address)
{
    array_each(chooser->blocks, chooser->block_count, one) {
        for (; one->next <= LOCAL_LAST_HOST; one->next++) {
            if (one->used[one->next])
                continue;
            *address = one->block.address + one->next++;
            return true;
        }
    }
    return false;
}

static int32_t give_address(struct chooser *chooser, json_object *node)
{
    const char *name = json_get_string(node, "name");
    json_object *choice = json_get_object(json_get_object(chooser->preparation->choices, "nodes"), name);
    int tries = 0;
    while (!json_get(choice, member_name(chooser))) {
        uint32_t address;
        uint16_t port = 0;
        if (!next_candidate(chooser, &address)) {
            if (new_block(chooser))
                return chooser->problem->code;
            continue;
        }
        enum port_state state = ports_state(chooser, node, address, &port);
        if (state == PORT_TAKEN && ++tries < PORT_TRIES)
            continue;
        if (state != PORT_FREE) {
            port_problem(chooser->problem, state, port);
            return problem_where(chooser->problem, "node %s", name);
        }
        if (json_set_string(choice, member_name(chooser), ADDRESS_TEXT(address)))
            return problem_no_memory(chooser->problem);
    }
    return 0;
}

static int32_t record_blocks(struct chooser *chooser)
{
    json_object *blocks = json_set_new_array(chooser->preparation->choices, "blocks");
    int failed = 0;
    for (size_t i = 0; i < chooser->block_count; i++)
        failed |= json_add_string(blocks, BLOCK_TEXT(chooser->blocks[i].block));
    return failed || !blocks ? problem_no_memory(chooser->problem) : 0;
}

static int32_t read_what_is_taken(struct chooser *chooser)
{
    AUTO_FREE char *claims = local_claims_directory(chooser->preparation->local);
    if (local_directory_list(claims, &chooser->claims, chooser->problem))
        return chooser->problem->code;
    return chooser->preparation->has_namespaces ? read_routes(chooser) : 0;
}

static int32_t choose_addresses(struct chooser *chooser)
{
    json_object *nodes = json_get_array(chooser->preparation->spec, "nodes");
    if (read_what_is_taken(chooser) || read_earlier_blocks(chooser) || inherit_addresses(chooser, nodes))
        return chooser->problem->code;
    json_each(nodes, node) {
        const char *name = json_get_string(node, "name");
        if (keep_address(chooser, name, json_get_string(earlier_choice(chooser, name), member_name(chooser))))
            return chooser->problem->code;
    }
    json_each(nodes, node)
        if (give_address(chooser, node))
            return chooser->problem->code;
    /* A network without nodes needs access addresses too, for its connection with this machine. */
    if (!chooser->block_count && new_block(chooser))
        return chooser->problem->code;
    return record_blocks(chooser);
}

/* Lists the addresses for each node's certificate. */
static int32_t list_addresses(struct chooser *chooser)
{
    json_each_member(json_get_object(chooser->preparation->choices, "nodes"), name, choice) {
        const char *access_address = json_get_string(choice, "access_address");
        json_object *addresses = json_set_new_array(choice, "addresses");
        if (json_add_string(addresses, json_get_string(choice, "address")) ||
            (access_address && json_add_string(addresses, access_address)))
            return problem_no_memory(chooser->problem);
    }
    return 0;
}

static int32_t choose_all(struct chooser *chooser)
{
    json_object *chosen = json_set_new_object(chooser->preparation->choices, "nodes");
    json_each(json_get_array(chooser->preparation->spec, "nodes"), node)
        if (!json_set_new_object(chosen, json_get_string(node, "name")))
            return problem_no_memory(chooser->problem);
    if (chooser->preparation->has_namespaces && (choose_network(chooser) || choose_private_addresses(chooser)))
        return chooser->problem->code;
    return choose_addresses(chooser) ? chooser->problem->code : list_addresses(chooser);
}

int32_t addresses_choose(struct preparation *preparation)
{
    struct chooser chooser = { .preparation = preparation, .problem = &preparation->problem };
    int32_t failed = choose_all(&chooser);
    local_names_clear(&chooser.claims);
    free(chooser.blocks);
    free(chooser.routes);
    return failed;
}
