/* provider_logs.c - the nodes' logs as their provider has them, see provider_logs.h */
#include "operations/logs/provider_logs.h"

#include "core/base/error.h"
#include "core/store/resource.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"

int logs_of_nodes(struct session *session, const struct call_environment *environment, const struct log_request *wanted,
                  memories_error **error)
{
    const struct plugin *provider = session->provider;
    if (!provider->ops.provider.logs)
        return error_set(error, MEMORIES_UNSUPPORTED, "provider %s does not provide logs", provider->name);
    if (wanted->console && !json_get_bool(provider->description, "console", false)) {
        error_set(error, MEMORIES_UNSUPPORTED, "provider %s can't read the consoles of its nodes", provider->name);
        error_hint(error, "`memories logs %s` prints the nodes' logs", session->id);
        return MEMORIES_UNSUPPORTED;
    }
    if (wanted->node && !json_find(record_nodes(session->record), "name", wanted->node)) {
        error_set(error, MEMORIES_NOT_FOUND, "%s has no node %s", session->id, wanted->node);
        error_hint(error, "`memories show %s` lists the deployment's nodes", session->id);
        return MEMORIES_NOT_FOUND;
    }
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *request = json_object_new_object();
    if (!resources)
        return MEMORIES_FAILED;
    if (json_set_int(request, "version", 1) || json_set_string(request, "node", wanted->node) ||
        log_request_write(wanted, request) || json_set_bool(request, "follow", wanted->follow) ||
        json_set(request, "resources", json_ref(resources)))
        return error_no_memory(error);
    return call_instance_document(provider, environment, "logs", session->instance, request, NULL, error);
}

void logs_warn_missing(struct session *session, const memories_error *problem)
{
    session_printf(session, MEMORIES_EVENT_WARNING, "logs", "the nodes' own logs are omitted: %s",
                   memories_error_message(problem));
}
