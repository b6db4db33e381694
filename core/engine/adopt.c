/* adopt.c - finds resources that exist without a record, see adopt.h */
#include "core/engine/adopt.h"
#include "common/base/clock.h"
#include "common/product/state.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "core/base/backoff.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"

/* The order in which the resources are looked for is that of a plan which would create them all. So when a resource
 * takes an output of another one, that one was found before. */
struct adoption {
    struct engine *engine;
    struct plan *plan;
    json_object *found;   /* {key: resource as the provider's `discover` described it} */
    json_object *outputs; /* {key: outputs} of the resources that exist */
    json_object *adopted; /* the resources that were found, which is the answer */
    size_t *waits_for;    /* for each operation of the plan, how many others it still waits for; or DONE */
    memories_error **error;
};
#define DONE ((size_t)-1)

/* Resources that one call of the provider's read looks for. */
struct look {
    struct memories_operation *operations;
    const struct memories_operation **pointers;
    struct operation_answer *answers;
    size_t *positions;    /* their positions in the plan */
    json_object **inputs; /* with outputs in place of references; owned */
    char **texts;
    size_t count;
};

static bool type_is(const struct engine *engine, const char *type, const char *trait)
{
    return json_get_bool(engine_type_of(engine->provider, type), trait, false);
}

/* ---- What is there ---- */

/* `inputs` is borrowed. */
static int adopt(struct adoption *adoption, const struct plan_operation *operation, const char *state,
                 json_object *inputs, json_object *outputs)
{
    bool pending = !strcmp(state, "pending");
    int failed =
        json_add_object(adoption->adopted, JSON_TEXT("key", operation->key), JSON_TEXT("type", operation->type),
                        JSON_TEXT("node", operation->node), JSON_TEXT("state", state),
                        JSON_INT("generation", adoption->engine->generation_floor), JSON_REF("inputs", inputs),
                        JSON_REF("outputs", outputs), JSON_REF("depends_on", operation->depends_on_keys),
                        JSON_TEXT("doubt", pending ? operation_name(OPERATION_CREATE) : NULL)) ||
        (outputs && json_set(adoption->outputs, operation->key, json_ref(outputs)));
    return failed ? error_no_memory(adoption->error) : 0;
}

static json_object *outputs_of(const char *key, void *user_data)
{
    const struct adoption *adoption = user_data;
    return json_get_object(adoption->outputs, key);
}

/* If the value takes an output of a missing resource, *resolved stays NULL. */
static int resolve(struct adoption *adoption, json_object *value, json_object **resolved)
{
    AUTO_ERROR memories_error *missing = NULL;
    if (!reference_resolve(value, outputs_of, adoption, resolved, &missing))
        return 0;
    return memories_error_code(missing) == MEMORIES_NO_MEMORY ? error_no_memory(adoption->error) : 0;
}

/* A discovered resource may have outlived one that it refers to, as a node does its static address. Only the inputs
 * with such a reference are unknown then. If all were, the next plan would replace the resource. */
static int resolve_each(struct adoption *adoption, json_object *inputs, json_object **resolved)
{
    *resolved = json_object_new_object();
    if (!*resolved)
        return error_no_memory(adoption->error);
    json_each_member(inputs, name, value) {
        json_object *one = NULL;
        int failed = resolve(adoption, value, &one);
        if (failed || json_set(*resolved, name, one))
            return failed ? failed : error_no_memory(adoption->error);
    }
    return 0;
}

/* ---- Asking ---- */

/* The first error of the answers; NULL: there is none. */
static memories_error *first_error(const struct look *look)
{
    for (size_t i = 0; i < look->count; i++)
        if (look->answers[i].error)
            return look->answers[i].error;
    return NULL;
}

/* Asks about all of them again after an error that may pass, since reading changes nothing. */
static int ask(struct adoption *adoption, struct look *look)
{
    const struct engine *engine = adoption->engine;
    for (uint32_t attempt = 1;; attempt++) {
        int failed = call_batch(engine->provider, engine->environment, "read", engine->instance, look->pointers,
                                look->count, look->answers, adoption->error);
        memories_error *problem = failed ? NULL : first_error(look);
        if (failed || !problem)
            return failed;
        int code = memories_error_code(problem);
        if (!backoff_may_help(code) || attempt >= backoff_tries(code) || atomic_load(engine->environment->cancel))
            return error_move(adoption->error, error_copy(problem));
        clock_wait(backoff_ms(attempt, code, problem->retry_after_ms, arc4random()), engine->environment->cancel);
        for (size_t i = 0; i < look->count; i++)
            operation_answer_clear(&look->answers[i]);
        memset(look->answers, 0, look->count * sizeof *look->answers);
    }
}

