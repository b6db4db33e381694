/* planning.c - asks the topology for a spec, and checks its answer; see blueprint.h */
#include "common/product/gateway.h"
#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/schemas.h"
#include "core/validator/schema_node.h"
#include "operations/blueprint/checks.h"
#include "operations/blueprint/given_secrets.h"
#include "operations/blueprint/kept.h"
#include "operations/blueprint/login_plan.h"
#include "operations/blueprint/omitted_parts.h"
#include "operations/blueprint/preserve.h"
#include "operations/blueprint/rebuild.h"
#include "operations/blueprint/request.h"
#include "operations/blueprint/secret_values.h"
#include "operations/blueprint/steps.h"
#include "operations/blueprint/used.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/legacy.h"
#include "operations/bootstrap/shipment.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"
#include "operations/pki/pki.h"
#include "operations/pki/sites.h"
#include "operations/pki/tokens.h"
#include "operations/record/defaults.h"

extern const char schema_spec[];

/* Adds what a topology has to know of the provider's machines. */
static int add_traits(json_object *request, json_object *description)
{
    static const char *const passed_on[] = { "routes_sites", "direct_gateways", "small_bootstraps" };
    for (size_t i = 0; i < ARRAY_COUNT(passed_on); i++)
        if (json_get_bool(description, passed_on[i], false) && json_set_bool(request, passed_on[i], true))
            return MEMORIES_NO_MEMORY;

    bool is_here = json_get_bool(json_get(description, "architecture"), "of_this_machine", false);
    bool is_shared = json_get_bool(description, "shares_hosts", false);
    if (is_here && json_set_bool(request, "on_this_machine", true))
        return MEMORIES_NO_MEMORY;
    if (is_shared && json_set_int(request, "port_offset", json_get_int(request, "port_offset", 0)))
        return MEMORIES_NO_MEMORY;
    return 0;
}

/* Whether the configuration's network or the spec's load_balancer has this key, or one of its sites. */
static bool has_key(json_object *holder, const char *key)
{
    return json_get(holder, key) || json_find_having(json_get(holder, "sites"), key);
}

/* The key by which the configuration asks for sites, or NULL. */
static const char *key_of_sites(json_object *network)
{
    if (json_get(network, "domain"))
        return "domain";
    return json_count(json_get(network, "sites")) ? "sites" : NULL;
}

/* A note would not do: the application would be served without TLS, or without its limits. */
static int require_gateways(const struct plugin *topology, const struct blueprint *blueprint, memories_error **error)
{
    static const char *const keys[] = { NETWORK_HTTP_KEYS, SITE_HTTP_KEYS };
    json_object *network = json_get(blueprint->config, "network"), *spec = blueprint->spec;
    const char *key = key_of_sites(network);
    if (key && !sites_in(spec)) {
        error_set(error, MEMORIES_INVALID,
                  "the topology %s does not support sites (websites configured under `network`)", topology->name);
        error_where(error, "config.network.%s", key);
        error_hint(error, "remove this key from the configuration; or, if the topology has gateways, rebuild the "
                          "topology plugin with the current plugin kit to add support for `network.sites`");
        return MEMORIES_INVALID;
    }

    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (!has_key(network, keys[i]) || has_key(json_get(spec, "load_balancer"), keys[i]))
            continue;
        error_set(error, MEMORIES_INVALID, "the deployment has no HTTP gateway, so `%s` would have no effect", keys[i]);
        error_where(error, "config.network.%s", json_get(network, keys[i]) ? keys[i] : "sites");
        error_hint(error, "remove the key, or %s",
                   key ? "rebuild the topology plugin with the current plugin kit" : "add network.domain");
        return MEMORIES_INVALID;
    }
    return 0;
}

static int require_maintenance_gateway(const struct blueprint *blueprint, memories_error **error)
{
    json_object *balancer = json_get(blueprint->spec, "load_balancer");
    if (!json_get(blueprint->config, MAINTENANCE_KEY) || json_get(balancer, "maintenance"))
        return 0;

    error_set(error, MEMORIES_UNSUPPORTED,
              "a maintenance page requires a gateway that passes HTTP requests to an application, and this "
              "configuration has no such gateway");
    if (json_get(blueprint->present_config, MAINTENANCE_KEY))
        error_hint(error, "first turn the maintenance page off with: memories maintenance ID off");
    else
        error_hint(error, "for a web application, add network.domain or `network.load_balancer: true` to the "
                          "configuration, and update the deployment; otherwise use: memories stop ID");
    return MEMORIES_UNSUPPORTED;
}

json_object *blueprint_known_members(const struct plugin *topology, json_object *spec)
{
    AUTO_JSON json_object *known = json_object_new_object();
    json_each_member(spec, key, value) {
        bool is_own = topology->abi_minor < 4 && (text_equals(key, "needs") || text_equals(key, "rotation"));
        if (!is_own && json_set(known, key, json_ref(value)))
            return NULL;
    }
    return STEAL(known);
}

static int accept_spec(const struct plugin *topology, json_object *spec, memories_error **error)
{
    AUTO_JSON json_object *known = blueprint_known_members(topology, spec);
    if (!known || json_set_optional_ref(spec, SPEC_ROTATION, json_get(known, "rotation")))
        return error_no_memory(error);
    return document_check(schema_spec, spec ? known : NULL, topology, "spec", error);
}

