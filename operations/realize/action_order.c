/* action_order.c - the actions that a topology declares, and checked orders for them, see action_order.h */
#include "operations/realize/action_order.h"

#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"

json_object *action_list(const struct plugin *topology, memories_error **error)
{
    json_object *declared = topology->ops.topology.act ? json_get(topology->description, "actions") : NULL;
    AUTO_JSON json_object *actions = declared ? json_copy(declared) : json_object_new_object();
    json_each_member(actions, name, action) {
        json_object *schema = json_ensure_object(action, "schema");
        if (json_set_bool(action, "changes", json_get_bool(action, "changes", true)) ||
            (!json_get(schema, "unevaluatedProperties") && json_set_bool(schema, "unevaluatedProperties", false)))
            return error_null(error);
    }
    return actions ? STEAL(actions) : error_null(error);
}

/* The error does not quote the text, because a secret may be in it. */
static int type_text(const struct schema *schema, json_object *arguments, const char *key, memories_error **error)
{
    const char *text = json_get_string(arguments, key);
    AUTO_JSON json_object *steps = json_object_new_array(), *value = NULL;
    if (!text)
        return 0;
    int failed = config_parse_value(text, key, &value, NULL);
    if (failed == MEMORIES_NO_MEMORY || json_add_string(steps, key))
        return error_no_memory(error);
    bool takes_text = schema_takes(schema, steps, json_type_string);
    if (failed && !takes_text)
        return error_with_hint(error, MEMORIES_INVALID,
                               "write a list as [a,b] and a mapping as '{a: b}'; a number has at most 64 bits",
                               "the value of %s can't be read as YAML", key);
    if (failed || json_object_is_type(value, json_type_string) ||
        (takes_text && !schema_takes(schema, steps, json_object_get_type(value))))
        return 0;
    return json_set(arguments, key, STEAL(value)) ? error_no_memory(error) : 0;
}

/* The first problem, unless a key is unknown: a misspelt one is also missing, which says less. */
static void keep_best(const struct schema_problem *problem, void *user_data)
{
    memories_error **best = user_data;
    if (*best && !problem->is_unknown_key)
        return;
    memories_error_free(STEAL(*best));
    error_set(best, MEMORIES_INVALID, "%s", problem->message);
    error_where(best, "%s", problem->path);
    if (problem->hint)
        error_hint(best, "%s", problem->hint);
}

/* Types the order's arguments, adds their defaults, checks them, and notes their secrets. */
static int settle_arguments(json_object *order, const struct schema *schema, uint32_t flags, memories_error **error)
{
    json_object *arguments = json_get(order, "arguments");
    if (!json_object_is_type(arguments, json_type_object))
        return error_set(error, MEMORIES_INVALID, "the arguments are not a JSON object, which an action requires");
    json_each_member(arguments, key, value) {
        int failed = flags & MEMORIES_ACTION_FROM_TEXT ? type_text(schema, arguments, key, error) : 0;
        if (failed)
            return failed;
    }
    json_each_member(json_get(schema_document(schema), "properties"), name, property) {
        json_object *fallback = json_object_object_get_ex(arguments, name, NULL) ? NULL : json_get(property, "default");
        if (fallback && json_set(arguments, name, json_ref(fallback)))
            return error_no_memory(error);
    }
    memories_error *problem = NULL;
    if (schema_check(schema, arguments, json_get_string(order, "action"), keep_best, &problem))
        return problem ? error_move(error, problem) : error_no_memory(error);
    return json_set_new(order, "secrets", schema_secrets(schema, arguments)) ? error_no_memory(error) : 0;
}

static int settle(json_object *order, json_object *action, uint32_t flags, memories_error **error)
{
    AUTO_SCHEMA struct schema *schema =
        schema_compile(json_get(action, "schema"), json_get_string(order, "action"), error);
    return schema ? settle_arguments(order, schema, flags, error) : MEMORIES_INTERNAL;
}

json_object *action_order_new(json_object *action, const char *name, const char *arguments, uint32_t flags,
                              memories_error **error)
{
    char token[32 + 1];
    AUTO_JSON json_object *order = json_object_new_object();
    if (random_hex(token, sizeof token, error))
        return NULL;
    if (json_set_string(order, "action", name) || json_set_string(order, "token", token) ||
        json_set(order, "arguments", json_parse(arguments ? arguments : "{}", "the arguments", NULL)))
        return error_null(error);
    return settle(order, action, flags, error) ? NULL : STEAL(order);
}

int action_order_renew(json_object *order, const struct plugin *topology, memories_error **error)
{
    const char *name = json_get_string(order, "action");
    AUTO_JSON json_object *actions = action_list(topology, error);
    AUTO_ERROR memories_error *problem = NULL;
    if (!actions)
        return MEMORIES_NO_MEMORY;
    if (!json_get(actions, name)) {
        error_set(error, MEMORIES_UNSUPPORTED, "topology %s no longer has the action %s", topology->name, name);
    } else if (settle(order, json_get(actions, name), 0, &problem) == MEMORIES_INVALID) {
        error_set(error, MEMORIES_UNSUPPORTED, "topology %s no longer accepts the arguments of the action %s",
                  topology->name, name);
        error_cause(error, "%s", problem->message);
    } else {
        return problem ? error_move(error, STEAL(problem)) : 0;
    }
    error_hint(error, "check the nodes: the action was abandoned, and may be partly done");
    return MEMORIES_UNSUPPORTED;
}
