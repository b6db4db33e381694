/* service_restart.c - one service is restarted, see service_restart.h */
#include "operations/change/service_restart.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/node/enter.h"
#include "operations/node/node_command.h"
#include "operations/record/names.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"

/* ---- What can be restarted ---- */

static int refuse_unknown(const struct session *session, const char *service, json_object *services,
                          memories_error **error)
{
    AUTO_JSON json_object *names = json_object_new_object();
    json_object *spec = record_spec(session->record);
    bool failed = !names || (services ? names_add(names, services) : names_add_programs(names, spec));
    AUTO_FREE char *list = failed ? NULL : names_list(names);
    error_set(error, MEMORIES_NOT_FOUND, "%s has no service \"%s\"", session->id, service);
    if (list && *list)
        error_hint(error, "available services: %s", list);
    return MEMORIES_NOT_FOUND;
}

static int refuse(const struct session *session, const char *kind, const struct plugin *plugin, memories_error **error)
{
    error_set(error, MEMORIES_UNSUPPORTED, "%s %s does not support restarting a single service", kind, plugin->name);
    error_hint(error, "restart the nodes with all of their services: memories restart %s", session->id);
    return MEMORIES_UNSUPPORTED;
}

/* Before anything is on record: whether this machine gets to all of them. */
static int require_entry(struct session *session, json_object *nodes, memories_error **error)
{
    const struct plugin *provider = session->provider;
    if (!provider->ops.provider.enter || !json_get_bool(provider->description, "restarts_services", false))
        return refuse(session, "provider", provider, error);
    int failed = exec_check(session, error);
    json_each_string_while(nodes, node, !failed) {
        const struct node_command command = { .node = node,
                                              .words = (const char *const[]){ "true", NULL },
                                              .doing = "run a program" };
        failed = node_command_run(session, &command, error);
    }
    return failed;
}

/* *nodes: those that have it, as a new reference; NULL for a service that the topology restarts. */
static int require(struct session *session, const char *service, json_object **nodes, memories_error **error)
{
    json_object *services = json_get_array(record_spec(session->record), "services");
    bool is_known = json_find(services, "name", service);
    if (json_get_bool(session->topology->description, "restarts_services", false))
        return is_known ? 0 : refuse_unknown(session, service, services, error);
    if (is_known)
        return refuse(session, "topology", session->topology, error);
    *nodes = names_of_hosts(session->record, service);
    if (!*nodes)
        return error_no_memory(error);
    return json_count(*nodes) ? require_entry(session, *nodes, error) : refuse_unknown(session, service, NULL, error);
}

/* ---- The record ---- */

int service_restart_record(struct session *session, const char *service, memories_error **error)
{
    AUTO_JSON json_object *nodes = NULL;
    int failed = require(session, service, &nodes, error);
    if (failed)
        return failed;
    AUTO_JSON json_object *restart =
        json_build(JSON_TEXT("service", service), JSON_TEXT("at", CLOCK_TEXT(clock_now_ms(), true)),
                   JSON_OPTIONAL_REF("nodes", nodes));
    if (!restart)
        return error_no_memory(error);
    session_audit(session, "restart", json_ref(restart));
    return session_set_pending(session, PENDING_RESTART, json_ref(restart), error);
}
