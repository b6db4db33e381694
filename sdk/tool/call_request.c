/* call_request.c - completes the request of a slot that is run by hand, see call.h */
#include "sdk/tool/call.h"

#include "common/base/array.h"
#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/loader/schemas.h"
#include "operations/blueprint/late_addresses.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/pki/pki.h"
#include "sdk/check/scene.h"

#define METRICS_SPAN_MS 3600000

extern const char schema_resources[];

int caller_blame(const struct caller *caller, const char *slot, memories_error *problem, memories_error **error)
{
    int code = error_move(error, problem);
    memories_error *context = NULL;
    error_set(&context, code, "the plugin function (slot) %s was not called, because its prerequisite %s failed",
              caller->slot, slot);
    error_chain(error, context);
    return code;
}

/* The caller's members replace the defaults. defaults: taken over; NULL without memory. */
static json_object *overlay(json_object *defaults, json_object *given, memories_error **error)
{
    AUTO_JSON json_object *request = defaults;
    if (!request || json_set_all(request, given))
        return error_null(error);
    return STEAL(request);
}

static bool is_given(const struct caller *caller, const char *member)
{
    return json_object_object_get_ex(caller->given, member, NULL);
}

/* New string; NULL without memory. */
static char *own_path(const struct caller *caller, const char *name)
{
    return text_format("%s/calls/%s/%s", caller->subject.state_dir, caller->deployment, name);
}

static json_object *new_request(const struct caller *caller)
{
    return json_build(JSON_INT("version", 1), JSON_TEXT("deployment", caller->deployment));
}

/* Calls another slot for a default. request: taken over. */
static json_object *ask(struct caller *caller, const char *slot, json_object *request, memories_error **error)
{
    AUTO_JSON json_object *owned = request;
    if (!owned)
        return error_null(error);

    json_object *result = NULL;
    memories_error *problem = NULL;
    call_instance_document(caller->plugin, &caller->environment, slot, caller->instance, owned, &result, &problem);
    if (!problem && !result)
        error_set(&problem, MEMORIES_INTERNAL, "the plugin function (slot) %s returned no result", slot);

    if (problem)
        caller_blame(caller, slot, problem, error);
    return result;
}

/* Defaults are derived from the nodes. All else in a spec is for the plugin to judge. */
static int require_nodes(json_object *spec, memories_error **error)
{
    json_object *nodes = json_get_array(spec, "nodes");
    bool is_valid = json_count(nodes) > 0;
    json_each(nodes, node)
        is_valid = is_valid && json_get_string(node, "name");
    if (is_valid)
        return 0;

    return error_with_hint(error, MEMORIES_INVALID, "docs/sdk/documents.md describes the format of a spec",
                           "the spec's `nodes` must be a list of objects with a `name`");
}

/* ---- Providers --------------------------------------------------------------------------------------------------- */

json_object *caller_open_request(struct caller *caller, memories_error **error)
{
    json_object *given = text_equals(caller->slot, "open") ? caller->given : json_get(caller->given, "instance");
    json_object *defaults =
        json_build(JSON_INT("version", 1), JSON_TEXT("deployment", caller->deployment),
                   JSON_TEXT("state_dir", caller->subject.state_dir), JSON_REF("config", caller->subject.config));
    return overlay(defaults, given, error);
}

static json_object *planned_spec(const struct caller *caller)
{
    return json_get(caller->given, "spec") ? json_get(caller->given, "spec") : caller->subject.spec;
}

static json_object *request_with(const struct caller *caller, json_object *spec, json_object *choices)
{
    AUTO_JSON json_object *request = new_request(caller);
    return json_fill(request, JSON_REF("spec", spec), JSON_REF("choices", choices)) ? NULL : STEAL(request);
}

/* The state directory keeps the choices, so that the nodes have the same addresses in the next run. */
static json_object *choose_again(struct caller *caller, memories_error **error)
{
    AUTO_FREE char *path = own_path(caller, "choices.json");
    if (!path)
        return error_null(error);

    AUTO_JSON json_object *previous = json_object_from_file(path);
    AUTO_JSON json_object *answer = ask(caller, "prepare", request_with(caller, planned_spec(caller), previous), error);
    json_object *choices = json_get_object(answer, "choices");
    if (!choices) {
        error_set(error, MEMORIES_INTERNAL,
                  "the result of the plugin function (slot) `prepare` lacks the field `choices`, which must be "
                  "an object");
        return NULL;
    }

    if (file_put(path, json_object_to_json_string(choices), false, error))
        return NULL;
    return late_addresses_fill(choices, NULL) ? error_null(error) : json_ref(choices);
}

