/* blueprint.c - makes a blueprint from a configuration or a record, and a record from it */
#include "operations/blueprint/blueprint.h"

#include "common/base/clock.h"
#include "common/base/json_walk.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/validator/schema.h"
#include "core/validator/schema_node.h"
#include "operations/blueprint/baseline.h"
#include "operations/blueprint/checks.h"
#include "operations/blueprint/given_secrets.h"
#include "operations/blueprint/joins.h"
#include "operations/blueprint/request.h"
#include "operations/blueprint/secret_values.h"
#include "operations/bootstrap/notes.h"
#include "operations/config/config.h"
#include "operations/record/pending.h"
#include "operations/record/record.h"
#include "operations/record/software.h"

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
    json_object_put(blueprint->system_changes);
    json_object_put(blueprint->machine);
    json_object_put(blueprint->baseline);
    json_object_put(blueprint->planned);
    json_object_put(blueprint->pins);
    *blueprint = (struct blueprint){ 0 };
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
                             "this value begins with `secret:`, but no valid secret name follows, so it is used as "
                             "plain text");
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

int blueprint_begin(const memories_context *context, const struct plugin *topology, const struct plugin *provider,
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

    int failed = FIRST_FAILURE(baseline_plan(schema, environment, blueprint, counts, error),
                               config_check(config, schema, error), joins_check(provider, config, error));
    if (failed)
        return failed;

    blueprint->config = json_ref(config->config);
    blueprint->notes = json_object_new_array();
    if (!blueprint->notes || plan_request_make(blueprint, environment, config, membership, counts))
        return error_no_memory(error);

    return settle_secrets_and_care(topology, provider, schema, config, blueprint, error);
}

int blueprint_recorded(json_object *record, struct blueprint *blueprint, memories_error **error)
{
    blueprint->request = plan_request_of_record(record);
    blueprint->config = json_ref(record_config(record));
    blueprint->secrets = json_ref(record_secrets(record));
    blueprint->spec = json_ref(record_spec(record));
    blueprint->choices = json_ref(record_choices(record));
    blueprint->resources = json_ref(record_resources(record));
    return blueprint->request ? 0 : error_no_memory(error);
}

int blueprint_with_care(const struct plugin *topology, const struct plugin *provider, json_object *record,
                        const memories_config *config, struct blueprint *blueprint, memories_error **error)
{
    const struct schema *schema = config_schema(topology, provider, error);
    if (!schema)
        return MEMORIES_INTERNAL;

    int failed = FIRST_FAILURE(config_check(config, schema, error), blueprint_recorded(record, blueprint, error));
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
    if (json_first_entry(blueprint->pins) && pending_put(record, record, PENDING_TOOLS, json_ref(blueprint->pins)))
        return NULL;
    return STEAL(record);
}

json_object *blueprint_design(const struct blueprint *blueprint)
{
    return design_new(blueprint->config, blueprint->secrets, blueprint->spec);
}
