/* topology.c - a node whose variables Jansson merges. Here json_copy and json_equal are the kit's short names. */
#include <memories/kit.h>

#include "variables.h"

#define DEFAULTS "{\"WORKERS\": 1}"

MEMORIES_PLUGIN_DESCRIPTION(description, "{\"version\": 1, \"summary\": \"a node with variables\","
                                         " \"schema\": {\"properties\": {\"variables\": {\"type\": \"object\"}}}}")

static int32_t describe(struct memories_call *call)
{
    return plugin_host->result(call, description);
}

/* The merged variables, and whether each library takes the given ones for the defaults. NULL: no memory. */
static json_object *make_environment(struct memories_call *call, json_object *variables)
{
    AUTO_JSON json_object *defaults = json_tokener_parse(DEFAULTS);
    AUTO_JSON json_object *given = variables ? json_copy(variables) : json_ref(defaults);
    struct buffer merged = plugin_buffer(call);
    bool is_same;
    if (!variables_merge(&merged, DEFAULTS, json_object_to_json_string(given), &is_same) || merged.failed)
        return NULL;
    AUTO_JSON json_object *environment = json_tokener_parse(merged.data);
    int failed = json_set_string(environment, "JANSSON", is_same ? "same" : "changed");
    failed |= json_set_string(environment, "KIT", json_equal(given, defaults) ? "same" : "changed");
    return failed ? NULL : json_ref(environment);
}

static int32_t plan(struct memories_call *call, const char *request)
{
    AUTO_SPEC struct spec spec;
    int32_t code = spec_begin(&spec, call, request, "jansson");
    if (!code)
        code = spec_network(&spec, NULL, 0);
    if (code)
        return code;
    json_object *bootstrap = spec_add_node(&spec, "node1", "worker", NULL);
    json_object *service = json_add_new_object(json_set_new_array(bootstrap, "services"));
    spec.failed |= json_set_string(service, "name", "worker");
    SPEC_ADD_WORDS(&spec, json_set_new_array(service, "command"), "sleep", "infinity");
    spec.failed |= json_set_new(service, "environment", make_environment(call, json_get(spec.config, "variables")));
    return spec_finish(&spec);
}

static const struct memories_topology_ops ops = {
    .size = sizeof ops,
    .init = plugin_init,
    .describe = describe,
    .plan = plan,
};

MEMORIES_PLUGIN(topology, jansson, "1.0.0", "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 0, &ops, sizeof ops)