static json_object *find_choices(struct caller *caller, memories_error **error)
{
    if (json_get(caller->given, "choices"))
        return json_ref(json_get(caller->given, "choices"));
    return caller->plugin->ops.provider.prepare ? choose_again(caller, error) : json_object_new_object();
}

static int prepare(struct caller *caller, memories_error **error)
{
    if (require_nodes(planned_spec(caller), error))
        return MEMORIES_INVALID;

    if (!caller->choices)
        caller->choices = find_choices(caller, error);
    if (caller->choices && !caller->spec)
        caller->spec = bootstrap_resolve(planned_spec(caller), caller->choices, error);
    return caller->spec ? 0 : MEMORIES_FAILED;
}

int caller_lower(struct caller *caller, memories_error **error)
{
    if (caller->resources)
        return 0;
    if (prepare(caller, error))
        return MEMORIES_FAILED;

    AUTO_JSON json_object *answer = ask(caller, "lower", request_with(caller, caller->spec, caller->choices), error);
    json_object *resources = json_get_array(answer, "resources");
    if (!answer || document_check(schema_resources, answer, caller->plugin, "resources", error) ||
        graph_check(resources, json_get(caller->plugin->description, "resource_types"), error))
        return MEMORIES_FAILED;

    caller->resources = json_ref(resources);
    return 0;
}

/* Each of these adds the members that need calls of other slots. */
typedef int add_fn(struct caller *caller, json_object *request, memories_error **error);

static int add_spec(struct caller *caller, json_object *request, memories_error **error)
{
    int failed = json_fill(request, JSON_REF("spec", caller->subject.spec), JSON_REF("choices", NULL));
    return failed ? error_no_memory(error) : 0;
}

static int add_choices(struct caller *caller, json_object *request, memories_error **error)
{
    if (prepare(caller, error))
        return MEMORIES_FAILED;

    int failed = json_fill(request, JSON_REF("spec", caller->spec), JSON_REF("choices", caller->choices));
    return failed ? error_no_memory(error) : 0;
}

static int add_creations(struct caller *caller, json_object *request, memories_error **error)
{
    if (is_given(caller, "operations"))
        return 0;
    if (caller_lower(caller, error))
        return MEMORIES_FAILED;

    json_object *operations = json_set_new_array(request, "operations");
    json_each(caller->resources, resource)
        if (json_add_object(operations, JSON_TEXT("operation", "create"), JSON_REF("key", json_get(resource, "key")),
                            JSON_REF("type", json_get(resource, "type")),
                            JSON_REF("inputs", json_get(resource, "inputs"))))
            return error_no_memory(error);
    return json_set(request, "choices", json_ref(caller->choices)) ? error_no_memory(error) : 0;
}

/* The resources that exist, with their outputs. */
static int add_resources(struct caller *caller, json_object *request, memories_error **error)
{
    if (is_given(caller, "resources"))
        return 0;
    if (caller_lower(caller, error))
        return MEMORIES_FAILED;

    json_object *list = json_set_new_array(request, "resources");
    json_each(caller->resources, resource) {
        json_object *outputs;
        if (caller_find_outputs(caller, json_get_string(resource, "key"), &outputs, error))
            return MEMORIES_FAILED;
        if (outputs && json_add_object(list, JSON_REF("key", json_get(resource, "key")),
                                       JSON_REF("type", json_get(resource, "type")),
                                       JSON_REF("node", json_get(resource, "node")), JSON_REF("outputs", outputs)))
            return error_no_memory(error);
    }
    return 0;
}

static int add_period(struct caller *caller, json_object *request, memories_error **error)
{
    int64_t now_ms = clock_now_ms();
    if (json_fill(request, JSON_INT("start_ms", now_ms - METRICS_SPAN_MS), JSON_INT("end_ms", now_ms)))
        return error_no_memory(error);
    return add_resources(caller, request, error);
}

static int add_first_node(struct caller *caller, json_object *request, memories_error **error)
{
    if (is_given(caller, "resource"))
        return 0;
    if (caller_lower(caller, error))
        return MEMORIES_FAILED;

    json_object *node = json_find_having(caller->resources, "node");
    json_object *outputs = NULL;
    if (node && caller_find_outputs(caller, json_get_string(node, "key"), &outputs, error))
        return MEMORIES_FAILED;
    if (!outputs)
        return error_with_hint(error, MEMORIES_NOT_FOUND,
                               "call the slot `create` first, or add the field `resource` to the request",
                               "the plugin function (slot) %s requires a node, but no node exists", caller->slot);

    int failed = json_fill(request, JSON_OBJECT("resource", JSON_REF("name", json_get(node, "node")),
                                                JSON_REF("key", json_get(node, "key")), JSON_TEXT("state", "ready"),
                                                JSON_REF("outputs", outputs)));
    return failed ? error_no_memory(error) : 0;
}

