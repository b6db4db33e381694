/* shipping.c - brings the nodes their shipments, see shipping.h */
#include "operations/converge/shipping.h"

#include "common/base/array.h"
#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/converge.h"
#include "operations/converge/delivery.h"
#include "operations/converge/gate.h"
#include "operations/converge/traffic.h"
#include "operations/node/own_programs.h"
#include "operations/node/receiver.h"
#include "operations/pki/sites.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

#define SIDE_BY_SIDE_MAX 16

/* One call of shipping_run. */
struct round {
    struct session *session;
    const struct shipping *shipping;
    struct delivery delivery;
    json_object *nodes;  /* as topologies get them; the gate may reorder those that still wait */
    json_object *wanted; /* {name: the node in the spec, with the values of its secrets} */
    bool is_whole;       /* no node was left out */
    struct early_offer *early[SIDE_BY_SIDE_MAX]; /* by the node's index; or NULL */
};

json_object *first_shipment(json_object *record)
{
    return shipment_of(json_at(record_nodes(record), 0));
}

int shipping_warn(struct session *session, const char *node, memories_error *problem, memories_error **error)
{
    int code = memories_error_code(problem);
    if (code == MEMORIES_CANCELLED || code == MEMORIES_NO_MEMORY || code == MEMORIES_BUSY)
        return error_move(error, problem);

    AUTO_FREE char *reason = error_reason(problem);
    json_object *stand_in = shipment_stand_in(first_shipment(session->record));
    bool has_arrived = pending_get(session->record, PENDING_ARRIVED);
    session_printf(session, MEMORIES_EVENT_WARNING, "ship",
                   "%s could not be sent to %s, which %s: %s%s; try again with: memories start %s",
                   json_get_string(stand_in, "for"), node,
                   has_arrived ? "keeps running with its current files" : json_get_string(stand_in, "lack"),
                   reason ? reason : "",
                   problem->output ? " (the node installs HAProxy from its package mirror; the installer's output is "
                                     "in the log of memories-receiver)"
                                   : "",
                   session->id);
    memories_error_free(problem);
    return 0;
}

/* It grows whenever a node is created again. */
static int64_t sum_generations(json_object *resources)
{
    int64_t sum = 0;
    json_each(resources, resource)
        sum += resource_node(resource) ? resource_generation(resource) : 0;
    return sum;
}

/* What makes shipments outdated while the configuration stays. It holds no secret. New reference. */
static json_object *stamp_of(struct session *session, json_object *resources)
{
    if (!sites_in(record_spec(session->record)))
        return json_object_new_int64(sum_generations(resources));

    struct dates dates = { 0 };
    secrets_dates(session->secrets, "secret:" SITES_HOLDER "/certificate", &dates);
    return json_build(JSON_INT("generations", sum_generations(resources)), JSON_INT("valid_until_ms", dates.until_ms),
                      JSON_TEXT("thumbprint", secrets_get(session->secrets, SITES_THUMBPRINT, NULL, NULL)),
                      JSON_NEW("addresses", balancer_entrances(session, resources)));
}

/* So a version that is broken gets to one node only, and the others go on serving. */
static int await_turn(struct session *session, json_object *nodes, size_t index, memories_error **error)
{
    AUTO_JSON json_object *unchanged = json_object_new_object();
    for (size_t i = index; i < json_count(nodes); i++)
        if (json_set_bool(unchanged, json_get_string(json_object_array_get_idx(nodes, i), "name"), true))
            return error_no_memory(error);
    return session_converge_except(session, unchanged, error);
}

/* Moves the node whose turn it is to `index`, out of those from there on. */
static int pass_gate(struct session *session, json_object *nodes, size_t index, memories_error **error)
{
    AUTO_JSON json_object *names = json_object_new_array();
    for (size_t i = index; i < json_count(nodes); i++)
        if (json_add_string(names, json_get_string(json_at(nodes, i), "name")))
            return error_no_memory(error);
    AUTO_JSON json_object *turn = NULL;
    const struct gate gate = { names, 1,
                               index || session->command.has_run_plans ? GATE_FOR_RUNNING : GATE_FOR_BOOTING };
    int failed = gate_next_turn(session, &gate, &turn, error);
    if (failed)
        return failed;

    size_t chosen = index;
    while (!json_get(turn, json_get_string(json_at(nodes, chosen), "name")))
        chosen++;
    json_object *first = json_ref(json_at(nodes, index));
    json_object_array_put_idx(nodes, index, json_ref(json_at(nodes, chosen)));
    json_object_array_put_idx(nodes, chosen, first);
    return 0;
}

