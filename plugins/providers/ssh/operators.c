/* operators.c - who reaches the management ports without a login, see preflight.h */
#include "preflight.h"

#include <string.h>

#include "firewall.h"

/* Nobody but the hosts. The list is not empty, since a spec's rule without chosen operators is open to everybody. */
#define NO_OPERATORS "127.0.0.1/32"

/* As login_destination. The name of a rented machine means nothing to the user's own ssh. */
static const char *typed_destination(const struct preflight *preflight, const char *ssh, const char **port_option)
{
    struct memories_call *call = preflight->call;
    if (!preflight->provider->are_rented)
        return login_destination(call, ssh, port_option);

    const char *user = login_setting(call, preflight->provider, ssh, "user");
    const char *address = login_setting(call, preflight->provider, ssh, "hostname");
    const char *port = login_setting(call, preflight->provider, ssh, "port");
    *port_option = port && !text_equals(port, "22") ? plugin_format(call, "-oPort=%s", port) : NULL;
    return user && address ? plugin_format(call, "%s@%s", user, address) : ssh;
}

/* Sets `access`, if there are rules for clients: of etcd or PostgreSQL, of Docker, or of a balancer. */
static int add_access(const struct preflight *preflight, json_object *spec, json_object *choices)
{
    json_object *rules = json_get(json_get(json_get(spec, "network"), "firewall"), "rules");
    json_object *names = json_get(json_get(spec, "operators"), "rules");
    json_object *place =
        json_get(json_get(choices, "nodes"), json_get_string(json_at(json_get(spec, "nodes"), 0), "name"));
    const char *address = json_get_string(place, "address"), *ports = NULL, *forwards = "";
    for (size_t i = 0; address && i < json_count(names); i++) {
        const char *name = json_string_at(names, i),
                   *port = json_string_at(json_get(json_find(rules, "name", name), "ports"), 0);
        if (!port || !(text_begins_with(name, "memories-clients") || text_begins_with(name, "memories-engines") ||
                       text_begins_with(name, "memories-port-")))
            continue;
        ports = ports ? plugin_format(preflight->call, "%s, %s", ports, port) : port;
        forwards = plugin_format(preflight->call, strchr(address, ':') ? "%s -L %s:[%s]:%s" : "%s -L %s:%s:%s",
                                 forwards, port, address, port);
        if (!ports || !forwards)
            return -1;
    }
    const char *option = NULL,
               *ssh = ports ? typed_destination(preflight, json_get_string(place, "ssh"), &option) : NULL;
    return ports &&
           json_set_string(
               choices, "access",
               plugin_format(
                   preflight->call,
                   "only the hosts can reach port %s; `memories env` forwards the port. Alternatively, run `ssh "
                   "-N%s %s%s%s` and connect to 127.0.0.1, run the client with `memories exec`, or list this "
                   "machine in network.operators (with defaults: \"1.0\" this machine is allowed)",
                   ports, forwards, option ? option : "", option ? " " : "", ssh));
}

static int tell_closing(struct memories_call *call, json_object *earlier, json_object *result)
{
    const char *text = plugin_format(call,
                                     "the management ports, which were open to %s%s, are now open only to the hosts: "
                                     "memories connects through SSH. To keep direct access for etcdctl, psql or "
                                     "docker, list your addresses in config.network.operators, or set defaults: "
                                     "\"1.0\"",
                                     json_string_at(earlier, 0), json_count(earlier) > 1 ? " and others" : "");
    return !text || preflight_note(result, "firewall", text, false);
}

static int tell_opening(struct memories_call *call, json_object *chosen, json_object *result)
{
    if (json_has_string(chosen, EVERYBODY))
        return preflight_note(result, "firewall",
                              "the SSH sessions don't reveal this machine's IPv4 address, so the management ports "
                              "are open to everybody with a certificate of the deployment. List the allowed "
                              "addresses in config.network.operators, or close the ports with defaults: \"1.1\"",
                              true);

    struct buffer text = plugin_buffer(call);
    buffer_add(&text, "the management ports are open only to ");
    for (size_t i = 0; i < json_count(chosen); i++)
        buffer_printf(&text, "%s%s", i ? ", " : "", json_string_at(chosen, i));
    buffer_add(&text, ". If your address changes, run memories update; to allow other addresses, add them to "
                      "config.network.operators");
    return preflight_note(result, "firewall", buffer_text(&text), false);
}

static bool chooses_again(json_object *request)
{
    return json_says(request, "reason", "update") || json_says(request, "reason", "recover");
}

/* previous: the operators so far; NULL: there were none. */
static int admit_nobody(const struct preflight *preflight, json_object *previous, json_object *result)
{
    json_object *choices = json_get(result, "choices");
    if (previous && !chooses_again(preflight->request))
        return json_set(choices, "operators", json_ref(previous));

    if (json_add_string(json_set_new_array(choices, "operators"), NO_OPERATORS) ||
        add_access(preflight, json_get(preflight->request, "spec"), choices))
        return MEMORIES_NO_MEMORY;
    return previous ? tell_closing(preflight->call, previous, result) : 0;
}

static int admit_this_machine(const struct preflight *preflight, json_object *previous, json_object *result)
{
    json_object *request = preflight->request, *choices = json_get(result, "choices");
    json_object *chosen = json_set_new_array(choices, "operators");
    bool keeps = previous && !chooses_again(request) && !json_says(request, "reason", "admit");
    if (!chosen || (keeps && json_add_all(chosen, previous)))
        return MEMORIES_NO_MEMORY;

    for (size_t i = 0; i < preflight->hosts->count; i++) {
        const struct host *host = &preflight->hosts->list[i];
        if (!host->node || !host->guests || (keeps && !host->is_new))
            continue;
        if (own_address_add(preflight, host, chosen))
            return MEMORIES_NO_MEMORY;
    }
    if (plugin_admit_team(request, keeps || !json_count(chosen) ? NULL : chosen, choices))
        return MEMORIES_NO_MEMORY;

    if (!json_count(chosen)) /* no host has answered by IPv4 */
        return previous ? json_add_all(chosen, previous) : json_add_string(chosen, NO_OPERATORS);
    return json_equal(chosen, previous) ? 0 : tell_opening(preflight->call, chosen, result);
}

int32_t ssh_operators_choose(const struct preflight *preflight, json_object *result)
{
    json_object *spec = json_get(preflight->request, "spec");
    if (!json_count(json_get_array(json_get(spec, "operators"), "rules")))
        return MEMORIES_OK;

    json_object *asked = json_get_array(json_get(spec, "operators"), "source_ranges");
    json_object *previous = json_get_array(json_get(preflight->request, "choices"), "operators");
    bool was_closed = json_count(previous) == 1 && json_has_string(previous, NO_OPERATORS);
    if (was_closed || !json_count(previous))
        previous = NULL;

    int failed;
    if (asked)
        failed = json_set(json_get(result, "choices"), "operators", json_ref(asked));
    else if (rules_close_ports(spec))
        failed = admit_nobody(preflight, previous, result);
    else
        failed = admit_this_machine(preflight, previous, result);
    return failed ? plugin_no_memory(preflight->call) : MEMORIES_OK;
}
