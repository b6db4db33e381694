/* ship.c - the steps that ship, see ship.h */
#include "operations/realize/ship.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/converge.h"
#include "operations/converge/delivery.h"
#include "operations/converge/shipping.h"
#include "operations/converge/traffic.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"

/* ---- Where the nodes have a stand-in ---- */

static int note_arrival(struct session *session, memories_error **error)
{
    if (pending_get(session->record, PENDING_ARRIVED))
        return 0;
    return session_set_pending(session, PENDING_ARRIVED, json_object_new_boolean(true), error);
}

/* Programs that were removed in between count too: their nodes start them again with the tokens that they had. */
static bool replaces_programs(json_object *record)
{
    return pending_get(record, PENDING_ARRIVED) && pending_changes_programs(record);
}

static int replace_stand_ins(struct session *session, memories_error **error)
{
    memories_error *problem = NULL;
    json_replace(&session->pass.shipped, json_object_new_object());
    int failed = session->pass.shipped ? session_certify_gateways(session, error) : error_no_memory(error);
    if (failed)
        return failed;

    bool replaces = replaces_programs(session->record),
         has_gateway = shipment_has_gateway(first_shipment(session->record));
    const struct shipping shipping = { .is_optional = !replaces && !has_gateway,
                                       .takes_turns = replaces && has_gateway,
                                       .side_by_side = !pending_get(session->record, PENDING_ARRIVED),
                                       .reached = session->pass.shipped };
    shipping_run(session, &shipping, &problem);
    if (problem)
        return shipping.is_optional ? shipping_warn(session, session->id, problem, error) : error_move(error, problem);
    return json_object_object_length(session->pass.shipped) ? note_arrival(session, error) : 0;
}

/* ---- The steps ---- */

int ship_late(struct session *session, memories_error **error)
{
    if (!shipment_stand_in(first_shipment(session->record)) || session->pass.shipped)
        return 0;

    /* The record may not know of it: it was recovered, or the node went on when its sender was interrupted. */
    int failed = 0;
    if (json_get_bool(session->command.converged, "has_server", false))
        failed = note_arrival(session, error);

    if (!failed)
        failed = replace_stand_ins(session, error);
    if (!failed && json_object_object_length(session->pass.shipped))
        failed = session_converge(session, error);
    return failed;
}

void ship_mark_outdated(struct session *session)
{
    json_object_put(STEAL(session->pass.shipped));
}

int ship_foresee(struct session *session, memories_error **error)
{
    bool is_new = session_traits(session)->has_new_config || session_traits(session)->repairs ||
                  !record_has_worked(session->record);
    if (is_new && shipment_builds(first_shipment(session->record)))
        context_expect(session->context, BUILD_LEFT_MS);
    return 0;
}

/* {node: true} of those that have a shipment. New reference; NULL without memory. */
static json_object *find_shipments(json_object *record)
{
    AUTO_JSON json_object *names = json_object_new_object();
    json_each(record_nodes(record), node)
        if (shipment_of(node) && json_set_bool(names, json_get_string(node, "name"), true))
            return NULL;
    return STEAL(names);
}

/* Restored data may be those of another version, or have to be loaded by a service that the others wait for. */
static bool works_on_restored(json_object *shipment)
{
    return shipment_prepares_versions(shipment) || json_find_having(json_get(shipment, "services"), "stops_before");
}

int ship_all(struct session *session, memories_error **error)
{
    if (shipment_stand_in(first_shipment(session->record)))
        return replaces_programs(session->record) ? replace_stand_ins(session, error) : 0;

    AUTO_JSON json_object *names = find_shipments(session->record);
    if (!names || !json_object_object_length(names))
        return names ? 0 : error_no_memory(error);

    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;

    bool is_done = shipping_is_done(session, resources);
    json_object *nodes = pending_is_restoring(session->record, "check") ? record_nodes(session->record) : NULL;
    json_each_while(nodes, node, is_done)
        is_done = !works_on_restored(shipment_of(node));
    if (session_traits(session)->repairs && shipment_builds(first_shipment(session->record)))
        is_done = false; /* the node makes a build for a former system again */
    const struct shipping shipping = { .overlapped = names,
                                       .hands_over = traffic_can_hand_over(session) &&
                                                     session_traits(session)->has_new_config &&
                                                     record_has_worked(session->record) };
    int failed = is_done ? 0 : shipping_run(session, &shipping, error);
    if (shipment_builds(first_shipment(session->record)))
        context_expect(session->context, AFTER_BUILD_MS);
    if (!failed)
        session->pass.shipped = STEAL(names);
    return failed;
}
