/* lowering.c - from a planned spec to resources, see blueprint.h */
#include "common/product/architecture.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/loader/schemas.h"
#include "core/store/members.h"
#include "operations/blueprint/baseline.h"
#include "operations/blueprint/certificates.h"
#include "operations/blueprint/checks.h"
#include "operations/blueprint/given_secrets.h"
#include "operations/blueprint/kept.h"
#include "operations/blueprint/late_addresses.h"
#include "operations/blueprint/secret_values.h"
#include "operations/blueprint/steps.h"
#include "operations/blueprint/used.h"
#include "operations/bootstrap/archive_service.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/explicit.h"
#include "operations/bootstrap/notes.h"
#include "operations/bootstrap/shipment.h"

/* Moved ports stay below those that Linux gives to outgoing connections. */
#define PORT_OFFSET_MAX 20000

extern const char schema_resources[];

/* A provider would make a balancer for gateways that need none, unless it knows such. It knows no alert on space, which
 * the core judges. New reference. */
static json_object *spec_for(const struct plugin *provider, json_object *spec)
{
    AUTO_JSON json_object *opened = uses_with_rule(spec), *rewritten = explicit_apply(opened);
    json_object *copy = json_copy(rewritten), *alerts = json_get_array(json_get(copy, "monitoring"), "alerts");
    shipments_strip(copy);
    if (json_get_bool(json_get(copy, "load_balancer"), "direct", false) &&
        !json_get_bool(provider->description, "direct_gateways", false))
        json_object_object_del(copy, "load_balancer");
    for (size_t i = json_count(alerts); i-- > 0;)
        if (json_says(json_at(alerts, i), "type", "space"))
            json_object_array_del_idx(alerts, i, 1);
    return copy;
}

/* Its addresses and ports mean nothing to another provider. 0 or non-zero. */
static int add_predecessor(const struct plugin *provider, json_object *record, json_object *request)
{
    if (!text_equals(record_provider(record), provider->name))
        return 0;
    return json_fill(request, JSON_OBJECT("predecessor", JSON_TEXT("deployment", record_id(record)),
                                          JSON_REF("choices", record_choices(record))));
}

int blueprint_prepare(const struct plugin *provider, void *instance, const struct call_environment *environment,
                      json_object *earlier_choices, struct blueprint *blueprint, memories_error **error)
{
    if (!provider->ops.provider.prepare) {
        blueprint->choices = earlier_choices ? json_ref(earlier_choices) : json_object_new_object();
        return blueprint->choices ? 0 : error_no_memory(error);
    }
    AUTO_JSON json_object *answer = NULL, *earlier = NULL;
    if (earlier_choices && !(earlier = late_addresses_reopen(earlier_choices, blueprint->replaced)))
        return error_no_memory(error);
    AUTO_JSON json_object *request =
        json_build(JSON_INT("version", 1), JSON_TEXT("deployment", environment->deployment),
                   JSON_NEW("spec", spec_for(provider, blueprint->spec)), JSON_REF("choices", earlier),
                   JSON_OPTIONAL_REF("proven_choices", blueprint->proven));
    if (!request || add_predecessor(provider, blueprint->predecessor, request) ||
        (blueprint->present_config && blueprint->present &&
         json_fill(request, JSON_REF("former_config", blueprint->present_config),
                   JSON_NEW("former_spec", spec_for(provider, blueprint->present)))) ||
        json_fill(request, JSON_OPTIONAL_REF("machine", blueprint->machine),
                  JSON_OPTIONAL_REF("replaced", blueprint->replaced), JSON_OPTIONAL_REF("renewed", blueprint->renewed),
                  JSON_OPTIONAL_REF("repaired", blueprint->repaired),
                  JSON_OPTIONAL_REF("given_up", blueprint->given_up), JSON_OPTIONAL_TEXT("reason", blueprint->reason)))
        return error_no_memory(error);
    int failed = call_instance_question(provider, environment, "prepare", instance, request, &answer, error);
    if (failed)
        return failed;
    blueprint->choices = json_ref(json_get_object(answer, "choices"));
    json_replace(&blueprint->system_changes, json_ref(json_get_object(answer, "system_changes")));
    if (!blueprint->choices)
        return error_set(error, MEMORIES_INTERNAL,
                         "provider %s: `prepare` returned no choices; the plugin is defective, because "
                         "this callback must return the settings that it selected in the field `choices`",
                         provider->name);
    if (late_addresses_fill(blueprint->choices, earlier))
        return error_no_memory(error);
    return json_add_all(blueprint->notes, json_get_array(answer, "notes")) ? error_no_memory(error) : 0;
}

