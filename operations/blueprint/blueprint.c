/* blueprint.c - from a configuration or a record to a spec, see blueprint.h */
#include "operations/blueprint/blueprint.h"

#include "common/base/clock.h"
#include "common/base/json_walk.h"
#include "common/product/sites.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/loader/schemas.h"
#include "core/store/resource.h"
#include "core/validator/schema.h"
#include "core/validator/schema_node.h"
#include "operations/blueprint/checks.h"
#include "operations/blueprint/given_secrets.h"
#include "operations/blueprint/joins.h"
#include "operations/blueprint/kept.h"
#include "operations/blueprint/login_plan.h"
#include "operations/blueprint/omitted_parts.h"
#include "operations/blueprint/preserve.h"
#include "operations/blueprint/secret_values.h"
#include "operations/blueprint/steps.h"
#include "operations/blueprint/used.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/legacy.h"
#include "operations/bootstrap/notes.h"
#include "operations/bootstrap/shipment.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"
#include "operations/pki/pki.h"
#include "operations/pki/sites.h"
#include "operations/pki/tokens.h"
#include "operations/record/defaults.h"
#include "operations/record/record.h"
#include "operations/record/software.h"

extern const char schema_spec[];

void blueprint_clear(struct blueprint *blueprint)
{
    json_object_put(blueprint->secrets);
    json_object_put(blueprint->earlier);
    json_object_put(blueprint->proven);
    json_object_put(blueprint->config);
    json_object_put(blueprint->request);
    json_object_put(blueprint->spec);
    json_object_put(blueprint->choices);
    json_object_put(blueprint->notes);
    json_object_put(blueprint->resources);
    json_object_put(blueprint->check);
    json_object_put(blueprint->machine);
    json_object_put(blueprint->baseline);
    json_object_put(blueprint->planned);
    *blueprint = (struct blueprint){ 0 };
}

/* Adds what a topology has to know of the provider's machines. */
static int add_traits(json_object *request, json_object *description)
{
    static const char *const passed_on[] = { "routes_sites", "direct_gateways", "small_bootstraps" };
    for (size_t i = 0; i < ARRAY_COUNT(passed_on); i++)
        if (json_get_bool(description, passed_on[i], false) && json_set_bool(request, passed_on[i], true))
            return MEMORIES_NO_MEMORY;
    bool is_here = json_get_bool(json_get(description, "architecture"), "of_this_machine", false);
    bool is_shared = json_get_bool(description, "shares_hosts", false);
    return (is_here && json_set_bool(request, "on_this_machine", true)) ||
           (is_shared && json_set_int(request, "port_offset", json_get_int(request, "port_offset", 0)));
}

/* Whether the configuration's network or the spec's load_balancer has this key, or one of its sites. */
static bool has_key(json_object *holder, const char *key)
{
    return json_get(holder, key) || json_find_having(json_get(holder, "sites"), key);
}

/* A note would not do: the application would be served without TLS, or without its limits. */
static int require_gateways(const struct plugin *topology, const struct blueprint *blueprint, memories_error **error)
{
    static const char *const keys[] = { NETWORK_HTTP_KEYS, SITE_HTTP_KEYS };
    json_object *network = json_get(blueprint->config, "network"), *spec = blueprint->spec;
    const char *key = json_get(network, "domain") ? "domain" : json_count(json_get(network, "sites")) ? "sites" : NULL;
    if (key && !sites_in(spec)) {
        error_set(error, MEMORIES_INVALID, "the topology %s serves no sites", topology->name);
        error_where(error, "config.network.%s", key);
        error_hint(error, "leave it out; a topology that has gateways gets sites when it is built with today's kit");
        return MEMORIES_INVALID;
    }
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (!has_key(network, keys[i]) || has_key(json_get(spec, "load_balancer"), keys[i]))
            continue;
        error_set(error, MEMORIES_INVALID, "the deployment has no gateway for HTTP that would honour `%s`", keys[i]);
        error_where(error, "config.network.%s", json_get(network, keys[i]) ? keys[i] : "sites");
        error_hint(error, "leave it out, or %s", key ? "build the topology with today's kit" : "add network.domain");
        return MEMORIES_INVALID;
    }
    return 0;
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
                      accept_spec(topology, blueprint->spec, error), require_gateways(topology, blueprint, error));
    if (!failed && defaults_store(blueprint->spec, defaults_stored(blueprint->request)))
        failed = error_no_memory(error);
    if (!failed && (legacy_translate(blueprint->spec) || uses_note(blueprint) || login_plan_complete(blueprint) ||
                    kept_note(blueprint->request, blueprint->spec)))
        failed = error_no_memory(error);
    if (!failed)
        failed = shipments_split(blueprint->spec, error);
    return !failed && legacy_replace_package(blueprint->spec, provider->description) ? error_no_memory(error) : failed;
}

