/* baseline.c - asks the installed plugins for the baseline of a preserved design, see baseline.h */
#include "operations/blueprint/baseline.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema_node.h"
#include "operations/blueprint/certificates.h"
#include "operations/blueprint/preserve.h"
#include "operations/blueprint/steps.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"
#include "operations/record/software.h"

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

int baseline_plan(const struct schema *schema, const struct call_environment *environment, struct blueprint *blueprint,
                  json_object *counts, memories_error **error)
{
    if (blueprint->preserved && software_is_recorded(blueprint->preserved, blueprint->topology, blueprint->provider))
        blueprint->preserved = NULL;
    if (!blueprint->preserved)
        return 0;

    AUTO_ERROR memories_error *problem = NULL;
    int failed = plan_recorded(schema, environment, blueprint, counts, &problem);
    if (failed == MEMORIES_INVALID) {
        AUTO_FREE char *cause = text_format("the stored configuration is rejected: %s: %s",
                                            problem->where ? problem->where : "config", problem->message);
        return preserve_refuse(blueprint, cause, error);
    }

    if (failed)
        return error_move(error, STEAL(problem));

    if (!preserve_has_same_nodes(record_spec(blueprint->preserved), blueprint->baseline))
        return preserve_refuse(
            blueprint,
            "from the stored configuration, this version of memories would create a different set of "
            "nodes than the deployment currently has",
            error);
    return 0;
}

static int finish_preserved_spec(const struct plugin *provider, struct blueprint *blueprint, memories_error **error)
{
    json_object *record = blueprint->preserved;
    AUTO_BLUEPRINT struct blueprint baseline = { .spec = json_copy(blueprint->baseline),
                                                 .earlier = json_ref(record_spec(record)),
                                                 .choices = json_ref(record_choices(record)),
                                                 .notes = json_object_new_array() };
    if (!baseline.spec || !baseline.notes)
        return error_no_memory(error);

    json_replace(&blueprint->spec, STEAL(blueprint->planned));
    return FIRST_FAILURE(blueprint_finish_spec(provider, &baseline, NULL, error),
                         blueprint_finish_spec(provider, blueprint, NULL, error),
                         preserve_spec(blueprint, baseline.spec, error));
}

/* A choice that the record lacks altogether comes from the installed provider's version, not from the command. */
static int lower_baseline(const struct plugin *provider, void *instance, const struct call_environment *environment,
                          const struct blueprint *blueprint, struct blueprint *baseline, memories_error **error)
{
    json_object *record = blueprint->preserved;
    baseline->spec = json_ref(record_spec(record));
    baseline->secrets = json_ref(record_secrets(record));
    baseline->choices = json_copy(blueprint->choices);
    if (!baseline->choices || json_set_all(baseline->choices, record_choices(record)))
        return error_no_memory(error);
    return blueprint_lower_again(provider, instance, environment, baseline, error);
}

int baseline_make_resources(const struct plugin *provider, void *instance, const struct call_environment *environment,
                            struct blueprint *blueprint, memories_error **error)
{
    AUTO_BLUEPRINT struct blueprint baseline = { 0 };
    int failed = FIRST_FAILURE(finish_preserved_spec(provider, blueprint, error),
                               blueprint_lower_again(provider, instance, environment, blueprint, error),
                               lower_baseline(provider, instance, environment, blueprint, &baseline, error));
    if (failed)
        return failed;

    if (preserve_resources(blueprint, baseline.resources))
        return error_no_memory(error);

    bool renewed;
    return certificates_date(provider, environment->secrets, blueprint->resources, &renewed, error);
}
