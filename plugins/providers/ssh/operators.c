/* operators.c - who reaches the ports by which memories manages the nodes, see preflight.h */
#include "preflight.h"

#include <stdio.h>

#include "port_probe.h"

#define EVERYBODY "0.0.0.0/0"

/* VPNs use those of RFC 6598 too. */
static const char *const private_ranges[] = { "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", NULL };

static bool is_private(uint32_t address)
{
    struct block block;
    for (const char *const *range = private_ranges; *range; range++)
        if (block_parse(*range, &block) && block_contains(block, address))
            return true;
    return false;
}

static int admit(json_object *chosen, const char *cidr)
{
    return json_has_string(chosen, cidr) ? 0 : json_add_string(chosen, cidr);
}

static int admit_address(json_object *chosen, uint32_t address)
{
    char cidr[BLOCK_TEXT_BYTES];
    block_format((struct block){ address, 32 }, cidr);
    return admit(chosen, cidr);
}

/* The login's source counts if requests take the same way: not by a jump host, a tunnel, IPv6 or another network. */
static bool is_seen_as(const struct preflight *preflight, const struct host *host, uint32_t *address)
{
    const char *connection = host_fact(preflight->call, host, "connection");
    char client[48], server[48];
    if (!connection || sscanf(connection, "%47s %*s %47s", client, server) != 2 ||
        !block_address_parse(client, address) || !login_is_direct(preflight->call, preflight->provider, host->ssh))
        return false;
    bool is_access_given =
        json_get(json_at(preflight->provider->hosts, (size_t)(host - preflight->hosts->list)), "access_address");
    return text_equals(server, host->access_address) ||
           (!is_access_given && !text_equals(host->address, host->access_address));
}

/* Otherwise a router on the way may translate a private address, into another private one or into any. */
static int admit_for(const struct preflight *preflight, const struct host *host, json_object *chosen)
{
    uint32_t address;
    if (is_seen_as(preflight, host, &address) || (port_probe_source(host, &address) && !is_private(address)))
        return admit_address(chosen, address);
    if (!block_address_parse(host->access_address, &address) || !is_private(address))
        return admit(chosen, EVERYBODY);
    int failed = 0;
    for (const char *const *range = private_ranges; *range; range++)
        failed |= admit(chosen, *range);
    return failed;
}

static int add_note(struct memories_call *call, json_object *result, json_object *chosen)
{
    if (json_has_string(chosen, EVERYBODY))
        return preflight_note(
            result, "firewall",
            "the logins don't show this machine's IPv4 address, so the ports for management are open to everybody "
            "with a certificate of the deployment. Name who may reach them in config.network.operators",
            true);
    struct buffer text = plugin_buffer(call);
    buffer_add(&text, "the ports for management are open only to ");
    for (size_t i = 0; i < json_count(chosen); i++)
        buffer_printf(&text, "%s%s", i ? ", " : "", json_string_at(chosen, i));
    buffer_add(&text, ". If your address changes, run memories update; config.network.operators lets others in");
    return preflight_note(result, "firewall", buffer_text(&text), false);
}

int32_t ssh_operators_choose(const struct preflight *preflight, json_object *result)
{
    json_object *request = preflight->request, *wanted = json_get(json_get(request, "spec"), "operators");
    if (!json_count(json_get_array(wanted, "rules")))
        return MEMORIES_OK;
    json_object *asked = json_get_array(wanted, "source_ranges"),
                *earlier = json_get_array(json_get(request, "choices"), "operators");
    json_object *chosen = json_set_new_array(json_get(result, "choices"), "operators");
    bool keeps = earlier && !json_says(request, "reason", "update") && !json_says(request, "reason", "recover") &&
                 !json_says(request, "reason", "admit");
    int failed = !chosen || json_add_all(chosen, asked ? asked : keeps ? earlier : NULL);
    for (size_t i = 0; !asked && i < preflight->hosts->count; i++) {
        const struct host *host = &preflight->hosts->list[i];
        if (host->node && host->guests && host->access_address && (host->is_new || !keeps))
            failed |= admit_for(preflight, host, chosen);
    }
    failed |= plugin_admit_team(request, keeps || !json_count(chosen) ? NULL : chosen, json_get(result, "choices"));
    if (!asked && !json_count(chosen)) /* no host has answered */
        failed |= json_add_all(chosen, earlier);
    else if (!asked && !json_equal(chosen, earlier))
        failed |= add_note(preflight->call, result, chosen);
    return failed ? plugin_no_memory(preflight->call) : MEMORIES_OK;
}
