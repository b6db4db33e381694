/* overview.c - what a status tells besides health: the name, the endpoints and the node's programs, see report.h */
#include "operations/status/report.h"

#include "core/base/json.h"

/* The only node of a deployment; NULL if it has several. */
static json_object *only_node(const struct session *session)
{
    json_object *nodes = record_nodes(session->record);
    return json_count(nodes) == 1 ? json_at(nodes, 0) : NULL;
}

int overview_put_programs(const struct session *session, json_object *programs, json_object *status)
{
    static const char *const details[] = { "up_ms", "restarts", "short_runs", "exit", NULL };
    json_object *bootstrap = json_get(only_node(session), "bootstrap");
    json_object *overlap = json_get(record_spec(session->record), "overlap");

    json_each(json_get_array(bootstrap, "services"), service) {
        const char *name = json_get_string(service, "name");
        json_object *reported = json_find(programs, "name", name);
        json_object *entry = json_add_new_object(json_ensure_array(status, "node_programs"));
        if (json_fill(entry, JSON_TEXT("name", name),
                      JSON_TEXT("state", json_get_string_or(reported, "state", "unknown"))))
            return MEMORIES_NO_MEMORY;
        if (json_take_members(entry, reported, details))
            return MEMORIES_NO_MEMORY;
        /* The supervisor knows only the master process, which outlasts the versions of such a service. */
        if (json_says(overlap, "service", name))
            json_object_object_del(entry, "up_ms");
    }
    return 0;
}

int overview_put_identity(const struct session *session, json_object *status)
{
    json_object *endpoints = json_get_array(record_result(session->record), "endpoints");
    return json_fill(status, JSON_OPTIONAL_TEXT("deployment_name", record_name(session->record)),
                     JSON_OPTIONAL_REF("client_endpoints", endpoints));
}
