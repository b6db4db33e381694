/* traffic.c - drains nodes, and waits for the load balancer, see traffic.h */
#include "operations/converge/traffic.h"

#include <string.h>

#include "common/base/clock.h"
#include "common/product/gateway.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/converge.h"
#include "operations/converge/port_watch.h"
#include "operations/converge/repeat.h"
#include "operations/node/receiver.h"
#include "operations/session/addresses.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/session/wait.h"
#include "operations/status/report.h"

#define POLL_MS 200
/* For a provider whose reading costs calls. */
#define POLL_SLOWLY_MS 2000
/* How long a gateway or a program may take to listen, beside the time that the balancer needs to notice it. */
#define START_MS 30000
/* How long a change waits for each of them to listen, although another may serve. */
#define LISTEN_MS 10000
/* A cloud may take minutes to begin with a new balancer or member. */
#define INITIAL_MS 600000
/* How long its rules and its name may take to spread after that. */
#define SPREAD_MS 300000
/* A gateway waits for open requests, beside the drain itself. */
#define LINGER_MS 60000

struct traffic_wait {
    struct session *session;
    json_object *names;    /* of the nodes that it is about */
    json_object *recorded; /* the resources, whose addresses do not change meanwhile */
    int64_t began_ms;
};

static int64_t drain_ms(const struct session *session)
{
    return balancer_drain_s(session->record) * 1000;
}

static int64_t waited_ms(const struct traffic_wait *wait)
{
    return clock_monotonic_ms() - wait->began_ms;
}

/* message: NULL if the wait is over. */
static int answer_with(json_object **answer, const char *message, int64_t pause_ms, memories_error **error)
{
    *answer =
        json_build(JSON_BOOL("done", !message), JSON_TEXT("message", message), JSON_INT("poll_after_ms", pause_ms));
    return *answer ? 0 : error_no_memory(error);
}

/* what: says what it waits for; ask: as in struct session_steps, with a struct traffic_wait. */
static int repeat(struct session *session, json_object *names, const char *what,
                  int (*ask)(json_object **, void *, memories_error **), memories_error **error)
{
    AUTO_JSON json_object *request = json_object_new_object(), *answer = NULL;
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    if (!recorded)
        return MEMORIES_FAILED;
    struct traffic_wait wait = { session, names, recorded, .began_ms = clock_monotonic_ms() };
    const struct session_steps steps = { .slot_name = "balance",
                                         .ask = ask,
                                         .request = request,
                                         .doing = what,
                                         .too_late = "did not finish updating its load balancer",
                                         .extra_ms = INITIAL_MS,
                                         .user_data = &wait };
    return session_repeat(session, &steps, &answer, error);
}

/* With the nodes' addresses as they are on record. New reference. */
static json_object *ask_gateways(struct session *session, json_object *names, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    return resources ? gateways_ask(session, names, resources, error) : NULL;
}

/* ---- Shipped gateways ---- */

/* All nodes have the same one, also those that the spec has no more. 0: their gateways are the topology's business. */
static int receiver_port(const struct session *session)
{
    json_object *first = json_object_array_get_idx(record_nodes(session->record), 0);
    if (shipment_has_engine(shipment_of(first))) /* a builder's receiver has no gateway */
        return 0;
    return (int)json_get_int(shipment_of(first), "port", 0);
}

static int send_order(struct session *session, json_object *entry, const char *order, json_object **answer,
                      memories_error **error)
{
    __attribute__((cleanup(shipper_clear))) struct shipper shipper = { 0 };
    const struct receiver receiver = { session, json_get_string(entry, "node"), json_get_string(entry, "address"),
                                       receiver_port(session), .shipper = &shipper };
    int failed = secrets_make_shipper(session->secrets, &shipper, error);
    return failed ? failed : receiver_order(&receiver, order, answer, error);
}

