/* delivery.c - brings a shipment to one node, see delivery.h */
#include "operations/converge/delivery.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/older_state.h"
#include "operations/converge/port_watch.h"
#include "operations/converge/repeat.h"
#include "operations/converge/restart.h"
#include "operations/node/enter.h"
#include "operations/node/node_command.h"
#include "operations/node/node_rules.h"
#include "operations/node/own_programs.h"
#include "operations/node/receiver.h"
#include "operations/node/units.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/recording.h"
#include "operations/session/versions.h"
#include "operations/status/programs.h"

#define CONFIRM_MS 5000
#define POLL_MS 20
/* A machine that boots is asked less often. */
#define POLL_SLOWLY_AFTER_MS 3000
#define POLL_SLOWLY_MS 500
/* A receiver that has ended so often soon after its start will not work. */
#define SHORT_RUNS_MAX 4
#define TRANSFERS_MAX 10
/* For an optional shipment. Its receiver starts together with the stand-in, which has just answered. */
#define REACH_WITHIN_MS 5000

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
    return error_set(error, MEMORIES_FAILED, "%s",
                     text ? text : "the service that receives shipped files keeps exiting");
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

int delivery_note_version(const struct delivery *delivery, memories_error **error)
{
    return json_first_entry(delivery->programs->packed) ? versions_note_programs(delivery->receiver.session, error) : 0;
}

static int send_offer(struct delivery *delivery, json_object **answer, memories_error **error)
{
    if (delivery->early && *delivery->early)
        return early_offer_end(STEAL(*delivery->early), answer, error);
    return receiver_offer(&delivery->receiver, delivery->settings, answer, error);
}

/* Fails if it is pointless to wait for a receiver that has not answered. */
static int check_silence(struct delivery *delivery, const memories_error *problem, memories_error **error)
{
    if (delivery->is_optional && clock_monotonic_ms() - delivery->answered_ms >= REACH_WITHIN_MS)
        return error_set(error, MEMORIES_FAILED, "gave up %s", memories_error_message(problem));
    if (refuse_broken_receiver(delivery, error) || refuse_blocked_port(delivery, error))
        return MEMORIES_FAILED;
    return 0;
}

/* Gives the answer the fields that session_repeat reads. problem: why the offer has to be repeated, or NULL. */
static int complete_answer(struct delivery *delivery, json_object *answer, const memories_error *problem)
{
    bool is_progress = has_got_on(delivery, answer);
    bool is_slow = problem && clock_monotonic_ms() - delivery->began_ms > POLL_SLOWLY_AFTER_MS;

    if (json_get(answer, "bundles")) /* they are sent by now */
        json_object_object_del(answer, "message");
    if (problem && json_set_string(answer, "message", memories_error_message(problem)))
        return MEMORIES_NO_MEMORY;
    if (is_progress && json_set_int(json_set_new_object(answer, "progress"), "at_ms", clock_monotonic_ms()))
        return MEMORIES_NO_MEMORY;
    if (json_add_string(json_set_new_array(answer, "waiting_on"), delivery->receiver.node))
        return MEMORIES_NO_MEMORY;
    return json_set_int(answer, "poll_after_ms", is_slow ? POLL_SLOWLY_MS : POLL_MS);
}

static int offer(json_object **answer, void *user_data, memories_error **error)
{
    struct delivery *delivery = user_data;
    AUTO_ERROR memories_error *problem = NULL;
    int failed = send_offer(delivery, answer, &problem);
    if (failed == MEMORIES_CANCELLED)
        return session_cancelled(delivery->receiver.session, error);
    if (failed && failed != MEMORIES_TRANSIENT) {
        problem->is_unhealthy = failed == MEMORIES_FAILED; /* the node stays at its version, and so can the record */
        return error_move(error, STEAL(problem));
    }

    if (!failed) {
        delivery->receiver.may_have_updater = true;
        delivery->answered_ms = clock_monotonic_ms();
    } else if (check_silence(delivery, problem, error)) {
        return MEMORIES_FAILED;
    }

    if (delivery->programs->are_kept && json_get(*answer, "bundles") && delivery_note_version(delivery, error))
        return MEMORIES_FAILED;

    follow_build(delivery->receiver.session, *answer);

    if (!*answer)
        *answer = json_object_new_object();
    if (complete_answer(delivery, *answer, failed ? problem : NULL))
        return error_no_memory(error);
    return 0;
}

static bool can_restart_services(const struct plugin *provider)
{
    return provider->ops.provider.enter && json_get_bool(provider->description, "restarts_services", false);
}

/* Which releases may come back, whether the data are a backup's, and what the caller has asked for. */
static int add_occasion(json_object *settings, const struct session *session)
{
    json_object *record = session->record, *tools = pending_get(record, PENDING_TOOLS);
    json_object *occasion = json_set_new_object(settings, "occasion");
    json_object *bundles = json_get_array(pending_get(record, PENDING_RESTORING), "bundles");
    int64_t number = json_get_int(pending_get(record, PENDING_ORIGIN), "number", 1);

    int failed =
        json_fill(occasion, JSON_INT("release", number), JSON_INT("oldest_release", number - STORE_RELEASES_MAX - 1),
                  JSON_BOOL("is_update", session->options.reason == FOR_UPDATE),
                  JSON_BOOL("may_lose_data", session->options.may_lose_data), JSON_OPTIONAL_REF("tools", tools),
                  JSON_OPTIONAL_REF("recovered_at_ms", json_get(record_recovered(record), "at_ms")));
    if (failed || !pending_is_restoring(record, "check"))
        return failed;
    return json_set_new(occasion, "restored_bundles", bundles ? json_ref(bundles) : json_object_new_array());
}

