/* older_state.c - detects a shared state that was set back, see older_state.h */
#include "operations/converge/older_state.h"

#include <sys/param.h>

#include "common/base/clock.h"
#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/private_store.h"
#include "operations/node/receiver.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"

#define ANSWER_MS 3000
#define SILENCE_MS 1500 /* a quicker failure, as of a node that boots, is cheap to repeat */
#define NODES_ASKED_MAX 3
#define STAMP_FILE "record.json" /* as in node/updater/handler.py */

/* A recovered record counts its generations from 1 again. */
static int64_t epoch_of(json_object *record)
{
    return json_get_int(record_recovered(record), "at_ms", record_created_at_ms(record));
}

static bool is_refused(const struct session *session)
{
    return later_rule_applies(record_spec(session->record), RULE_REFUSE_OLDER_STATE) && !session->context->from_cache;
}

static json_object *make_stamp(const struct session *session)
{
    json_object *record = session->record;
    return json_build(JSON_INT("epoch", epoch_of(record)), JSON_INT("generation", record_generation(record)),
                      JSON_OPTIONAL_REF("unchecked", pending_get(record, PENDING_UNCHECKED)),
                      JSON_BOOL("is_strict", is_refused(session)));
}

int older_state_stamp(const struct session *session, json_object *settings)
{
    return store_is_shared(session->store) ? json_fill(settings, JSON_NEW("record", make_stamp(session))) : 0;
}

/* ---- Comparing ---- */

struct finding {
    int64_t generation; /* the highest that a node has; 0: none has reported one of this record */
    bool has_answer;
    bool is_older;
};

static bool is_accepted(json_object *record)
{
    return json_get_bool(pending_get(record, PENDING_UNCHECKED), "is_accepted", false);
}

/* stored: a node's stamp, or NULL. */
static void compare(json_object *record, json_object *stored, struct finding *finding)
{
    int64_t generation = json_get_int(stored, "generation", 0);
    finding->has_answer |= stored != NULL;
    if (json_get_int(stored, "epoch", 0) != epoch_of(record) || generation >= INT32_MAX)
        return;

    json_object *unchecked = pending_get(record, PENDING_UNCHECKED);
    int64_t known = record_generation(record);
    if (!json_equal(unchecked, json_get(stored, "unchecked"))) {
        if (is_accepted(record))
            return;
        known = json_get_int(unchecked, "generation", known);
    }

    finding->generation = MAX(finding->generation, generation);
    finding->is_older |= generation > known;
}

static json_object *spec_of(const struct session *session, json_object *resource)
{
    const char *name = resource_node(resource);
    return name ? json_find(record_nodes(session->record), "name", name) : NULL;
}

/* The resources of the nodes that are asked. New reference, or NULL. */
static json_object *choose_nodes(struct session *session)
{
    AUTO_JSON json_object *resources = session_recorded(session, NULL), *nodes = json_object_new_array();
    json_each_while(resources, resource, json_count(nodes) < NODES_ASKED_MAX)
        if (resource_state(resource) == RESOURCE_READY && spec_of(session, resource) &&
            json_add(nodes, json_ref(resource)))
            return NULL;
    return STEAL(nodes);
}

/* New reference; NULL if the node does not answer. */
static json_object *read_stamp(struct session *session, json_object *node)
{
    if (json_get(session->command.silent_nodes, resource_node(node)))
        return NULL;

    json_object *shipment = shipment_of(spec_of(session, node));
    if (!shipment)
        return private_store_read(session, node, STAMP_FILE);

    __attribute__((cleanup(shipper_clear))) struct shipper shipper = { 0 };
    const struct receiver receiver = {
        .session = session,
        .node = resource_node(node),
        .address = json_get_string(resource_outputs(node), "address"),
        .port = (int)json_get_int(shipment, "port", 0),
        .shipper = &shipper,
        .timeout_ms = ANSWER_MS,
    };
    json_object *answer = NULL;
    if (receiver.address && !secrets_make_shipper(session->secrets, &shipper, NULL))
        receiver_order(&receiver, "record", &answer, NULL);
    return answer;
}

/* Without memory, the node is only asked again. */
static void remember_silence(struct session *session, json_object *node)
{
    if (!session->command.silent_nodes)
        session->command.silent_nodes = json_object_new_object();
    json_set_bool(session->command.silent_nodes, resource_node(node), true);
}

