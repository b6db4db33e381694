/* kept_advice.c - says which DNS records have to move where, see report.h */
#include "operations/session/addresses.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/drift.h"
#include "core/store/resource.h"
#include "operations/blueprint/kept.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"

#define LISTED_MAX 5

const char *kept_address_of(const struct session *session, json_object *resource)
{
    if (!resource || resource_state(resource) == RESOURCE_LOST)
        return NULL;
    json_object *type = engine_type_of(session->provider, resource_type(resource));
    const char *output = json_get_bool(type, "is_balancer", false) ? "address" : drift_static_address(type, "output");
    return json_get_string(resource_outputs(resource), output);
}

static int add_target(json_object *targets, const struct session *session, json_object *kept, json_object *holder)
{
    const char *address = kept_address_of(session, holder);
    return address && !json_find(kept, "key", json_get_string(holder, "key")) ? json_add_string(targets, address) : 0;
}

json_object *kept_targets(const struct session *session, json_object *spec, json_object *choices,
                          json_object *resources)
{
    json_object *kept = kept_get(spec, "addresses"), *members = json_get(json_get(spec, "load_balancer"), "nodes");
    bool is_balanced = json_find(kept, "to", "balancer");
    AUTO_JSON json_object *targets = json_object_new_array();
    int failed = !targets;
    json_each_while(resources, resource, !failed && is_balanced)
        if (session_type_is(session, resource, "is_balancer"))
            failed = add_target(targets, session, kept, resource);
    json_each_string_while(members, node, !failed && !is_balanced) {
        const char *key = json_get_string(json_get(choice_nodes(choices), node), "access_resource");
        failed = add_target(targets, session, kept,
                            key ? json_find(resources, "key", key) : json_find(resources, "node", node));
    }
    return failed ? NULL : STEAL(targets);
}

/* A new string. */
static char *describe_move(json_object *entry, json_object *targets)
{
    AUTO_FREE char *names = json_join(json_get(entry, "names"), NULL, ", ", LISTED_MAX);
    AUTO_FREE char *addresses = json_join(targets, NULL, ", ", LISTED_MAX);
    const char *place = json_says(entry, "to", "balancer") ? "the load balancer's address" : "the nodes' addresses";
    if (!names || !addresses)
        return NULL;
    if (!json_get_string(entry, "to"))
        return text_format("remove the DNS record of %s, or point it elsewhere", names);
    if (json_get_bool(entry, "in_the_way", false))
        return text_format("remove the DNS record of %s, because the new IP address can only be created after the "
                           "current IP address is released",
                           names);
    if (*addresses)
        return text_format("move the DNS record of %s to %s", names, addresses);
    return text_format("move the DNS record of %s to %s (see the output of the update)", names, place);
}

json_object *kept_advice(const struct session *session, json_object *spec, json_object *choices, json_object *resources)
{
    json_object *kept = kept_get(spec, "addresses");
    AUTO_JSON json_object *lines = json_object_new_array();
    AUTO_JSON json_object *targets = kept ? kept_targets(session, spec, choices, resources) : NULL;
    json_each(kept, entry) {
        const char *address = kept_address_of(session, json_find(resources, "key", json_get_string(entry, "key")));
        if (!address)
            continue;
        AUTO_FREE char *move = targets ? describe_move(entry, targets) : NULL;
        AUTO_FREE char *line =
            move ? text_format(
                       "the IP address %s is kept, because %s: %s; then `memories update %s` releases the address",
                       address,
                       json_get_bool(entry, "unknown", false)
                           ? "the DNS lookup failed, so a record may still point to the address"
                           : "a DNS record points to it",
                       move, session->id)
                 : NULL;
        if (!line || json_add_string(lines, line))
            return NULL;
    }
    return STEAL(lines);
}

int kept_report(const struct session *session, json_object *resources, json_object *status)
{
    AUTO_JSON json_object *lines =
        kept_advice(session, record_spec(session->record), record_choices(session->record), resources);
    int failed = !lines;
    json_each_string_while(lines, line, !failed)
        failed = verdict_warn(status, line);
    return failed;
}

int kept_warn(struct session *session, memories_error **error)
{
    json_object *spec = record_spec(session->record);
    if (!json_get(spec, KEPT))
        return 0;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *lines = kept_advice(session, spec, record_choices(session->record), resources);
    json_each_string(lines, line)
        session_say(session, MEMORIES_EVENT_WARNING, "balance", line);
    return !resources ? MEMORIES_FAILED : lines ? 0 : error_no_memory(error);
}
