/*
 * admit.c - an update lets this machine in before all else
 *
 * Who moves to another address is left without an answer by a cloud's nodes (choices.operators, docs/sdk/documents.md).
 * To release nodes, or to replace lost ones, the other nodes have to be reached: so the firewall is changed first, and
 * nothing else. One resource may hold all of its rules, so these are made of the recorded spec: what the update changes
 * in them waits until it is accepted.
 */
#include "operations/converge/admit.h"

#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/omitted_parts.h"
#include "operations/blueprint/used.h"
#include "operations/converge/run.h"
#include "operations/session/addresses.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/grants.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/versions.h"
#include "operations/team/sharing.h"

/* Counts how often a value contains one of the CIDRs. */
static size_t count_mentions(json_object *value, json_object *blocks)
{
    size_t count =
        json_object_is_type(value, json_type_string) && json_has_string(blocks, json_object_get_string(value));
    json_each(value, element)
        count += count_mentions(element, blocks);
    json_each_member(value, name, member)
        count += count_mentions(member, blocks);
    return count;
}

/* If no type of the provider says "admits", any resource but a node's may be one. */
static bool is_firewall(json_object *types, json_object *resource)
{
    json_each_member(types, name, type) {
        if (json_get_bool(type, "admits", false))
            return json_get_bool(json_get(types, resource_type(resource)), "admits", false);
    }
    return !resource_node(resource);
}

static bool can_be_made(json_object *resource, json_object *there)
{
    json_each_string(resource_dependencies(resource), dependency)
        if (!json_get(there, dependency))
            return false;
    return true;
}

/* The addresses that the deployment has to let in, and the resources that do it. */
struct admission_change {
    json_object *types; /* of the provider's resources */
    json_object *blocks;
    json_object *team;     /* whose they are, as in the choices; or NULL */
    bool is_new;           /* not all of them are on record yet */
    json_object *designed; /* array of the resources that the recorded spec leads to with these addresses; owned */
};

/* Whether the resource lets the addresses in, and does not exist in this form yet. If all addresses are on record, the
 * resource may differ for another reason. Then it only counts if it does not let them in yet, because an update was
 * interrupted. */
static bool is_opening(const struct admission_change *change, json_object *resource, json_object *there)
{
    json_object *inputs = resource_inputs(resource);
    json_object *present = json_get(json_get(there, resource_key(resource)), "inputs");
    size_t count = is_firewall(change->types, resource) ? count_mentions(inputs, change->blocks) : 0;
    if (!count || (there && !can_be_made(resource, there)))
        return false;
    if (change->team && json_get(json_get(there, resource_key(resource)), "doubt"))
        return true; /* the provider may have refused its recorded inputs */
    return change->is_new ? !json_equal(inputs, present) : count > count_mentions(present, change->blocks);
}

/* {key: resource}. recorded: NULL for all, whatever exists. New reference; NULL: no memory. */
static json_object *find_openings(const struct admission_change *change, json_object *recorded)
{
    AUTO_JSON json_object *openings = json_object_new_object();
    AUTO_JSON json_object *there = recorded ? json_index(recorded, "key") : NULL;
    if (recorded && !there)
        return NULL;
    json_each(change->designed, resource)
        if (is_opening(change, resource, there) && json_set(openings, resource_key(resource), json_ref(resource)))
            return NULL;
    return STEAL(openings);
}

/* The resources, with the changed ones in place of those with the same keys; new ones come last. New reference; NULL
 * without memory. */
static json_object *with_openings(json_object *resources, json_object *openings)
{
    AUTO_JSON json_object *wanted = json_object_new_array();
    AUTO_JSON json_object *present = json_index(resources, "key");
    int failed = !wanted || !present;
    json_each_while(resources, resource, !failed) {
        json_object *opening = json_get(openings, resource_key(resource));
        failed = json_add(wanted, json_ref(opening ? opening : resource));
    }
    json_each_member(openings, key, opening) {
        if (!failed && !json_get(present, key))
            failed = json_add(wanted, json_ref(opening));
    }
    return failed ? NULL : STEAL(wanted);
}

/* The recorded choices with these operators. New reference; NULL without memory. */
static json_object *choices_with(struct session *session, const struct admission_change *change)
{
    AUTO_JSON json_object *choices = json_copy(record_choices(session->record));
    int failed = json_fill(choices, JSON_REF("operators", change->blocks), JSON_OPTIONAL_REF("team", change->team));
    return failed ? NULL : STEAL(choices);
}

