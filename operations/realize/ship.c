/* ship.c - brings the nodes their shipments, see ship.h */
#include "operations/realize/ship.h"

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/gate.h"
#include "operations/converge/port_watch.h"
#include "operations/converge/repeat.h"
#include "operations/converge/run.h"
#include "operations/converge/traffic.h"
#include "operations/node/enter.h"
#include "operations/node/node_command.h"
#include "operations/node/receiver.h"
#include "operations/node/units.h"
#include "operations/pki/sites.h"
#include "operations/realize/node_rules.h"
#include "operations/realize/own_programs.h"
#include "operations/realize/revive.h"
#include "operations/session/addresses.h"
#include "operations/session/secrets.h"
#include "operations/session/topology_request.h"
#include "operations/status/programs.h"
#include "operations/team/sharing.h"

#define POLL_MS 20
/* A machine that boots is asked less often. */
#define POLL_SLOWLY_AFTER_MS 3000
#define POLL_SLOWLY_MS 500
/* A receiver that has ended so often soon after its start will not work. */
#define SHORT_RUNS_MAX 4
#define TRANSFERS_MAX 10
#define SIDE_BY_SIDE_MAX 16
/* For an optional shipment. Its receiver starts together with the stand-in, which has just answered. */
#define REACH_WITHIN_MS 5000
/* What is taken to be left of a build whose length nobody knows; and for the start of the programs after it. */
#define BUILD_LEFT_MS 30000
#define AFTER_BUILD_MS 2000

struct shipping {
    bool is_optional;     /* a node that can't get its shipment is a warning, and the next one has its turn */
    bool takes_turns;     /* after programs have restarted, the topology has to work before the next node is changed */
    bool hands_over;      /* the nodes take turns, and the topology is told before each */
    bool side_by_side;    /* nothing serves yet, so that the nodes need not wait for each other */
    json_object *only;    /* {node: true} of those that get their shipments now; NULL: all */
    json_object *reached; /* gets {node: true} of those that have their shipments; or NULL */
    json_object *overlapped; /* gets {node: "overlapped"} where a version has started beside its old one; or NULL */
};

struct delivery {
    struct receiver receiver;
    const struct shipping *shipping;
    const struct own_programs *programs;
    json_object *resources, *entrances, *settings;
    int64_t began_ms, answered_ms, transfers;
    struct port_watch port;
    bool has_restarted;                          /* programs of the last node */
    size_t turn;                                 /* the index of the present node */
    struct early_offer *early[SIDE_BY_SIDE_MAX]; /* by the node's index; or NULL */
};

/* ---- One node ---- */

/* Where the provider knows the programs, nobody has to wait for one that can't start. */
static int refuse_broken_receiver(const struct delivery *delivery, memories_error **error)
{
    struct session *session = delivery->receiver.session;
    AUTO_JSON json_object *programs =
        units_are_used(session) ? NULL : programs_ask(session, delivery->resources, 0, NULL);
    json_object *program = json_find(programs, "name", RECEIVER_SERVICE);
    if (json_get_int(program, "short_runs", 0) < SHORT_RUNS_MAX || json_get(program, "up_ms"))
        return 0;
    AUTO_FREE char *text = program_describe(program, true);
    return error_set(error, MEMORIES_FAILED, "%s", text ? text : "the receiver keeps ending");
}

static int refuse_blocked_port(struct delivery *delivery, memories_error **error)
{
    const struct receiver *receiver = &delivery->receiver;
    AUTO_JSON json_object *awaited = json_build(JSON_TEXT("node", receiver->node));
    if (!awaited || json_add(json_set_new_array(awaited, "ports"), json_object_new_int(receiver->port)))
        return error_no_memory(error);
    return port_watch_look(&delivery->port, receiver->session, delivery->resources, awaited, false, false, error);
}

/* Whether the time limit of the wait begins again. It is one for reaching the node: the receiver limits its commands
 * itself, and a transfer may take any time, also one that breaks. But a node that asks for ever is given up. */