/* order: as for receiver_order. *is_done may be NULL. A gateway that can't be told counts as done, with a warning. */
static int tell_gateway(struct session *session, json_object *entry, const char *order, bool *is_done,
                        memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *answer = NULL;
    int failed = send_order(session, entry, order, &answer, &problem);
    if (failed == MEMORIES_CANCELLED || failed == MEMORIES_NO_MEMORY)
        return error_move(error, STEAL(problem));
    if (failed)
        session_printf(session, MEMORIES_EVENT_WARNING, "balance",
                       "the gateway on %s did not accept the command to %s: %s", json_get_string(entry, "node"), order,
                       memories_error_message(problem));
    if (is_done)
        *is_done = failed || json_get_bool(answer, "done", false);
    return 0;
}

static bool is_draining(json_object *entry)
{
    return json_says(entry, "gateway", "draining") || json_says(entry, "gateway", "drained");
}

/* A gateway that still drains belongs to a turn that was interrupted, or has not restarted its node. */
static int end_drains(struct session *session, json_object *entries, memories_error **error)
{
    int failed = 0;
    json_each_while(entries, entry, !failed && receiver_port(session))
        if (is_draining(entry))
            failed = tell_gateway(session, entry, "serve", NULL, error);
    return failed;
}

/* ---- Until a member gets requests ---- */

/* A gateway is older than its membership if the balancer was replaced. */
static bool has_just_joined(const struct session *session, json_object *resources, json_object *entry)
{
    json_each(resources, resource)
        if (session_type_is(session, resource, "is_member") &&
            json_says(resource_inputs(resource), "node", json_get_string(entry, "node")))
            return clock_now_ms() - json_get_int(resource_outputs(resource), "created_ms", 0) < drain_ms(session);
    return false;
}

/* The balancer may reach a gateway that this machine does not. But its word is older than this machine's: it counts
 * against a closed port only when it has had the time to follow. */
static bool may_serve_unseen(const struct traffic_wait *wait, json_object *entry)
{
    if (!json_get(entry, "check_port") || gateway_is_down(wait->session, entry))
        return false;
    return json_says(entry, "check_port", "filtered") || waited_ms(wait) >= drain_ms(wait->session);
}

/* Without a word of the balancer, a gateway is taken to be in use when the balancer has had the time to notice it. */
static bool gets_requests(const struct traffic_wait *wait, json_object *resources, json_object *entry)
{
    const struct session *session = wait->session;
    bool is_serving = json_says(entry, "gateway", "serving");
    if (!balancer_is_provided(session))
        return is_serving;
    if (json_says(entry, "health", "unknown"))
        return is_serving && json_get_int(entry, "since_ms", 0) >= drain_ms(session) &&
               !has_just_joined(session, resources, entry);
    return json_says(entry, "health", "healthy") && (is_serving || may_serve_unseen(wait, entry));
}

static int await_member(json_object **answer, void *user_data, memories_error **error)
{
    struct traffic_wait *wait = user_data;
    struct session *session = wait->session;
    bool is_provided = balancer_is_provided(session); /* or else the provider has nothing to tell */
    AUTO_JSON json_object *resources = is_provided ? session_probe(session, NULL, error) : json_ref(wait->recorded);
    AUTO_JSON json_object *entries = resources ? gateways_ask(session, wait->names, resources, error) : NULL;
    int64_t patience_ms = START_MS + 2 * drain_ms(session);
    int failed = entries ? end_drains(session, entries, error) : MEMORIES_FAILED;
    if (failed)
        return failed;
    json_each(entries, entry) {
        if (gets_requests(wait, resources, entry))
            return answer_with(answer, NULL, 0, error);
        if (json_says(entry, "health", "initial") && json_says(entry, "gateway", "serving"))
            patience_ms = INITIAL_MS;
    }
    bool is_cheap = !is_provided || json_get_bool(session->provider->description, "cheap_read", false);
    if (waited_ms(wait) < patience_ms)
        return answer_with(answer, "no node passes the load balancer's health check yet",
                           is_cheap ? POLL_MS : POLL_SLOWLY_MS, error);
    session_printf(session, MEMORIES_EVENT_WARNING, "balance",
                   "the load balancer has not found a healthy member within %lld s, so requests may fail; check the "
                   "status with: memories status %s",
                   (long long)(patience_ms / 1000), session->id);
    return answer_with(answer, NULL, 0, error);
}