/* Whether a text may refer to secrets. Most configurations have none, and need not be searched by their schema. */
static int may_refer(json_object *value, void *unused)
{
    const char *text = json_object_get_string(value);
    return secret_looks_like_one(text) || specifiers_find_secret(text);
}

/* Adds a note about a reference with a typing error, which would otherwise become a password without anybody noticing.
 */
static int note_plain_texts(struct blueprint *blueprint, json_object *texts)
{
    json_each_string(texts, text)
        if (secret_looks_like_one(text) && !secret_name(text))
            return notes_add(blueprint->notes, "config",
                             "a value that begins with `secret:` is used as it is: no name of a secret follows");
    return 0;
}

static int settle_secrets(const struct schema *schema, const memories_config *config, struct blueprint *blueprint,
                          memories_error **error)
{
    if (!config->secrets && !json_each_text(config->config, NULL, may_refer, NULL))
        return 0;
    AUTO_JSON json_object *texts = schema_secrets(schema, config->config);
    if (!texts || note_plain_texts(blueprint, texts) || given_secrets_warn(blueprint, config->secrets))
        return error_no_memory(error);
    json_object *settled = secret_values_settle(texts, config->secrets, blueprint->secrets, error);
    json_replace(&blueprint->secrets, settled);
    return settled ? 0 : MEMORIES_INVALID;
}

/* What heals or brings back a deployment is not held up by what it has already. */
static int settle_secrets_and_care(const struct plugin *topology, const struct plugin *provider,
                                   const struct schema *schema, const memories_config *config,
                                   struct blueprint *blueprint, memories_error **error)
{
    AUTO_JSON json_object *recorded = json_ref(blueprint->secrets);
    int failed = settle_secrets(schema, config, blueprint, error);
    bool is_new = blueprint->is_new_config || !blueprint->earlier;
    if (!failed && is_new)
        failed = text_check(config, blueprint, error);
    return failed || !is_new ? failed : care_check(topology, provider, config, recorded, blueprint, error);
}

/* A later version of a topology may set its nodes up in another way. That restarts them, which nobody expects of a
 * command that adds or replaces other nodes. */
static int keep_revision(json_object *request, json_object *spec)
{
    return spec ? json_set_int(request, "revision", json_get_int(spec, "revision", 0)) : 0;
}

/* A deployment that exists keeps the defaults of its spec, so that a new default does not change it, and its ports. */
static int add_defaults(json_object *request, json_object *earlier)
{
    json_object *defaults = json_get_object(earlier, "defaults");
    if (json_get(earlier, "port_offset") &&
        json_set_int(request, "port_offset", json_get_int(earlier, "port_offset", 0)))
        return MEMORIES_NO_MEMORY;
    return earlier ? json_set_new(request, "defaults", defaults ? json_ref(defaults) : json_object_new_object()) : 0;
}

static json_object *topology_request(const char *deployment, json_object *config, json_object *membership,
                                     json_object *earlier, bool revokes)
{
    static const char *const of_earlier_nodes[] = { "founders", "joined", NULL };
    AUTO_JSON json_object *request = json_object_new_object();
    AUTO_JSON json_object *resolved = config ? config_resolve(config) : json_object_new_object();
    return !resolved || json_set_int(request, "version", 1) || json_set_string(request, "deployment", deployment) ||
                   json_set(request, "config", json_ref(resolved)) ||
                   json_take_members(request, membership, of_earlier_nodes) || add_defaults(request, earlier) ||
                   uses_recall(request, earlier) ||
                   (login_is_planned(earlier) && json_set_bool(request, LOGIN_KEY, true)) ||
                   (revokes && json_set_bool(request, "revokes", true))
               ? NULL
               : STEAL(request);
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
    if (!failed && (json_take_members(blueprint->spec, answer, members) ||
                    add_packages(json_get_array(blueprint->spec, "nodes"), json_get_array(answer, "packages")) ||
                    (notes && json_add_all(notes, json_get_array(answer, "notes")))))
        failed = error_no_memory(error);
    return failed ? failed : accept_spec(topology, blueprint->spec, error);
}

