/* firewall.c - the resource that keeps the rules current on the hosts, see firewall.h */
#include "firewall.h"

#include "host_services.h"
#include "sites.h"

/* ---- Planning ---- */

/* The instance remembers them too, for a change of the rules that goes by the recorded choices. */
int32_t firewall_mark_silent(struct memories_call *call, struct provider *provider, const struct hosts *hosts,
                             json_object *choices)
{
    for (const struct host *host = hosts->list; host < hosts->list + hosts->count; host++) {
        provider_remember(provider, "silent", host->ssh, host->guests ? "no" : "yes");
        if (host->node && !host->guests &&
            json_set_bool(json_get(json_get(choices, "nodes"), json_get_string(host->node, "name")), "silent", true))
            return plugin_no_memory(call);
    }
    return MEMORIES_OK;
}

/* The rules and the claim name every node. A copy for each node would make the records grow with the square of their
 * number. */
static int share_input(json_object *node, const char *as, const char *name)
{
    json_object *pair = json_set_new_array(json_set_new_object(json_get(node, "inputs"), as), "$input");
    return json_add_string(pair, FIREWALL_KEY) || json_add_string(pair, name);
}

int32_t firewall_lower(struct memories_call *call, json_object *spec, json_object *choices, json_object *resources)
{
    static const char *const of_choices[] = { "layout", "operators", NULL };
    static const char *const of_place[] = { "ssh", "address", "silent", "login", NULL };
    const char *text = NULL, *sites = NULL;
    int32_t code = rules_write(call, spec, choices, &text);
    if (code || (code = sites_write_claim(call, spec, choices, &sites)))
        return code;
    size_t node_count = json_count(resources);
    json_object *firewall = json_add_new_object(resources);
    int failed = json_set_string(firewall, "key", FIREWALL_KEY) || json_set_string(firewall, "type", FIREWALL_TYPE);
    json_object *inputs = json_set_new_object(firewall, "inputs");
    failed |= json_take_members(inputs, choices, of_choices) || json_set_string(inputs, "rules", text) ||
              (sites && json_set_string(inputs, "sites", sites));
    failed |= json_set_string(inputs, "guard", provider_digest(call, script_ssh_guard, 12)) ||
              json_set_string(inputs, "changes", provider_digest(call, HOST_CHANGES(call), 12));
    if (sites) /* by these three digests an update brings later scripts to the hosts */
        failed |= json_set_string(inputs, "router", provider_digest(call, script_ssh_router, 12));
    json_object *places = json_set_new_array(inputs, "hosts");
    for (size_t i = 0; !failed && i < node_count; i++) {
        json_object *node = json_at(resources, i),
                    *place = json_get(json_get(choices, "nodes"), json_get_string(node, "node"));
        failed = json_take_members(json_add_new_object(places), place, of_place) ||
                 json_add_string(json_ensure_array(node, "depends_on"), FIREWALL_KEY) ||
                 share_input(node, "firewall", "rules") || (sites && share_input(node, "sites", "sites"));
    }
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- On the hosts ---- */

/* Only what the router and the kernel have taken is kept for the next boot. A node without nft is not yet set up. The
 * router's account has to exist as long as rules name it. A bootstrap of 1.0.0d does not record what the node relies
 * on. The record that is made in its place names no system, since no reboot would bring that up to date. */
static const char change_commands[] = "keep() { sync $1.new; mv $1.new $1; sync $own; }\n"
                                      "if [ -n \"$sites\" ] || [ -e $own/router ]; then\n" HOST_LOCK "fi\n"
                                      "if [ -n \"$sites\" ]; then\n"
                                      "    printf %s \"$router\" >$own/router.new\n"
                                      "    keep $own/router\n"
                                      "    printf %s \"$sites\" >$own/sites.new\n"
                                      "    sh $own/router join $name <$own/sites.new\n"
                                      "    keep $own/sites\n"
                                      "fi\n"
                                      "exec 9<$own\n"
                                      "flock 9\n"
                                      "if ! printf %s \"$guard\" | cmp -s - $own/guard; then\n"
                                      "    printf %s \"$guard\" >$own/guard.new\n"
                                      "    keep $own/guard\n"
                                      "    systemctl --no-block try-restart $name.guard.service || :\n"
                                      "fi\n"
                                      "printf %s \"$changes\" >$own/changes.new; keep $own/changes\n"
                                      "record=/etc/apt/apt.conf.d/$name\n"
                                      "[ -e $record ] || { record_reliance $name $(\n"
                                      "    sed -n 's/^want_package \\([^ ]*\\).*/\\1/p' $own/bootstrap | xargs) &&\n"
                                      "    sed -i '1s/system .*/system/' $record; } 2>/dev/null || :\n"
                                      "printf %s \"$rules\" >$file.new\n"
                                      "! command -v nft >/dev/null || sh $own/guard $name $file.new once\n"
                                      "keep $file\n"
                                      "if [ -z \"$sites\" ] && [ -e $own/router ]; then\n"
                                      "    rm -f $own/sites\n"
                                      "    sh $own/router leave $name\n"
                                      "fi\n";
static const char compare_commands[] = "printf %s \"$rules\" | cmp -s - $file\n"
                                       "[ -z \"$sites\" ] || printf %s \"$sites\" | cmp -s - $own/sites\n";

static const char *write_script(struct memories_call *call, json_object *inputs, const char *commands)
{
    const char *layout = json_get_string(inputs, "layout"), *sites = json_get_string(inputs, "sites");
    struct buffer script = plugin_buffer(call);
    buffer_printf(&script, "(\nset -e\n" HOST_PLACES "PATH=$PATH:/usr/sbin file=" HOST_RULES "\n", layout, layout);
    buffer_add(&script, "[ -e $file ] || exit 0\nrules=");
    quote_shell(&script, json_get_string(inputs, "rules"));
    buffer_add(&script, "\nguard=");
    quote_shell(&script, script_ssh_guard);
    buffer_add(&script, "\nchanges=");
    quote_shell(&script, script_ssh_web_servers);
    quote_shell(&script, host_changes);
    buffer_add(&script, "\nsites=");
    quote_shell(&script, sites ? sites : "");
    buffer_add(&script, "\nrouter=");
    quote_shell(&script, sites ? script_ssh_router : "");
    buffer_printf(&script, "\n%s%s)\n", linux_reliance(), commands);
    return buffer_text(&script);
}

/* Runs the commands where a node is. *failure: the first login that has failed, or NULL. */
static int32_t run_on_hosts(struct memories_call *call, struct provider *provider, json_object *inputs,
                            const char *commands, const struct login **failure)
{
    const char *layout = json_get_string(inputs, "layout"), *rules = json_get_string(inputs, "rules");
    json_object *places = json_get_array(inputs, "hosts");
    *failure = NULL;
    if (!layout || !rules)
        return plugin_fail(call, MEMORIES_INVALID, FIREWALL_KEY, NULL,
                           "the firewall rules are missing from the stored state");
    const char *script = write_script(call, inputs, commands);
    struct login *logins = plugin_allocate(call, (json_count(places) + 1) * sizeof *logins);
    if (!logins || !script)
        return plugin_no_memory(call);
    struct hosts hosts = { 0 };
    for (size_t i = 0; i < json_count(places); i++) {
        const char *ssh;
        int32_t code = hosts_destination(call, provider, &hosts, json_at(places, i), &ssh);
        if (code)
            return code;
        const char *silent = ssh ? provider_recall(call, provider, "silent", ssh) : "no";
        if (silent ? text_equals(silent, "yes") : json_get_bool(json_at(places, i), "silent", false))
            plugin_log(call, MEMORIES_LOG_WARNING,
                       "%s keeps its previous firewall rules: run memories update when the host responds again", ssh);
        else
            logins[i] = (struct login){ .ssh = ssh, .script = script, .timeout_ms = LOGIN_CHANGE_TIMEOUT_MS };
    }
    int32_t code = login_run(call, provider, logins, json_count(places));
    for (size_t i = 0; !code && !*failure && i < json_count(places); i++)
        if (logins[i].ssh && logins[i].result->exit_code)
            *failure = &logins[i];
    return code;
}

int32_t firewall_compare(struct memories_call *call, struct provider *provider, json_object *resources,
                         json_object *changed)
{
    json_object *inputs = json_get(json_find(resources, "key", FIREWALL_KEY), "inputs");
    const struct login *other = NULL;
    int32_t code = inputs ? run_on_hosts(call, provider, inputs, compare_commands, &other) : MEMORIES_OK;
    if (code || !other)
        return code;
    json_object *names = json_set_new_array(changed, FIREWALL_KEY);
    int failed =
        json_add_string(names, "rules") || (json_get(inputs, "operators") && json_add_string(names, "operators"));
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- The slots ---- */

static int32_t answer(struct memories_call *call, struct provider *provider, const struct memories_operation *operation,
                      size_t index, bool changes)
{
    AUTO_JSON json_object *inputs = operation->inputs ? json_tokener_parse(operation->inputs) : NULL;
    const struct login *failure = NULL;
    int32_t code = changes ? run_on_hosts(call, provider, inputs, change_commands, &failure) : MEMORIES_OK;
    if (code)
        return code;
    if (failure)
        return plugin_operation_fail(
            call, index, login_code(failure), operation->key,
            "run `memories resume` to try again; `memories update` and `memories heal` skip a host that "
            "does not respond",
            "can't change the firewall on %s: %s", failure->ssh, login_problem(call, failure));
    const char *layout = json_get_string(inputs, "layout");
    AUTO_JSON json_object *outputs = layout ? json_object_new_object() : NULL;
    if (layout && json_set_string(outputs, "table", plugin_format(call, "inet memories_%s", layout)))
        return plugin_no_memory(call);
    return plugin_operation_result(call, index, MEMORIES_STATE_READY, json_ref(outputs), 0);
}

int32_t firewall_put(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    provider_remember(instance, "deleted", FIREWALL_KEY, "no");
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++)
        code = answer(call, instance, operations[i], i, operations[i]->inputs && operations[i]->outputs);
    return code;
}

/* It has no object of its own. Without a record, it exists unless all hosts are seen to lack its rules. */
int32_t firewall_read(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        const struct memories_operation *operation = operations[i];
        AUTO_JSON json_object *sought =
            operation->inputs && !operation->outputs ? json_tokener_parse(operation->inputs) : NULL;
        const struct login *holder = NULL;
        if (sought && (code = run_on_hosts(call, instance, sought, "false\n", &holder)))
            return code;
        bool is_deleted = text_equals(provider_recall(call, instance, "deleted", FIREWALL_KEY), "yes");
        code = holder || (operation->outputs && !is_deleted)
                   ? answer(call, instance, operation, i, operation->inputs && operation->outputs)
                   : plugin_operation_result(call, i, MEMORIES_STATE_ABSENT, NULL, 0);
    }
    return code;
}