/* ---- Before nodes go ---- */

static int await_drained(json_object **answer, void *user_data, memories_error **error)
{
    struct traffic_wait *wait = user_data;
    AUTO_JSON json_object *entries = gateways_ask(wait->session, wait->names, wait->recorded, error);
    bool are_done = true;
    if (!entries)
        return MEMORIES_FAILED;
    json_each(entries, entry) {
        bool is_done = json_says(entry, "gateway", "down");
        int failed = is_done ? 0 : tell_gateway(wait->session, entry, "drain", &is_done, error);
        if (failed)
            return failed;
        are_done &= is_done;
    }
    are_done |= waited_ms(wait) > drain_ms(wait->session) + LINGER_MS;
    return answer_with(answer,
                       are_done ? NULL : "waiting until requests stop arriving at the gateways that are being drained",
                       POLL_MS, error);
}

/* The names of those of `nodes` whose gateways answer. New reference. */
static json_object *find_gateways(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_JSON json_object *names = json_keys(nodes), *found = json_object_new_array();
    if (!names || !found)
        return error_null(error);
    AUTO_JSON json_object *entries = ask_gateways(session, names, error);
    json_each(entries, entry) {
        const char *node = json_get_string(entry, "node"), *message = json_get_string(entry, "message");
        bool answers = !json_says(entry, "gateway", "down");
        if (answers && json_add_string(found, node))
            return error_null(error);
        if (!answers && message && json_says(entry, "health", "healthy"))
            session_printf(session, MEMORIES_EVENT_WARNING, "balance",
                           "the gateway on %s does not respond, so its open requests may fail: %s", node, message);
    }
    return entries ? STEAL(found) : NULL;
}

/* A node that has no lease yet would end its renewals, so they begin after the wait, which repeats the order itself. */
static int drain_gateways(struct session *session, json_object *names, struct drain_renewer **renewer,
                          memories_error **error)
{
    int failed = repeat(session, names, "draining", await_drained, error);
    if (failed)
        return failed;

    AUTO_JSON json_object *entries = ask_gateways(session, names, error);
    if (!entries)
        return MEMORIES_FAILED;

    json_each_while(entries, entry, !failed)
        if (json_get_string(entry, "address"))
            failed = drain_renewer_add(renewer, session, json_get_string(entry, "node"),
                                       json_get_string(entry, "address"), receiver_port(session), error);
    return failed;
}

int traffic_drain(struct session *session, json_object *nodes, struct drain_renewer **renewer, memories_error **error)
{
    if (!balancer_of(session->record))
        return 0;
    AUTO_JSON json_object *others = json_except(json_get(balancer_of(session->record), "nodes"), NULL, nodes);
    if (!json_count(others))
        return others ? 0 : error_no_memory(error);
    AUTO_JSON json_object *names = find_gateways(session, nodes, error);
    if (!json_count(names))
        return names ? 0 : MEMORIES_FAILED;
    int failed = repeat(session, others, "waiting until another node serves the requests", await_member, error);
    return failed || !receiver_port(session) ? failed : drain_gateways(session, names, renewer, error);
}

static int let_rest(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_JSON json_object *request = session_topology_request(session, session_traits(session)->word, NULL, error);
    AUTO_JSON json_object *answer = NULL;
    if (!request)
        return MEMORIES_FAILED;
    if (json_set_new(request, "leaving", json_keys(nodes)) || json_set_bool(request, "resting", true))
        return error_no_memory(error);
    const struct session_steps steps = { .slot_name = "release",
                                         .request = request,
                                         .doing = "moving the workload to other nodes",
                                         .too_late = "did not move its workload to other nodes" };
    return session_repeat(session, &steps, &answer, error);
}

bool traffic_can_hand_over(const struct session *session)
{
    return session->topology->ops.topology.release && json_get_bool(session->topology->description, "rests", false);
}

int traffic_hand_over(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!traffic_can_hand_over(session) || !let_rest(session, nodes, &problem))
        return 0;
    if (!session_can_go_on(session, problem))
        return error_move(error, STEAL(problem));
    AUTO_FREE char *reason = error_reason(problem);
    session_printf(session, MEMORIES_EVENT_WARNING, "balance", "requests may fail during the %s: %s",
                   session->options.reason == FOR_STOP ? "stop" : "restart", reason ? reason : "");
    return 0;
}

