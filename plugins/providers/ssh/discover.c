/* discover.c - the slot discover: the nodes on the hosts, by their claims */
#include <string.h>

#include "claim.h"
#include "firewall.h"

/* ---- Listing ---- */

/* The node's choices. One that was never installed to the end has no label. Where to log in is never taken from a host.
 * New reference. */
static json_object *place_of(const struct host *host, const struct linux_report *guest)
{
    AUTO_JSON json_object *label = json_tokener_parse(guest->label);
    AUTO_JSON json_object *place = json_get(label, "host") ? json_ref(label) : json_object_new_object();
    int failed = json_set_string(place, "ssh", host->ssh) | json_set_int(place, "claimed_s", guest->claimed_s);
    if (!json_get_string(place, "address"))
        failed |= json_set_string(place, "address", host->address);
    return failed ? NULL : json_ref(place);
}

/* A host that was given up may have the same node. The later one has replaced it. */
static int add_choice(json_object *result, const char *node, json_object *place)
{
    static const char *const shared[] = { "port_offset", NULL };
    json_object *choices = json_ensure_object(result, "choices"), *nodes = json_ensure_object(choices, "nodes");
    if (json_get_int(json_get(nodes, node), "claimed_s", -1) > json_get_int(place, "claimed_s", 0))
        return 0;
    return json_set(nodes, node, json_ref(place)) | json_take_members(choices, place, shared);
}

static int add_guest(struct memories_call *call, json_object *result, const char *deployment, const struct host *host,
                     const struct linux_report *guest)
{
    static const char *const states[] = { [MEMORIES_STATE_PENDING] = "pending",
                                          [MEMORIES_STATE_READY] = "ready",
                                          [MEMORIES_STATE_STOPPED] = "stopped",
                                          [MEMORIES_STATE_BROKEN] = "broken",
                                          [MEMORIES_STATE_UNKNOWN] = NULL };
    struct claim claim;
    const char *node = claim_parse(guest->claim, &claim) ? text_after(claim.key, "node/") : NULL;
    const char *state = states[claim_state(guest)];
    if (!node || !state || (deployment && !text_equals(claim.deployment, deployment)) ||
        !text_equals(guest->layout, claim_layout(call, claim.deployment)))
        return 0;
    AUTO_JSON json_object *place = place_of(host, guest);
    json_object *resource = json_add_new_object(json_get(result, "resources"));
    return !place || json_set_string(resource, "deployment", claim.deployment) ||
           json_set_string(resource, "key", claim.key) || json_set_string(resource, "type", NODE_TYPE) ||
           json_set_string(resource, "node", node) || json_set_string(resource, "state", state) ||
           json_set_string(resource, "token", claim.token) ||
           json_set_new(resource, "outputs", claim_outputs(call, place, guest->layout, guest->claim)) ||
           (deployment && add_choice(result, node, place));
}

static int mark_replaced(json_object *result)
{
    json_object *resources = json_get(result, "resources"), *places = json_get(json_get(result, "choices"), "nodes");
    int failed = 0;
    for (size_t i = 0; i < json_count(resources); i++) {
        json_object *resource = json_at(resources, i);
        const char *chosen = json_get_string(json_get(places, json_get_string(resource, "node")), "ssh");
        if (chosen && !json_says(json_get(resource, "outputs"), "ssh", chosen))
            failed |= json_set_bool(resource, "replaced", true);
    }
    return failed;
}