/* A node that is yet to be created may bring the rules along, in an input that does nothing to one that exists. */
static int renew_creation_inputs(json_object *resources, const struct admission_change *change)
{
    AUTO_JSON json_object *designed = json_index(change->designed, "key");
    int failed = !designed;
    json_each_while(resources, resource, !failed) {
        json_object *names = json_get(json_get(change->types, resource_type(resource)), "creation_only");
        json_object *inputs = json_get(json_get(designed, resource_key(resource)), "inputs");
        json_each_string_while(names, name, !failed) {
            json_object *value = json_get(inputs, name);
            failed = value && json_set(resource_inputs(resource), name, json_ref(value));
        }
    }
    return failed;
}

static int record(struct session *session, json_object *openings, const struct admission_change *change,
                  memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    json_object *resources = with_openings(record_resources(session->record), openings);
    json_object *choices = choices_with(session, change);
    return record_set_resources(changes, resources) || record_set_choices(changes, choices) || !resources || !choices ||
                   (change->team && change->is_new && renew_creation_inputs(resources, change))
               ? error_no_memory(error)
               : session_update(session, STEAL(changes), error);
}

/* Sets change->designed. */
static int design(struct session *session, struct admission_change *change, memories_error **error)
{
    AUTO_BLUEPRINT struct blueprint blueprint = { 0 };
    if (!change->is_new) {
        change->designed = json_ref(record_resources(session->record));
        return 0;
    }
    int failed = blueprint_recorded(session->record, &blueprint, error);
    json_replace(&blueprint.choices, choices_with(session, change));
    if (!failed && !blueprint.choices)
        failed = error_no_memory(error);
    if (!failed)
        failed = blueprint_lower_again(session->provider, session->instance, &session->environment, &blueprint, error);
    change->designed = failed ? NULL : json_ref(blueprint.resources);
    return failed;
}

static int let_in(struct session *session, const struct admission_change *change, memories_error **error)
{
    AUTO_JSON json_object *there = session_recorded(session, error);
    if (!there)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *openings = find_openings(change, there);
    AUTO_JSON json_object *remaining = desired_as_recorded(there);
    AUTO_JSON json_object *wanted = openings && remaining ? with_openings(remaining, openings) : NULL;
    AUTO_JSON json_object *nodes = json_index(there, "node");
    if (!wanted || !nodes)
        return error_no_memory(error);
    if (!json_object_object_length(openings))
        return 0;
    session_say(session, MEMORIES_EVENT_PHASE, "admit",
                "allowing access to the nodes from the IP addresses of the computers that manage them");
    int failed = record(session, openings, change, error);
    const struct engine_exceptions exceptions = { .nodes = nodes };
    return failed ? failed : session_run_engine_except(session, wanted, false, &exceptions, error);
}

/* Addresses that are removed stay until an update is accepted, or others are added. */
static struct admission_change change_to(const struct session *session, json_object *choices)
{
    json_object *before = json_get_array(record_choices(session->record), "operators");
    json_object *blocks = json_get_array(choices, "operators");
    bool is_new = !json_has_strings(before, blocks);
    return (struct admission_change){ .types = json_get_object(session->provider->description, "resource_types"),
                                      .blocks = is_new ? blocks : before,
                                      .team = json_get(choices, "team"),
                                      .is_new = is_new };
}

int session_admit(struct session *session, const struct blueprint *blueprint, memories_error **error)
{
    if (session->tunnels || !json_get_array(record_choices(session->record), "operators") ||
        !json_get_array(blueprint->choices, "operators"))
        return 0; /* the logins are enough, or all addresses are let in */
    struct admission_change change = change_to(session, blueprint->choices);
    int failed = FIRST_FAILURE(design(session, &change, error), let_in(session, &change, error));
    json_object_put(change.designed);
    return failed;
}

/* ---- Any change of the firewall alone ---- */

/* The designed firewalls, and all else as it is on record: a later version may lower it in another way. New reference;
 * NULL without memory. */
static json_object *with_firewalls(json_object *resources, const struct admission_change *change)
{
    AUTO_JSON json_object *wanted = json_object_new_array(), *designed = json_index(change->designed, "key");
    int failed = !wanted || !designed;
    json_each_while(resources, resource, !failed) {
        if (is_firewall(change->types, resource))
            continue;
        json_object *kept = json_copy(resource);
        json_object *needed = json_get(json_get(designed, json_get_string(kept, "key")), "depends_on");
        failed = json_add(wanted, kept) || (needed && json_set(kept, "depends_on", json_ref(needed)));
    }
    for (size_t i = 0; !failed && i < json_count(change->designed); i++)
        if (is_firewall(change->types, json_at(change->designed, i)))
            failed = json_add(wanted, json_ref(json_at(change->designed, i)));
    return failed || renew_creation_inputs(wanted, change) ? NULL : STEAL(wanted);
}

