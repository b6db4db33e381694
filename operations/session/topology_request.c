/* topology_request.c - what a topology is told about a deployment's nodes */
#include "operations/session/topology_request.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/secret_values.h"
#include "operations/packing/packing.h"
#include "operations/record/pending.h"
#include "operations/session/addresses.h"
#include "operations/session/filter.h"
#include "operations/session/lineages.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"

static json_object *topology_node(const struct session *session, json_object *resource, json_object *by_name)
{
    const char *name = resource_node(resource);
    json_object *outputs = resource_outputs(resource);
    bool is_unseen = session_is_unseen(session, resource) || resource_is_unread(resource);
    bool is_unannounced =
        session->command.announced && !json_get(session->command.announced, json_get_string(outputs, "address"));
    AUTO_JSON json_object *node =
        json_build(JSON_TEXT("name", name), JSON_TEXT("role", json_get_string(json_get_object(by_name, name), "role")),
                   JSON_TEXT("state", resource_state_name(resource)), JSON_TEXT("key", resource_key(resource)));
    if (!node || (is_unseen && json_set_bool(node, "unseen", true)) ||
        (is_unannounced && json_set_bool(node, "unannounced", true)) ||
        json_set(node, "outputs", outputs ? json_ref(outputs) : json_object_new_object()))
        return NULL;
    return STEAL(node);
}

json_object *session_topology_nodes(struct session *session, json_object *spec, json_object *resources)
{
    json_object *spec_nodes = json_get_array(spec, "nodes");
    AUTO_JSON json_object *by_name = json_index(spec_nodes, "name");
    AUTO_JSON json_object *there = json_object_new_array();
    AUTO_JSON json_object *nodes = json_object_new_array();
    json_each_while(resources, resource, there)
        if (resource_node(resource) && session_type_is(session, resource, "is_node") &&
            json_add(there, json_ref(resource)))
            return NULL;
    AUTO_JSON json_object *by_node = json_index(there, "node");
    if (!by_name || !there || !nodes || !by_node)
        return NULL;
    json_each(spec_nodes, spec_node) {
        json_object *resource = json_get(by_node, json_get_string(spec_node, "name"));
        if (resource && json_add(nodes, topology_node(session, resource, by_name)))
            return NULL;
    }
    json_each(there, resource)
        if (!json_get(by_name, resource_node(resource)) && json_add(nodes, topology_node(session, resource, by_name)))
            return NULL;
    return STEAL(nodes);
}

json_object *session_topology_request_of(struct session *session, json_object *record, const char *reason,
                                         json_object *resources, memories_error **error)
{
    json_object *spec = record_spec(record), *mtu = json_get(record_choices(record), "mtu");
    AUTO_JSON json_object *request = json_object_new_object();
    json_object *nodes = session_topology_nodes(session, spec, resources);
    AUTO_JSON json_object *values = session_secret_values(session, record);
    AUTO_JSON json_object *whole = values ? secret_values_put(spec, values) : NULL;
    if (!nodes || json_set(request, "nodes", nodes) || json_set_int(request, "version", 1) ||
        json_set_string(request, "deployment", session->id) || json_set_string(request, "reason", reason) ||
        json_set_int(request, "elapsed_ms", session_elapsed_ms(session)) || !whole ||
        json_set(request, "spec", json_ref(whole)) || (mtu && json_set(request, "mtu", json_ref(mtu))) ||
        json_set_optional_ref(request, "tools", pending_get(record, PENDING_TOOLS)) ||
        balancer_tell(session, record, resources, request) || packing_tell_files(session->context, request))
        return error_null(error);
    return lineages_tell(session, request, error) ? NULL : STEAL(request);
}

json_object *session_topology_request(struct session *session, const char *reason, json_object *resources,
                                      memories_error **error)
{
    AUTO_JSON json_object *known = resources ? json_ref(resources) : session_recorded(session, error);
    return known ? session_topology_request_of(session, session->record, reason, known, error) : NULL;
}

json_object *session_refreshed_request(struct session *session, const char *reason, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    return resources ? session_topology_request(session, reason, resources, error) : NULL;
}