/* Such a shipment restarts none of the topology's programs. */
static bool leaves_programs_alone(json_object *shipment)
{
    return shipment_has_only_files(shipment) || shipment_has_engine(shipment) ||
           (shipment_has_gateway(shipment) && json_count(json_get_array(shipment, "services")) == 1);
}

static int hand_over(struct session *session, const char *node, memories_error **error)
{
    AUTO_JSON json_object *nodes = json_object_new_object();
    return json_set_bool(nodes, node, true) ? error_no_memory(error) : traffic_hand_over(session, nodes, error);
}

static int note_shipped(struct session *session, json_object *resources, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    int failed = FIRST_FAILURE(pending_put(changes, session->record, PENDING_SHIPPED, stamp_of(session, resources)),
                               own_programs_end_update(changes, session->record));
    return failed ? error_no_memory(error) : session_update(session, STEAL(changes), error);
}

static const char *name_at(const struct round *round, size_t index)
{
    return json_get_string(json_at(round->nodes, index), "name");
}

static json_object *shipment_at(const struct round *round, size_t index)
{
    return shipment_of(json_get(round->wanted, name_at(round, index)));
}

static bool needs_hand_over(const struct round *round, size_t index)
{
    json_object *shipment = shipment_at(round, index);
    return shipment && round->shipping->hands_over && !leaves_programs_alone(shipment);
}

/* The first node needs no early offer, since nothing comes before it. */
static void begin_early(struct round *round)
{
    for (size_t i = 1; i < json_count(round->nodes) && i < SIDE_BY_SIDE_MAX; i++) {
        json_object *shipment = shipment_at(round, i);
        if (shipment)
            round->early[i] = delivery_begin_early(&round->delivery, json_at(round->nodes, i), shipment);
    }
}

static int deliver(struct round *round, size_t index, memories_error **error)
{
    json_object *shipment = shipment_at(round, index);
    if (!shipment)
        return 0;

    struct early_offer **early = index < SIDE_BY_SIDE_MAX ? &round->early[index] : NULL;
    memories_error *problem = NULL;
    if (delivery_run(&round->delivery, json_at(round->nodes, index), shipment, early, &problem)) {
        round->is_whole = false;
        if (round->shipping->is_optional)
            return shipping_warn(round->session, name_at(round, index), problem, error);
        return error_move(error, problem);
    }

    if (round->shipping->reached && json_set_bool(round->shipping->reached, name_at(round, index), true))
        return error_no_memory(error);
    return 0;
}

static int take_turn(struct round *round, size_t index, memories_error **error)
{
    bool takes_turns = round->shipping->takes_turns;
    bool may_restart = needs_hand_over(round, index) || (takes_turns && shipment_at(round, index));
    int failed = may_restart ? pass_gate(round->session, round->nodes, index, error) : 0;
    if (failed)
        return failed;

    bool hands_over = needs_hand_over(round, index); /* the gate may have chosen another node */
    if (hands_over)
        failed = hand_over(round->session, name_at(round, index), error);
    if (!failed)
        failed = deliver(round, index, error);
    if (failed || index + 1 == json_count(round->nodes))
        return failed;

    if (hands_over || (takes_turns && round->delivery.has_restarted))
        return await_turn(round->session, round->nodes, index + 1, error);
    return 0;
}

static int take_all_turns(struct round *round, memories_error **error)
{
    const struct shipping *shipping = round->shipping;
    if (shipping->side_by_side)
        begin_early(round);

    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(round->nodes); i++)
        if (!shipping->only || json_get(shipping->only, name_at(round, i)))
            failed = take_turn(round, i, error);

    array_each(round->early, SIDE_BY_SIDE_MAX, early)
        if (*early)
            early_offer_end(*early, NULL, NULL);
    return failed;
}