static const struct defaults {
    const char *slot;
    const char *members; /* JSON */
    add_fn *add;
} provider_defaults[] = {
    { "prepare", "{}", add_spec },
    { "lower", "{}", add_choices },
    { "estimate", "{\"change\": false}", add_creations },
    { "metrics", "{\"metrics\": [\"cpu_utilization\"], \"period_s\": 300}", add_period },
    { "logs", "{\"node\": null, \"lines\": 10, \"follow\": false}", add_resources },
    { "programs", "{\"lines\": 10}", add_resources },
    { "enter", "{\"command\": [\"true\"], \"terminal\": false}", add_first_node },
    { "tunnel", "{\"command\": [\"true\"], \"terminal\": false}", add_first_node },
    { "objects",
      "{\"timeout_ms\": 10000, \"operations\": [{\"operation\": \"list\", \"prefix\": \"\", \"limit\": 10}]}", NULL },
};

static json_object *provider_request(struct caller *caller, memories_error **error)
{
    const struct defaults *defaults = ARRAY_FIND(provider_defaults, ARRAY_COUNT(provider_defaults), slot, caller->slot);
    AUTO_JSON json_object *members = json_tokener_parse(defaults ? defaults->members : "{}");
    AUTO_JSON json_object *request = overlay(new_request(caller), members, error);
    if (!request || (defaults && defaults->add && defaults->add(caller, request, error)))
        return NULL;

    /* `instance` is for `open`. */
    json_object *whole = overlay(STEAL(request), caller->given, error);
    if (whole)
        json_object_object_del(whole, "instance");
    return whole;
}

/* ---- Topologies -------------------------------------------------------------------------------------------------- */

static json_object *plan_request(const struct caller *caller)
{
    AUTO_JSON json_object *request = new_request(caller);
    return json_set(request, "config", json_ref(caller->subject.config)) ? NULL : STEAL(request);
}

static int plan(struct caller *caller, memories_error **error)
{
    AUTO_JSON json_object *planned = json_ref(json_get(caller->given, "spec"));
    if (!planned && !(planned = ask(caller, "plan", plan_request(caller), error)))
        return MEMORIES_FAILED;
    if (require_nodes(planned, error))
        return MEMORIES_INVALID;

    caller->choices = scene_invent_choices(planned);
    if (!caller->choices)
        return error_no_memory(error);

    caller->spec = bootstrap_resolve(planned, caller->choices, error);
    return caller->spec ? 0 : MEMORIES_FAILED;
}

/* The requests of `check`, whose nodes are all ready. */
static json_object *nodes_request(struct caller *caller)
{
    struct check check = { .plugin = caller->plugin, .subject = &caller->subject };
    struct scene scene = { .check = &check, .deployment = (char *)caller->deployment, .spec = caller->spec };
    if (text_equals(caller->slot, "act"))
        return scene_action_request(&scene, json_get_string(caller->given, "action"), "ready");
    if (text_equals(caller->slot, "release"))
        return scene_release_request(&scene, "ready");

    AUTO_JSON json_object *request = scene_nodes_request(&scene, "ready");
    bool is_converge = text_equals(caller->slot, "converge");
    return json_set_string(request, "reason", is_converge ? "deploy" : "status") ? NULL : STEAL(request);
}

static json_object *topology_request(struct caller *caller, memories_error **error)
{
    if (text_equals(caller->slot, "plan"))
        return overlay(plan_request(caller), caller->given, error);
    return plan(caller, error) ? NULL : overlay(nodes_request(caller), caller->given, error);
}

/* ---- Both -------------------------------------------------------------------------------------------------------- */

json_object *caller_request(struct caller *caller, memories_error **error)
{
    bool is_provider = caller->plugin->kind == MEMORIES_PLUGIN_PROVIDER;
    return is_provider ? provider_request(caller, error) : topology_request(caller, error);
}

int caller_make_secrets(struct caller *caller, memories_error **error)
{
    if (caller->environment.secrets)
        return 0;

    AUTO_FREE char *directory = own_path(caller, "secrets");
    AUTO_JSON json_object *no_choices = json_object_new_object();
    if (!directory || !no_choices)
        return error_no_memory(error);

    caller->environment.get_secret = secrets_get;
    caller->environment.secrets = secrets_open(directory, caller->deployment, error);
    if (!caller->environment.secrets)
        return MEMORIES_FAILED;

    json_object *spec = caller->spec ? caller->spec : caller->subject.spec;
    json_object *choices = caller->choices ? caller->choices : no_choices;
    return secrets_prepare_for(caller->environment.secrets, spec, choices, RENEW_NOTHING, error);
}
