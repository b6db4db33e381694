/* copies.c - no copy of data is deleted unless one that is as good is seen, see copies.h */
#include "operations/converge/copies.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/replacement.h"
#include "operations/data/coverage.h"
#include "operations/data/data_check.h"
#include "operations/record/lineage.h"
#include "operations/session/events.h"
#include "operations/session/lineages.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/session/wait.h"
#include "operations/status/inspect.h"

/* How long no copy may be current: during an election, and after the nodes were started. */
#define ELECTION_MS 5000
#define REUNION_MS 60000
#define LOOK_EVERY_MS 500

/* With a lease the states on record are those of this command's last look at the provider. */
static json_object *look(struct session *session, unsigned flags, memories_error **error)
{
    AUTO_JSON json_object *resources =
        session->lease ? session_recorded(session, error) : session_refresh(session, error);
    return resources ? inspect_status(session, resources, flags, error) : NULL;
}

/* Asks only the topology. NULL: it has failed. */
static json_object *look_briefly(struct session *session)
{
    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    AUTO_JSON json_object *status = session_topology_glance(session, resources, 0);
    return status && !data_check(session, resources, status, 0, NULL) ? STEAL(status) : NULL;
}

/* Whether a set on record has this member (operations/record/lineage.h). */
static bool any_set_has(struct session *session, const char *member)
{
    AUTO_JSON json_object *recorded = lineages_edit(session, NULL);
    bool has = false;
    json_each_member(json_get(recorded, "sets"), name, set)
        has = has || json_get(set, member);
    return has;
}

/* ---- Nodes that leave ---- */

void copies_risk_clear(struct copies_risk *risk)
{
    json_object_put(STEAL(risk->losses));
    json_object_put(STEAL(risk->given_up));
}

/* {node: whether it is replaced, and not removed} */
static json_object *find_leaving(struct session *session, json_object *spec, json_object *replaced,
                                 memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *wanted = json_index(json_get_array(spec, "nodes"), "name");
    AUTO_JSON json_object *leaving = json_object_new_object();
    int failed = !resources || !wanted || !leaving;
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        failed |= node && !json_get(wanted, node) ? json_set_bool(leaving, node, false) : 0;
    }
    for (size_t i = 0; i < json_count(replaced); i++)
        failed |= json_set_bool(leaving, json_string_at(replaced, i), true);
    return failed ? error_null(error) : STEAL(leaving);
}

static int add_loss(const struct session *session, json_object *losses, const char *node, const char *name,
                    bool needs_consent)
{
    if (json_find(losses, "node", node))
        return 0;
    AUTO_FREE char *reason = text_format("no other node is known to have a copy of this node's data (%s)", name);
    AUTO_FREE char *rescue = text_format("check which data remains with `memories status %s`, and save the data with "
                                         "`memories backup %s FILE`",
                                         session->id, session->id);
    json_object *loss = reason && rescue ? json_add_new_object(losses) : NULL;
    return json_set_string(loss, "node", node) | json_set_string(loss, "reason", reason) |
           (needs_consent ? json_set_string(loss, "rescue", rescue) : 0);
}

/* A set also ends if only nodes stay that can't bring it back: what those have is lost when they follow the new one.
 * Whether a node may be removed with data that were never anywhere else is for the topology to say. */
static int weigh_set(const struct session *session, const char *name, json_object *set, json_object *leaving,
                     struct copies_risk *risk)
{
    json_object *copies = json_get_array(set, "copies");
    if (json_count(copies) == 1 && !json_get_bool(leaving, json_get_string(json_at(copies, 0), "node"), false))
        return 0;
    size_t staying = 0, holding = 0;
    json_each(copies, copy) {
        staying += !json_get(leaving, json_get_string(copy, "node")) && !json_get_bool(copy, "backup_only", false);
        holding += lineage_kind_of(set, copy) != COPY_NONE;
    }
    int failed = 0;
    json_each(copies, copy) {
        const char *node = json_get_string(copy, "node");
        if (json_get(leaving, node) && (!staying || !lineage_can_spare(set, copies, copy, leaving)))
            failed |= add_loss(session, risk->losses, node, name, json_count(copies) > 1 && holding) |
                      json_set_bool(risk->given_up, name, true);
    }
    return failed;
}

/* A node that stays, and from which the others might get their data back; or NULL. */
static json_object *find_survivor(json_object *set, json_object *leaving)
{
    json_object *copies = json_get_array(set, "copies"), *best = lineage_best(set, copies);
    json_each(copies, copy) {
        bool may_have = copy == best || (lineage_kind_of(set, copy) == COPY_UNKNOWN && json_count(copies) > 1);
        if (may_have && !json_get(leaving, json_get_string(copy, "node")) && !json_get_bool(copy, "backup_only", false))
            return copy;
    }
    return NULL;
}

