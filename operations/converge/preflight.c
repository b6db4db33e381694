/* preflight.c - the disks and successors of machines that are to be deleted, see preflight.h */
#include "operations/converge/preflight.h"

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"
#include "operations/data/attached_disks.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"

static bool is_checked(const struct session *session)
{
    return json_get_bool(session->provider->description, "checks_successors", false);
}

/* {node: its resource of a type with "is_node"}. New reference; NULL without memory. */
static json_object *index_machines(const struct session *session, json_object *resources)
{
    AUTO_JSON json_object *machines = json_object_new_object();
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        if (node && session_type_is(session, resource, "is_node") && json_set(machines, node, json_ref(resource)))
            return NULL;
    }
    return STEAL(machines);
}

/* ---- What happens to each node ---- */

struct effects {
    json_object *recorded; /* the resources */
    json_object *machines; /* {node: recorded machine} */
    json_object *wanted;   /* {node: desired machine} */
    json_object *uses;     /* {node: enum disk_use} */
};

static void effects_clear(struct effects *effects)
{
    json_object_put(effects->recorded);
    json_object_put(effects->machines);
    json_object_put(effects->wanted);
    json_object_put(effects->uses);
}
#define AUTO_EFFECTS __attribute__((cleanup(effects_clear)))

/* Takes `recorded` over, which is NULL after an error. */
static int effects_begin(struct effects *effects, const struct session *session, json_object *recorded,
                         json_object *desired, memories_error **error)
{
    effects->recorded = recorded;
    if (!recorded)
        return MEMORIES_FAILED;

    effects->machines = index_machines(session, recorded);
    effects->wanted = index_machines(session, desired);
    effects->uses = json_object_new_object();
    return effects->machines && effects->wanted && effects->uses ? 0 : error_no_memory(error);
}

/* The later value of the enumeration counts. */
static int note_use(struct effects *effects, const char *node, enum disk_use use)
{
    bool counts = json_get(effects->machines, node) && json_get_int(effects->uses, node, -1) < (int64_t)use;
    return counts ? json_set_int(effects->uses, node, use) : 0;
}

static int note_operation(struct effects *effects, const struct session *session,
                          const struct plan_operation *operation, json_object *emptied)
{
    bool is_machine = json_get_bool(engine_type_of(session->provider, operation->type), "is_node", false);
    bool ends = operation->kind == OPERATION_DELETE || operation->replaces;
    const char *node = is_machine ? operation->node : NULL;
    if (json_get_bool(engine_type_of(session->provider, operation->type), "is_data_disk", false))
        node = json_get_string(operation->inputs ? operation->inputs : resource_inputs(operation->recorded), "node");
    if (!node || (is_machine && !ends))
        return 0;

    if (!json_get(effects->wanted, node) || json_has_string(emptied, node))
        return note_use(effects, node, DISK_GIVEN_UP);
    return note_use(effects, node, is_machine ? DISK_MOVES : DISK_CHANGES);
}

static int note_plan(struct effects *effects, const struct session *session, const struct plan *plan,
                     json_object *emptied, memories_error **error)
{
    array_each(plan->operations, plan->count, operation)
        if (note_operation(effects, session, operation, emptied))
            return error_no_memory(error);
    return 0;
}

static int effects_of(struct effects *effects, const struct session *session, const struct succession *succession,
                      json_object *recorded, memories_error **error)
{
    int failed = effects_begin(effects, session, recorded, succession->blueprint->resources, error);
    if (failed)
        return failed;

    json_each_string(succession->emptied, node)
        failed |= note_use(effects, node, DISK_GIVEN_UP);
    json_each_member(succession->rebuilt, name, unused)
        failed |= note_use(effects, name, DISK_MOVES);
    if (failed)
        return error_no_memory(error);

    const struct plan_request request = { .desired = succession->blueprint->resources,
                                          .recorded = recorded,
                                          .resource_types = json_get(session->provider->description, "resource_types"),
                                          .can_update = session->provider->ops.provider.update != NULL };
    AUTO_PLAN struct plan *plan = plan_make(&request, error);
    return plan ? note_plan(effects, session, plan, succession->emptied, error) : MEMORIES_FAILED;
}

/* The provider is read only for a change that concerns a machine or a data disk, and not if nodes are given up. */
static int current_effects_of(struct effects *effects, struct session *session, const struct succession *succession,
                              memories_error **error)
{
    int failed = effects_of(effects, session, succession, session_recorded(session, error), error);
    if (failed || !json_first_entry(effects->uses) || session_forgetting(session))
        return failed;

    effects_clear(effects);
    *effects = (struct effects){ 0 };
    return effects_of(effects, session, succession, session_refresh(session, error), error);
}

/* ---- Disks ---- */

static int check_disks(const struct session *session, const struct effects *effects, memories_error **error)
{
    json_each_member(effects->uses, node, use) {
        json_object *machine = json_get(effects->machines, node);
        int failed = attached_disk_check(session, machine, (enum disk_use)json_object_get_int(use), error);
        if (failed)
            return failed;
    }
    return 0;
}