int blueprint_plan_again(const struct plugin *provider, const struct call_environment *environment,
                         struct blueprint *blueprint, memories_error **error)
{
    json_object_put(STEAL(blueprint->spec));
    return FIRST_FAILURE(blueprint_ask_topology(blueprint->topology, provider, environment, blueprint, error),
                         pin(blueprint->context, blueprint->topology, provider, environment, blueprint, NULL, error),
                         preserve_outline(blueprint, error));
}

/* Plans the recorded request of a preserved design with the installed topology. counts: see preserve.h. */
static int plan_recorded(const struct schema *schema, const struct call_environment *environment,
                         struct blueprint *blueprint, json_object *counts, memories_error **error)
{
    json_object *record = blueprint->preserved, *spec = record_spec(record);
    const memories_config config = { .config = record_config(record) };
    AUTO_BLUEPRINT struct blueprint recorded = { .earlier = json_ref(spec),
                                                 .context = blueprint->context,
                                                 .topology = blueprint->topology };
    int failed = FIRST_FAILURE(config_check(&config, schema, error), blueprint_recorded(record, &recorded, error));
    if (failed)
        return failed;
    if (model_files_tell(blueprint->context, recorded.request))
        return error_no_memory(error);

    failed = blueprint_plan_again(blueprint->provider, environment, &recorded, error);
    if (!failed && !preserve_has_same_nodes(spec, recorded.spec)) {
        if (preserve_find_counts(counts, spec, recorded.spec) || preserve_put_counts(recorded.request, counts))
            return error_no_memory(error);
        failed = blueprint_plan_again(blueprint->provider, environment, &recorded, error);
    }
    blueprint->baseline = STEAL(recorded.spec);
    return failed;
}

static int plan_baseline(const struct schema *schema, const struct call_environment *environment,
                         struct blueprint *blueprint, json_object *counts, memories_error **error)
{
    if (blueprint->preserved && software_is_recorded(blueprint->preserved, blueprint->topology, blueprint->provider))
        blueprint->preserved = NULL;
    if (!blueprint->preserved)
        return 0;

    AUTO_ERROR memories_error *problem = NULL;
    int failed = plan_recorded(schema, environment, blueprint, counts, &problem);
    if (failed == MEMORIES_INVALID) {
        AUTO_FREE char *cause = text_format("the recorded configuration is refused: %s: %s",
                                            problem->where ? problem->where : "config", problem->message);
        return preserve_refuse(blueprint, cause, error);
    }
    if (failed)
        return error_move(error, STEAL(problem));

    if (!preserve_has_same_nodes(record_spec(blueprint->preserved), blueprint->baseline))
        return preserve_refuse(blueprint, "this version plans other nodes for the recorded configuration", error);
    return 0;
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

int blueprint_plan(const memories_context *context, const struct plugin *topology, const struct plugin *provider,
                   const struct call_environment *environment, const memories_config *config, json_object *membership,
                   struct blueprint *blueprint, memories_error **error)
{
    const struct schema *schema = config_schema(topology, provider, error);
    if (!schema)
        return MEMORIES_INTERNAL;
    blueprint->context = context;
    blueprint->topology = topology;
    blueprint->provider = provider;

    AUTO_JSON json_object *counts = json_object_new_object();
    if (!counts)
        return error_no_memory(error);
    int failed = FIRST_FAILURE(plan_baseline(schema, environment, blueprint, counts, error),
                               config_check(config, schema, error), joins_check(provider, config, error));
    if (failed)
        return failed;

