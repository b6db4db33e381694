/* redaction.c - a blueprint without its secrets, for display, see blueprint.h */
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "core/engine/engine.h"
#include "core/store/resource.h"
#include "core/validator/schema.h"
#include "core/validator/schema_node.h"
#include "operations/blueprint/steps.h"
#include "operations/config/config.h"

json_object *blueprint_redact(const struct plugin *topology, const struct plugin *provider, json_object *config,
                              memories_error **error)
{
    const struct schema *schema = config_schema(topology, provider, error);
    json_object *redacted = schema ? schema_redact(schema, config) : NULL;
    return schema && !redacted ? error_null(error) : redacted;
}

/* The request of `plan` without the secrets of its configuration. */
static json_object *redact_request(const struct plugin *topology, const struct plugin *provider, json_object *request,
                                   memories_error **error)
{
    AUTO_JSON json_object *redacted = json_object_new_object();
    AUTO_JSON json_object *config = blueprint_redact(topology, provider, json_get_object(request, "config"), error);
    if (!config)
        return NULL;
    return json_set_all(redacted, request) || json_set(redacted, "config", STEAL(config)) ? error_null(error)
                                                                                          : STEAL(redacted);
}

/* A disk may be larger than its configuration says (operations/data/data_disks.h), and no size is a secret. */
static int show_sizes(const struct plugin *provider, json_object *resources, json_object *shown)
{
    AUTO_JSON json_object *by_key = json_index(resources, "key");
    int failed = !by_key;
    json_each(shown, resource) {
        json_object *real = json_get(by_key, resource_key(resource));
        json_object *paths = json_get_array(engine_type_of(provider, resource_type(resource)), "grows");
        json_each_string(paths, path) {
            const char *name;
            json_object *from = effect_holder_of(json_get(real, "inputs"), path, &name);
            json_object *to = effect_holder_of(resource_inputs(resource), path, &name);
            if (json_get(from, name) && to)
                failed |= json_set(to, name, json_ref(json_get(from, name)));
        }
    }
    return failed;
}

int blueprint_show(const struct plugin *topology, const struct plugin *provider, void *instance,
                   const struct call_environment *environment, const struct blueprint *blueprint, bool reveals,
                   struct blueprint *shown, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    shown->request =
        reveals ? json_ref(blueprint->request) : redact_request(topology, provider, blueprint->request, error);
    if (!shown->request)
        return MEMORIES_FAILED;
    if ((!blueprint->secrets || !json_object_object_length(blueprint->secrets)) &&
        json_equal(shown->request, blueprint->request)) {
        shown->spec = json_ref(blueprint->spec);
        shown->resources = json_ref(blueprint->resources);
        return 0;
    }

    /* The topology may have decided that by a command that is now hidden. */
    bool overlaps =
        json_get(blueprint->spec, "overlap") || json_find_having(json_get(blueprint->spec, "services"), "http");
    if (!reveals && overlaps && json_set_bool(shown->request, "overlaps", true))
        return error_no_memory(error);

    shown->choices = json_ref(blueprint->choices);
    shown->present = blueprint->spec;
    if (!blueprint_ask_topology(topology, provider, environment, shown, &problem) &&
        !blueprint_make_resources(provider, instance, environment, shown, blueprint->spec, &problem))
        return show_sizes(provider, blueprint->resources, shown->resources) ? error_no_memory(error) : 0;
    json_object_put(STEAL(shown->spec));
    json_object_put(STEAL(shown->resources));
    return memories_error_code(problem) == MEMORIES_NO_MEMORY ? error_move(error, STEAL(problem)) : 0;
}