static bool has_got_on(struct delivery *delivery, json_object *answer)
{
    return json_get(answer, "bundles") ? delivery->transfers++ < TRANSFERS_MAX : json_get(answer, "done") != NULL;
}

/* There is an event for each answer, so that the progress goes on while a build is silent. */
static void follow_build(struct session *session, json_object *answer)
{
    json_object *build = json_get_object(answer, "build");
    if (!build)
        return;
    int64_t left_ms = json_get_int(build, "left_ms", -1);
    context_expect(session->context, left_ms < 0 || left_ms > INT32_MAX ? BUILD_LEFT_MS : left_ms + AFTER_BUILD_MS);
    session_say(session, MEMORIES_EVENT_PROGRESS, "build", json_get_string(answer, "message"));
}

/* To be called before a node runs any program of this installation. */
static int note_version(const struct delivery *delivery, memories_error **error)
{
    return json_first_entry(delivery->programs->packed) ? sharing_note_version(delivery->receiver.session, error) : 0;
}

static int offer(json_object **answer, void *user_data, memories_error **error)
{
    struct delivery *delivery = user_data;
    AUTO_ERROR memories_error *problem = NULL;
    struct early_offer *early = delivery->turn < SIDE_BY_SIDE_MAX ? STEAL(delivery->early[delivery->turn]) : NULL;
    int failed = early ? early_offer_end(early, answer, &problem)
                       : receiver_offer(&delivery->receiver, delivery->settings, answer, &problem);
    if (failed && failed != MEMORIES_TRANSIENT) {
        problem->is_unhealthy = failed == MEMORIES_FAILED; /* the node stays at its version, and so can the record */
        return failed == MEMORIES_CANCELLED ? session_cancelled(delivery->receiver.session, error)
                                            : error_move(error, STEAL(problem));
    }
    delivery->receiver.may_have_updater |= !failed;
    if (!failed)
        delivery->answered_ms = clock_monotonic_ms();
    else if (delivery->shipping->is_optional && clock_monotonic_ms() - delivery->answered_ms >= REACH_WITHIN_MS)
        return error_set(error, MEMORIES_FAILED, "gave up %s", memories_error_message(problem));
    if (failed && (refuse_broken_receiver(delivery, error) || refuse_blocked_port(delivery, error)))
        return MEMORIES_FAILED;
    if (delivery->programs->are_kept && json_get(*answer, "bundles") && note_version(delivery, error))
        return MEMORIES_FAILED;
    follow_build(delivery->receiver.session, *answer);
    bool is_progress = has_got_on(delivery, *answer);
    bool is_slow = failed && clock_monotonic_ms() - delivery->began_ms > POLL_SLOWLY_AFTER_MS;
    if (json_get(*answer, "bundles")) /* they are sent by now */
        json_object_object_del(*answer, "message");
    if (!*answer)
        *answer = json_object_new_object();
    if ((failed && json_set_string(*answer, "message", memories_error_message(problem))) ||
        (is_progress && json_set_int(json_set_new_object(*answer, "progress"), "at_ms", clock_monotonic_ms())) ||
        json_set_int(*answer, "poll_after_ms", is_slow ? POLL_SLOWLY_MS : POLL_MS))
        return error_no_memory(error);
    if (json_add_string(json_set_new_array(*answer, "waiting_on"), delivery->receiver.node))
        return error_no_memory(error);
    return 0;
}

static bool can_restart_services(const struct plugin *provider)
{
    return provider->ops.provider.enter && json_get_bool(provider->description, "restarts_services", false);
}

/* Whether the node keeps something for each version: among the data, or in the version's tree. */
static bool prepares_versions(json_object *shipment)
{
    return json_get(shipment, "release") || json_get(shipment, "build") || json_get(shipment, "keep");
}

/* Restored data may be those of another version, or have to be loaded by a service that the others wait for. */
static bool works_on_restored(json_object *shipment)
{
    return prepares_versions(shipment) || json_find_having(json_get(shipment, "services"), "stops_before");
}

