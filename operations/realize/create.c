/* create.c - creates and updates what the record wants, see create.h */
#include "operations/realize/create.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/kept.h"
#include "operations/config/config.h"
#include "operations/converge/admit.h"
#include "operations/converge/converge.h"
#include "operations/converge/preflight.h"
#include "operations/converge/replacement.h"
#include "operations/converge/run.h"
#include "operations/converge/shipping.h"
#include "operations/data/data_disks.h"
#include "operations/realize/release.h"
#include "operations/realize/revive.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"

int create_design_again(struct session *session, json_object *choices, struct blueprint *blueprint,
                        memories_error **error)
{
    memories_config config = { .config = record_config(session->record) };
    blueprint->secrets = json_ref(record_secrets(session->record));
    blueprint->earlier = json_ref(record_spec(session->record));
    blueprint->kept = json_get(blueprint->earlier, KEPT);
    blueprint->preserved = session->record;

    return FIRST_FAILURE(
        blueprint_plan(session->context, session->topology, session->provider, &session->environment, &config,
                       record_membership(session->record), blueprint, error),
        blueprint_lower(session->provider, session->instance, &session->environment, choices, blueprint, error),
        data_disks_keep_sizes(session, blueprint, NULL, error));
}

int create_record_design(struct session *session, const struct blueprint *blueprint, memories_error **error)
{
    session_say_new_notes(session, blueprint->notes);

    AUTO_JSON json_object *changes = json_object_new_object();
    if (record_set_spec(changes, json_ref(blueprint->spec)) ||
        record_set_choices(changes, json_ref(blueprint->choices)) ||
        record_set_resources(changes, json_ref(blueprint->resources)))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

/* A disk can't follow its node to another zone. */
static bool leaves_data_behind(struct session *session, const struct blueprint *blueprint)
{
    if (!record_has_worked(session->record))
        return false;
    AUTO_JSON json_object *recorded = session_recorded(session, NULL);
    AUTO_JSON json_object *losses =
        recorded ? replacement_losses_of(session, blueprint->spec, blueprint->resources, recorded, NULL) : NULL;
    return !losses || json_count(losses);
}

/* A zone had no capacity for a node, and the provider has noted that: asked again, it may choose another zone. Returns
 * whether it did; the new choice is then on record. */
static bool choose_elsewhere(struct session *session)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_BLUEPRINT struct blueprint blueprint = { 0 };
    json_object *choices = record_choices(session->record);
    int failed =
        FIRST_FAILURE(create_design_again(session, choices, &blueprint, &problem),
                      preflight_check_data(session, &(struct succession){ .blueprint = &blueprint }, false, &problem));
    bool chosen = !failed && !json_equal(blueprint.choices, choices) && !leaves_data_behind(session, &blueprint);
    return chosen && !create_record_design(session, &blueprint, &problem) &&
           !session_prepare_secrets(session, &problem);
}

/* Only these runs replace the machines that `heal` has named: the others merely switch or delete. */
static int run_engine(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_JSON json_object *outworn = json_ref(pending_get(session->record, PENDING_REBUILDING));
    const struct engine_exceptions exceptions = { .nodes = nodes, .outworn = outworn, .are_not_lost = true };
    int failed = session_run_engine_except(session, record_resources(session->record), false, &exceptions, error);
    return failed || !outworn || nodes ? failed : session_set_pending(session, PENDING_REBUILDING, NULL, error);
}

/* Runs the engine, and again as long as nodes that found no room can go elsewhere. Healing also restarts a member that
 * hangs, if the others wait for it with their turns. nodes: as in create_all_except. */
static int make_where_room_is(struct session *session, json_object *nodes, memories_error **error)
{
    for (bool may_revive = session_traits(session)->repairs;;) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = run_engine(session, nodes, &problem);
        if (failed == MEMORIES_CAPACITY && problem->is_from_creation && choose_elsewhere(session)) {
            session_say(session, MEMORIES_EVENT_PHASE, "place",
                        "some resources could not be created for lack of capacity; retrying in another location");
            continue;
        }
        if (!failed || !problem->is_from_gate || !may_revive)
            return failed ? error_move(error, STEAL(problem)) : 0;
        may_revive = false;
        if ((failed = session_revive(session, error)))
            return failed;
    }
}

