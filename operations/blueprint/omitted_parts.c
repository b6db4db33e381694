/* omitted_parts.c - refuses a design that needs an omitted part, see omitted_parts.h */
#include "operations/blueprint/omitted_parts.h"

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
    error_set(error, MEMORIES_UNSUPPORTED, "%s, which this configuration needs", omission->problem);
    error_where(error, "%s", key);
    error_hint(error, "%s", omission->hint);
    return MEMORIES_UNSUPPORTED;
}

/* A provider's own packages are programs of this installation. */
static bool lacks_package(const struct plugin *provider, json_object *node, struct omission *omission)
{
    json_object *packages = json_get_array(json_get(node, "bootstrap"), "packages");

    json_each_string(json_get_array(provider->description, "own_packages"), name)
        if (json_find(packages, "name", name) && omission_of_program(name, omission))
            return true;
    return false;
}

int omitted_parts_check_programs(const struct plugin *provider, const struct blueprint *blueprint,
                                 memories_error **error)
{
    struct omission omission;
    const char *own_program = json_get_string(json_get(blueprint->spec, "own_program"), "name");
    if (omission_of_program(own_program, &omission))
        return refuse(&omission, "config", error);

    json_each(json_get_array(blueprint->spec, "nodes"), node) {
        if (lacks_package(provider, node, &omission))
            return refuse(&omission, "config", error);
        if (gateway_is_wanted(node) && omission_of_program(GATEWAY_PROGRAM, &omission))
            return refuse(&omission, gateway_config_key(blueprint->config), error);
    }
    return 0;
}

/* Returns the first key that has no effect without an agent, or NULL. Healing counts only if the configuration asks for
 * it, and scaling never: `memories autoscale` does that too. */
static const char *key_for_agent(json_object *config, json_object *care)
{
    if (json_get(care, "healing") && json_get(config, "healing"))
        return "config.healing";
    if (json_get(care, "backup"))
        return "config.backup";
    if (json_get(care, "notify"))
        return "config.notify";
    if (json_get(care, "alerts"))
        return "config.monitoring.alerts";
    return NULL;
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
    AUTO_JSON json_object *care = care_of(record, topology->description, provider->description);
    if (!care)
        return error_no_memory(error);

    const char *key = key_for_agent(blueprint->config, care);
    return key ? refuse(&omission, key, error) : 0;
}
