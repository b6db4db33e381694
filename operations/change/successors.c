/* successors.c - which of the nodes that `heal` replaces go on with their data disks, see successors.h */
#include "operations/change/successors.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/copies.h"
#include "operations/data/data_disks.h"
#include "operations/realize/release.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/status/inspect.h"

int successors_weigh(struct session *session, json_object *names, const char *survivor, json_object *losses,
                     memories_error **error)
{
    json_object *spec = record_spec(session->record);
    AUTO_COPIES_RISK struct copies_risk risk = { 0 };
    int failed = FIRST_FAILURE(session_release_check(session, spec, names, survivor, false, losses, error),
                               copies_weigh(session, spec, names, false, &risk, error));
    json_each_while(risk.losses, loss, !failed)
        if (!json_find(losses, "node", json_get_string(loss, "node")) && json_add(losses, json_ref(loss)))
            return error_no_memory(error);
    return failed ? failed : copies_add_doubts(session, names, losses, error);
}

/* Adds those of `kept` to `ailing` whose machines run, while they are no healthy members. */
static int add_ailing(struct session *session, json_object *recorded, json_object *kept, json_object *ailing,
                      memories_error **error)
{
    AUTO_JSON json_object *status = NULL;
    json_each(recorded, machine) {
        const char *node = resource_node(machine);
        if (!node || !json_get(kept, node) || !session_type_is(session, machine, "is_node") ||
            resource_state(machine) != RESOURCE_READY)
            continue;
        if (!status && !(status = inspect_status(session, recorded, INSPECT_UNITS, error)))
            return MEMORIES_FAILED;
        json_object *member = json_find(json_get_array(status, "members"), "name", node);
        if (!json_get_bool(member, "healthy", false) && json_add_string(ailing, node))
            return error_no_memory(error);
    }
    return 0;
}

/* Takes the ailing nodes out of `kept`, if the others can do without them and have their data. */
static int give_up_ailing(struct session *session, json_object *recorded, json_object *names, json_object *kept,
                          memories_error **error)
{
    AUTO_JSON json_object *ailing = json_object_new_array(), *losses = json_object_new_array();
    AUTO_JSON json_object *emptied = json_except(names, NULL, kept);
    int failed =
        ailing && losses && emptied ? add_ailing(session, recorded, kept, ailing, error) : error_no_memory(error);
    if (failed || !json_count(ailing))
        return failed;
    if (json_add_all(emptied, ailing))
        return error_no_memory(error);
    AUTO_ERROR memories_error *problem = NULL;
    if (successors_weigh(session, emptied, NULL, losses, &problem))
        return session_can_go_on(session, problem) ? 0 : error_move(error, STEAL(problem));
    json_each_string(ailing, node)
        if (!json_find(losses, "node", node))
            json_object_object_del(kept, node);
    return 0;
}

/* Most deployments have none, and are spared a look at their provider. */
static bool has_data_disks(const struct session *session)
{
    json_each(record_resources(session->record), resource)
        if (engine_data_disk_node(session->provider, resource))
            return true;
    return false;
}

json_object *successors_with_data(struct session *session, json_object *names, memories_error **error)
{
    AUTO_JSON json_object *kept = json_object_new_object();
    if (!json_count(names) || !has_data_disks(session))
        return kept ? STEAL(kept) : error_null(error);
    AUTO_JSON json_object *recorded = session_refresh(session, error);
    if (!recorded)
        return NULL;
    AUTO_JSON json_object *disks = data_disks_sound(session, recorded);
    json_object *leaving = pending_get(session->record, PENDING_REPLACING);
    int failed = !kept || !disks;
    json_each_string(names, node)
        if (json_get(disks, node) && !json_has_string(leaving, node))
            failed |= json_set_bool(kept, node, true);
    if (failed)
        return error_null(error);
    bool has_others = session->topology->ops.topology.release;
    return has_others && give_up_ailing(session, recorded, names, kept, error) ? NULL : STEAL(kept);
}

int successors_add_unfinished(struct session *session, json_object *names, memories_error **error)
{
    json_object *leaving = pending_get(session->record, PENDING_REPLACING);
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    json_each(recorded, resource) {
        const char *node = engine_owner_node(session->provider, resource);
        if (node && json_has_string(leaving, node) && !json_has_string(names, node) && json_add_string(names, node))
            return error_no_memory(error);
    }
    return recorded ? 0 : MEMORIES_FAILED;
}

static int refuse_left(const struct session *session, const char *node, bool is_disk, bool is_given_up,
                       memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "%s of %s %s %s", node, session->id,
              is_disk ? "has no machine, and its data disk" : "is not recorded as a node, and its machine",
              is_given_up ? "has yet to be deleted" : "would be deleted without being inspected for data");
    error_hint(error, "first finish the interrupted operation: memories resume %s%s", session->id,
               is_given_up ? "" : "; or add --allow-data-loss");
    return MEMORIES_CONFLICT;
}

int successors_check_left(struct session *session, json_object *spec, json_object *replaced, bool is_allowed,
                          memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    if (!recorded)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *machines = json_index(recorded, "node"),
                          *wanted = json_index(json_get(spec, "nodes"), "name");
    if (!machines || !wanted)
        return error_no_memory(error);
    json_each(recorded, resource) {
        const char *node = engine_owner_node(session->provider, resource);
        if (!node || json_get(machines, node))
            continue;
        bool is_given_up = json_has_string(pending_get(session->record, PENDING_REPLACING), node) ||
                           json_get(json_get(record_membership(session->record), "going"), node);
        bool is_used = json_get(wanted, node) && !json_has_string(replaced, node);

        /* A machine without its node is new, unless `recover` could not log in to it. */
        bool is_disk = engine_data_disk_node(session->provider, resource);
        bool may_have_data = is_disk || record_recovered(session->record);
        if (is_given_up ? is_used : may_have_data && !is_used && !is_allowed)
            return refuse_left(session, node, is_disk, is_given_up, error);
    }
    return 0;
}

int successors_put(struct session *session, json_object *nodes, bool adopts, json_object *changes,
                   memories_error **error)
{
    if (!json_first_entry(nodes))
        return 0;
    AUTO_JSON json_object *recorded = session_recorded(session, error), *machines = json_object_new_object();
    if (!recorded)
        return MEMORIES_FAILED;
    int failed = !machines || json_set_all(machines, pending_get(session->record, PENDING_REBUILDING));
    json_each_while(recorded, machine, !failed) {
        const char *node = resource_node(machine);
        if (!node || !json_get(nodes, node) || !session_type_is(session, machine, "is_node"))
            continue;
        failed = json_set_int(machines, resource_key(machine), resource_generation(machine));
        session_printf(session, MEMORIES_EVENT_PHASE, "replace", "%s gets a new machine, and %s", node,
                       adopts ? "the adopted disk" : "keeps its data disk");
    }
    return failed || pending_put(changes, session->record, PENDING_REBUILDING, STEAL(machines)) ? error_no_memory(error)
                                                                                                : 0;
}