int traffic_wind_down(struct session *session, memories_error **error)
{
    json_object *services = json_get_array(record_spec(session->record), "services");
    if (!json_find_having(services, "stop_timeout_ms"))
        return 0;

    AUTO_JSON json_object *nodes = json_name_set(record_nodes(session->record), "name");
    return nodes ? traffic_hand_over(session, nodes, error) : error_no_memory(error);
}

int traffic_rest(struct session *session, json_object *nodes, struct drain_renewer **renewer, memories_error **error)
{
    return FIRST_FAILURE(traffic_drain(session, nodes, renewer, error), traffic_hand_over(session, nodes, error));
}

/* ---- Before a service restarts ---- */

int traffic_hold(struct session *session, const char *node, const char *service, struct drain_renewer **renewer,
                 memories_error **error)
{
    if (!balancer_of(session->record) || !receiver_port(session))
        return 0;
    AUTO_JSON json_object *nodes = json_object_new_object(), *names = json_object_new_array();
    AUTO_FREE char *order = text_format("hold/%s", service);
    if (!order || json_set_bool(nodes, node, true) || json_add_string(names, node))
        return error_no_memory(error);
    if (!strcmp(service, GATEWAY_SERVICE))
        return traffic_drain(session, nodes, renewer, error);
    AUTO_JSON json_object *entries = ask_gateways(session, names, error);
    json_object *entry = json_count(entries) ? json_object_array_get_idx(entries, 0) : NULL;
    if (!entries)
        return MEMORIES_FAILED;
    return json_get_string(entry, "address") ? tell_gateway(session, entry, order, NULL, error) : 0;
}

int traffic_overlap(struct session *session, const char *node, const char *service, bool *is_done,
                    memories_error **error)
{
    if (!json_says(json_get(record_spec(session->record), "overlap"), "service", service))
        return 0;
    AUTO_JSON json_object *names = json_object_new_array();
    AUTO_JSON json_object *entries =
        json_add_string(names, node) ? error_null(error) : ask_gateways(session, names, error);
    while (json_says(json_at(entries, 0), "gateway", "serving")) { /* each answer takes some seconds */
        AUTO_ERROR memories_error *problem = NULL;
        AUTO_JSON json_object *answer = NULL;
        int failed = send_order(session, json_at(entries, 0), "overlap", &answer, &problem);
        *is_done = json_get_bool(answer, "overlapped", false);
        if (failed == MEMORIES_TRANSIENT || json_get_bool(answer, "done", false))
            break;
        if (failed)
            return error_move(error, STEAL(problem));
        if (session_is_out_of_time(session))
            return error_set(error, MEMORIES_TIMEOUT, "%s on %s did not restart in time", service, node);
    }
    return entries ? 0 : MEMORIES_FAILED;
}

/* ---- After a change ---- */

/* Half of the time for which requests are held is left for the way back. */
static int64_t fault_patience_ms(const struct session *session)
{
    return json_get_int(balancer_of(session->record), "hold_s", 0) * 1000 / 2;
}

static int give_up(struct session *session, const char *fault, json_object **answer, memories_error **error)
{
    if (session->options.reason != FOR_ROLL_BACK && pending_get(session->record, PENDING_UNTRIED)) {
        error_set(error, MEMORIES_FAILED, "%s", fault);
        error_hint(error, "make the program listen on that port and pass the port's health check (key `check`); if the "
                          "program only needs more time, raise network.load_balancer.hold_s; if the port is unused, "
                          "remove it from network.load_balancer.ports");
        error_from_converge(error, true);
        return MEMORIES_FAILED;
    }
    session_printf(session, MEMORIES_EVENT_WARNING, "balance", "%s; check the status with: memories status %s", fault,
                   session->id);
    return FIRST_FAILURE(session_note_degraded(session, fault, error), answer_with(answer, NULL, 0, error));
}

