/* reference.c - finds references to outputs, and replaces them by the outputs */
#include "core/engine/graph.h"

#include "core/base/error.h"
#include "core/base/json.h"

struct reference {
    const char *key;
    const char *name;
};

static bool is_reference(json_object *value, const char *kind, struct reference *reference)
{
    json_object *pair = json_get_array(value, kind);
    if (json_count(pair) != 2 || json_object_object_length(value) != 1)
        return false;
    json_object *key = json_object_array_get_idx(pair, 0), *name = json_object_array_get_idx(pair, 1);
    if (!json_object_is_type(key, json_type_string) || !json_object_is_type(name, json_type_string))
        return false;
    *reference = (struct reference){ json_object_get_string(key), json_object_get_string(name) };
    return true;
}

int reference_each(json_object *value, reference_fn *found, void *user_data)
{
    struct reference reference;
    int failed = 0;
    if (is_reference(value, "$output", &reference))
        return found(reference.key, user_data);
    json_each_member(value, name, inner)
        if (!failed)
            failed = reference_each(inner, found, user_data);
    json_each_while(value, element, !failed)
        failed = reference_each(element, found, user_data);
    return failed;
}

/* An output may be null, like an address that a node does not have. Only a missing output is an error. */
static int find_output(json_object *outputs, const struct reference *reference, json_object **resolved,
                       memories_error **error)
{
    json_object *output = NULL;
    if (!json_object_is_type(outputs, json_type_object) ||
        !json_object_object_get_ex(outputs, reference->name, &output))
        return error_set(error, MEMORIES_INTERNAL,
                         "the output \"%s\" of the resource %s is needed, but the resource has no such output",
                         reference->name, reference->key);
    *resolved = json_ref(output);
    return 0;
}

int reference_resolve(json_object *value, reference_outputs_fn *outputs_of, void *user_data, json_object **resolved,
                      memories_error **error)
{
    struct reference reference;
    *resolved = NULL;
    if (is_reference(value, "$output", &reference))
        return find_output(outputs_of(reference.key, user_data), &reference, resolved, error);
    AUTO_JSON json_object *copy = json_object_is_type(value, json_type_object)  ? json_object_new_object()
                                  : json_object_is_type(value, json_type_array) ? json_object_new_array()
                                                                                : json_ref(value);
    json_object *inner;
    json_each_member(value, name, member) {
        int failed = reference_resolve(member, outputs_of, user_data, &inner, error);
        if (failed || json_set(copy, name, inner))
            return failed ? failed : error_no_memory(error);
    }
    json_each(value, element) {
        int failed = reference_resolve(element, outputs_of, user_data, &inner, error);
        if (failed || json_add(copy, inner))
            return failed ? failed : error_no_memory(error);
    }
    *resolved = STEAL(copy);
    return value && !*resolved ? error_no_memory(error) : 0;
}

json_object *reference_fill_inputs(json_object *inputs, json_object *inputs_by_key)
{
    AUTO_JSON json_object *given = json_object_new_object();
    json_each_member(inputs, name, value) {
        struct reference reference;
        if (is_reference(value, "$input", &reference))
            value = json_get(json_get(inputs_by_key, reference.key), reference.name);
        if (json_set(given, name, json_ref(value)))
            return NULL;
    }
    return STEAL(given);
}

char *reference_inputs_text(json_object *inputs, json_object *inputs_by_key)
{
    AUTO_JSON json_object *given = reference_fill_inputs(inputs, inputs_by_key);
    return given ? json_text(given) : NULL;
}
