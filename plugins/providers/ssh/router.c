/* router.c - the resource that stands for the routers on a deployment's hosts, see sites.h */
#include "sites.h"

#include "facts.h"
#include "firewall.h"
#include "host_services.h"

static const char check_commands[] = "trouble=$(sh $own/router check $name)\n"
                                     "[ -z \"$trouble\" ] || printf '\\nmemories-fact trouble %s\\n' \"$trouble\"\n";
static const char mend_commands[] = HOST_LOCK "sh $own/router mend $name\n";

int32_t router_lower(struct memories_call *call, json_object *resources)
{
    static const char *const kept[] = { "layout", "hosts", NULL };
    json_object *firewall = json_get(json_find(resources, "key", FIREWALL_KEY), "inputs");
    if (!json_get(firewall, "sites"))
        return MEMORIES_OK;
    json_object *router = json_add_new_object(resources);
    int failed = json_set_string(router, "key", ROUTER_KEY) || json_set_string(router, "type", ROUTER_TYPE) ||
                 json_take_members(json_set_new_object(router, "inputs"), firewall, kept);
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* Sets or removes outputs.hangs. A host that does not answer is left to its node, which is unknown then. */
static int32_t visit(struct memories_call *call, struct provider *provider, json_object *outputs, const char *commands)
{
    const char *layout = json_get_string(outputs, "layout");
    json_object *places = layout ? json_get_array(outputs, "hosts") : NULL;
    const char *script =
        plugin_format(call, "(\nset -e\nexec </dev/null\n" HOST_PLACES "[ -e $own/router ] || exit 0\n%s%s)\n",
                      layout ? layout : "", commands, check_commands);
    struct login *logins = plugin_allocate(call, (json_count(places) + 1) * sizeof *logins);
    if (!script || !logins)
        return plugin_no_memory(call);
    struct hosts hosts = { 0 };
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < json_count(places); i++) {
        logins[i] = (struct login){ .script = script, .timeout_ms = *commands ? LOGIN_CHANGE_TIMEOUT_MS : 0 };
        code = hosts_destination(call, provider, &hosts, json_at(places, i), &logins[i].ssh);
    }
    if (code || (code = login_run(call, provider, logins, json_count(places))))
        return code;
    json_object_object_del(outputs, "hangs");
    for (const struct login *login = logins; login < logins + json_count(places); login++) {
        if (!login->ssh || login_code(login) != MEMORIES_FAILED)
            continue;
        const char *cursor = login->result->output;
        const char *trouble = login->result->exit_code ? plugin_format(call, "fails (%s)", login_problem(call, login))
                                                       : facts_next(call, &cursor, "trouble");
        if (!trouble)
            continue;
        const char *text = plugin_format(call, "the router that shares ports 80 and 443 among the deployments on %s %s",
                                         login->ssh, trouble);
        return !text || json_set_string(outputs, "hangs", text) ? plugin_no_memory(call) : MEMORIES_OK;
    }
    return MEMORIES_OK;
}

/* The outputs repeat the inputs, which a read does not get. commands: for visit, if it is on; or NULL. */
static int32_t answer(struct memories_call *call, struct provider *provider, size_t index, const char *members,
                      bool is_on, const char *commands)
{
    AUTO_JSON json_object *outputs = plugin_parse(call, members ? members : "{}", "record of the router");
    if (!outputs)
        return MEMORIES_INVALID;
    if (json_set_bool(outputs, "on", is_on))
        return plugin_no_memory(call);
    int32_t code = is_on && commands ? visit(call, provider, outputs, commands) : MEMORIES_OK;
    uint32_t state = is_on ? MEMORIES_STATE_READY : MEMORIES_STATE_STOPPED;
    return code ? code : plugin_operation_result(call, index, state, json_ref(outputs), 0);
}

int32_t router_put(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                   size_t count)
{
    provider_remember(instance, "deleted", ROUTER_KEY, "no");
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++)
        code = answer(call, instance, i, operations[i]->inputs, operations[i]->power_on,
                      operations[i]->outputs ? "" : NULL);
    return code;
}

int32_t router_read(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                    size_t count)
{
    bool is_deleted = text_equals(provider_recall(call, instance, "deleted", ROUTER_KEY), "yes");
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        const struct memories_operation *operation = operations[i];
        AUTO_JSON json_object *outputs = operation->outputs ? json_tokener_parse(operation->outputs) : NULL;
        if (!operation->outputs || is_deleted)
            code = plugin_operation_result(call, i, MEMORIES_STATE_ABSENT, NULL, 0);
        else if (operation->inputs) /* it finishes an operation */
            code = answer(call, instance, i, operation->inputs, operation->power_on, "");
        else
            code = answer(call, instance, i, operation->outputs, json_get_bool(outputs, "on", true), "");
    }
    return code;
}

int32_t router_power(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++)
        code = answer(call, instance, i, operations[i]->outputs, operations[i]->power_on, mend_commands);
    return code;
}
