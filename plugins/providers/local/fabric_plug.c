/* fabric_plug.c - connects nodes to a network and disconnects them, see fabric.h */
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/fabric_change.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"

static int32_t run_nft(const struct fabric *fabric, struct buffer *script, const char *purpose, struct problem *problem)
{
    if (script->failed)
        return problem_no_memory(problem);
    if (!script->length)
        return 0;
    const char *arguments[] = { "ip", "netns", "exec", fabric->names.space, "nft", "-f", "-", NULL };
    struct local_run run = {
        .arguments = arguments, .input = script->data, .holder = fabric->holder, .held = fabric->lock
    };
    return local_run(&run, purpose, problem);
}

static void port_name(unsigned port, char name[BLOCK_TEXT_BYTES])
{
    snprintf(name, BLOCK_TEXT_BYTES, "n%u", port);
}

/* The last steps of a connection set the port's master and switch the port on. So this state means that all steps are
 * done. */
static bool is_connected(const struct fabric *fabric, const struct fabric_plug *plug, json_object *links)
{
    char name[BLOCK_TEXT_BYTES], bridge[BLOCK_TEXT_BYTES];
    port_name(plug->port, name);
    fabric_bridge_name(plug->subnet, bridge);
    json_object *link = json_get(links, name);
    return json_says(link, "master", bridge) && json_get_bool(link, "up", false) &&
           fabric_space_exists(fabric, plug->space);
}

/* Creates a node's namespace, also when a crash has left parts of it. */
static void write_node_side(struct buffer *out, const struct fabric *fabric, const struct fabric_plug *plug)
{
    char port[BLOCK_TEXT_BYTES];
    const char *address = ADDRESS_TEXT(plug->address);
    port_name(plug->port, port);
    if (fabric_space_exists(fabric, plug->space)) {
        buffer_printf(out, "netns exec %s sh -c 'ip link del eth0 2>/dev/null || true'\n", plug->space);
    } else {
        if (fabric_space_file_exists(fabric, plug->space))
            buffer_printf(out, "netns del %s\n", plug->space);
        buffer_printf(out, "netns add %s\n", plug->space);
    }
    /* The hardware address follows from the IP address. So a new node with the address of a deleted one is reachable at
     * once, because its neighbours know the hardware address already. */
    buffer_printf(out, "link add eth0 address 02:6e:%02x:%02x:%02x:%02x netns %s type veth peer name %s netns %s\n",
                  plug->address >> 24, plug->address >> 16 & 255, plug->address >> 8 & 255, plug->address & 255,
                  plug->space, port, fabric->names.space);
    buffer_printf(out,
                  "netns exec %s sh -c 'nft -f firewall.nft && ip link set lo up && ip addr add %s/%u dev eth0 && "
                  "ip link set eth0 up && ip route add default via %s'\n",
                  plug->space, address, plug->subnet.prefix, plug->gateway);
    if (fabric->holder) /* access addresses are of loopback then, and would not leave the node */
        buffer_printf(out,
                      "netns exec %s sh -c '" ROUTE_LOOPBACK
                      " && ip route replace 127.64.0.0/10 via %s src %s table local'\n",
                      plug->space, plug->gateway, address);
}

/* What a node sends to its own access address leaves the bridge by the port that it has come from: a hairpin. */
static void write_port(struct buffer *out, const struct fabric_plug *plug)
{
    char port[BLOCK_TEXT_BYTES], bridge[BLOCK_TEXT_BYTES];
    port_name(plug->port, port);
    fabric_bridge_name(plug->subnet, bridge);
    buffer_printf(out, "link set %s master %s\nlink set %s type bridge_slave hairpin on\nlink set %s up\n", port,
                  bridge, port, port);
}

/* Changes elements of the maps. nft accepts it when an element is added twice, but not when a missing one is deleted.
 * So elements are added before they are deleted. */
static void write_translation(struct buffer *out, const struct fabric_plug *plug, const char *const *verbs)
{
    const char *address = ADDRESS_TEXT(plug->address);
    const char *access_address = ADDRESS_TEXT(plug->access);
    for (; *verbs; verbs++) {
        buffer_printf(out, "%s element ip memories inside { %s : %s }\n", *verbs, access_address, address);
        buffer_printf(out, "%s element ip memories outside { %s : %s }\n", *verbs, address, access_address);
    }
}

/* Without root, ports that are open to everybody are relayed. */
static int32_t relay(const struct local *local, const struct fabric *fabric, const struct fabric_plug *plugs,
                     size_t count, struct problem *problem)
{
    AUTO_JSON json_object *network = fabric->holder ? network_record(local, local->deployment, problem) : NULL;
    for (size_t i = 0; network && !problem->code && i < count; i++) {
        AUTO_JSON json_object *ports = relay_ports(json_get_object(network, "firewall"), plugs[i].ports);
        const struct relayed_node node = { plugs[i].node, plugs[i].address, plugs[i].access };
        if (!ports || relays_set(fabric->holder, &node, ports, problem))
            return ports ? problem->code : problem_no_memory(problem);
    }
    return problem->code;
}