/* Which releases may come back, whether the data are a backup's, and what the caller has asked for. */
static int add_occasion(json_object *settings, const struct session *session)
{
    json_object *record = session->record, *tools = pending_get(record, PENDING_TOOLS);
    json_object *occasion = json_set_new_object(settings, "occasion");
    json_object *bundles = json_get_array(pending_get(record, PENDING_RESTORING), "bundles");
    int64_t number = json_get_int(pending_get(record, PENDING_ORIGIN), "number", 1);
    return json_fill(occasion, JSON_INT("release", number), JSON_INT("oldest_release", number - STORE_RELEASES_MAX - 1),
                     JSON_BOOL("is_update", session->reason == FOR_UPDATE),
                     JSON_BOOL("may_lose_data", session->may_lose_data), JSON_OPTIONAL_REF("tools", tools)) ||
           (pending_is_restoring(record, "check") &&
            json_set_new(occasion, "restored_bundles", bundles ? json_ref(bundles) : json_object_new_array()));
}

/* The settings for the receiver. It is not to end programs whose supervisor is on this machine: a restart that this is
 * asked for does not count as a crash, and does not wait for the pause after one. New reference. */
static json_object *settings_of(const struct delivery *delivery, json_object *shipment)
{
    const struct plugin *provider = delivery->receiver.session->provider;
    AUTO_JSON json_object *settings = json_copy(shipment);
    bool is_here = can_restart_services(provider) && json_get_bool(provider->description, "local_data", false);
    json_each_while(json_get_array(settings, "services"), service, is_here)
        if (json_set_string(service, "restart", "never"))
            return NULL;
    if (prepares_versions(shipment) && add_occasion(settings, delivery->receiver.session))
        return NULL;
    if (node_rules_add(delivery->receiver.session, settings))
        return NULL;
    return gateway_complete_acme(settings, delivery->entrances) ? NULL : STEAL(settings);
}

static int restart_node(struct session *session, const char *node, memories_error **error)
{
    AUTO_JSON json_object *chosen = json_build(JSON_BOOL(node, true));
    return chosen ? session_restart_nodes(session, chosen, "restarting", error) : error_no_memory(error);
}

/* For programs that their supervisor would not start again if the receiver ended them. An update must not depend on a
 * login that nobody has asked for. */
static int restart(struct session *session, const char *node, json_object *services, memories_error **error)
{
    if (json_count(services) && (!can_restart_services(session->provider) || exec_check(session, NULL)))
        return restart_node(session, node, error);
    AUTO_ERROR memories_error *problem = NULL;
    int failed = 0;
    json_each_string_while(services, service, !failed) {
        const struct node_command command = { .node = node, .restart = service, .doing = "restart a service" };
        failed = node_command_run(session, &command, &problem);
    }
    if (failed == MEMORIES_TRANSIENT && login_has_own_key(session))
        return restart_node(session, node, error);
    return failed ? error_move(error, STEAL(problem)) : 0;
}

static void say_restarted(struct session *session, const char *node, json_object *services)
{
    json_each_string(services, service)
        session_printf(session, MEMORIES_EVENT_PHASE, "change", "start %s on %s with the new version", service, node);
}

/* node: as topologies get it. */
static void address_to(struct receiver *receiver, json_object *node, json_object *shipment)
{
    receiver->node = json_get_string(node, "name");
    receiver->address = json_get_string(json_get_object(node, "outputs"), "address");
    receiver->may_have_updater = record_has_worked(receiver->session->record);
    receiver->port = (int)json_get_int(shipment, "port", 0);
}