/* The record comes last, so that whoever is interrupted here finds the change still to be made. */
static int change_firewall(struct session *session, json_object *spec, json_object *choices, bool applies,
                           memories_error **error)
{
    json_object *record = session->record;
    AUTO_BLUEPRINT struct blueprint blueprint = { .spec = json_ref(spec),
                                                  .secrets = json_ref(record_secrets(record)),
                                                  .choices = json_ref(choices) };
    AUTO_JSON json_object *there = session_recorded(session, error);
    if (!there || blueprint_lower_again(session->provider, session->instance, &session->environment, &blueprint, error))
        return MEMORIES_FAILED;
    const struct admission_change change = { .types = json_get_object(session->provider->description, "resource_types"),
                                             .designed = blueprint.resources };
    AUTO_JSON json_object *wanted = with_firewalls(record_resources(record), &change);
    AUTO_JSON json_object *remaining = desired_as_recorded(there), *now = with_firewalls(remaining, &change);
    AUTO_JSON json_object *nodes = json_index(there, "node"), *changes = json_object_new_object();
    if (!wanted || !remaining || !now || !nodes || record_set_spec(changes, json_ref(spec)) ||
        record_set_resources(changes, json_ref(wanted)) || record_set_choices(changes, json_ref(choices)))
        return error_no_memory(error);
    const struct engine_exceptions exceptions = { .nodes = nodes };
    int failed = applies ? session_run_engine_except(session, now, false, &exceptions, error) : 0;
    return failed ? failed : session_update(session, STEAL(changes), error);
}

int session_change_firewall(struct session *session, json_object *spec, bool applies, memories_error **error)
{
    return change_firewall(session, spec, record_choices(session->record), applies, error);
}

int session_admit_nodes(struct session *session, bool *is_changed, memories_error **error)
{
    *is_changed = false;
    if (!uses_rule_for_nodes(record_spec(session->record)))
        return 0;
    AUTO_JSON json_object *there = session_recorded(session, error), *spec = json_copy(record_spec(session->record));
    json_object *blocks = json_set_new_array(json_ensure_object(spec, USES), "nodes");
    AUTO_JSON json_object *choices = static_ips_choices(session, record_choices(session->record), error);
    int failed = !there || !blocks || !choices;
    json_each_member(choice_nodes(choices), node, choice)
        failed |= uses_add_block(blocks, json_get_string(choice, "access_address")) ||
                  uses_add_block(blocks, json_get_string(choice, "second_address"));
    json_each(there, resource)
        if (json_get(choice_nodes(choices), resource_node(resource) ?: ""))
            failed |= uses_add_block(blocks, json_get_string(resource_outputs(resource), "public_ip"));
    if (failed)
        return there ? error_no_memory(error) : MEMORIES_FAILED;
    *is_changed = !json_equal(blocks, uses_get(record_spec(session->record), "nodes"));
    return *is_changed ? session_change_firewall(session, spec, false, error) : 0;
}

/* ---- The machines of a team ---- */

/* The provider's choices with this machine among the operators. New reference; NULL: there is nothing to do. */
static json_object *ask_with_machine(struct session *session, memories_error **error)
{
    json_object *spec = record_spec(session->record), *earlier = record_choices(session->record);
    if (session->tunnels && rule_applies(spec, RULE_CLOSE_PORTS))
        return NULL;
    if (!store_is_shared(session->store) || !json_get(earlier, "operators") || !session->instance ||
        json_get(json_get(spec, "operators"), "source_ranges") || record_has_goal(session->record, "deleted"))
        return NULL;
    AUTO_BLUEPRINT struct blueprint blueprint = { .reason = "admit",
                                                  .spec = json_ref(spec),
                                                  .notes = json_object_new_array() };
    if (sharing_put_machine(session, &blueprint, error) ||
        blueprint_prepare(session->provider, session->instance, &session->environment, earlier, &blueprint, error))
        return NULL;
    /* Only an update opens the ports to everybody, and it warns of that. */
    bool is_open = json_has_string(json_get(blueprint.choices, "operators"), "0.0.0.0/0");
    bool is_known = json_get(json_get(blueprint.choices, "team"), json_get_string(blueprint.machine, "name"));
    return is_known && !is_open ? json_ref(blueprint.choices) : NULL;
}

/* Whether the choices lack recorded addresses, whose time has ended, and add none. */
static bool only_drops_addresses(const struct session *session, json_object *choices)
{
    json_object *before = json_get(record_choices(session->record), "operators");
    json_object *after = json_get(choices, "operators");
    return json_has_strings(before, after) && !json_has_strings(after, before);
}

static int drop_addresses(struct session *session, json_object *choices, memories_error **error)
{
    const struct admission_change change = { .blocks = json_get(choices, "operators"),
                                             .team = json_get(choices, "team") };
    AUTO_JSON json_object *remaining = choices_with(session, &change);
    if (!remaining)
        return error_no_memory(error);

    session_say(session, MEMORIES_EVENT_PHASE, "admit",
                "removing expired addresses from the firewall's list of allowed IP addresses");
    return change_firewall(session, record_spec(session->record), remaining, true, error);
}