int preflight_check_disks(struct session *session, const struct succession *succession, memories_error **error)
{
    if (!is_checked(session))
        return 0;

    AUTO_EFFECTS struct effects effects = { 0 };
    return FIRST_FAILURE(current_effects_of(&effects, session, succession, error),
                         check_disks(session, &effects, error));
}

/* ---- Successors ---- */

static json_object *recorded_outputs(const char *key, void *recorded)
{
    return resource_outputs(json_find(recorded, "key", key));
}

/* The inputs as far as they are known now, without the bootstrap and its secrets. New reference; NULL without memory.
 */
static json_object *known_inputs(json_object *wanted, json_object *recorded)
{
    AUTO_JSON json_object *inputs = json_object_new_object();
    json_each_member(resource_inputs(wanted), name, value) {
        json_object *resolved = NULL;
        if (text_equals(name, "bootstrap") || reference_resolve(value, recorded_outputs, recorded, &resolved, NULL))
            continue;
        if (json_set(inputs, name, resolved))
            return NULL;
    }
    return STEAL(inputs);
}

/* A machine that is lost or broken can only gain by an attempt. */
static bool is_at_stake(const struct session *session, const struct effects *effects, const char *node)
{
    enum resource_state state = resource_state(json_get(effects->machines, node));
    return (state == RESOURCE_READY || state == RESOURCE_STOPPED) && json_get(effects->wanted, node) &&
           json_get_int(effects->uses, node, DISK_CHANGES) != DISK_CHANGES &&
           !json_get(session->command.checked_successors, node);
}

static json_object *list_successors(const struct session *session, const struct effects *effects)
{
    AUTO_JSON json_object *successors = json_object_new_array();
    json_each_member(effects->wanted, node, wanted) {
        if (!is_at_stake(session, effects, node))
            continue;

        AUTO_JSON json_object *before = known_inputs(json_get(effects->machines, node), NULL);
        AUTO_JSON json_object *inputs = known_inputs(wanted, effects->recorded);
        if (!before || !inputs ||
            json_add_object(successors, JSON_TEXT("node", node), JSON_TEXT("key", resource_key(wanted)),
                            JSON_TEXT("type", resource_type(wanted)), JSON_REF("inputs", inputs),
                            JSON_REF("before", before)))
            return NULL;
    }
    return STEAL(successors);
}

static int note_checked(struct session *session, json_object *successors)
{
    AUTO_JSON json_object *nodes = json_name_set(successors, "node");
    if (!session->command.checked_successors)
        session->command.checked_successors = json_object_new_object();
    return nodes ? json_set_all(session->command.checked_successors, nodes) : MEMORIES_NO_MEMORY;
}

static void explain_refusal(const struct session *session, json_object *successors, memories_error **error)
{
    if (!error || !*error || memories_error_code(*error) == MEMORIES_CANCELLED)
        return;

    AUTO_FREE char *nodes = json_join(successors, "node", ", ", 3);
    memories_error *more = NULL;
    error_set(&more, memories_error_code(*error),
              "no machine was deleted, because the machine that would replace %s failed its preliminary "
              "check",
              nodes ? nodes : session->id);
    ERROR_MARK(error, is_from_creation);
    error_chain(error, more);
}

static int check_machines(struct session *session, const struct effects *effects, json_object *choices,
                          memories_error **error)
{
    AUTO_JSON json_object *successors = list_successors(session, effects);
    if (!json_count(successors))
        return successors ? 0 : error_no_memory(error);

    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *request =
        json_build(JSON_INT("version", 1), JSON_TEXT("deployment", session->id), JSON_TEXT("reason", "successors"),
                   JSON_REF("choices", choices), JSON_REF("successors", successors));
    if (!request)
        return error_no_memory(error);

    int failed = call_instance_question(session->provider, &session->environment, "prepare", session->instance, request,
                                        &answer, error);
    if (failed) {
        explain_refusal(session, successors, error);
        return failed;
    }
    return note_checked(session, successors) ? error_no_memory(error) : 0;
}

int preflight_check_machines(struct session *session, const struct succession *succession, memories_error **error)
{
    if (!is_checked(session) || session_forgetting(session))
        return 0;

    json_replace(&session->command.checked_successors, NULL); /* those of another design, as before a rollback */
    AUTO_EFFECTS struct effects effects = { 0 };
    return FIRST_FAILURE(current_effects_of(&effects, session, succession, error),
                         check_machines(session, &effects, succession->blueprint->choices, error));
}

int preflight_approve(struct session *session, const struct plan *plan, memories_error **error)
{
    if (!is_checked(session))
        return 0;

    json_object *record = session->record;
    json_object *desired = record_has_goal(record, "deleted") ? NULL : record_resources(record);
    AUTO_EFFECTS struct effects effects = { 0 };
    int failed = FIRST_FAILURE(effects_begin(&effects, session, session_recorded(session, error), desired, error),
                               note_plan(&effects, session, plan, pending_get(record, PENDING_REPLACING), error),
                               check_disks(session, &effects, error));
    if (failed || session_forgetting(session))
        return failed;
    return check_machines(session, &effects, record_choices(record), error);
}