static int deliver(struct delivery *delivery, json_object *node, json_object *shipment, memories_error **error)
{
    struct session *session = delivery->receiver.session;
    const char *name = json_get_string(node, "name");
    address_to(&delivery->receiver, node, shipment);
    if (!delivery->receiver.address)
        return error_set(error, MEMORIES_CONFLICT, "%s of %s has no address to which its files could be sent", name,
                         session->id);
    AUTO_JSON json_object *settings = settings_of(delivery, shipment);
    AUTO_JSON json_object *request = json_object_new_object(), *answer = NULL;
    AUTO_FREE char *doing = text_format("bringing %s its files", name);
    if (!settings || !doing || own_programs_add(delivery->programs, name, settings))
        return error_no_memory(error);
    delivery->settings = settings;
    delivery->began_ms = delivery->answered_ms = clock_monotonic_ms();
    delivery->transfers = 0;
    delivery->port = (struct port_watch){ 0 };
    const struct session_steps steps = { .slot_name = "ship",
                                         .ask = offer,
                                         .needed_service = RECEIVER_SERVICE,
                                         .request = request,
                                         .doing = doing,
                                         .too_late = "did not get its files",
                                         .user_data = delivery };
    int failed = session_repeat(session, &steps, &answer, error);
    json_object *warnings = json_get_array(answer, "warnings"), *tools = json_get_object(answer, "tools");
    if (!failed && tools && !json_equal(tools, pending_get(session->record, PENDING_TOOLS)))
        failed = session_set_pending(session, PENDING_TOOLS, json_ref(tools), error);
    for (size_t i = 0; i < json_count(warnings) && json_string_at(warnings, i); i++)
        session_printf(session, MEMORIES_EVENT_WARNING, "change", "%s: %s", name, json_string_at(warnings, i));
    delivery->has_restarted =
        json_count(json_get_array(answer, "restarted")) || json_count(json_get_array(answer, "needs_restart"));
    json_object *overlapped = json_get_bool(answer, "overlapped", false) ? delivery->shipping->overlapped : NULL;
    if (overlapped && json_set_string(overlapped, name, "overlapped"))
        return error_no_memory(error);
    if (!failed && record_has_worked(session->record)) {
        say_restarted(session, name, json_get_array(answer, "restarted"));
        say_restarted(session, name, json_get_array(answer, "needs_restart"));
    }
    return failed ? failed : restart(session, name, json_get_array(answer, "needs_restart"), error);
}

/* ---- All of them ---- */

/* {node: true} of those that have a shipment. New reference; NULL without memory. */
static json_object *find_shipments(json_object *record)
{
    AUTO_JSON json_object *names = json_object_new_object();
    json_each(record_nodes(record), node)
        if (shipment_of(node) && json_set_bool(names, json_get_string(node, "name"), true))
            return NULL;
    return STEAL(names);
}

/* The first node's, which stands for all where a stand-in matters; or NULL. */
static json_object *first_shipment(json_object *record)
{
    return shipment_of(json_at(record_nodes(record), 0));
}