static int32_t try_to_remove_ports(const struct fabric *fabric, const struct fabric_plug *plugs, size_t count,
                                   bool connected_too, json_object *links, struct problem *problem)
{
    AUTO_BUFFER struct buffer script = { 0 };
    for (size_t i = 0; i < count; i++) {
        char name[BLOCK_TEXT_BYTES];
        port_name(plugs[i].port, name);
        if (plugs[i].port && json_get(links, name) && (connected_too || !is_connected(fabric, &plugs[i], links)))
            buffer_printf(&script, "link del %s\n", name);
    }
    return fabric_run_ip(fabric, true, &script, "disconnect the nodes", problem);
}

/* Deletes all ports of these nodes, or only the incomplete ones. Returns the links before that, or NULL. */
static json_object *remove_ports(const struct fabric *fabric, const struct fabric_plug *plugs, size_t count,
                                 bool connected_too, struct problem *problem)
{
    json_object *links = fabric_list_links(fabric, problem);
    for (int tries = 0; links && try_to_remove_ports(fabric, plugs, count, connected_too, links, problem); tries++) {
        json_object_put(links);
        if (tries == LOOK_TRIES)
            return NULL;
        *problem = (struct problem){ 0 };
        links = fabric_list_links(fabric, problem);
    }
    return links;
}

int32_t fabric_plug(const struct local *local, const struct fabric_plug *plugs, size_t count, struct problem *problem)
{
    static const char *const add[] = { "add", NULL };
    AUTO_FABRIC struct fabric fabric = { 0 };
    if (!count)
        return 0;
    if (fabric_begin(local, &fabric, problem))
        return problem->code;
    AUTO_JSON json_object *links = remove_ports(&fabric, plugs, count, false, problem);
    AUTO_BUFFER struct buffer spaces = { 0 }, translations = { 0 }, ports = { 0 };
    if (!links)
        return problem->code;
    for (size_t i = 0; i < count; i++) {
        if (is_connected(&fabric, &plugs[i], links)) {
            /* The namespace outlives a stop, and its rules may have been flushed. */
            buffer_printf(&spaces, "netns exec %s nft -f firewall.nft\n", plugs[i].space);
            continue;
        }
        write_node_side(&spaces, &fabric, &plugs[i]);
        write_translation(&translations, &plugs[i], add);
        write_port(&ports, &plugs[i]);
    }
    if (fabric_run_ip(&fabric, false, &spaces, "create the nodes' network namespaces", problem) ||
        run_nft(&fabric, &translations, "set up address translation (NAT) so that this machine can reach the nodes",
                problem))
        return problem->code;
    if (fabric_run_ip(&fabric, true, &ports, "connect the nodes to their subnets", problem))
        return problem->code;
    return relay(local, &fabric, plugs, count, problem);
}

static int32_t unrelay(const struct fabric *fabric, const struct fabric_plug *plug, struct problem *problem)
{
    AUTO_JSON json_object *none = json_object_new_array();
    const struct relayed_node node = { .name = plug->node };
    return none ? relays_set(fabric->holder, &node, none, problem) : problem_no_memory(problem);
}

int32_t fabric_unplug(const struct local *local, const struct fabric_plug *plugs, size_t count, struct problem *problem)
{
    static const char *const add_and_delete[] = { "add", "delete", NULL };
    AUTO_FABRIC struct fabric fabric = { 0 };
    if (fabric_begin(local, &fabric, problem))
        return problem->code;
    bool has_fabric = fabric_space_exists(&fabric, fabric.names.space);
    AUTO_JSON json_object *links = has_fabric ? remove_ports(&fabric, plugs, count, true, problem) : NULL;
    AUTO_BUFFER struct buffer spaces = { 0 }, translations = { 0 };
    if (has_fabric && !links)
        return problem->code;
    for (size_t i = 0; i < count; i++) {
        if (plugs[i].port && has_fabric)
            write_translation(&translations, &plugs[i], add_and_delete);
        if (fabric.holder && has_fabric && unrelay(&fabric, &plugs[i], problem))
            return problem->code;
        if (fabric_space_file_exists(&fabric, plugs[i].space))
            buffer_printf(&spaces, "netns del %s\n", plugs[i].space);
    }
    if (run_nft(&fabric, &translations, "remove the nodes' access addresses", problem))
        return problem->code;
    return fabric_run_ip(&fabric, false, &spaces, "remove the nodes' network namespaces", problem);
}

int32_t fabric_filter(const struct local *local, const struct fabric_plug *plugs, size_t count, struct problem *problem)
{
    AUTO_FABRIC struct fabric fabric = { 0 };
    AUTO_BUFFER struct buffer script = { 0 };
    if (fabric_begin(local, &fabric, problem))
        return problem->code;
    for (size_t i = 0; i < count; i++)
        if (fabric_space_exists(&fabric, plugs[i].space))
            buffer_printf(&script, "netns exec %s nft -f firewall.nft\n", plugs[i].space);
    if (fabric_run_ip(&fabric, false, &script, "load the firewall rules", problem))
        return problem->code;
    return relay(local, &fabric, plugs, count, problem);
}
