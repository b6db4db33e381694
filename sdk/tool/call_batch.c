/* call_batch.c - runs a slot that takes a batch by hand, see call.h */
#include "sdk/tool/call.h"

#include <stdlib.h>

#include "common/product/state.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/engine.h"
#include "core/engine/graph.h"

/* ---- Sending ----------------------------------------------------------------------------------------------------- */

static const char *document_text(json_object *operation, const char *member)
{
    json_object *document = json_get(operation, member);
    return document ? json_object_to_json_string_ext(document, JSON_C_TO_STRING_NOSLASHESCAPE) : NULL;
}

static struct memories_operation operation_of(json_object *operation)
{
    return (struct memories_operation){ .size = sizeof(struct memories_operation),
                                        .generation = (uint32_t)json_get_int(operation, "generation", 1),
                                        .attempt = (uint32_t)json_get_int(operation, "attempt", 1),
                                        .power_on = json_get_bool(operation, "power_on", true),
                                        .key = json_get_string(operation, "key"),
                                        .type = json_get_string(operation, "type"),
                                        .token = json_get_string_or(operation, "token", ""),
                                        .inputs = document_text(operation, "inputs"),
                                        .outputs = document_text(operation, "outputs") };
}

/* Adds the answer to `answers`, keeps its outputs for later operations, and adds its error to *failures. */
static int take_answer(struct caller *caller, const char *key, struct operation_answer *answer, json_object *answers,
                       memories_error **failures)
{
    if (answer->error) {
        int failed = json_add_object(answers, JSON_TEXT("key", key), JSON_NEW("error", error_to_json(answer->error)));
        error_where(&answer->error, "%s", key);
        error_chain(failures, STEAL(answer->error));
        return failed;
    }

    json_object *outputs = answer->state == MEMORIES_STATE_ABSENT ? NULL : answer->outputs;
    return json_set(caller->outputs, key, json_ref(outputs)) ||
           json_add_object(answers, JSON_TEXT("key", key), JSON_TEXT("state", state_name(answer->state)),
                           JSON_REF("outputs", answer->outputs), JSON_INT("poll_after_ms", answer->poll_after_ms));
}

/* Non-zero if the slot could not be called. The errors of single operations are in *failures too. */
static int send_batch(struct caller *caller, const char *slot, json_object *operations, json_object *answers,
                      memories_error **failures)
{
    size_t count = json_count(operations);
    AUTO_FREE struct memories_operation *structs = calloc(count + 1, sizeof *structs);
    AUTO_FREE const struct memories_operation **pointers = calloc(count + 1, sizeof *pointers);
    AUTO_FREE struct operation_answer *given = calloc(count + 1, sizeof *given);
    if (!structs || !pointers || !given)
        return error_no_memory(failures);

    for (size_t i = 0; i < count; i++) {
        structs[i] = operation_of(json_at(operations, i));
        pointers[i] = &structs[i];
    }

    int failed = FIRST_FAILURE(
        caller_make_secrets(caller, failures),
        call_batch(caller->plugin, &caller->environment, slot, caller->instance, pointers, count, given, failures));
    for (size_t i = 0; i < count; i++) {
        if (!failed && take_answer(caller, structs[i].key, &given[i], answers, failures))
            failed = error_no_memory(failures);
        operation_answer_clear(&given[i]);
    }
    return failed;
}

/* ---- Defaults of an operation ------------------------------------------------------------------------------------ */

/* With the token that the core would send, which is the same in each run. */
static json_object *new_operation(const struct caller *caller, const char *key, json_object *given)
{
    char token[41];
    int64_t generation = json_get_int(given, "generation", 1);
    engine_token(caller->deployment, key, (uint32_t)generation, 1, token);

    AUTO_JSON json_object *operation =
        json_build(JSON_TEXT("key", key), JSON_TEXT("token", token), JSON_INT("generation", generation),
                   JSON_INT("attempt", 1), JSON_BOOL("power_on", true));
    return !operation || json_set_all(operation, given) ? NULL : STEAL(operation);
}

struct search {
    struct caller *caller;
    const char *absent; /* a resource that the inputs refer to, or NULL */
    memories_error **error;
};

static int find_referred(const char *key, void *user_data)
{
    struct search *search = user_data;
    json_object *outputs;
    int failed = caller_find_outputs(search->caller, key, &outputs, search->error);
    if (!failed && !outputs)
        search->absent = key;
    return failed;
}

