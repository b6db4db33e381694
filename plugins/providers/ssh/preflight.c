/* preflight.c - visits the hosts, and tells the findings, see preflight.h */
#include "preflight.h"

#include <stdarg.h>
#include <stdio.h>

#include "sites.h"

/* Each host tries so many others, at so many ports. */
#define PEERS_MAX 32
#define PEER_PORTS_MAX 16

extern const char script_ssh_facts[], script_ssh_web_servers[];

void preflight_add(const struct preflight *preflight, struct host *host, enum severity severity, const char *remedy,
                   const char *format, ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    host->is_unfit |= severity > FINDING_WARNING;
    struct finding **last = &host->findings;
    while (*last)
        last = &(*last)->next;
    const char *copy = plugin_copy(preflight->call, text);
    if (copy && remedy && (*last = plugin_allocate(preflight->call, sizeof **last)))
        **last = (struct finding){ .severity = severity, .text = copy, .remedy = remedy };
}

const struct linux_report *preflight_own_node(const struct preflight *preflight, const struct host *host)
{
    return host_guest(host, preflight->layout);
}

bool preflight_is_own_unit(const struct preflight *preflight, const char *unit)
{
    return text_begins_with(text_after(unit, "memories_"), preflight->layout);
}

const char *preflight_predecessor(json_object *request)
{
    return json_get_string(json_get(json_get(request, "predecessor"), "choices"), "layout");
}

static bool is_of_predecessor(const struct preflight *preflight, const char *unit)
{
    const char *layout = preflight_predecessor(preflight->request);
    return layout && text_begins_with(text_after(unit, "memories_"), layout);
}

/* ---- Visiting ---- */

/* Hosts that have a node are not tried: their firewall does not know a newcomer yet. */
static const char *write_script(const struct preflight *preflight)
{
    json_object *spec = json_get(preflight->request, "spec"), *listeners = json_get_array(spec, "listeners");
    json_object *nodes = json_get_array(spec, "nodes"),
                *places = json_get(json_get(preflight->request, "choices"), "nodes");
    AUTO_JSON json_object *used = json_object_new_object();
    struct buffer script = plugin_buffer(preflight->call);
    for (size_t i = 0; i < json_count(nodes); i++) {
        const char *address = json_get_string(json_get(places, json_get_string(json_at(nodes, i), "name")), "address");
        if (address && json_set_bool(used, address, true))
            return NULL;
    }
    buffer_add(&script, "(\nprograms='");
    versions_ask(preflight, &script);
    buffer_add(&script, "' peers='");
    for (size_t i = 0, count = 0; json_count(nodes) > 1 && i < preflight->hosts->count; i++) {
        const char *address = preflight->hosts->list[i].address;
        if (address && !json_get(used, address) && count++ < PEERS_MAX)
            buffer_printf(&script, " %s", address);
    }
    buffer_add(&script, "' ports='");
    for (size_t i = 0, count = 0; i < json_count(listeners); i++) {
        json_object *listener = json_at(listeners, i);
        if (json_says(listener, "protocol", "tcp") && json_says(listener, "access", "network") &&
            count++ < PEER_PORTS_MAX)
            buffer_printf(&script, " %d", (int)json_get_int(listener, "port", 0));
    }
    buffer_printf(&script, "'\n%s%s)", script_ssh_web_servers, script_ssh_facts);
    return buffer_text(&script);
}

static const char *list_listening(const struct preflight *preflight, const struct host *host)
{
    struct buffer list = plugin_buffer(preflight->call);
    buffer_add(&list, ",");
    char protocol[4], port[6], unit[64];
    for (const char *cursor = host->login->result->output, *fact;
         (fact = facts_next(preflight->call, &cursor, "port"));)
        if (sscanf(fact, "%3s %5s %63s", protocol, port, unit) == 3 && !preflight_is_own_unit(preflight, unit) &&
            !is_of_predecessor(preflight, unit) && !text_equals(unit, ROUTER_UNIT))
            buffer_printf(&list, "port %s/%s,", port, protocol);
    return buffer_text(&list);
}

int32_t preflight_hosts(const struct preflight *preflight)
{
    const char *script = write_script(preflight);
    if (!script)
        return plugin_no_memory(preflight->call);
    int64_t began_ms = plugin_host->now_ms(preflight->call);
    int32_t code = hosts_visit(preflight->call, preflight->provider, preflight->hosts, script);
    if (code)
        return code;
    for (size_t i = 0; i < preflight->hosts->count; i++) {
        struct host *host = &preflight->hosts->list[i];
        host->listening = list_listening(preflight, host);
        if ((code = sites_judge(preflight, host)))
            return code;
    }
    return fitness_judge(preflight, began_ms / 1000, plugin_host->now_ms(preflight->call) / 1000);
}

/* ---- Telling ---- */

int preflight_note(json_object *result, const char *where, const char *text, bool is_warning)
{
    json_object *note = json_add_new_object(json_ensure_array(result, "notes"));
    return json_set_string(note, "where", where) || json_set_string(note, "text", text) ||
           (is_warning && json_set_bool(note, "warning", true));
}

/* Trouble on one node's host must not keep another node from being healed. */
static bool is_in_the_way(const struct preflight *preflight, const struct host *host, const struct finding *finding)
{
    if (finding->severity == FINDING_MISTAKE)
        return true;
    if (!host->node || finding->severity <= FINDING_WARNING || json_says(preflight->request, "reason", "recover"))
        return false;
    return host->is_new || (finding->severity == FINDING_CLASH && json_says(preflight->request, "reason", "update"));
}

int32_t preflight_conclude(const struct preflight *preflight, json_object *result)
{
    struct memories_call *call = preflight->call;
    struct buffer list = plugin_buffer(call), unready = plugin_buffer(call);
    int32_t code = MEMORIES_FAILED;
    int failed = 0;
    for (const struct host *host = preflight->hosts->list; host < preflight->hosts->list + preflight->hosts->count;
         host++) {
        if (host->is_left && !host->node)
            continue;
        const char *spare = host->node ? "" : " (a spare)";
        bool is_refused = false;
        for (const struct finding *finding = host->findings; finding; finding = finding->next) {
            bool refuses = is_in_the_way(preflight, host, finding);
            is_refused |= refuses;
            if (finding->severity == FINDING_MISTAKE)
                code = MEMORIES_INVALID;
            buffer_printf(&list, "%s- %s%s: %s; %s", list.length ? "\n" : "", host->ssh,
                          host->node && !refuses ? " (a warning)" : spare, finding->text, finding->remedy);
            const char *text = plugin_format(call, "%s%s: %s; %s", host->ssh, spare, finding->text, finding->remedy);
            failed |= preflight_note(result, host->where, text, host->node && finding->severity != FINDING_NOTE);
        }
        if (is_refused)
            buffer_printf(&unready, "%s%s", unready.length ? ", " : "", host->ssh);
    }
    if (failed || list.failed || unready.failed)
        return plugin_no_memory(call);
    if (!unready.length)
        return MEMORIES_OK;
    const char *where = preflight->provider->are_rented ? NULL : "config.hosts";
    return plugin_fail(call, code, where, list.data, "can't deploy to %s", unready.data);
}