/* A silent spare must not keep a deployment from being deleted. */
static int32_t list_nodes(struct memories_call *call, struct provider *provider, const struct hosts *hosts,
                          const char *deployment, json_object *result)
{
    size_t answered = 0;
    int failed = !json_set_new_array(result, "resources");
    for (const struct host *host = hosts->list; host < hosts->list + hosts->count; host++) {
        if (host->guests)
            answered++;
        else
            plugin_log(call, MEMORIES_LOG_WARNING, "can't determine which nodes are on %s: %s", host->ssh,
                       login_problem(call, host->login));
        for (size_t i = 0; !host->twin && i < host->guest_count; i++)
            if (!provider_recall(call, provider, "foreign", host->guests[i].claim))
                failed |= add_guest(call, result, deployment, host, &host->guests[i]);
    }
    failed |= mark_replaced(result);
    failed |= json_set_string(result, "place",
                              plugin_format(call, "the hosts that respond (%zu of %zu)", answered, hosts->count));
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- Comparing ---- */

static json_object *files_of(json_object *resource)
{
    return json_get_array(json_get(json_get(resource, "inputs"), "bootstrap"), "files");
}

/* Prints a line for each file that is a secret: its index, and its content in base64. */
static int32_t write_secrets_script(struct memories_call *call, json_object *resource, const char **text)
{
    const char *layout = json_get_string(json_get(resource, "outputs"), "layout");
    json_object *files = files_of(resource);
    struct buffer script = plugin_buffer(call);
    for (size_t i = 0; i < json_count(files); i++) {
        if (!json_get_string(json_at(files, i), "secret"))
            continue;
        const char *path;
        int32_t code = linux_expand(call, layout, json_get_string(json_at(files, i), "path"), &path);
        if (code)
            return code;
        buffer_printf(&script, "printf '\\nsecret %zu '; base64 -w 0 ", i);
        quote_shell(&script, path);
        buffer_add(&script, "; echo\n");
    }
    *text = buffer_text(&script);
    return *text ? MEMORIES_OK : plugin_no_memory(call);
}

static int add_secrets(struct memories_call *call, json_object *secrets, json_object *files, const char *output)
{
    int failed = 0;
    for (size_t i = 0; i < json_count(files); i++) {
        const char *reference = json_get_string(json_at(files, i), "secret");
        const char *mark = plugin_format(call, "\nsecret %zu ", i);
        const char *line = reference && mark ? text_after(strstr(output, mark), mark) : NULL;
        size_t bytes = 0;
        const unsigned char *value = line ? plugin_base64_decode(call, line, strcspn(line, "\n"), 0, &bytes) : NULL;
        if (value && bytes)
            failed |= json_set_string(secrets, reference, (const char *)value);
    }
    return failed;
}

static int add_changed(struct memories_call *call, json_object *changed, json_object *resource, const char *label)
{
    const char *wanted = claim_label(call, json_get(resource, "inputs"));
    if (text_equals(wanted, label))
        return 0;
    return json_add_string(json_set_new_array(changed, json_get_string(resource, "key")), "bootstrap");
}

static int32_t compare(struct memories_call *call, struct provider *provider, const struct hosts *hosts,
                       json_object *resources, json_object *result)
{
    size_t count = json_count(resources);
    json_object *changed = json_set_new_object(result, "changed"), *secrets = json_set_new_object(result, "secrets");
    struct login *logins = plugin_allocate(call, (count + 1) * sizeof *logins);
    if (!logins)
        return plugin_no_memory(call);
    int32_t code = MEMORIES_OK;
    int failed = 0;
    for (size_t i = 0; !code && i < count; i++) {
        json_object *resource = json_at(resources, i), *outputs = json_get(resource, "outputs");
        const struct host *host = hosts_find(hosts, outputs);
        const struct linux_report *guest = host ? host_guest(host, json_get_string(outputs, "layout")) : NULL;
        if (!guest || !json_get(json_get(resource, "inputs"), "bootstrap"))
            continue;
        failed |= add_changed(call, changed, resource, guest->label);
        logins[i].ssh = host->ssh;
        code = write_secrets_script(call, resource, &logins[i].script);
    }
    if (code || (code = login_run(call, provider, logins, count)))
        return code;
    for (size_t i = 0; i < count; i++) {
        if (!logins[i].ssh)
            continue;
        if (logins[i].result->exit_code)
            return plugin_fail(call, login_code(&logins[i]), NULL, NULL, "can't read the keys on %s: %s", logins[i].ssh,
                               login_problem(call, &logins[i]));
        failed |= add_secrets(call, secrets, files_of(json_at(resources, i)), logins[i].result->output);
    }
    return failed ? plugin_no_memory(call) : firewall_compare(call, provider, resources, changed);
}

int32_t discover_on_hosts(struct memories_call *call, struct provider *provider, json_object *entries,
                          json_object *request, json_object *result)
{
    struct hosts hosts;
    int32_t code = hosts_list(call, provider, entries, &hosts);
    if (!code)
        code = hosts_visit(call, provider, &hosts, "");
    if (!code)
        code = list_nodes(call, provider, &hosts, json_get_string(request, "deployment"), result);
    if (!code && json_get_array(request, "resources"))
        code = compare(call, provider, &hosts, json_get_array(request, "resources"), result);
    return code;
}

int32_t provider_discover(void *instance, struct memories_call *call, const char *text)
{
    struct provider *provider = instance;
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of discover");
    if (!request)
        return MEMORIES_INVALID;

    AUTO_JSON json_object *result = json_object_new_object();
    int32_t code = discover_on_hosts(call, provider, provider->hosts, request, result);
    return code ? code : plugin_result(call, json_ref(result));
}
