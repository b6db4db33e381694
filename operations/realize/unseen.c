/* unseen.c - an update beside a node whose state is unknown, see realize.h */
#include "operations/realize/realize.h"

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/run.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

static bool must_change_nodes(struct session *session, json_object *resources)
{
    const struct plan_request request = { .desired = record_resources(session->record),
                                          .recorded = resources,
                                          .resource_types = json_get(session->provider->description, "resource_types"),
                                          .can_update = session->provider->ops.provider.update != NULL };
    AUTO_PLAN struct plan *plan = plan_make(&request, NULL);
    bool must = !plan;
    array_each_while(plan->operations, plan->count, operation, !must)
        must = operation->node &&
               !(operation->kind == OPERATION_START && json_get_bool(session->command.unseen, operation->key, false));
    return must;
}

static size_t warn_of_unseen(struct session *session, json_object *resources)
{
    size_t count = 0;
    json_each(resources, node) {
        if (!session_type_is(session, node, "is_node") ||
            !json_get_bool(session->command.unseen, resource_key(node), false))
            continue;
        count++;
        session_printf(session, MEMORIES_EVENT_WARNING, "update",
                       "%s is down or unreachable; the update does not wait for it, because the update changes no "
                       "nodes",
                       resource_node(node));
    }
    return count;
}

/* A changed firewall may let connections pass that are open already. */
static json_object *status_on_new_connections(struct session *session, json_object *resources, memories_error **error)
{
    struct http_client *usual = session->environment.http, *fresh = http_client_new(error);
    if (!fresh)
        return NULL;
    session->environment.http = fresh;
    json_object *status = session_topology_status(session, resources, NULL, error);
    session->environment.http = usual;
    http_client_free(fresh);
    return status;
}

static int check_members(struct session *session, json_object *resources, json_object *before, memories_error **error)
{
    AUTO_JSON json_object *status = status_on_new_connections(session, resources, error);
    AUTO_JSON json_object *members = status ? json_index(json_get_array(status, "members"), "name") : NULL;
    if (!members)
        return status ? error_no_memory(error) : memories_error_code(*error);
    for (size_t i = 0; i < json_count(before); i++) {
        const char *name = json_get_string(json_at(before, i), "name");
        json_object *member = name ? json_get(members, name) : NULL;
        if (!name || !json_get_bool(json_at(before, i), "healthy", false) || json_get_bool(member, "healthy", false))
            continue;
        const char *why = json_get_string(member, "message");
        error_set(error, MEMORIES_FAILED, "%s was healthy before this update, but is no longer healthy", name);
        error_cause(error, "%s", why ? why : "the topology plugin gave no reason");
        error_hint(error, "check whether the firewall rules allow access from this machine and from the other nodes");
        error_from_converge(error, true);
        return MEMORIES_FAILED;
    }
    return 0;
}

int unseen_pass_by(struct session *session, json_object *former, json_object **seen, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    if (!resources)
        return memories_error_code(*error);
    session->command.passes_unseen = !must_change_nodes(session, resources) && warn_of_unseen(session, resources);
    if (!session->command.passes_unseen)
        return 0;
    AUTO_JSON json_object *nodes = json_index(resources, "node");
    if (!nodes)
        return error_no_memory(error);

    *seen = session_topology_status(session, resources, NULL, NULL);
    const struct engine_exceptions except = { .nodes = nodes };
    int failed = session_set_pending(session, PENDING_SHIPPED, json_ref(pending_get(former, PENDING_SHIPPED)), error);
    if (!failed)
        failed = session_run_engine_except(session, record_resources(session->record), false, &except, error);
    if (failed || !*seen || session->options.reason != FOR_UPDATE)
        return failed;

    return check_members(session, resources, json_get_array(*seen, "members"), error);
}