static int give_up_lost(struct session *session, const char *name, json_object *set, json_object *leaving,
                        struct copies_risk *risk, memories_error **error)
{
    json_object *survivor = find_survivor(set, leaving);
    if (!survivor)
        return json_set_bool(risk->given_up, name, true) ? error_no_memory(error) : 0;
    error_set(error, MEMORIES_CONFLICT, "%s of %s %s the data (%s) that the other nodes have lost",
              json_get_string(survivor, "node"), session->id,
              lineage_kind_of(set, survivor) == COPY_OWN ? "still has" : "may still have", name);
    error_hint(error,
               "save the data with `memories backup %s FILE`, and restore it with `memories restore %s "
               "FILE`; or also replace the node that has the data: memories heal %s --node NODE",
               session->id, session->id, session->id);
    return MEMORIES_CONFLICT;
}

/* *may_pass: a later look may find a copy that is not seen now. */
static int weigh_once(struct session *session, json_object *leaving, bool gives_up_lost, struct copies_risk *risk,
                      bool *may_pass, memories_error **error)
{
    copies_risk_clear(risk);
    *risk = (struct copies_risk){ json_object_new_array(), json_object_new_object() };
    *may_pass = false;
    if (!risk->losses || !risk->given_up)
        return error_no_memory(error);
    if (!data_check_is_possible(session) || !record_may_have_data(session->record) ||
        (!json_first_entry(leaving) && !(gives_up_lost && any_set_has(session, "lost"))))
        return 0;
    AUTO_JSON json_object *status = look(session, INSPECT_UNITS, error);
    int failed = status ? 0 : MEMORIES_FAILED;
    json_each_member(json_get_object(status, "data"), name, set) {
        if (failed || json_get(set, "given_up"))
            continue;
        if (weigh_set(session, name, set, leaving, risk))
            return error_no_memory(error);
        *may_pass |= json_get(risk->given_up, name) && !lineage_is_lost(set) && json_count(json_get(set, "copies")) > 1;
        if (gives_up_lost && lineage_is_lost(set))
            failed = give_up_lost(session, name, set, leaving, risk, error);
    }
    return failed;
}

static int weigh_within(struct session *session, json_object *spec, json_object *replaced, bool gives_up_lost,
                        int64_t ms, struct copies_risk *risk, memories_error **error)
{
    AUTO_JSON json_object *leaving = find_leaving(session, spec, replaced, error);
    if (!leaving)
        return MEMORIES_FAILED;

    AUTO_WAIT struct wait wait = wait_at_most(session, ms);
    for (;;) {
        bool may_pass;
        int failed = weigh_once(session, leaving, gives_up_lost, risk, &may_pass, error);
        if (failed || !may_pass || wait_is_over(&wait))
            return failed;

        failed = wait_pause(&wait, LOOK_EVERY_MS, error);
        if (failed)
            return failed;
    }
}

int copies_weigh(struct session *session, json_object *spec, json_object *replaced, bool gives_up_lost,
                 struct copies_risk *risk, memories_error **error)
{
    session->command.has_weighed = true;
    return weigh_within(session, spec, replaced, gives_up_lost, ELECTION_MS, risk, error);
}

int copies_require_consent(json_object *losses, const char *otherwise, memories_error **error)
{
    json_each(losses, loss) {
        const char *own = json_get_string(loss, "rescue"), *rescue = own ? own : otherwise;
        if (!rescue)
            continue;
        error_set(error, MEMORIES_CONFLICT, "%s would be replaced, and its data would be lost",
                  json_get_string(loss, "node"));
        error_cause(error, "%s", json_get_string(loss, "reason"));
        error_hint(error, "%s; then add --allow-data-loss", rescue);
        return MEMORIES_CONFLICT;
    }
    return 0;
}

int copies_await(struct session *session, memories_error **error)
{
    if (session->command.has_weighed || !session->pass.has_leaving)
        return 0;
    AUTO_COPIES_RISK struct copies_risk risk = { 0 };
    return FIRST_FAILURE(weigh_within(session, record_spec(session->record),
                                      pending_get(session->record, PENDING_REPLACING), false, REUNION_MS, &risk, error),
                         copies_require_consent(risk.losses, NULL, error),
                         lineages_give_up(session, risk.given_up, error));
}

int copies_add_doubts(struct session *session, json_object *replaced, json_object *losses, memories_error **error)
{
    if (data_check_is_possible(session))
        return 0;
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *holders = resources ? replacement_holders(session, replaced) : NULL;
    int failed = !holders;
    json_each_while(resources, resource, !failed) {
        const char *node = resource_node(resource);
        if (!json_has_string(holders, node) || !session_type_is(session, resource, "is_node") ||
            resource_state(resource) == RESOURCE_LOST || json_find(losses, "node", node))
            continue;
        failed = json_add_object(
            losses, JSON_TEXT("node", node),
            JSON_TEXT("reason", "the topology does not report whether another node has a copy of this node's data"));
    }
    return !failed ? 0 : resources ? error_no_memory(error) : MEMORIES_FAILED;
}