/* Plans again if the provider has chosen other ports than the spec has. */
static int move_ports(const struct plugin *provider, const struct call_environment *environment,
                      struct blueprint *blueprint, memories_error **error)
{
    int64_t planned = json_get_int(blueprint->spec, "port_offset", -1);
    int64_t chosen = json_get_int(blueprint->choices, "port_offset", planned);
    if (planned < 0 || chosen == planned)
        return 0;
    if (chosen < 0 || chosen > PORT_OFFSET_MAX)
        return error_set(error, MEMORIES_INTERNAL, "provider %s: expected a port_offset of 0 to %d, found %lld",
                         provider->name, PORT_OFFSET_MAX, (long long)chosen);
    if (json_set_int(blueprint->request, "port_offset", chosen))
        return error_no_memory(error);
    return blueprint_plan_again(provider, environment, blueprint, error);
}

/* Only `prepare` learns the architecture of machines that exist: the topology pins its images again for it. A former
 * design is checked only if its nodes may get another one, as on a spare host. */
static int settle_architecture(const struct plugin *provider, const struct call_environment *environment, bool is_new,
                               json_object *earlier_choices, struct blueprint *blueprint, memories_error **error)
{
    json_object *spec = blueprint->spec, *description = provider->description;
    const char *chosen = architecture_expected(spec, description, blueprint->choices);
    bool differs = !text_equals(chosen, architecture_expected(spec, description, is_new ? NULL : earlier_choices));
    bool pins_again = is_new && differs && json_get(spec, "executables") && architecture_has(chosen, ".");
    int failed = pins_again ? blueprint_plan_again(provider, environment, blueprint, error) : 0;
    if (failed || !(is_new || (differs && blueprint->earlier)))
        return failed;
    return architecture_check(blueprint->config, blueprint->spec, description, blueprint->choices, !blueprint->earlier,
                              blueprint->notes, error);
}

int blueprint_lower_again(const struct plugin *provider, void *instance, const struct call_environment *environment,
                          struct blueprint *blueprint, memories_error **error)
{
    bool renewed;
    AUTO_JSON json_object *request = json_object_new_object();
    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *spec = spec_for(provider, blueprint->spec);
    json_object *whole = spec ? secret_values_put(spec, blueprint->secrets) : NULL;
    if (!whole || json_set(request, "spec", whole) ||
        json_fill(request, JSON_INT("version", 1), JSON_TEXT("deployment", environment->deployment),
                  JSON_REF("choices", blueprint->choices)) ||
        (blueprint->is_first && json_set_bool(request, "is_first", true)))
        return error_no_memory(error);
    int failed =
        FIRST_FAILURE(call_instance_document(provider, environment, "lower", instance, request, &answer, error),
                      document_check(schema_resources, answer, provider, "resources", error));
    if (!failed)
        json_replace(&blueprint->resources, json_ref(json_get_array(answer, "resources")));
    if (!failed && kept_add_resources(blueprint->spec, blueprint->resources))
        failed = error_no_memory(error);
    if (!failed && environment->secrets)
        failed = certificates_date(provider, environment->secrets, blueprint->resources, &renewed, error);
    return failed;
}