int shipping_run(struct session *session, const struct shipping *shipping, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *request = resources ? session_topology_request(session, "ship", resources, error) : NULL;
    if (!request)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *wanted = json_index(json_get_array(json_get_object(request, "spec"), "nodes"), "name");
    if (!wanted)
        return error_no_memory(error);

    __attribute__((cleanup(shipper_clear))) struct shipper shipper = { 0 };
    AUTO_OWN_PROGRAMS struct own_programs programs = { 0 };
    int failed = FIRST_FAILURE(secrets_make_shipper(session->secrets, &shipper, error),
                               own_programs_pack(&programs, session->context, session->record, error));
    if (failed)
        return failed;

    const struct delivery delivery = {
        .receiver = { .session = session, .shipper = &shipper, .only_builds = shipping->only_builds },
        .programs = &programs,
        .resources = resources,
        .entrances = json_get(json_get(request, "load_balancer"), "addresses"),
        .overlapped = shipping->overlapped,
        .is_optional = shipping->is_optional || shipping->only_builds,
    };
    struct round round = {
        .session = session,
        .shipping = shipping,
        .delivery = delivery,
        .nodes = json_get_array(request, "nodes"),
        .wanted = wanted,
        .is_whole = !shipping->only,
    };

    if (!programs.are_kept || shipping->side_by_side)
        failed = delivery_note_version(&delivery, error);
    if (!failed)
        failed = take_all_turns(&round, error);
    if (!failed && round.is_whole)
        failed = note_shipped(session, resources, error);
    return failed;
}

bool shipping_is_done(struct session *session, json_object *resources)
{
    json_object *noted = pending_get(session->record, PENDING_SHIPPED);
    AUTO_JSON json_object *stamp = stamp_of(session, resources);
    return record_has_worked(session->record) && noted && json_equal(noted, stamp);
}

/* ---- Files that services wait for ---- */

static int is_reference(const char *key, void *user_data)
{
    return true;
}

/* Recorded inputs have outputs in the place of references, so only the others are compared. */
static bool has_inputs(json_object *resource, json_object *inputs)
{
    json_each_member(inputs, name, value) {
        if (!reference_each(value, is_reference, NULL) && !json_equal(value, json_get(resource_inputs(resource), name)))
            return false;
    }
    return inputs != NULL;
}

/* {node: true} of those that run with the bootstrap of the record, and so with its receiver, and have not had their
 * shipments. New reference; NULL without memory. */
static json_object *find_changed(const struct session *session, json_object *resources)
{
    json_object *outworn = pending_get(session->record, PENDING_REBUILDING);
    AUTO_JSON json_object *wanted = json_index(record_resources(session->record), "key");
    AUTO_JSON json_object *names = wanted ? json_object_new_object() : NULL;
    json_each_while(resources, resource, names) {
        const char *key = resource_key(resource), *node = resource_node(resource);
        bool stays = json_get_int(outworn, key, -1) != resource_generation(resource);
        if (node && stays && !json_get(session->pass.shipped_early, node) &&
            resource_state(resource) == RESOURCE_READY &&
            has_inputs(resource, json_get(json_get(wanted, key), "inputs")) && json_set_bool(names, node, true))
            return NULL;
    }
    return STEAL(names);
}

int ship_early(struct session *session, memories_error **error)
{
    if (!shipment_has_only_files(first_shipment(session->record)))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources || shipping_is_done(session, resources))
        return resources ? 0 : MEMORIES_FAILED;
    if (!session->pass.shipped_early)
        session->pass.shipped_early = json_object_new_object();
    AUTO_JSON json_object *changed = find_changed(session, resources);
    if (!changed || !session->pass.shipped_early)
        return error_no_memory(error);

    const struct shipping shipping = { .only = changed, .reached = session->pass.shipped_early };
    return json_first_entry(changed) ? shipping_run(session, &shipping, error) : 0;
}
