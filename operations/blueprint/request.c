/* request.c - builds the request of a topology's `plan`, see request.h */
#include "operations/blueprint/request.h"

#include "core/base/json.h"
#include "operations/blueprint/kept.h"
#include "operations/blueprint/login_plan.h"
#include "operations/blueprint/preserve.h"
#include "operations/blueprint/used.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"
#include "operations/pki/pki.h"
#include "operations/record/defaults.h"

/* A later version of a topology may set its nodes up in another way. That restarts them, which nobody expects of a
 * command that adds or replaces other nodes. */
static int keep_revision(json_object *request, json_object *spec)
{
    return spec ? json_set_int(request, "revision", json_get_int(spec, "revision", 0)) : 0;
}

/* A deployment that exists keeps the defaults of its spec, so that a new default does not change it, and its ports. */
static int add_defaults(json_object *request, json_object *earlier)
{
    if (!earlier)
        return 0;
    if (json_get(earlier, "port_offset") &&
        json_set_int(request, "port_offset", json_get_int(earlier, "port_offset", 0)))
        return MEMORIES_NO_MEMORY;
    if (json_set_optional_ref(request, INHERITED_PORT, json_get(earlier, INHERITED_PORT)))
        return MEMORIES_NO_MEMORY;

    json_object *defaults = json_get_object(earlier, "defaults");
    return json_set_new(request, "defaults", defaults ? json_ref(defaults) : json_object_new_object());
}

/* Clients know the port that was chosen for the predecessor's workload, and its health check has that port. */
static int inherit_port(json_object *request, json_object *predecessor)
{
    json_object *workload = json_get(record_config(predecessor), "workload");
    if (!workload || json_count(json_get(workload, "ports")))
        return 0;
    return json_set_optional_ref(request, INHERITED_PORT,
                                 json_get(json_get(record_spec(predecessor), "health"), "port"));
}

static json_object *topology_request(const char *deployment, json_object *config, json_object *membership,
                                     json_object *earlier, bool revokes)
{
    static const char *const of_earlier_nodes[] = { "founders", "joined", NULL };
    AUTO_JSON json_object *resolved = config ? config_resolve(config) : json_object_new_object();
    if (!resolved)
        return NULL;

    AUTO_JSON json_object *request = json_object_new_object();
    int failed = FIRST_FAILURE(json_set_int(request, "version", 1), json_set_string(request, "deployment", deployment),
                               json_set(request, "config", json_ref(resolved)),
                               json_take_members(request, membership, of_earlier_nodes), add_defaults(request, earlier),
                               uses_recall(request, earlier));
    if (!failed && login_is_planned(earlier))
        failed = json_set_bool(request, LOGIN_KEY, true);
    if (!failed && revokes)
        failed = json_set_bool(request, "revokes", true);
    return failed ? NULL : STEAL(request);
}

/* A release that comes back brings its defaults along, if they were stored with it. */
static enum defaults defaults_for(const struct blueprint *blueprint, const memories_config *config)
{
    const enum defaults candidates[] = {
        defaults_of_config(config->config, blueprint->topology, blueprint->provider),
        config->defaults,
        defaults_stored(blueprint->earlier),
        defaults_stored(blueprint->present),
    };
    for (size_t i = 0; i < ARRAY_COUNT(candidates); i++)
        if (candidates[i] != DEFAULTS_UNKNOWN)
            return candidates[i];
    return DEFAULTS_IMPLICIT;
}

int plan_request_make(struct blueprint *blueprint, const struct call_environment *environment,
                      const memories_config *config, json_object *membership, json_object *counts)
{
    bool revokes = blueprint->revokes || (environment->secrets && secrets_revocations_number(environment->secrets));
    json_object *request =
        topology_request(environment->deployment, config->config, membership, blueprint->earlier, revokes);
    if (!request)
        return MEMORIES_NO_MEMORY;

    blueprint->request = request;
    if (blueprint->context && model_files_tell(blueprint->context, request))
        return MEMORIES_NO_MEMORY;

    json_object *kept_spec = blueprint->is_new_config ? NULL : blueprint->earlier;
    return FIRST_FAILURE(defaults_store(request, defaults_for(blueprint, config)), preserve_put_counts(request, counts),
                         keep_revision(request, kept_spec), login_plan_decide(blueprint->provider, blueprint),
                         kept_tell(request, blueprint->kept, blueprint->earlier),
                         inherit_port(request, blueprint->predecessor));
}

json_object *plan_request_of_record(json_object *record)
{
    json_object *spec = record_spec(record);
    AUTO_JSON json_object *request = topology_request(
        record_id(record), record_config(record), record_membership(record), spec, secrets_revocations_are_read(spec));
    if (!request)
        return NULL;

    int failed = FIRST_FAILURE(keep_revision(request, spec), defaults_store(request, defaults_of_record(record)),
                               kept_tell(request, json_get(spec, KEPT), spec));
    return failed ? NULL : STEAL(request);
}