int blueprint_finish_spec(const struct plugin *provider, struct blueprint *blueprint, json_object *settled,
                          memories_error **error)
{
    if (shipments_place_stand_ins(blueprint->spec, blueprint->choices) ||
        gateways_place(blueprint->spec, blueprint->choices) || archive_service_place(blueprint->spec) ||
        shipments_settle_addresses(blueprint->spec, blueprint->choices))
        return error_no_memory(error);
    json_object *resolved = bootstrap_resolve(blueprint->spec, blueprint->choices, error);
    if (!resolved) {
        late_addresses_explain(provider->name, blueprint->spec, blueprint->choices, error);
        return MEMORIES_INTERNAL;
    }
    AUTO_JSON json_object *planned = blueprint->spec;
    blueprint->spec = resolved;
    if (settled ? bootstrap_copy_users(blueprint->spec, settled)
                : bootstrap_settle_users(blueprint->spec, blueprint->choices, blueprint->earlier, blueprint->notes))
        return error_no_memory(error);
    /* An earlier version has ignored these users. Only a new configuration may bring them into effect. */
    if (!settled && !blueprint->is_new_config && json_get_bool(blueprint->choices, "named_accounts", false) &&
        bootstrap_keep_root(blueprint->spec, blueprint->earlier))
        return error_no_memory(error);
    if (shipments_name_users(blueprint->spec) ||
        (settled ? explicit_copy(blueprint->spec, settled)
                 : explicit_decide(blueprint->spec, planned, blueprint->earlier, blueprint->replaced, provider)))
        return error_no_memory(error);
    return 0;
}

int blueprint_make_resources(const struct plugin *provider, void *instance, const struct call_environment *environment,
                             struct blueprint *blueprint, json_object *settled, memories_error **error)
{
    if (blueprint->preserved)
        return baseline_make_resources(provider, instance, environment, blueprint, error);
    return FIRST_FAILURE(blueprint_finish_spec(provider, blueprint, settled, error),
                         blueprint_lower_again(provider, instance, environment, blueprint, error));
}

/* A node that leaves adds the revocation list to the others' bootstraps. If those of the recorded revision are too
 * large for that, the latest one is the only way on. */
static int lower_any_revision(const struct plugin *provider, void *instance, const struct call_environment *environment,
                              struct blueprint *blueprint, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL, *ignored = NULL;
    int failed = blueprint_make_resources(provider, instance, environment, blueprint, NULL, &problem);
    if (failed != MEMORIES_INVALID || !json_get(blueprint->request, "small_bootstraps") ||
        !json_get(blueprint->request, "revision"))
        return failed ? error_move(error, STEAL(problem)) : 0;
    json_object_object_del(blueprint->request, "revision");
    blueprint->preserved = NULL;
    if (blueprint_plan_again(provider, environment, blueprint, &ignored) ||
        blueprint_make_resources(provider, instance, environment, blueprint, NULL, &ignored))
        return error_move(error, STEAL(problem));
    return notes_warn(blueprint->notes, NULL,
                      "the nodes' setup instructions from an earlier version of memories now exceed the provider's "
                      "size limit, so a rolling restart gives the nodes this version's instructions")
               ? error_no_memory(error)
               : 0;
}

int blueprint_lower(const struct plugin *provider, void *instance, const struct call_environment *environment,
                    json_object *earlier_choices, struct blueprint *blueprint, memories_error **error)
{
    /* What heals or brings back a deployment is not held up by what it has already. */
    blueprint->is_first = !blueprint->earlier && !blueprint->reason;
    bool is_new_design = blueprint->is_new_config || blueprint->is_first;
    return FIRST_FAILURE(is_new_design ? given_secrets_check(blueprint, NULL, error) : 0,
                         care_require_secrets(blueprint, error),
                         blueprint_prepare(provider, instance, environment, earlier_choices, blueprint, error),
                         move_ports(provider, environment, blueprint, error),
                         warnings_of_choices(blueprint) ? error_no_memory(error) : 0,
                         settle_architecture(provider, environment, is_new_design, earlier_choices, blueprint, error),
                         lower_any_revision(provider, instance, environment, blueprint, error),
                         graph_check(blueprint->resources, json_get(provider->description, "resource_types"), error));
}

bool blueprint_is_on_this_machine(const struct plugin *provider)
{
    return json_get_bool(json_get(provider->description, "architecture"), "of_this_machine", false);
}
