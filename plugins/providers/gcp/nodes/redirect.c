/*
 * redirect.c - how a node takes what a load balancer passes on to it, see user_data.h
 *
 * A node restarts when its user data change. So they name neither the balancer's address nor its ports: one rule shifts
 * all ports the way in which gateways choose theirs, and the input lists only the exceptions.
 */
#include "plugins/providers/gcp/nodes/user_data.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/gateway.h"
#include "common/product/packages.h"

/* The kernel shifts a port to FIRST + (port - BASE) % SPAN, and iptables takes no BASE of 0. */
#define SHIFT_BASE 1
#define SHIFT_FIRST (GATEWAY_PORT_BASE + SHIFT_BASE)
#define SHIFT_LAST (SHIFT_FIRST + GATEWAY_PORT_SPAN - 1)

static int64_t shifted(int64_t port)
{
    return SHIFT_FIRST + (port - SHIFT_BASE) % GATEWAY_PORT_SPAN;
}

static int add_exception(json_object *exceptions, int64_t port, int64_t node_port)
{
    if (shifted(port) == node_port)
        return 0;
    return json_add_object(exceptions, JSON_INT("port", port), JSON_INT("node_port", node_port));
}

static bool is_needed(json_object *ports)
{
    json_each(ports, port)
        if (json_get_int(port, "port", 0) != json_get_int(port, "node_port", 0))
            return true;
    return false;
}

int redirect_set(json_object *inputs, json_object *balancer)
{
    json_object *ports = json_get_array(balancer, "ports");
    int64_t check_port = json_get_int(balancer, "check_port", 0);
    if (!is_needed(ports) && !json_get_bool(balancer, "sites_on_nodes", false))
        return 0;
    json_object *exceptions = json_set_new_array(inputs, "redirect");
    int failed = add_exception(exceptions, check_port, check_port);
    json_each(ports, port)
        failed |= add_exception(exceptions, json_get_int(port, "port", 0), json_get_int(port, "node_port", 0));
    return failed;
}

/* What comes in from the network, and is not for the node's own address, is for a balancer's. */
#define PROLOGUE                                                                            \
    "command -v iptables >/dev/null || exit 0\n"                                            \
    "route=$(ip -o route get 169.254.169.254)\n"                                            \
    "device=${route#* dev } own=${route#* src }\n"                                          \
    "balanced() {\n"                                                                        \
    "    set -- PREROUTING -i \"${device%% *}\" ! -d \"${own%% *}\" -p tcp \"$@\"\n"        \
    "    iptables -w -t nat -C \"$@\" 2>/dev/null || iptables -w -t nat -A \"$@\" ||\n"     \
    "        echo \"memories: what the load balancer sends can't be led to the gateway\"\n" \
    "}\n"

/* Docker enters its chain of published ports only for local addresses. It takes over a chain that exists, and leaves
 * others' jumps to it alone. */
const char redirect_to_docker[] = PROLOGUE "iptables -w -t nat -N DOCKER 2>/dev/null\n"
                                           "balanced -j DOCKER\n";

const char *redirect_commands(struct memories_call *call, json_object *inputs)
{
    struct buffer text = plugin_buffer(call);
    buffer_add(&text, PROLOGUE "redirect() { balanced --dport \"$1\" -j DNAT --to-destination \"${own%% *}:$2\"; }\n");
    json_each(json_get_array(inputs, "redirect"), exception)
        buffer_printf(&text, "redirect %d %d\n", (int)json_get_int(exception, "port", 0),
                      (int)json_get_int(exception, "node_port", 0));
    buffer_printf(&text, "redirect %d:65535 %d-%d/%d\n", SHIFT_BASE, SHIFT_FIRST, SHIFT_LAST, SHIFT_BASE);
    return buffer_text(&text);
}

json_object *redirect_bootstrap(json_object *inputs)
{
    AUTO_JSON json_object *bootstrap = json_copy(json_get_object(inputs, "bootstrap"));
    return bootstrap && packages_add(bootstrap, "iptables", "iptables") ? STEAL(bootstrap) : NULL;
}