static int add_to_look(struct adoption *adoption, struct look *look, size_t position, json_object *inputs)
{
    const struct plan_operation *operation = &adoption->plan->operations[position];
    size_t at = look->count;
    look->texts[at] = json_text(inputs);
    if (!look->texts[at])
        return error_no_memory(adoption->error);
    look->inputs[at] = json_ref(inputs);
    look->positions[at] = position;
    look->operations[at] = (struct memories_operation){ .size = sizeof look->operations[at],
                                                        .generation = operation->generation,
                                                        .attempt = 1,
                                                        .power_on = 1,
                                                        .key = operation->key,
                                                        .type = operation->type,
                                                        .token = "",
                                                        .inputs = look->texts[at] };
    look->pointers[at] = &look->operations[at];
    look->count++;
    return 0;
}

static int look_init(struct look *look, size_t most)
{
    look->operations = calloc(most + 1, sizeof *look->operations);
    look->pointers = calloc(most + 1, sizeof *look->pointers);
    look->answers = calloc(most + 1, sizeof *look->answers);
    look->positions = calloc(most + 1, sizeof *look->positions);
    look->inputs = calloc(most + 1, sizeof(json_object *));
    look->texts = calloc(most + 1, sizeof(char *));
    return look->operations && look->pointers && look->answers && look->positions && look->inputs && look->texts
               ? 0
               : MEMORIES_NO_MEMORY;
}

static void look_clear(struct look *look)
{
    for (size_t i = 0; i < look->count; i++) {
        operation_answer_clear(&look->answers[i]);
        json_object_put(look->inputs[i]);
        free(look->texts[i]);
    }
    free(look->operations);
    free(look->pointers);
    free(look->answers);
    free(look->positions);
    free(look->inputs);
    free(look->texts);
}

static int take_answers(struct adoption *adoption, const struct look *look)
{
    int failed = 0;
    for (size_t i = 0; !failed && i < look->count; i++) {
        const struct operation_answer *answer = &look->answers[i];
        if (answer->state != MEMORIES_STATE_ABSENT)
            failed = adopt(adoption, &adoption->plan->operations[look->positions[i]], state_name(answer->state),
                           look->inputs[i], answer->outputs);
    }
    return failed;
}

/* ---- Order ---- */

/* Whether the resource at `position` can be read in the same call as those of `look`. */
static bool same_call(const struct adoption *adoption, const struct look *look, size_t position)
{
    const struct engine *engine = adoption->engine;
    if (!look->count)
        return true;
    const char *type = look->operations[0].type;
    int64_t limit = json_get_int(engine_type_of(engine->provider, type), "batch_max", 0);
    if (limit && look->count >= (size_t)limit)
        return false;
    return json_get_bool(engine->provider->description, "read_together", false) ||
           !strcmp(type, adoption->plan->operations[position].type);
}

/* If the resource was discovered, adopts it; otherwise adds it to those that the provider has to look for, unless it
 * takes an output of a missing one: then it is missing too. */
static int take(struct adoption *adoption, struct look *look, size_t position)
{
    const struct plan_operation *operation = &adoption->plan->operations[position];
    json_object *known = json_get_object(adoption->found, operation->key);
    AUTO_JSON json_object *inputs = NULL;
    int failed = resolve(adoption, operation->inputs, &inputs);
    if (!failed && known && operation->inputs && !inputs)
        failed = resolve_each(adoption, operation->inputs, &inputs);
    if (failed)
        return failed;
    if (known)
        return adopt(adoption, operation, resource_state_name(known), inputs, resource_outputs(known));
    return inputs ? add_to_look(adoption, look, position, inputs) : 0;
}