/* For an optional shipment: turns what has gone wrong into a warning, unless the whole work has to end. */
static int warn_of_failure(struct session *session, const char *node, memories_error *problem, memories_error **error)
{
    int code = memories_error_code(problem);
    if (code == MEMORIES_CANCELLED || code == MEMORIES_NO_MEMORY || code == MEMORIES_BUSY)
        return error_move(error, problem);
    AUTO_FREE char *reason = error_reason(problem);
    json_object *stand_in = shipment_stand_in(first_shipment(session->record));
    bool has_arrived = pending_get(session->record, PENDING_ARRIVED);
    session_printf(session, MEMORIES_EVENT_WARNING, "ship",
                   "%s could not be brought to %s, which %s: %s%s; try again with: memories start %s",
                   json_get_string(stand_in, "for"), node,
                   has_arrived ? "goes on with what it has" : json_get_string(stand_in, "lack"), reason ? reason : "",
                   problem->output ? " (it installs HAProxy from the node's package mirror, and its output is in the "
                                     "log of memories-receiver)"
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
        sum += json_get(resource, "node") ? json_get_int(resource, "generation", 1) : 0;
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
    const struct gate gate = { names, 1, index || session->has_run_plans ? GATE_FOR_RUNNING : GATE_FOR_BOOTING };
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
    return shipment_has_only_files(shipment) ||
           (shipment_has_gateway(shipment) && json_count(json_get_array(shipment, "services")) == 1);
}

static int hand_over(struct session *session, const char *node, memories_error **error)
{
    AUTO_JSON json_object *nodes = json_object_new_object();
    return json_set_bool(nodes, node, true) ? error_no_memory(error) : traffic_hand_over(session, nodes, error);
}

/* For the nodes after the first. What can't begin here is done, or reported, in the node's turn. */
static void begin_early(struct delivery *delivery, json_object *nodes, json_object *wanted)
{
    struct receiver receiver = delivery->receiver;
    for (size_t i = 1; i < json_count(nodes) && i < SIDE_BY_SIDE_MAX; i++) {
        json_object *node = json_at(nodes, i), *shipment = shipment_of(json_get(wanted, json_get_string(node, "name")));
        AUTO_JSON json_object *settings = shipment ? settings_of(delivery, shipment) : NULL;
        address_to(&receiver, node, shipment);
        if (settings && receiver.address && !own_programs_add(delivery->programs, receiver.node, settings))
            delivery->early[i] = early_offer_begin(&receiver, json_copy(settings));
    }
}

static int note_shipped(struct session *session, json_object *resources, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    int failed = FIRST_FAILURE(pending_put(changes, session->record, PENDING_SHIPPED, stamp_of(session, resources)),
                               own_programs_end_update(changes, session->record));
    return failed ? error_no_memory(error) : session_update(session, STEAL(changes), error);
}

/* Brings each node its shipment, whatever is noted. */
static int ship_nodes(struct session *session, const struct shipping *shipping, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *request = resources ? session_topology_request(session, "ship", resources, error) : NULL;
    if (!request)
        return MEMORIES_FAILED;
    __attribute__((cleanup(shipper_clear))) struct shipper shipper = { 0 };
    AUTO_OWN_PROGRAMS struct own_programs programs = { 0 };
    struct delivery delivery = { { .session = session, .shipper = &shipper },
                                 shipping,
                                 &programs,
                                 .resources = resources,
                                 .entrances = json_get(json_get(request, "load_balancer"), "addresses") };
    /* The request's spec has the values of the secrets. */
    AUTO_JSON json_object *wanted = json_index(json_get_array(json_get_object(request, "spec"), "nodes"), "name");
    json_object *nodes = json_get_array(request, "nodes");
    bool is_whole = !shipping->only;
    int failed =
        FIRST_FAILURE(wanted ? secrets_make_shipper(session->secrets, &shipper, error) : error_no_memory(error),
                      own_programs_pack(&programs, session->context, session->record, error));
    if (!failed && (!programs.are_kept || shipping->side_by_side))
        failed = note_version(&delivery, error);
    if (!failed && shipping->side_by_side)
        begin_early(&delivery, nodes, wanted);
    for (size_t i = 0; !failed && i < json_count(nodes); i++) {
        if (shipping->only && !json_get(shipping->only, json_get_string(json_at(nodes, i), "name")))
            continue;
        json_object *next = shipment_of(json_get(wanted, json_get_string(json_at(nodes, i), "name")));
        bool may_restart = next && (shipping->takes_turns || (shipping->hands_over && !leaves_programs_alone(next)));
        if (may_restart && (failed = pass_gate(session, nodes, i, error)))
            break;
        json_object *node = json_object_array_get_idx(nodes, i);
        const char *name = json_get_string(node, "name");
        json_object *shipment = shipment_of(json_get(wanted, name));
        memories_error *problem = NULL;
        delivery.turn = i;
        bool rests = shipment && shipping->hands_over && !leaves_programs_alone(shipment);
        if (rests && (failed = hand_over(session, name, error)))
            break;
        if (shipment && deliver(&delivery, node, shipment, &problem)) {
            failed =
                shipping->is_optional ? warn_of_failure(session, name, problem, error) : error_move(error, problem);
            is_whole = false;
        } else if (shipment && shipping->reached && json_set_bool(shipping->reached, name, true)) {
            failed = error_no_memory(error);
        }
        if (!failed && (rests || (shipping->takes_turns && delivery.has_restarted)) && i + 1 < json_count(nodes))
            failed = await_turn(session, nodes, i + 1, error);
    }
    array_each(delivery.early, SIDE_BY_SIDE_MAX, early)
        if (*early)
            early_offer_end(*early, NULL, NULL);
    if (failed || !is_whole)
        return failed;
    return note_shipped(session, resources, error);
}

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
    json_replace(&session->shipped, json_object_new_object());
    int failed = session->shipped ? session_certify_gateways(session, error) : error_no_memory(error);
    if (failed)
        return failed;
    bool replaces = replaces_programs(session->record),
         has_gateway = shipment_has_gateway(first_shipment(session->record));
    const struct shipping shipping = { .is_optional = !replaces && !has_gateway,
                                       .takes_turns = replaces && has_gateway,
                                       .side_by_side = !pending_get(session->record, PENDING_ARRIVED),
                                       .reached = session->shipped };
    ship_nodes(session, &shipping, &problem);
    if (problem)
        return shipping.is_optional ? warn_of_failure(session, session->id, problem, error)
                                    : error_move(error, problem);
    return json_object_object_length(session->shipped) ? note_arrival(session, error) : 0;
}

