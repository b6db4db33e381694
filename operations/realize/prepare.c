/* prepare.c - the steps of an update before its nodes restart, see prepare.h */
#include "operations/realize/prepare.h"

#include <string.h>
#include <sys/param.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/shipping.h"
#include "operations/node/receiver.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"

#define POLL_MS 200
#define ANSWER_MS 5000
#define TIMEOUT_SHARE 3 /* open requests get at most the caller's timeout divided by this */

/* ---- Which nodes restart ---- */

static bool has_members_of(json_object *object, json_object *other, const char *ignored)
{
    json_each_member(other, name, value) {
        if (strcmp(name, ignored) && !json_equal(value, json_get(object, name)))
            return false;
    }
    return true;
}

static bool are_equal_except(json_object *one, json_object *other, const char *ignored)
{
    return has_members_of(one, other, ignored) && has_members_of(other, one, ignored);
}

static json_object *previous_node(json_object *release, json_object *node)
{
    return json_find(record_nodes(release), "name", json_get_string(node, "name"));
}

/* Whether the node has a receiver now, and changes in more than its shipment. */
static bool will_restart(json_object *release, json_object *node)
{
    json_object *previous = previous_node(release, node);
    if (!shipment_of(previous))
        return false;
    return !are_equal_except(previous, node, "bootstrap") ||
           !are_equal_except(json_get(previous, "bootstrap"), json_get(node, "bootstrap"), "shipment");
}

/* *release: the one that serves, as a new reference. It stays NULL unless the caller has asked for another one. */
static int find_serving(struct session *session, json_object **release, memories_error **error)
{
    json_object *untried = pending_get(session->record, PENDING_UNTRIED);
    if (!session_traits(session)->has_new_config || !untried || json_get_string(untried, "failure"))
        return 0;
    return store_release_find(session->store, session->id, STORE_LATEST_RELEASE, release, error);
}

/* NULL unless the node is running. */
static const char *address_of(struct session *session, json_object *resources, const char *node)
{
    json_each(resources, resource) {
        bool is_machine = session_type_is(session, resource, "is_node") && text_equals(resource_node(resource), node);
        if (is_machine && resource_state(resource) == RESOURCE_READY)
            return json_get_string(resource_outputs(resource), "address");
    }
    return NULL;
}

/* ---- Builds ---- */

/* HAProxy comes with a gateway, and no build needs it. */
static bool gains_packages(json_object *previous, json_object *node)
{
    json_object *installed = json_get(json_get(previous, "bootstrap"), "packages");
    json_each(json_get(json_get(node, "bootstrap"), "packages"), package)
        if (!json_has(installed, package) && !json_says(package, "name", "haproxy"))
            return true;
    return false;
}

static bool builds_alike(json_object *release, json_object *record, json_object *node)
{
    json_object *previous = previous_node(release, node);
    json_object *network = json_get(record_spec(record), "network");

    return are_equal_except(previous, node, "bootstrap") && !gains_packages(previous, node) &&
           are_equal_except(json_get(record_spec(release), "network"), network, "firewall");
}

/* Only a node's own refusal fails the update. The shipment after the restart reports any other problem that lasts. */
static int build_on(struct session *session, json_object *names, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    const struct shipping shipping = { .only = names, .only_builds = true };
    if (!shipping_run(session, &shipping, &problem))
        return 0;
    if (problem->is_unhealthy || !session_can_go_on(session, problem))
        return error_move(error, STEAL(problem));

    session_printf(session, MEMORIES_EVENT_PROGRESS, "ship",
                   "the application's build could not run in advance, so the build will run after the restart: "
                   "%s",
                   memories_error_message(problem));
    return 0;
}

int prepare_builds(struct session *session, memories_error **error)
{
    if (!shipment_builds(first_shipment(session->record)))
        return 0;

    AUTO_JSON json_object *release = NULL;
    int failed = find_serving(session, &release, error);
    if (failed || !release)
        return failed;

    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *names = json_object_new_object();
    json_each(record_nodes(session->record), node) {
        const char *name = json_get_string(node, "name");
        bool is_due = will_restart(release, node) && builds_alike(release, session->record, node);
        if (is_due && address_of(session, resources, name) && json_set_bool(names, name, true))
            return error_no_memory(error);
    }
    return json_first_entry(names) ? build_on(session, names, error) : 0;
}

/* ---- Open requests ---- */

/* How long the node's open requests may take; 0 if it has none. A receiver that does not answer, or whose updater is
 * too old for the question, has none. */
static int64_t ask_time_for_requests(const struct receiver *receiver)
{
    AUTO_JSON json_object *requests = NULL;
    if (receiver_order(receiver, "requests", &requests, NULL) || !json_get_int(requests, "open", 0))
        return 0;

    int64_t limit_ms = json_get_int(requests, "limit_ms", 0);
    int64_t timeout_ms = receiver->session->options.timeout_ms;
    return timeout_ms ? MIN(limit_ms, timeout_ms / TIMEOUT_SHARE) : limit_ms;
}

static int await_requests(const struct receiver *receiver, memories_error **error)
{
    struct session *session = receiver->session;
    int64_t limit_ms = ask_time_for_requests(receiver);
    if (!limit_ms)
        return 0;

    session_printf(session, MEMORIES_EVENT_PHASE, "balance", "waiting for open requests before %s restarts",
                   receiver->node);
    AUTO_WAIT struct wait wait = wait_at_most(session, limit_ms);
    while (!wait_is_over(&wait)) {
        int failed = wait_pause(&wait, POLL_MS, error);
        if (failed || !ask_time_for_requests(receiver))
            return failed;
    }

    session_printf(session, MEMORIES_EVENT_WARNING, "balance",
                   "%s still has open requests after %lld s, which its restart may cut off", receiver->node,
                   (long long)(wait_elapsed_ms(&wait) / 1000));
    return 0;
}

int prepare_only_node(struct session *session, memories_error **error)
{
    if (json_count(record_nodes(session->record)) != 1)
        return 0;

    AUTO_JSON json_object *release = NULL;
    int failed = find_serving(session, &release, error);
    if (failed || !release)
        return failed;

    json_object *node = json_at(record_nodes(session->record), 0);
    json_object *previous = previous_node(release, node);
    if (!will_restart(release, node) || !shipment_has_gateway(shipment_of(previous)))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;

    __attribute__((cleanup(shipper_clear))) struct shipper shipper = { 0 };
    const char *name = json_get_string(node, "name");
    const struct receiver receiver = {
        .session = session,
        .node = name,
        .address = address_of(session, resources, name),
        .port = (int)json_get_int(shipment_of(previous), "port", 0),
        .shipper = &shipper,
        .timeout_ms = ANSWER_MS,
    };
    if (!receiver.address)
        return 0;
    return FIRST_FAILURE(secrets_make_shipper(session->secrets, &shipper, error), await_requests(&receiver, error));
}