static json_object *known_outputs(const char *key, void *user_data)
{
    const struct caller *caller = user_data;
    return json_get(caller->outputs, key);
}

/* Sets the resource's inputs with outputs in place of references, unless *absent names a resource that is missing. */
static int add_inputs(struct caller *caller, json_object *operation, json_object *resource, const char **absent,
                      memories_error **error)
{
    struct search search = { caller, NULL, error };
    int failed = reference_each(json_get(resource, "inputs"), find_referred, &search);
    *absent = search.absent;
    if (failed || search.absent)
        return failed;

    AUTO_JSON json_object *inputs = NULL;
    if (reference_resolve(json_get(resource, "inputs"), known_outputs, caller, &inputs, error))
        return MEMORIES_FAILED;

    AUTO_JSON json_object *by_key = json_object_new_object();
    json_each(caller->resources, other)
        failed |= json_set(by_key, json_get_string(other, "key"), json_ref(json_get(other, "inputs")));
    failed = failed || json_set_new(operation, "inputs", reference_fill_inputs(inputs, by_key));
    return failed ? error_no_memory(error) : 0;
}

static int read_outputs(struct caller *caller, json_object *resource, memories_error **error)
{
    AUTO_JSON json_object *operations = json_object_new_array();
    AUTO_JSON json_object *answers = json_object_new_array();
    json_object *operation = new_operation(caller, json_get_string(resource, "key"), NULL);
    if (!operation || json_add(operations, operation) ||
        json_set(operation, "type", json_ref(json_get(resource, "type"))))
        return error_no_memory(error);

    const char *absent;
    if (add_inputs(caller, operation, resource, &absent, error))
        return MEMORIES_FAILED;

    memories_error *problem = NULL;
    send_batch(caller, "read", operations, answers, &problem);
    return problem ? caller_blame(caller, "read", problem, error) : 0;
}

int caller_find_outputs(struct caller *caller, const char *key, json_object **outputs, memories_error **error)
{
    bool is_known = json_object_object_get_ex(caller->outputs, key, NULL);
    int failed = is_known ? 0 : read_outputs(caller, json_find(caller->resources, "key", key), error);
    *outputs = json_get(caller->outputs, key);
    return failed;
}

static int refuse_key(const struct caller *caller, const char *key, memories_error **error)
{
    AUTO_FREE char *keys = json_join(caller->resources, "key", ", ", SIZE_MAX);
    error_set(error, MEMORIES_INVALID,
              "the key \"%s\" matches none of the resources that the plugin's slot (function) `lower` "
              "returns",
              key);
    error_hint(error, "add the field `type` to the operation in the request, or use one of these resource keys: %s",
               keys ? keys : "");
    return MEMORIES_INVALID;
}

static int add_outputs(struct caller *caller, json_object *operation, memories_error **error)
{
    const char *key = json_get_string(operation, "key");
    json_object *outputs;
    if (caller_find_outputs(caller, key, &outputs, error))
        return MEMORIES_FAILED;

    if (!outputs && !text_equals(caller->slot, "destroy"))
        return error_with_hint(
            error, MEMORIES_NOT_FOUND,
            "first create the resource by calling the slot `create` with the same --state-dir, or add "
            "the resource's `outputs` to the request",
            "the plugin function (slot) %s needs the outputs of the resource %s, but that resource does "
            "not exist",
            caller->slot, key);
    return json_set_optional_ref(operation, "outputs", outputs) ? error_no_memory(error) : 0;
}

/* Adds what the lowered resource of the operation's key tells. */
static int complete_from_resource(struct caller *caller, json_object *operation, memories_error **error)
{
    const char *key = json_get_string(operation, "key");
    if (caller_lower(caller, error))
        return MEMORIES_FAILED;

    json_object *resource = json_find(caller->resources, "key", key);
    if (!resource)
        return refuse_key(caller, key, error);
    if (json_set(operation, "type", json_ref(json_get(resource, "type"))))
        return error_no_memory(error);

    const char *absent = NULL;
    bool is_create = text_equals(caller->slot, "create");
    if (!json_get(operation, "inputs") && add_inputs(caller, operation, resource, &absent, error))
        return MEMORIES_FAILED;
    if (absent && (is_create || text_equals(caller->slot, "update")))
        return error_with_hint(
            error, MEMORIES_NOT_FOUND,
            "first create the referenced resource, with the same --state-dir, or add the field `inputs` "
            "to the operation in the request",
            "the inputs of %s refer to the resource %s, which has no outputs", key, absent);

    if (is_create || text_equals(caller->slot, "read") || json_get(operation, "outputs"))
        return 0;
    return add_outputs(caller, operation, error);
}