int blueprint_ask_topology(const struct plugin *topology, const struct plugin *provider,
                           const struct call_environment *environment, struct blueprint *blueprint,
                           memories_error **error)
{
    if (add_traits(blueprint->request, provider->description))
        return error_no_memory(error);

    int failed =
        FIRST_FAILURE(call_document(topology, environment, "plan", blueprint->request, &blueprint->spec, error),
                      accept_spec(topology, blueprint->spec, error), require_gateways(topology, blueprint, error),
                      require_maintenance_gateway(blueprint, error));
    if (failed)
        return failed;

    failed = FIRST_FAILURE(
        defaults_store(blueprint->spec, defaults_stored(blueprint->request)), legacy_translate(blueprint->spec),
        uses_note(blueprint), login_plan_complete(blueprint), kept_note(blueprint->request, blueprint->spec),
        json_set_optional_ref(blueprint->spec, INHERITED_PORT, json_get(blueprint->request, INHERITED_PORT)));
    if (failed)
        return error_no_memory(error);

    failed = shipments_split(blueprint->spec, error);
    if (failed)
        return failed;

    failed = FIRST_FAILURE(legacy_replace_package(blueprint->spec, provider->description),
                           rebuild_mark_shipments(blueprint->spec, json_get(blueprint->request, "config")));
    return failed ? error_no_memory(error) : 0;
}

static int add_packages(json_object *nodes, json_object *packages)
{
    int failed = 0;
    json_each_while(nodes, node, !failed && json_count(packages)) {
        json_object *bootstrap = json_ensure_object(node, "bootstrap");
        failed = json_add_all(json_ensure_array(bootstrap, "packages"), packages);
    }
    return failed;
}

/* `plan` may read no file. So what files say gets into the spec by a call of its own. notes: may be NULL. */
static int pin(const memories_context *context, const struct plugin *topology, const struct plugin *provider,
               const struct call_environment *environment, struct blueprint *blueprint, json_object *notes,
               memories_error **error)
{
    static const char *const members[] = { "pinned", "executables", NULL };
    if (!topology->ops.topology.converge || !json_get_bool(topology->description, "pins", false))
        return 0;

    AUTO_JSON json_object *answer = NULL;
    json_object *kept = blueprint->is_new_config ? NULL : json_get_object(blueprint->earlier, "pinned");
    const char *architecture = architecture_expected(blueprint->spec, provider->description, blueprint->choices);
    AUTO_JSON json_object *request = json_build(
        JSON_INT("version", 1), JSON_TEXT("deployment", environment->deployment), JSON_BOOL("pin", true),
        JSON_REF("spec", blueprint->spec), JSON_TEXT("architecture", architecture), JSON_REF("pinned", kept));
    if (!request || (context && packing_tell_files(context, request)))
        return error_no_memory(error);

    int failed = call_document(topology, environment, "converge", request, &answer, error);
    if (failed)
        return failed;

    failed = FIRST_FAILURE(json_take_members(blueprint->spec, answer, members),
                           add_packages(json_get_array(blueprint->spec, "nodes"), json_get_array(answer, "packages")));
    if (!failed && notes)
        failed = json_add_all(notes, json_get_array(answer, "notes"));
    if (failed)
        return error_no_memory(error);

    return accept_spec(topology, blueprint->spec, error);
}

int blueprint_plan_again(const struct plugin *provider, const struct call_environment *environment,
                         struct blueprint *blueprint, memories_error **error)
{
    json_object_put(STEAL(blueprint->spec));
    return FIRST_FAILURE(blueprint_ask_topology(blueprint->topology, provider, environment, blueprint, error),
                         pin(blueprint->context, blueprint->topology, provider, environment, blueprint, NULL, error),
                         preserve_outline(blueprint, error));
}

/* Names all omitted parts at once, so that one rebuild is enough. */
static int check_requirements(const struct blueprint *blueprint, memories_error **error)
{
    const struct plugin *provider = blueprint->provider;
    int programs_failed = omitted_parts_check_programs(provider, blueprint, error);
    if (blueprint->earlier && !blueprint->is_new_config)
        return programs_failed;

    int agent_failed = omitted_parts_check_agent(blueprint->context, blueprint->topology, provider, blueprint, error);
    return FIRST_FAILURE(programs_failed, agent_failed, needs_check(provider, blueprint, error));
}

int blueprint_plan_request(const struct call_environment *environment, const memories_config *config,
                           struct blueprint *blueprint, memories_error **error)
{
    const memories_context *context = blueprint->context;
    const struct plugin *topology = blueprint->topology;
    const struct plugin *provider = blueprint->provider;

    int failed = FIRST_FAILURE(blueprint_ask_topology(topology, provider, environment, blueprint, error),
                               check_requirements(blueprint, error));
    if (failed) {
        config_locate(config, error ? *error : NULL);
        return failed;
    }

    failed = FIRST_FAILURE(pin(context, topology, provider, environment, blueprint, blueprint->notes, error),
                           preserve_outline(blueprint, error));
    if (failed)
        return failed;
    if (secret_values_check(blueprint->spec, blueprint->secrets, error) ||
        (config->secrets && given_secrets_check(blueprint, config->secrets, error)))
        return MEMORIES_INVALID;
    if (archive_access_warn_of_root(blueprint))
        return error_no_memory(error);
    return warnings_of_spec(provider, blueprint) ? error_no_memory(error) : 0;
}

int blueprint_plan(const memories_context *context, const struct plugin *topology, const struct plugin *provider,
                   const struct call_environment *environment, const memories_config *config, json_object *membership,
                   struct blueprint *blueprint, memories_error **error)
{
    return FIRST_FAILURE(
        blueprint_begin(context, topology, provider, environment, config, membership, blueprint, error),
        blueprint_plan_request(environment, config, blueprint, error));
}