static struct finding ask_nodes(struct session *session)
{
    AUTO_JSON json_object *nodes = choose_nodes(session);
    struct finding finding = { 0 };
    json_each(nodes, node) {
        int64_t began_ms = clock_monotonic_ms();
        AUTO_JSON json_object *stored = read_stamp(session, node);
        if (!stored && clock_monotonic_ms() - began_ms >= SILENCE_MS)
            remember_silence(session, node);
        compare(session->record, stored, &finding);
    }
    return finding;
}

/* ---- Before a change is recorded ---- */

static int refuse(const struct session *session, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "the shared state of %s is older than the state that its nodes last received",
              session->id);
    error_cause(error, "the shared state's bucket was reverted, or lacks changes that are still in another "
                       "computer's cache, so this change could send outdated secrets to the nodes");
    error_hint(error,
               "on the machine that last changed the deployment, run: memories state push --from-cache; or accept "
               "the older state with: memories update %s --allow-downgrade",
               session->id);
    return MEMORIES_CONFLICT;
}

static void warn_of_older(struct session *session)
{
    session_printf(session, MEMORIES_EVENT_WARNING, "state",
                   "the shared state of %s is older than the state that its nodes last received, so the nodes "
                   "may get outdated secrets",
                   session->id);
}

/* Only a receiver can still refuse the change later. */
static void warn_of_silence(struct session *session)
{
    if (json_first_entry(record_secrets(session->record)) && !shipment_of(json_at(record_nodes(session->record), 0)))
        session_printf(session, MEMORIES_EVENT_WARNING, "state",
                       "can't log in to any node of %s to confirm that the shared state is current; if the state's "
                       "bucket was reverted, the nodes may get outdated secrets",
                       session->id);
}

static int postpone(json_object *record, bool accepts, json_object **unchecked, memories_error **error)
{
    *unchecked = accepts ? NULL : json_ref(pending_get(record, PENDING_UNCHECKED));
    if (!*unchecked)
        *unchecked = json_build(JSON_INT("generation", record_generation(record)), JSON_INT("at_ms", clock_now_ms()),
                                JSON_BOOL("is_accepted", accepts));
    return *unchecked ? 0 : error_no_memory(error);
}

int older_state_check(struct session *session, uint32_t flags, json_object **unchecked, memories_error **error)
{
    if (!store_is_shared(session->store) || !record_has_worked(session->record))
        return 0;

    const struct finding finding = ask_nodes(session);
    if (!finding.has_answer)
        warn_of_silence(session);
    if (!finding.generation)
        return postpone(session->record, flags & MEMORIES_ALLOW_DOWNGRADE, unchecked, error);
    if (!finding.is_older)
        return 0;
    if (is_refused(session) && !(flags & (MEMORIES_ALLOW_DOWNGRADE | MEMORIES_FROM_CACHE)))
        return refuse(session, error);

    warn_of_older(session);
    AUTO_JSON json_object *changes = json_object_new_object();
    if (record_set_generation(changes, MAX(finding.generation, record_generation(session->record))))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

/* ---- On the main path ---- */

/* A full disk must not block the change that frees it. */
static void write_stamp(struct session *session, json_object *node, json_object *stored)
{
    AUTO_JSON json_object *stamp = make_stamp(session);
    AUTO_ERROR memories_error *problem = NULL;
    if (stamp && !json_equal(stamp, stored) && private_store_write(session, node, STAMP_FILE, stamp, &problem))
        session_printf(session, MEMORIES_EVENT_WARNING, "state",
                       "can't record this change on %s, so that node can't be used to detect that the shared state "
                       "is outdated: %s",
                       resource_node(node), memories_error_message(problem));
}

/* Does for nodes without shipments what a receiver does with each shipment. */
static struct finding stamp_nodes(struct session *session)
{
    AUTO_JSON json_object *nodes = store_is_shared(session->store) ? choose_nodes(session) : NULL;
    struct finding finding = { 0 };
    json_each_while(nodes, node, !finding.is_older) {
        AUTO_JSON json_object *stored = shipment_of(spec_of(session, node)) ? NULL : read_stamp(session, node);
        compare(session->record, stored, &finding);
        if (stored && !finding.is_older)
            write_stamp(session, node, stored);
    }
    return finding;
}

int older_state_guard(struct session *session, memories_error **error)
{
    if (!record_has_worked(session->record) || !stamp_nodes(session).is_older)
        return 0;
    if (is_refused(session))
        return refuse(session, error);

    warn_of_older(session);
    return 0;
}

int older_state_confirm(struct session *session, memories_error **error)
{
    if (stamp_nodes(session).is_older)
        warn_of_older(session);

    /* Otherwise a later return to this very state would be accepted too. */
    return is_accepted(session->record) ? session_set_pending(session, PENDING_UNCHECKED, NULL, error) : 0;
}