/* Does this for all resources that wait for nothing any more and fit into one call. *taken: their number. */
static int take_due(struct adoption *adoption, size_t *taken)
{
    struct look look = { 0 };
    size_t count = adoption->plan->count;
    AUTO_FREE size_t *waits_for = calloc(count + 1, sizeof *waits_for);
    int failed = !waits_for || look_init(&look, count) ? error_no_memory(adoption->error) : 0;
    if (waits_for)
        memcpy(waits_for, adoption->waits_for, count * sizeof *waits_for);
    *taken = 0;
    for (size_t i = 0; !failed && i < count; i++) {
        const struct plan_operation *operation = &adoption->plan->operations[i];
        if (waits_for[i] || !same_call(adoption, &look, i))
            continue;
        failed = take(adoption, &look, i);
        adoption->waits_for[i] = DONE;
        for (size_t k = 0; k < operation->successor_count; k++)
            adoption->waits_for[operation->successors[k]]--;
        *taken += 1;
    }
    if (!failed && look.count)
        failed = ask(adoption, &look);
    if (!failed)
        failed = take_answers(adoption, &look);
    look_clear(&look);
    return failed;
}

/* Adopts the discovered resources that are not desired. They come last, so that a deletion begins with them. */
static int adopt_others(struct adoption *adoption)
{
    AUTO_JSON json_object *keys = json_names(adoption->adopted, "key");
    int failed = keys ? 0 : error_no_memory(adoption->error);
    json_each_member(adoption->found, key, known) {
        struct plan_operation other = {
            .key = key, .type = resource_type(known), .node = resource_node(known), .depends_on_keys = keys
        };
        bool wanted = ARRAY_FIND(adoption->plan->operations, adoption->plan->count, key, key);
        const char *name = strrchr(key, '/') ? strrchr(key, '/') + 1 : NULL;
        if (type_is(adoption->engine, other.type, "is_node") && !other.node)
            other.node = name;
        AUTO_JSON json_object *inputs = json_object_new_object();
        if (!failed && (!inputs || (type_is(adoption->engine, other.type, "is_data_disk") &&
                                    json_set_string(inputs, "node", name))))
            failed = error_no_memory(adoption->error);
        if (!failed && !wanted)
            failed = adopt(adoption, &other, resource_state_name(known), inputs, resource_outputs(known));
    }
    return failed;
}

/* ---- All of it ---- */

/* {key: resource}. Two objects with one key are an error: only one of them can be the deployment's. */
static json_object *by_key(json_object *discovered, memories_error **error)
{
    AUTO_JSON json_object *found = json_object_new_object();
    json_each(discovered, resource) {
        const char *key = resource_key(resource), *state = resource_state_name(resource);
        if (!key || !state || !resource_type(resource) || !strcmp(state, "absent") ||
            json_get_bool(resource, "replaced", false))
            continue;
        if (json_get(found, key)) {
            error_set(error, MEMORIES_CONFLICT, "two resources at the provider are both tagged as %s", key);
            error_hint(error, "delete whichever of the two resources is not in use, or remove that resource's tag");
            return NULL;
        }
        if (json_set(found, key, json_ref(resource)))
            return error_null(error);
    }
    return STEAL(found);
}

static int adopt_all(struct adoption *adoption)
{
    size_t left = adoption->plan->count, taken = 0;
    int failed = 0;
    for (size_t i = 0; i < left; i++)
        adoption->waits_for[i] = adoption->plan->operations[i].wait_count;
    for (; !failed && left; left -= taken)
        failed = take_due(adoption, &taken);
    return failed ? failed : adopt_others(adoption);
}

json_object *engine_adopt(struct engine *engine, json_object *desired, json_object *discovered, memories_error **error)
{
    const struct plan_request request = { .desired = desired,
                                          .resource_types = json_get(engine->provider->description, "resource_types"),
                                          .generation_floor = engine->generation_floor,
                                          .can_update = true };
    AUTO_JSON json_object *found = by_key(discovered, error);
    AUTO_PLAN struct plan *plan = found ? plan_make(&request, error) : NULL;
    if (!plan)
        return NULL;
    AUTO_JSON json_object *outputs = json_object_new_object();
    AUTO_JSON json_object *adopted = json_object_new_array();
    AUTO_FREE size_t *waits_for = calloc(plan->count + 1, sizeof *waits_for);
    struct adoption adoption = { engine, plan, found, outputs, adopted, waits_for, error };
    int failed = outputs && adopted && waits_for ? adopt_all(&adoption) : error_no_memory(error);
    return failed ? NULL : STEAL(adopted);
}