/* ---- Data that are lost ---- */

/* The first set of a status that is lost, or NULL. */
static json_object *find_lost(json_object *status)
{
    json_each_member(json_get_object(status, "data"), name, set) {
        if (lineage_is_lost(set))
            return set;
    }
    return NULL;
}

static int add_once(json_object *names, const char *node)
{
    return node && !json_has_string(names, node) ? json_add_string(names, node) : 0;
}

/* Only while most copies are sound. Else a person has to choose which ones count. */
static int add_damaged(json_object *status, json_object *names)
{
    AUTO_JSON json_object *damaged = json_object_new_array();
    int failed = damaged ? 0 : MEMORIES_NO_MEMORY;
    json_each(json_get_array(status, "programs"), program)
        if (json_get_bool(program, "damaged", false))
            failed |= add_once(damaged, json_get_string(program, "node"));
    json_each_member(json_get_object(status, "data"), name, set)
        failed |= json_add_missing(damaged, json_get_array(set, "damaged"));
    bool are_few = 2 * json_count(damaged) < json_count(json_get_array(status, "members"));
    return failed | (are_few ? json_add_missing(names, damaged) : 0);
}

int copies_add_emptied(struct session *session, bool with_lost, json_object *names, memories_error **error)
{
    if (!data_check_is_possible(session))
        return 0;
    AUTO_JSON json_object *status = look(session, INSPECT_UNITS, error);
    AUTO_JSON json_object *emptied = with_lost || !find_lost(status) ? data_check_emptied_nodes(session, status) : NULL;
    json_each_member(emptied, node, unused) {
        if (add_once(names, node))
            return error_no_memory(error);
    }
    if (status && !find_lost(status) && add_damaged(status, names))
        return error_no_memory(error);
    return status ? 0 : MEMORIES_FAILED;
}

/* A stop records the revision, to which the next start is held; an own program's replicas may hide a loss that nobody
 * has seen yet. Only a loss that is on record is worth waiting for: to stop must work when nothing answers. */
static json_object *look_before_switching_off(struct session *session)
{
    if (any_set_has(session, "best"))
        return look(session, 0, NULL);
    bool matters = session->options.reason == FOR_STOP || record_own_program(session->record);
    bool runs = record_has_goal(session->record, "running");
    return matters && runs && any_set_has(session, "revision") ? look_briefly(session) : NULL;
}

int copies_require_saved(struct session *session, const char *const *nodes, memories_error **error)
{
    /* Only the topology can say whether the last copy of lost data survives a stop. */
    int failed =
        session->plugins.missing && any_set_has(session, "best") ? session_require_open(session, true, error) : 0;
    if (failed)
        return failed;

    AUTO_JSON json_object *status = look_before_switching_off(session);
    json_each_member(json_get_object(status, "data"), name, set) {
        json_object *best = lineage_is_lost(set) ? lineage_best(set, json_get_array(set, "copies")) : NULL;
        const char *node = json_get_string(best, "node");
        if (!json_get_bool(best, "backup_only", false) || (nodes && !text_is_listed(node, nodes)) ||
            coverage_includes(set, best))
            continue;
        error_set(error, MEMORIES_CONFLICT, "the last remaining copy of the data (%s) would be deleted with %s of %s",
                  name, node, session->id);
        error_hint(
            error,
            "save the data with `memories backup %s FILE`, or discard it with `memories heal %s --allow-data-loss`",
            session->id, session->id);
        return MEMORIES_CONFLICT;
    }
    return 0;
}

void copies_observe(struct session *session)
{
    bool may_differ = session->pass.has_leaving || session_traits(session)->has_new_config ||
                      pending_get(session->record, PENDING_UNTRIED) || pending_get(session->record, PENDING_RESTORING);
    if (!may_differ && !any_set_has(session, "given_up") && json_first_entry(lineages_sets(session)))
        json_object_put(look(session, 0, NULL));
}

void copies_explain(struct session *session, memories_error **error)
{
    if (!*error || !(*error)->is_from_converge || !json_first_entry(lineages_sets(session)))
        return;
    AUTO_JSON json_object *status = look(session, INSPECT_UNITS, NULL);
    const char *message = json_get_string(find_lost(status), "message");
    memories_error *loss = NULL;
    if (!message)
        return;
    error_set(&loss, memories_error_code(*error), "%s", message);
    error_chain(error, loss);
}