/* An operation with a `type` is sent as it is. New reference; NULL with an error. */
static json_object *complete_all(struct caller *caller, json_object *given, memories_error **error)
{
    AUTO_JSON json_object *operations = json_object_new_array();
    json_each(given, one) {
        json_object *operation = new_operation(caller, json_get_string(one, "key"), one);
        if (!operation || json_add(operations, operation))
            return error_null(error);
        if (!json_get(operation, "type") && complete_from_resource(caller, operation, error))
            return NULL;
    }
    return STEAL(operations);
}

/* ---- The default operations: one for each resource, in the order of their dependencies --------------------------- */

struct ordering {
    json_object *resources, *operations;
};

/* graph_check has ruled out circles. */
static int add_in_order(const char *key, void *user_data)
{
    struct ordering *ordering = user_data;
    if (json_find(ordering->operations, "key", key))
        return 0;

    return graph_each_dependency(json_find(ordering->resources, "key", key), add_in_order, ordering) ||
           json_add_object(ordering->operations, JSON_TEXT("key", key));
}

static bool applies_to(const struct caller *caller, const char *key)
{
    const char *type_name = json_get_string(json_find(caller->resources, "key", key), "type");
    json_object *type = json_get(json_get(caller->plugin->description, "resource_types"), type_name);
    if (text_equals(caller->slot, "power"))
        return json_get_bool(type, "power", false);
    return !text_equals(caller->slot, "forget_secrets") || json_get(type, "forgets_secrets");
}

/* An array of batches, each with one operation. New reference; NULL with an error. */
static json_object *default_batches(struct caller *caller, memories_error **error)
{
    if (caller_lower(caller, error))
        return NULL;

    AUTO_JSON json_object *ordered = json_object_new_array();
    json_each(caller->resources, resource)
        if (add_in_order(json_get_string(resource, "key"), &(struct ordering){ caller->resources, ordered }))
            return error_null(error);

    AUTO_JSON json_object *batches = json_object_new_array();
    bool is_reversed = text_equals(caller->slot, "destroy");
    for (size_t i = 0, count = json_count(ordered); i < count; i++) {
        json_object *operation = json_at(ordered, is_reversed ? count - 1 - i : i);
        if (!applies_to(caller, json_get_string(operation, "key")))
            continue;

        json_object *batch = json_object_new_array();
        if (!batch || json_add(batches, batch) || json_add(batch, json_ref(operation)))
            return error_null(error);
    }
    return STEAL(batches);
}

/* ---- The slot ---------------------------------------------------------------------------------------------------- */

static json_object *given_batches(json_object *operations, memories_error **error)
{
    bool is_valid = json_object_is_type(operations, json_type_array) && json_count(operations);
    json_each(operations, operation) {
        bool has_wrong_type = json_get(operation, "type") && !json_get_string(operation, "type");
        is_valid = is_valid && json_get_string(operation, "key") && !has_wrong_type;
    }
    if (!is_valid) {
        error_with_hint(error, MEMORIES_INVALID, "write it like {\"operations\": [{\"key\": \"node/node1\"}]}",
                        "`operations` must be a list of objects in which `key` and the optional `type` are strings");
        return NULL;
    }

    AUTO_JSON json_object *batches = json_object_new_array();
    return json_add(batches, json_ref(operations)) ? error_null(error) : STEAL(batches);
}

json_object *caller_batch(struct caller *caller, bool only_request, memories_error **error)
{
    json_object *given = json_get(caller->given, "operations");
    AUTO_JSON json_object *batches = given ? given_batches(given, error) : default_batches(caller, error);
    AUTO_JSON json_object *result = batches ? json_object_new_object() : NULL;
    json_object *list = json_set_new_array(result, only_request ? "operations" : "answers");
    if (!list)
        return error_null(error);

    /* The answers so far are of use after a failure, because their objects exist. */
    json_each_while(batches, batch, !*error) {
        AUTO_JSON json_object *operations = complete_all(caller, batch, error);
        if (operations && !only_request)
            send_batch(caller, caller->slot, operations, list, error);
        else if (operations && json_add_all(list, operations))
            error_no_memory(error);
    }
    return json_count(list) || !*error ? STEAL(result) : NULL;
}