    blueprint->config = json_ref(config->config);
    blueprint->notes = json_object_new_array();
    bool revokes = blueprint->revokes || (environment->secrets && secrets_revocations_number(environment->secrets));
    blueprint->request =
        topology_request(environment->deployment, config->config, membership, blueprint->earlier, revokes);
    if (!blueprint->notes || !blueprint->request || (context && model_files_tell(context, blueprint->request)) ||
        defaults_store(blueprint->request, defaults_for(blueprint, config)) ||
        preserve_put_counts(blueprint->request, counts) ||
        keep_revision(blueprint->request, blueprint->is_new_config ? NULL : blueprint->earlier) ||
        login_plan_decide(provider, blueprint) || kept_tell(blueprint->request, blueprint->kept, blueprint->earlier))
        return error_no_memory(error);
    failed = settle_secrets_and_care(topology, provider, schema, config, blueprint, error);
    if (failed)
        return failed;
    failed = FIRST_FAILURE(blueprint->read_used ? blueprint->read_used(blueprint, provider, error) : 0,
                           blueprint_ask_topology(topology, provider, environment, blueprint, error),
                           omitted_parts_check_programs(provider, blueprint, error));
    if (!failed && (blueprint->is_new_config || !blueprint->earlier))
        failed = FIRST_FAILURE(needs_check(provider, blueprint, error),
                               omitted_parts_check_agent(context, topology, provider, blueprint, error));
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
    return warnings_of_spec(provider, blueprint) ? error_no_memory(error) : 0;
}

int blueprint_recorded(json_object *record, struct blueprint *blueprint, memories_error **error)
{
    blueprint->request = topology_request(record_id(record), record_config(record), record_membership(record),
                                          record_spec(record), secrets_revocations_are_read(record_spec(record)));
    blueprint->config = json_ref(record_config(record));
    blueprint->secrets = json_ref(record_secrets(record));
    blueprint->spec = json_ref(record_spec(record));
    blueprint->choices = json_ref(record_choices(record));
    blueprint->resources = json_ref(record_resources(record));
    return !blueprint->request || keep_revision(blueprint->request, blueprint->spec) ||
                   defaults_store(blueprint->request, defaults_of_record(record)) ||
                   kept_tell(blueprint->request, json_get(blueprint->spec, KEPT), blueprint->spec)
               ? error_no_memory(error)
               : 0;
}

int blueprint_with_care(const struct plugin *topology, const struct plugin *provider, json_object *record,
                        const memories_config *config, struct blueprint *blueprint, memories_error **error)
{
    const struct schema *schema = config_schema(topology, provider, error);
    int failed = FIRST_FAILURE(schema ? config_check(config, schema, error) : MEMORIES_INTERNAL,
                               blueprint_recorded(record, blueprint, error));
    if (failed)
        return failed;
    json_replace(&blueprint->config, json_ref(config->config));
    blueprint->notes = json_object_new_array();
    if (!blueprint->notes)
        return error_no_memory(error);
    return FIRST_FAILURE(settle_secrets_and_care(topology, provider, schema, config, blueprint, error),
                         care_require_secrets(blueprint, error));
}

int blueprint_put(const struct blueprint *blueprint, json_object *record)
{
    return record_set_spec(record, json_ref(blueprint->spec)) ||
           record_set_choices(record, json_ref(blueprint->choices)) ||
           record_set_resources(record, json_ref(blueprint->resources)) ||
           record_set_secrets(record, json_ref(blueprint->secrets)) ||
           record_set_notes(record, json_ref(blueprint->notes));
}

json_object *blueprint_new_record(const struct blueprint *blueprint, const char *id, const memories_config *config,
                                  const char *status)
{
    AUTO_JSON json_object *record = json_object_new_object();
    int64_t now = clock_now_ms();
    if (record_set_id(record, id) || record_set_name(record, config->name) ||
        record_set_topology(record, config->topology) || record_set_provider(record, config->provider) ||
        record_set_status(record, status) || record_set_goal(record, "running") ||
        record_set_created_at_ms(record, now) || record_set_updated_at_ms(record, now) ||
        record_set_generation(record, 1) || record_set_config(record, json_ref(config->config)) ||
        blueprint_put(blueprint, record) || software_put(record, record, blueprint->topology, blueprint->provider))
        return NULL;
    return STEAL(record);
}

json_object *blueprint_design(const struct blueprint *blueprint)
{
    return design_new(blueprint->config, blueprint->secrets, blueprint->spec);
}
