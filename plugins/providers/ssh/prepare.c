/* prepare.c - the slot prepare: looks at the hosts, and chooses among them */
#include "claim.h"
#include "firewall.h"
#include "preflight.h"
#include "sites.h"

#define SSH_STAYS_OPEN \
    "port 22 is not filtered, so that no rule can lock you out; to restrict it, use the hosting provider's firewall"

int32_t prepare_on_hosts(struct memories_call *call, struct provider *provider, json_object *entries,
                         json_object *request, json_object *result)
{
    const char *layout = claim_layout(call, json_get_string(request, "deployment"));
    json_object *choices = json_set_new_object(result, "choices");
    const char *origin = claim_origin(call, provider, json_get(request, "choices"));
    if (!layout || !origin || json_set_string(choices, "layout", layout) ||
        json_set_string(choices, "origin", origin) || json_set_bool(choices, "ipv6", true))
        return plugin_no_memory(call);
    struct hosts hosts;
    const struct preflight preflight = { call, provider, &hosts, request, layout };
    int32_t code = hosts_list(call, provider, entries, &hosts);
    if (!code)
        code = preflight_hosts(&preflight);
    if (!code)
        code = placement_choose(call, request, layout, &hosts);
    if (!code)
        code = ports_choose(call, request, layout, &hosts, choices);
    if (!code)
        code = reach_judge(&preflight, choices);
    if (!code)
        code = reach_try(&preflight, choices);
    if (!code)
        code = preflight_conclude(&preflight, result);
    if (!code)
        code = placement_record(call, request, layout, &hosts, result);
    if (!code)
        code = ssh_operators_choose(&preflight, result);
    if (!code && rules_restrict_ssh(json_get(request, "spec")) &&
        preflight_note(result, "config.network", SSH_STAYS_OPEN, true))
        code = plugin_no_memory(call);
    if (!code)
        code = firewall_mark_silent(call, provider, &hosts, choices);
    if (!code)
        code = linux_choose(call, layout, choices);
    return code;
}

int32_t provider_prepare(void *instance, struct memories_call *call, const char *text)
{
    struct provider *provider = instance;
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of prepare");
    if (!request)
        return MEMORIES_INVALID;

    AUTO_JSON json_object *result = json_object_new_object();
    int32_t code = prepare_on_hosts(call, provider, provider->hosts, request, result);
    return code ? code : plugin_result(call, json_ref(result));
}