static bool are_all_up(const struct session *session, json_object *entries)
{
    json_each(entries, entry)
        if (json_says(entry, "gateway", "waiting") || (json_get(entry, "address") && gateway_is_down(session, entry)))
            return false;
    return true;
}

/* It is a warning only for a user who has asked for HTTP/2. A terminal keeps the line of the first deployment. */
static void report_http2(struct session *session, json_object *entries)
{
    json_object *entry = json_find_true(entries, "lacks_http2");
    bool is_demanded = json_get_bool(json_get(record_config(session->record), "network"), "http2", false);
    const char *operation = record_has_worked(session->record) ? "balance" : "change";
    const char *whose = json_get(record_spec(session->record), "swarm")
                            ? "; a swarm's HAProxy version is fixed when memories is built"
                            : "";

    if (entry)
        session_printf(session, is_demanded ? MEMORIES_EVENT_WARNING : MEMORIES_EVENT_PHASE, operation,
                       "HTTP/2 is disabled on %s: it requires HAProxy 2.8.15, 3.0.9 or 3.2, as in Debian 13%s",
                       json_get_string(entry, "node"), whose);
}

static int await_programs(json_object **answer, void *user_data, memories_error **error)
{
    struct traffic_wait *wait = user_data;
    struct session *session = wait->session;
    AUTO_JSON json_object *entries = gateways_ask(session, wait->names, wait->recorded, error);
    AUTO_FREE char *fault = NULL;
    int failed = entries ? end_drains(session, entries, error) : MEMORIES_FAILED;
    if (failed)
        return failed;
    json_each_while(entries, entry, !fault)
        fault = gateway_fault(entry);
    if (fault && waited_ms(wait) > fault_patience_ms(session))
        return give_up(session, fault, answer, error);
    if (!fault && waited_ms(wait) < LISTEN_MS && !are_all_up(session, entries))
        return answer_with(answer, "not all gateways are serving requests yet", POLL_MS, error);

    if (!fault)
        report_http2(session, entries);
    return answer_with(answer, fault, POLL_MS, error);
}

int traffic_await(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *members = json_ref(json_get_array(balancer_of(session->record), "nodes"));
    int failed = members ? repeat(session, members, "checking the gateways", await_programs, error) : 0;
    return failed || !members ? failed : repeat(session, members, "waiting for the load balancer", await_member, error);
}

static int64_t address_patience_ms(const struct session *session)
{
    bool is_near = json_get_bool(balancer_of(session->record), "direct", false) ||
                   json_get_bool(session->provider->description, "cheap_read", false);
    bool may_be_new = !is_near && session_traits(session)->is_untried;
    return !balancer_of(session->record) ? START_MS : may_be_new ? SPREAD_MS : START_MS + drain_ms(session);
}

json_object *traffic_await_addresses(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = NULL;
    json_object *awaited = json_get_object(session->command.converged, "awaited");
    struct port_watch watch = { 0 };
    if ((awaited || balancer_of(session->record)) && !(resources = session_recorded(session, error)))
        return NULL;
    AUTO_JSON json_object *ports = addresses_list(session, resources, session->command.converged);
    AUTO_WAIT struct wait wait = wait_at_most(session, address_patience_ms(session));
    if (!ports)
        return error_null(error);
    for (int64_t round = 1;; round++) {
        AUTO_JSON json_object *checks = addresses_check(session, ports, NULL, error);
        json_object *dead = json_find(checks, "result", "failed");
        if (!dead)
            return STEAL(checks);
        bool is_in_vain = port_watch_look(&watch, session, resources, awaited, false, true, NULL);
        if (is_in_vain || wait_is_over(&wait)) {
            session_say(session, MEMORIES_EVENT_WARNING, "connect", json_get_string(dead, "message"));
            return STEAL(checks);
        }
        if (round == 1)
            session_printf(session, MEMORIES_EVENT_PHASE, "connect", "waiting until %s accepts connections",
                           json_get_string(dead, "endpoint"));
        if (wait_pause(&wait, round * POLL_MS < POLL_SLOWLY_MS ? round * POLL_MS : POLL_SLOWLY_MS, error))
            return NULL;
    }
}
