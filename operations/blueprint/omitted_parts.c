/* omitted_parts.c - refuses a design that needs an omitted part, see omitted_parts.h */
#include "operations/blueprint/omitted_parts.h"

#include "common/base/text.h"
#include "common/product/gateway.h"
#include "common/product/omission.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"
#include "operations/context/care_lock.h"
#include "operations/record/care.h"
#include "operations/record/record.h"
#include "operations/shared/shared.h"

static int refuse(const struct omission *omission, const char *key, memories_error **error)
{
    memories_error *refusal = NULL;
    error_set(&refusal, MEMORIES_UNSUPPORTED, "%s, which this configuration needs", omission->problem);
    error_where(&refusal, "%s", key);
    error_hint(&refusal, "%s", omission->hint);

    error_chain(error, refusal);
    return MEMORIES_UNSUPPORTED;
}

/* A provider's own packages are programs of this installation. */
static bool lacks_package(const struct plugin *provider, json_object *nodes, struct omission *omission)
{
    json_each_string(json_get_array(provider->description, "own_packages"), name) {
        if (!omission_of_program(name, omission))
            continue;

        json_each(nodes, node)
            if (json_find(json_get_array(json_get(node, "bootstrap"), "packages"), "name", name))
                return true;
    }
    return false;
}

static bool lacks_gateway(json_object *nodes, struct omission *omission)
{
    json_each(nodes, node)
        if (gateway_is_wanted(node))
            return omission_of_program(GATEWAY_PROGRAM, omission);
    return false;
}

int omitted_parts_check_record(const struct plugin *provider, json_object *record, memories_error **error)
{
    if (!blueprint_is_on_this_machine(provider))
        return 0;

    struct omission omission;
    json_each(record_nodes(record), node) {
        json_each(json_get_array(json_get(node, "bootstrap"), "packages"), package) {
            if (omission_of_program(json_get_string(package, "name"), &omission))
                return error_with_hint(error, MEMORIES_UNSUPPORTED, omission.hint, "%s, which %s needs",
                                       omission.problem, record_id(record));
        }
    }
    return 0;
}

int omitted_parts_check_programs(const struct plugin *provider, const struct blueprint *blueprint,
                                 memories_error **error)
{
    const char *own_program = json_get_string(json_get(blueprint->spec, "own_program"), "name");
    json_object *nodes = json_get_array(blueprint->spec, "nodes");

    struct omission omission;
    int failed = 0;
    if (omission_of_program(own_program, &omission) || lacks_package(provider, nodes, &omission))
        failed = refuse(&omission, "config", error);
    if (lacks_gateway(nodes, &omission))
        failed = refuse(&omission, gateway_config_key(blueprint->config), error);
    return failed;
}

int omitted_parts_check_agent(const memories_context *context, const struct plugin *topology,
                              const struct plugin *provider, const struct blueprint *blueprint, memories_error **error)
{
    struct omission omission;
    if (!context || !omission_of_program("memories-agent", &omission))
        return 0;
    if (care_lock_is_held(context) || shared_is_configured(context))
        return 0;

    AUTO_JSON json_object *record = json_object_new_object();
    if (record_set_config(record, json_ref(blueprint->config)))
        return error_no_memory(error);
    if (record_set_spec(record, json_ref(blueprint->spec)))
        return error_no_memory(error);
    AUTO_JSON json_object *keys = care_agent_keys(record, topology->description, provider->description, AGENT_REQUIRED);
    if (!keys)
        return error_no_memory(error);
    if (!json_count(keys))
        return 0;

    AUTO_FREE char *key = text_format("config.%s", json_string_at(keys, 0));
    return key ? refuse(&omission, key, error) : error_no_memory(error);
}