static int add_revoked_passwords(json_object *settings, const struct session *session, memories_error **error)
{
    const struct secret_register secrets = session_register(session);
    AUTO_JSON json_object *digests = register_revoked_digests(&secrets, error);
    if (!digests)
        return MEMORIES_FAILED;
    if (json_count(digests) && json_set(settings, "revoked_passwords", STEAL(digests)))
        return error_no_memory(error);
    return 0;
}

/* The settings for the receiver. It is not to end programs whose supervisor is on this machine: a restart that this is
 * asked for does not count as a crash, and does not wait for the pause after one. New reference. */
static json_object *settings_of(const struct delivery *delivery, json_object *shipment, memories_error **error)
{
    const struct plugin *provider = delivery->receiver.session->provider;
    AUTO_JSON json_object *settings = json_copy(shipment);
    bool is_here = can_restart_services(provider) && json_get_bool(provider->description, "local_data", false);
    json_each_while(json_get_array(settings, "services"), service, is_here)
        if (json_set_string(service, "restart", "never"))
            return error_null(error);
    if (shipment_prepares_versions(shipment) && add_occasion(settings, delivery->receiver.session))
        return error_null(error);
    if (older_state_stamp(delivery->receiver.session, settings))
        return error_null(error);
    if (node_rules_add(delivery->receiver.session, settings))
        return error_null(error);
    if (add_revoked_passwords(settings, delivery->receiver.session, error))
        return NULL;
    return gateway_complete_acme(settings, delivery->entrances) ? error_null(error) : STEAL(settings);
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

struct early_offer *delivery_begin_early(const struct delivery *delivery, json_object *node, json_object *shipment)
{
    struct receiver receiver = delivery->receiver;
    address_to(&receiver, node, shipment);

    AUTO_JSON json_object *settings = settings_of(delivery, shipment, NULL);
    if (!settings || !receiver.address || own_programs_add(delivery->programs, receiver.node, settings))
        return NULL;
    return early_offer_begin(&receiver, json_copy(settings));
}

/* The node repeats its warnings of lost files until they are confirmed, so a failure to do that is harmless. */
static void report_messages(struct receiver receiver, json_object *answer)
{
    json_object *notes = json_get_array(answer, "notes");
    for (size_t i = 0; i < json_count(notes) && json_string_at(notes, i); i++)
        session_printf(receiver.session, MEMORIES_EVENT_PHASE, "change", "%s: %s", receiver.node,
                       json_string_at(notes, i));

    json_object *warnings = json_get_array(answer, "warnings");
    for (size_t i = 0; i < json_count(warnings) && json_string_at(warnings, i); i++)
        session_printf(receiver.session, MEMORIES_EVENT_WARNING, "change", "%s: %s", receiver.node,
                       json_string_at(warnings, i));

    AUTO_JSON json_object *ignored = NULL;
    receiver.timeout_ms = CONFIRM_MS;
    if (json_count(warnings))
        receiver_order(&receiver, "warned", &ignored, NULL);
}

/* Records and reports the node's final answer. */
static int take_outcome(struct delivery *delivery, json_object *answer, memories_error **error)
{
    struct session *session = delivery->receiver.session;
    const char *name = delivery->receiver.node;

    json_object *tools = json_get_object(answer, "tools");
    int failed = 0;
    if (tools && !json_equal(tools, pending_get(session->record, PENDING_TOOLS)))
        failed = session_set_pending(session, PENDING_TOOLS, json_ref(tools), error);

    report_messages(delivery->receiver, answer);

    json_object *restarted = json_get_array(answer, "restarted");
    json_object *needs_restart = json_get_array(answer, "needs_restart");
    delivery->has_restarted = json_count(restarted) || json_count(needs_restart);

    bool has_overlapped = delivery->overlapped && json_get_bool(answer, "overlapped", false);
    if (has_overlapped && json_set_string(delivery->overlapped, name, "overlapped"))
        return error_no_memory(error);

    if (!failed && record_has_worked(session->record)) {
        say_restarted(session, name, restarted);
        say_restarted(session, name, needs_restart);
    }
    return failed;
}

int delivery_run(struct delivery *delivery, json_object *node, json_object *shipment, struct early_offer **early,
                 memories_error **error)
{
    struct session *session = delivery->receiver.session;
    const char *name = json_get_string(node, "name");
    address_to(&delivery->receiver, node, shipment);
    if (!delivery->receiver.address)
        return error_set(error, MEMORIES_CONFLICT, "%s of %s has no address to which its files could be sent", name,
                         session->id);

    AUTO_JSON json_object *settings = settings_of(delivery, shipment, error);
    if (!settings)
        return MEMORIES_FAILED;

    AUTO_FREE char *doing = text_format("sending files to %s", name);
    if (!doing || own_programs_add(delivery->programs, name, settings))
        return error_no_memory(error);

    delivery->early = early;
    delivery->settings = settings;
    delivery->began_ms = clock_monotonic_ms();
    delivery->answered_ms = delivery->began_ms;
    delivery->transfers = 0;
    delivery->port = (struct port_watch){ 0 };
    delivery->has_restarted = false;

    AUTO_JSON json_object *request = json_object_new_object();
    AUTO_JSON json_object *answer = NULL;
    const struct session_steps steps = {
        .slot_name = "ship",
        .ask = offer,
        .needed_service = RECEIVER_SERVICE,
        .request = request,
        .doing = doing,
        .too_late = "did not receive its files",
        .user_data = delivery,
    };
    return FIRST_FAILURE(session_repeat(session, &steps, &answer, error), take_outcome(delivery, answer, error),
                         restart(session, name, json_get_array(answer, "needs_restart"), error));
}