/* ---- The steps ---- */

static bool is_all_shipped(struct session *session, json_object *resources)
{
    json_object *noted = pending_get(session->record, PENDING_SHIPPED);
    AUTO_JSON json_object *stamp = stamp_of(session, resources);
    return record_has_worked(session->record) && noted && json_equal(noted, stamp);
}

static int is_reference(const char *key, void *user_data)
{
    return true;
}

/* Recorded inputs have outputs in the place of references, so only the others are compared. */
static bool has_inputs(json_object *resource, json_object *inputs)
{
    json_each_member(inputs, name, value) {
        if (!reference_each(value, is_reference, NULL) &&
            !json_equal(value, json_get(json_get(resource, "inputs"), name)))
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
        const char *key = json_get_string(resource, "key"), *node = json_get_string(resource, "node");
        bool stays = json_get_int(outworn, key, -1) != json_get_int(resource, "generation", 1);
        if (node && stays && !json_get(session->shipped_early, node) && json_says(resource, "state", "ready") &&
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
    if (!resources || is_all_shipped(session, resources))
        return resources ? 0 : MEMORIES_FAILED;
    if (!session->shipped_early)
        session->shipped_early = json_object_new_object();
    AUTO_JSON json_object *changed = find_changed(session, resources);
    if (!changed || !session->shipped_early)
        return error_no_memory(error);
    const struct shipping shipping = { .only = changed, .reached = session->shipped_early };
    return json_first_entry(changed) ? ship_nodes(session, &shipping, error) : 0;
}

int ship_late(struct session *session, memories_error **error)
{
    if (!shipment_stand_in(first_shipment(session->record)) || session->shipped)
        return 0;
    /* The record may not know of it: it was recovered, or the node went on when its sender was interrupted. */
    int failed =
        FIRST_FAILURE(json_get_bool(session->converged, "has_server", false) ? note_arrival(session, error) : 0,
                      replace_stand_ins(session, error));
    return failed || !json_object_object_length(session->shipped) ? failed : session_converge(session, error);
}

int ship_foresee(struct session *session, memories_error **error)
{
    bool is_new =
        reasons[session->reason].has_new_config || session->reason == FOR_HEAL || !record_has_worked(session->record);
    if (is_new && json_get(first_shipment(session->record), "build"))
        context_expect(session->context, BUILD_LEFT_MS);
    return 0;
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
    bool is_done = is_all_shipped(session, resources);
    json_object *nodes = pending_is_restoring(session->record, "check") ? record_nodes(session->record) : NULL;
    json_each_while(nodes, node, is_done)
        is_done = !works_on_restored(shipment_of(node));
    if (session->reason == FOR_HEAL && json_get(first_shipment(session->record), "build"))
        is_done = false; /* the node makes a build for a former system again */
    const struct shipping shipping = { .overlapped = names,
                                       .hands_over = traffic_can_hand_over(session) &&
                                                     reasons[session->reason].has_new_config &&
                                                     record_has_worked(session->record) };
    int failed = is_done ? 0 : ship_nodes(session, &shipping, error);
    if (json_get(first_shipment(session->record), "build"))
        context_expect(session->context, AFTER_BUILD_MS);
    if (!failed)
        session->shipped = STEAL(names);
    return failed;
}
