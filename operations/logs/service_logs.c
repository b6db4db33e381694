/* service_logs.c - the logs of the services that a topology runs on its nodes, see service_logs.h */
#include "operations/logs/service_logs.h"

#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/record/upgrade.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* The topology is asked for this many nodes in one call. It keeps everything that it reads in memory until it returns.
 */
#define NODES_AT_ONCE 16
#define POLL_AFTER_MS 1000

bool service_logs_has(const struct session *session)
{
    return session->topology->ops.topology.service_logs != NULL;
}

void service_logs_close(struct service_logs *services)
{
    json_object_put(services->request);
    json_object_put(services->nodes);
    json_object_put(services->versions);
    json_object_put(services->cursor);
}

/* Reads the nodes from the store, if one of them has changed since the last time. */
static int read_nodes(struct service_logs *services, memories_error **error)
{
    struct session *session = services->session;
    if (store_refresh(session->store, error))
        return MEMORIES_FAILED;
    AUTO_JSON json_object *versions = store_node_versions(session->store, session->id, error);
    if (!versions || (services->versions && json_equal(versions, services->versions)))
        return versions ? 0 : MEMORIES_FAILED;
    AUTO_JSON json_object *record = store_deployment_find(session->store, session->id, error);
    if (record && record_upgrade(record))
        return error_no_memory(error);
    AUTO_JSON json_object *resources = record ? session_recorded(session, error) : NULL;
    AUTO_JSON json_object *request =
        resources ? session_topology_request_of(session, record, "logs", resources, error) : NULL;
    AUTO_JSON json_object *chosen = json_object_new_array();
    if (!request || !chosen)
        return request ? error_no_memory(error) : MEMORIES_FAILED;
    json_each(json_get_array(request, "nodes"), one) {
        const char *wanted = services->wanted->node;
        if ((!wanted || !strcmp(json_get_string(one, "name"), wanted)) && json_add(chosen, json_ref(one)))
            return error_no_memory(error);
    }
    if (log_request_write(services->wanted, request))
        return error_no_memory(error);
    json_replace(&services->request, STEAL(request));
    json_replace(&services->nodes, STEAL(chosen));
    json_replace(&services->versions, STEAL(versions));
    return 0;
}

int service_logs_open(struct service_logs *services, struct session *session, const struct log_request *wanted,
                      int (*on_stream)(const char *node, const char *bytes, size_t count, void *user_data),
                      void *user_data, memories_error **error)
{
    *services = (struct service_logs){ .session = session, .environment = session->environment, .wanted = wanted };
    services->environment.on_stream = on_stream;
    services->environment.user_data = user_data;
    return read_nodes(services, error);
}

/* Asks for the logs of some nodes, beginning with number `first`. Adds to `next` where their logs end now. */
static int ask_some(struct service_logs *services, size_t first, json_object *next, memories_error **error)
{
    const struct plugin *topology = services->session->topology;
    AUTO_JSON json_object *answer = NULL;
    json_object *nodes = json_object_new_array();
    int failed = json_set(services->request, "nodes", nodes) ||
                 json_set(services->request, "cursor", json_ref(services->cursor));
    for (size_t i = first; !failed && i < json_count(services->nodes) && i < first + NODES_AT_ONCE; i++)
        failed = json_add(nodes, json_ref(json_object_array_get_idx(services->nodes, i)));
    if (failed)
        return error_no_memory(error);
    failed = call_document(topology, &services->environment, "service_logs", services->request, &answer, error);
    json_each_member(failed ? NULL : json_get_object(answer, "cursor"), name, value) {
        /* an answer may repeat the old position of nodes that were asked in another call: only a new position counts */
        bool is_new = !json_get(next, name) || !json_equal(value, json_get(services->cursor, name));
        failed = failed || (is_new && json_set(next, name, json_ref(value)));
    }
    return failed;
}

int service_logs_ask(struct service_logs *services, const atomic_bool *is_stopped, memories_error **error)
{
    AUTO_JSON json_object *next = json_object_new_object();
    int failed = !next ? error_no_memory(error) : services->wanted->follow ? read_nodes(services, error) : 0;
    for (size_t i = 0; !failed && i < json_count(services->nodes) && !atomic_load(is_stopped); i += NODES_AT_ONCE)
        failed = ask_some(services, i, next, error);
    if (!failed)
        json_replace(&services->cursor, STEAL(next));
    return failed;
}

/* Engines come and go meanwhile: what fails now may work in the next round. */
void service_logs_follow(struct service_logs *services, const atomic_bool *is_stopped,
                         void (*after_round)(void *user_data, int64_t began_ms))
{
    struct session *session = services->session;
    while (!atomic_load(is_stopped) && !atomic_load(&session->context->cancel)) {
        AUTO_ERROR memories_error *ignored = NULL;
        int64_t began_ms = clock_now_ms();
        service_logs_ask(services, is_stopped, &ignored);
        if (after_round)
            after_round(services->environment.user_data, began_ms);
        clock_wait(POLL_AFTER_MS, &session->context->cancel);
    }
}
