/* defaults.c - which defaults a deployment has, see defaults.h */
#include "operations/record/defaults.h"

#include "common/base/array.h"
#include "core/base/error.h"
#include "operations/archive/source.h"
#include "operations/config/care_keys.h"
#include "operations/context/context.h"
#include "operations/record/record.h"

#define STORED_FIELD "memories_defaults"
#define VARIABLE "MEMORIES_DEFAULTS"

enum defaults defaults_stored(json_object *document)
{
    return defaults_parse(json_get_string(document, STORED_FIELD));
}

int defaults_store(json_object *document, enum defaults defaults)
{
    if (json_set_string(document, STORED_FIELD, defaults_text(defaults)))
        return MEMORIES_NO_MEMORY;

    json_object_object_del(document, RULES_FIELD);
    array_each(default_rules, default_rule_count, rule) {
        bool applies = defaults_have(defaults, rule->name);
        if (applies == defaults_have(DEFAULTS_IMPLICIT, rule->name))
            continue;
        if (json_set_bool(json_ensure_object(document, RULES_FIELD), rule->name, applies))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* ---- Records of the releases that stored neither their defaults nor their version ---- */

/* The names in this section are those of 1.0.0 and 1.1.0, and must not follow later changes. */

static bool has_old_gateway(json_object *record)
{
    json_each(record_nodes(record), node) {
        json_object *shipment = json_get(json_get(node, "bootstrap"), "shipment");
        if (json_find(json_get(shipment, "services"), "name", "memories-gateway"))
            return !json_find(json_get(shipment, "files"), "path", "%c/gateway/memories-gateway");
    }
    return false;
}

/* 1.1.0 gave one to each deployment on a cloud whose configuration did not decide the matter. */
static bool lacks_login_key(json_object *record)
{
    static const char *const clouds[] = { "aws", "azure", "gcp", NULL };
    json_object *config = record_config(record);
    if (json_get(config, "login_key") || json_get(config, "key_name") || json_get(config, "ssh_keys"))
        return false;
    return text_is_listed(record_provider(record), clouds) && !json_get(record_spec(record), "login_key");
}

/* Looks for the absence of something that 1.1.0 always wrote. Without evidence, the safer defaults apply. */
static bool is_from_1_0(json_object *record)
{
    static const char *const own_topologies[] = { "consensus", "postgres", "standalone", "swarmed", NULL };
    if (json_find_having(record_nodes(record), "lasting_data"))
        return false;
    if (text_is_listed(record_topology(record), own_topologies))
        return true;
    if (text_equals(record_provider(record), "ssh"))
        return !json_get(record_choices(record), "ipv6");
    return lacks_login_key(record) || has_old_gateway(record);
}

enum defaults defaults_of_record(json_object *record)
{
    if (json_get(record_spec(record), STORED_FIELD))
        return defaults_stored(record_spec(record));
    return is_from_1_0(record) ? DEFAULTS_1_0 : DEFAULTS_1_1;
}

int defaults_complete(json_object *record)
{
    json_object *spec = record_spec(record);
    if (!spec || json_get(spec, STORED_FIELD))
        return 0;
    return defaults_store(spec, defaults_of_record(record));
}

/* ---- The choice for a configuration ---- */

enum defaults defaults_of_config(json_object *config, const struct plugin *topology, const struct plugin *provider)
{
    if (config_key_is_taken(DEFAULTS_KEY, topology->description, provider->description))
        return DEFAULTS_UNKNOWN;
    return defaults_parse(json_get_string(config, DEFAULTS_KEY));
}

/* source: where the text comes from. */
static int choose_text(memories_config *config, const char *text, const char *source, memories_error **error)
{
    config->defaults = defaults_parse(text);
    if (config->defaults != DEFAULTS_UNKNOWN)
        return 0;

    error_set(error, MEMORIES_INVALID,
              "memories " PACKAGE_VERSION " does not support the value \"%s\" of the key `defaults`", text);
    error_where(error, "%s", source);
    error_hint(error, "choose a value from 1.0 to " DEFAULTS_NEWEST " for the key `defaults`, or upgrade memories");
    return MEMORIES_INVALID;
}

static int choose_from_record(memories_config *config, json_object *record, memories_error **error)
{
    const char *inferred = defaults_text(defaults_of_record(record));
    const char *text = json_get_string_or(record_spec(record), STORED_FIELD, inferred);
    return choose_text(config, text, record_id(record), error);
}

static int choose_from_backup(memories_config *config, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = backup_source_read(config->backup_file, &file, error);
    if (failed)
        return failed;

    const char *stored = json_get_string(file.header, DEFAULTS_KEY);
    if (stored)
        return choose_text(config, stored, file.name, error);

    config->defaults = json_says(file.header, "memories", "1.0.0") ? DEFAULTS_1_0 : DEFAULTS_1_1;
    return 0;
}

int defaults_choose(memories_context *context, memories_config *config, json_object *record, memories_error **error)
{
    const char *topology_name = record ? record_topology(record) : config->topology;
    const char *provider_name = record ? record_provider(record) : config->provider;
    const struct plugin *topology = context_topology(context, topology_name, config->config, error);
    const struct plugin *provider = topology ? context_provider(context, provider_name, config->config, error) : NULL;
    if (!provider)
        return MEMORIES_FAILED;

    enum defaults configured = defaults_of_config(config->config, topology, provider);
    if (configured != DEFAULTS_UNKNOWN) {
        config->defaults = configured;
        return 0;
    }
    if (record)
        return choose_from_record(config, record, error);
    if (config->backup_file)
        return choose_from_backup(config, error);

    const char *variable = text_of_variable(VARIABLE);
    return variable ? choose_text(config, variable, VARIABLE, error) : 0;
}
