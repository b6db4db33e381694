/* update_check.c - what a topology says of an update before it is recorded, see update.h */
#include "operations/change/update.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/change/last_good.h"
#include "operations/packing/packing.h"
#include "operations/session/events.h"
#include "operations/session/topology_request.h"

static json_object *request_of(struct session *session, json_object *wanted, memories_error **error)
{
    AUTO_JSON json_object *proven = NULL;
    AUTO_JSON json_object *request = session_topology_request(session, "update", NULL, error);
    if (!request || last_good_proven_spec(session, &proven, error))
        return NULL;
    if (json_set_bool(request, "check", true) || json_set(request, "wanted", json_ref(wanted)) ||
        json_set(request, "proven", json_ref(proven)) || packing_tell_files(session->context, request))
        return error_null(error);
    return STEAL(request);
}

/* Gives each loss the members that those of replaced nodes have. */
static int complete_losses(json_object *losses, json_object *request)
{
    AUTO_JSON json_object *nodes = json_index(json_get_array(request, "nodes"), "name");
    json_each(losses, loss) {
        const char *node = json_get_string(loss, "node");
        if (json_set_string(loss, "key", node ? json_get_string(json_get(nodes, node), "key") : NULL) ||
            json_set_new(loss, "paths", json_object_new_array()) || json_set_bool(loss, "gone", false) ||
            json_set_bool(loss, "left_behind", true))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int update_check_ask(struct session *session, struct blueprint *blueprint, memories_error **error)
{
    const struct plugin *topology = session->topology;
    if (!topology->ops.topology.converge || !json_get_bool(topology->description, "checks_updates", false))
        return 0;
    AUTO_JSON json_object *request = request_of(session, blueprint->spec, error);
    if (!request || !json_count(json_get_array(request, "nodes")))
        return request ? 0 : MEMORIES_FAILED;
    int failed = call_document(topology, &session->environment, "converge", request, &blueprint->check, error);
    if (failed)
        return failed;
    json_object *pinned = json_get_object(blueprint->check, "pinned");
    if ((pinned && json_set(record_spec(session->record), "pinned", json_ref(pinned))) ||
        complete_losses(json_get_array(blueprint->check, "data_loss"), request))
        return error_no_memory(error);
    return 0;
}

static const char *text_of(json_object *loss, const char *key)
{
    return json_get_string_or(loss, key, "");
}

int update_check_refuse_losses(json_object *check, memories_error **error)
{
    json_object *losses = json_get_array(check, "data_loss");
    json_object *first = NULL;
    json_each_while(losses, loss, !first)
        if (!json_get_bool(loss, "intended", false))
            first = loss;
    if (!first)
        return 0;
    const char *hint = text_of(first, "hint");
    error_set(error, MEMORIES_UNSUPPORTED, "the change leaves data behind on %s", text_of(first, "node"));
    error_cause(error, "%s%s", text_of(first, "reason"), json_count(losses) > 1 ? " (memories plan lists more)" : "");
    error_hint(error, "%s%sto continue without the data, add --allow-data-loss", hint, *hint ? "; " : "");
    return MEMORIES_UNSUPPORTED;
}

void update_check_say(struct session *session, json_object *check)
{
    json_object *settings = json_get_array(check, "settings"), *losses = json_get_array(check, "data_loss");
    json_each(settings, setting)
        session_printf(session, MEMORIES_EVENT_PHASE, "change", "change %s", text_of(setting, "text"));
    json_each(losses, loss)
        session_printf(session, MEMORIES_EVENT_WARNING, "left behind", "data is left behind on %s: %s",
                       text_of(loss, "node"), text_of(loss, "reason"));
}