/* If a static address is replaced, for example with its zone, its node needs one more certificate. Other public
 * addresses are known only when their nodes run. */
int create_all_except(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_JSON json_object *before = static_ips_choices(session, record_choices(session->record), error);
    bool has_moved;
    int failed =
        FIRST_FAILURE(before ? session_admit_nodes(session, &has_moved, error) : MEMORIES_FAILED,
                      make_where_room_is(session, nodes, error), session_admit_nodes(session, &has_moved, error));
    if (failed || !(has_moved || static_ips_have_changed(session, before)))
        return failed;
    return FIRST_FAILURE(session_prepare_secrets(session, error), make_where_room_is(session, nodes, error));
}

int create_all(struct session *session, memories_error **error)
{
    return create_all_except(session, NULL, error);
}

int create_interrupted(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error),
                          *others = json_name_set(record_nodes(session->record), "name");
    if (!resources || !others)
        return resources ? error_no_memory(error) : MEMORIES_FAILED;
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        bool is_off = resource_state(resource) == RESOURCE_STOPPED || resource_state(resource) == RESOURCE_PENDING;
        if (node && (is_off || resource_doubt(resource)))
            json_object_object_del(others, node);
    }
    return create_all_except(session, others, error);
}

/* ---- Before the nodes get a revocation list ---- */

/* Adds the nodes that do not exist yet to `nodes` ({name: true}), except those that may start together.
 * *has_later: there are such. */
static int add_later_nodes(struct session *session, json_object *nodes, bool *has_later, memories_error **error)
{
    json_object *wanted = record_nodes(session->record);
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *present = json_index(recorded, "node");
    if (!recorded || !present)
        return recorded ? error_no_memory(error) : MEMORIES_FAILED;
    json_object *rollout = json_get_object(record_spec(session->record), "rollout");
    int64_t missing = 0, at_once = json_get_int(rollout, "max_joining", 1);
    json_each(wanted, node) {
        const char *name = json_get_string(node, "name");
        if (!json_get(present, name) && ++missing > at_once && json_set_bool(nodes, name, true))
            return error_no_memory(error);
    }
    *has_later = missing > at_once;
    return 0;
}

/* Creates the next missing nodes, and waits until they have joined; the nodes in `unaware` stay as they are. */
static int add_next_nodes(struct session *session, json_object *unaware, bool *has_later, memories_error **error)
{
    AUTO_JSON json_object *left_out = json_copy(unaware);
    int failed = left_out ? add_later_nodes(session, left_out, has_later, error) : error_no_memory(error);
    if (!failed)
        failed = create_all_except(session, left_out, error);
    if (!failed && session_traits(session)->repairs)
        failed = session_revive(session, error);
    if (failed)
        return failed;

    return FIRST_FAILURE(ship_early(session, error), session_converge(session, error));
}

/* No working node restarts for a revocation list before the cluster is whole again: it may be needed for the majority.
 * Only an update that removes no node does not wait for that, because its change may be what repairs the cluster. */
static bool repairs_first(const struct session *session)
{
    return (!session_traits(session)->changes_nodes || session->pass.has_leaving) &&
           !session->command.certificates_ended && old_keys_are_revoked(session);
}

/* {name: true} of the nodes whose revocation list has to wait; it may be empty. New reference. */
static json_object *find_unaware(struct session *session, memories_error **error)
{
    return repairs_first(session) ? old_keys_unaware_nodes(session, error) : json_object_new_object();
}

int create_is_in_turns(struct session *session, bool *is_in_turns, memories_error **error)
{
    AUTO_JSON json_object *unaware = find_unaware(session, error);
    *is_in_turns = unaware && json_object_object_length(unaware);
    return unaware ? 0 : MEMORIES_FAILED;
}

int create_before_revoking(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *unaware = find_unaware(session, error);
    if (!unaware || !json_object_object_length(unaware))
        return unaware ? 0 : MEMORIES_FAILED;
    int failed = 0;
    size_t rounds = json_count(record_nodes(session->record));
    for (bool has_later = true; !failed && has_later && rounds; rounds--)
        failed = add_next_nodes(session, unaware, &has_later, error);
    /* The nodes that stay have not got the new configuration yet, so going back would not help. */
    if (failed && *error)
        (*error)->is_unhealthy = false;
    return failed;
}