/* ---- The status ---- */

/* The status of a deployment without nodes: none is created yet, or all are deleted. */
static json_object *without_nodes(memories_error **error)
{
    json_object *answer =
        json_build(JSON_TEXT("status", "unavailable"), JSON_TEXT("message", "the deployment currently has no nodes"),
                   JSON_NEW("members", json_object_new_array()), JSON_NEW("services", json_object_new_array()));
    return answer ? answer : error_null(error);
}

/* Adds "up_ms" to each node in the topology's request: how long its youngest program has been running. */
static int add_uptimes(json_object *programs, json_object *request)
{
    AUTO_JSON json_object *by_node = json_object_new_object();
    json_each(programs, program) {
        const char *node = json_get_string(program, "node");
        int64_t up_ms = json_get_int(program, "up_ms", -1);
        if (up_ms >= 0 && up_ms < json_get_int(by_node, node, INT64_MAX) && json_set_int(by_node, node, up_ms))
            return MEMORIES_NO_MEMORY;
    }
    json_each(json_get_array(request, "nodes"), node) {
        json_object *up_ms = json_get(by_node, json_get_string(node, "name"));
        if (up_ms && json_set(node, "up_ms", json_ref(up_ms)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

json_object *session_topology_ask(struct session *session, json_object *resources, json_object *programs,
                                  unsigned depth, json_object *user, memories_error **error)
{
    AUTO_JSON json_object *request = resources ? session_topology_request(session, "status", resources, error) : NULL;
    AUTO_JSON json_object *answer = NULL;
    if (!request)
        return NULL;
    if ((programs ? add_uptimes(programs, request) : json_set_bool(request, "brief", true)) ||
        (user && json_set(request, "user", json_ref(user))) ||
        (depth & STATUS_MAY_LOG_IN && json_set_bool(request, "may_log_in", true)) ||
        (depth & STATUS_PARTS && json_set_bool(request, "check_parts", true)) ||
        (depth & STATUS_VERIFY && json_set_bool(request, "verify", true)) ||
        (depth & STATUS_FOR_BACKUP && json_set_bool(request, "for_backup", true)) ||
        (depth & STATUS_FOR_MIGRATION && json_set_bool(request, "for_migration", true)) ||
        (depth & STATUS_HELD && json_set_bool(request, "held", true)) ||
        (depth & STATUS_THOROUGH && json_set_bool(request, "thorough", true)))
        return error_null(error);
    if (session->plugins.missing && session_require_open(session, true, error))
        return NULL;
    if (!session->topology->ops.topology.status) {
        error_set(error, MEMORIES_UNSUPPORTED, "topology %s does not report a status", session->topology->name);
        return NULL;
    }
    if (!json_count(json_get_array(request, "nodes")))
        return without_nodes(error);
    AUTO_ERROR memories_error *problem = NULL;
    if (call_document(session->topology, &session->environment, "status", request, &answer, &problem)) {
        if (!session_refuse_lost_secrets(session, error))
            error_move(error, STEAL(problem));
        return NULL;
    }
    if (json_object_is_type(answer, json_type_object))
        return filter_document(session, STEAL(answer));
    error_set(error, MEMORIES_INTERNAL,
              "topology %s: `status` returned no document; the plugin is defective, because "
              "this callback must return the deployment's status",
              session->topology->name);
    return NULL;
}

json_object *session_topology_status(struct session *session, json_object *resources, json_object *programs,
                                     memories_error **error)
{
    return session_topology_ask(session, resources, programs, 0, NULL, error);
}

json_object *session_topology_glance(struct session *session, json_object *resources, unsigned depth)
{
    AUTO_JSON json_object *programs = json_object_new_array();
    int64_t deadline_ms = session->environment.deadline_ms;
    session->environment.deadline_ms = clock_monotonic_ms();
    session->environment.limits_only_requests = true;
    json_object *status = session_topology_ask(session, resources, programs, depth, NULL, NULL);
    session->environment.limits_only_requests = false;
    session->environment.deadline_ms = deadline_ms;
    return status;
}
