/* static_ips.c - public addresses that are reserved before their nodes are created, see report.h */
#include "operations/session/addresses.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/drift.h"
#include "core/store/resource.h"
#include "operations/session/resources.h"

json_object *static_ips_holders(json_object *choices)
{
    AUTO_JSON json_object *holders = json_object_new_object();
    json_each_member(choice_nodes(choices), name, choice) {
        const char *key = json_get_string(choice, "access_resource");
        if (key && json_set_string(holders, name, key))
            return NULL;
    }
    return STEAL(holders);
}

static int add_address(json_object *choice, const char *address)
{
    json_object *addresses = json_get_array(choice, "addresses");
    if (!addresses) {
        addresses = json_object_new_array();
        const char *inside = json_get_string(choice, "address");
        if (json_set_new(choice, "addresses", addresses) || (inside && json_add_string(addresses, inside)))
            return MEMORIES_NO_MEMORY;
    }
    return json_add_string(addresses, address) || json_set_string(choice, "access_address", address);
}

/* The output in which a recorded resource tells the address that it holds. */
static const char *output_of(json_object *types, json_object *holder)
{
    return drift_static_address(holder ? json_get(types, resource_type(holder)) : NULL, "output");
}

static json_object *with_addresses(json_object *types, json_object *choices, json_object *holders,
                                   json_object *recorded)
{
    AUTO_JSON json_object *copy = json_copy(choices), *there = json_index(recorded, "key");
    if (!copy || !there)
        return NULL;
    json_each_member(holders, node, key) {
        json_object *holder = json_get(there, json_object_get_string(key));
        const char *address = json_get_string(resource_outputs(holder), output_of(types, holder));
        if (address && add_address(json_get(choice_nodes(copy), node), address))
            return NULL;
    }
    return STEAL(copy);
}

json_object *static_ips_choices(struct session *session, json_object *choices, memories_error **error)
{
    AUTO_JSON json_object *holders = static_ips_holders(choices);
    if (holders && !json_object_object_length(holders))
        return choices ? json_ref(choices) : json_object_new_object();
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    json_object *types = json_get_object(session->provider->description, "resource_types");
    json_object *completed = holders && recorded ? with_addresses(types, choices, holders, recorded) : NULL;
    return recorded && !completed ? error_null(error) : completed;
}

int static_ips_check(struct session *session, json_object *holders, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *there = json_index(recorded, "key");
    if (!recorded || !there)
        return recorded ? error_no_memory(error) : MEMORIES_FAILED;
    json_object *types = json_get_object(session->provider->description, "resource_types");
    json_each_member(holders, node, key) {
        json_object *holder = json_get(there, json_object_get_string(key));
        const char *output = output_of(types, holder);
        if (resource_state(holder) != RESOURCE_READY || json_get_string(resource_outputs(holder), output))
            continue;
        error_set(error, MEMORIES_INTERNAL,
                  "the resource %s lacks the output \"%s\", which should contain the address of %s",
                  json_object_get_string(key), output, node);
        error_hint(error, "this is a defect of the provider %s; see `static_address` in docs/sdk/documents.md",
                   session->provider->name);
        return MEMORIES_INTERNAL;
    }
    return 0;
}

bool static_ips_have_changed(struct session *session, json_object *before)
{
    AUTO_JSON json_object *now = static_ips_choices(session, record_choices(session->record), NULL);
    AUTO_JSON json_object *holders = static_ips_holders(now);
    json_each_member(holders, node, key) {
        if (!json_equal(json_get(json_get(choice_nodes(before), node), "access_address"),
                        json_get(json_get(choice_nodes(now), node), "access_address")))
            return true;
    }
    return false;
}