/* An interrupted deployment may have no firewall yet, so all that it is to have goes on record, for the main path. */
static int admit_machine(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *choices = ask_with_machine(session, error);
    if (!choices)
        return 0;
    if (only_drops_addresses(session, choices) && record_is_at_rest(session->record) &&
        record_has_goal(session->record, "running"))
        return drop_addresses(session, choices, error);

    struct admission_change change = change_to(session, choices);
    int failed = design(session, &change, error);
    if (!failed && (change.is_new || !json_equal(change.team, json_get(record_choices(session->record), "team")))) {
        AUTO_JSON json_object *all = find_openings(&change, NULL);
        failed = all ? record(session, all, &change, error) : error_no_memory(error);
    }
    if (!failed && record_has_goal(session->record, "running") &&
        !text_equals(record_status(session->record), "deploying"))
        failed = let_in(session, &change, error);
    json_object_put(change.designed);
    return failed;
}

static void warn_left_out(struct session *session, const memories_error *problem)
{
    if (problem)
        session_printf(session, MEMORIES_EVENT_WARNING, "admit",
                       "can't allow this machine through the nodes' firewall: %s", memories_error_message(problem));
}

int session_enter(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = FIRST_FAILURE(session_lock(session, error), versions_check(session, error),
                               omitted_parts_check_record(session->provider, session->record, error));
    if (!failed && admit_machine(session, &problem) && !session_can_go_on(session, problem))
        return error_move(error, STEAL(problem));
    warn_left_out(session, problem);
    return failed;
}

/* Also if it is on record, but the provider has refused the change. */
static bool is_left_out(struct session *session)
{
    AUTO_JSON json_object *choices = ask_with_machine(session, NULL);
    AUTO_JSON json_object *there = choices ? session_recorded(session, NULL) : NULL;
    if (!there)
        return false;
    struct admission_change change = change_to(session, choices);
    change.designed = record_resources(session->record);
    AUTO_JSON json_object *openings = find_openings(&change, there);
    return change.is_new || json_first_entry(openings);
}

static bool is_idle(json_object *record)
{
    return !record_is_leased(record) && !record_is_interrupted(record) && record_has_goal(record, "running");
}

static int with_own_lease(struct session *reader, session_step *step, memories_error **error)
{
    AUTO_SESSION struct session *worker = session_for_record(reader->context, reader->record, error);
    if (!worker)
        return MEMORIES_FAILED;

    session_set_reason(worker, FOR_UPDATE);
    return FIRST_FAILURE(session_lock(worker, error), step(worker, error));
}

bool session_admit_reader(struct session *session)
{
    if (!is_idle(session->record) || !is_left_out(session))
        return false;

    AUTO_ERROR memories_error *problem = NULL;
    if (!with_own_lease(session, admit_machine, &problem))
        session_say(session, MEMORIES_EVENT_WARNING, "note", "the nodes' firewall now allows access from this machine");
    warn_left_out(session, problem);
    return !problem;
}

/* The choices that renew this machine's grant, if it has one for the address that it has now. New reference, or NULL.
 */
static json_object *ask_for_renewal(struct session *session)
{
    AUTO_FREE char *name = sharing_machine_name(session->context);
    bool is_holder = name && json_get(json_get(record_choices(session->record), "team"), name);
    AUTO_JSON json_object *choices = is_holder ? ask_with_machine(session, NULL) : NULL;
    return choices && !change_to(session, choices).is_new ? STEAL(choices) : NULL;
}

static int revoke_ended(struct session *session, memories_error **error)
{
    int failed = versions_check(session, error);
    if (failed || !record_is_at_rest(session->record) || !record_has_goal(session->record, "running"))
        return failed;

    AUTO_JSON json_object *choices = ask_for_renewal(session);
    if (!choices)
        choices = grants_remaining_operators(session);
    return choices ? drop_addresses(session, choices, error) : error_no_memory(error);
}

/* After `state pull` nothing admits this machine again, so the addresses stay until an update. */
void session_expire_admissions(struct session *session)
{
    if (!store_is_shared(session->store) || !session->instance || !grants_can_be_revoked(session->record))
        return;

    AUTO_JSON json_object *ended = grants_ended(session, GRANT_MACHINE);
    AUTO_ERROR memories_error *problem = NULL;
    if (json_count(ended) && with_own_lease(session, revoke_ended, &problem))
        session_printf(session, MEMORIES_EVENT_WARNING, "admit", "can't remove expired addresses from the firewall: %s",
                       memories_error_message(problem));
}
