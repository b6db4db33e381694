/* combine.c - combines three JSON Schemas: the core's keys, the topology's and the provider's */
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/schemas.h"
#include "operations/config/care_keys.h"
#include "operations/config/config.h"

extern const char schema_config[];

/* Combines two schemas for one key. A value has to satisfy both, so a plugin can allow less for a key of the core, but
 * not more. */
static json_object *both(json_object *first, json_object *second)
{
    AUTO_JSON json_object *list = json_object_new_array();
    return json_add(list, json_ref(first)) || json_add(list, json_ref(second)) ? NULL
                                                                               : json_build(JSON_REF("allOf", list));
}

static int add_properties(json_object *into, json_object *from)
{
    json_each_member(from, key, schema) {
        json_object *known = json_get(into, key);
        if (known ? json_set_new(into, key, both(known, schema)) : json_set(into, key, json_ref(schema)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

static int add_definitions(const char *who, json_object *into, json_object *from, memories_error **error)
{
    json_each_member(from, key, schema) {
        json_object *known = json_get(into, key);
        if (known && !json_equal(known, schema))
            return error_set(error, MEMORIES_INTERNAL, "%s defines #/$defs/%s, which is already defined", who, key);
        if (!known && json_set(into, key, json_ref(schema)))
            return error_no_memory(error);
    }
    return 0;
}

/* The keywords that are not merged, such as conditions and alternatives. They are applied beside the combined schema.
 */
static json_object *remaining_keywords(json_object *schema)
{
    static const char *const merged[] = { "$schema",    "$id",         "$defs",
                                          "title",      "description", "type",
                                          "properties", "required",    "additionalProperties" };
    AUTO_JSON json_object *rest = json_object_new_object();
    json_each_member(schema, key, value) {
        if (!text_is_among(key, merged, ARRAY_COUNT(merged)) && json_set(rest, key, json_ref(value)))
            return NULL;
    }
    return STEAL(rest);
}

static int add_schema(const char *who, json_object *combined, json_object *schema, memories_error **error)
{
    int failed = add_definitions(who, json_get(combined, "$defs"), json_get(schema, "$defs"), error);
    if (failed)
        return failed;
    if (add_properties(json_get(combined, "properties"), json_get(schema, "properties")) ||
        json_add_all(json_get(combined, "required"), json_get_array(schema, "required")))
        return error_no_memory(error);
    AUTO_JSON json_object *rest = remaining_keywords(schema);
    if (!rest)
        return error_no_memory(error);
    if (json_object_object_length(rest) == 0)
        return 0;
    return json_add(json_ensure_array(combined, "allOf"), STEAL(rest)) ? error_no_memory(error) : 0;
}

json_object *config_schema_combine(json_object *topology_description, json_object *provider_description,
                                   memories_error **error)
{
    AUTO_JSON json_object *combined = json_parse(schema_config, "the schema of configuration files", error);
    if (!combined)
        return NULL;
    if (json_set_new(combined, "required", json_object_new_array()))
        return error_null(error);
    care_keys_give_way(json_get(combined, "properties"), topology_description, provider_description);
    if (config_key_is_taken(DEFAULTS_KEY, topology_description, provider_description))
        json_object_object_del(json_get(combined, "properties"), DEFAULTS_KEY);
    if (add_schema("the topology", combined, json_get(topology_description, "schema"), error) ||
        add_schema("the provider", combined, json_get(provider_description, "schema"), error))
        return NULL;
    return STEAL(combined);
}

const struct schema *config_schema(const struct plugin *topology, const struct plugin *provider, memories_error **error)
{
    return schemas_of_pair(topology, provider, config_schema_combine, "the schema of this configuration", error);
}

/* {"description": …, "const": value} */
static json_object *fixed(const char *description, const char *value)
{
    return json_build(JSON_TEXT("description", description), JSON_TEXT("const", value));
}

static json_object *file_properties(const char *topology, const char *provider, json_object *config)
{
    json_object *name = json_parse("{\"description\": \"The deployment's name, to be used instead of its id\","
                                   " \"type\": \"string\", \"pattern\": \"^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$\"}",
                                   "the schema of the key `name`", NULL);
    json_object *environments =
        json_parse("{\"description\": \"By name, what --env changes: provider, name and parts of config\","
                   " \"type\": \"object\", \"additionalProperties\": {\"type\": [\"object\", \"null\"]}}",
                   "the schema of the key `environments`", NULL);
    return json_build(JSON_NEW("topology", fixed("How the nodes work together", topology)),
                      JSON_NEW("provider", fixed("Where the nodes run", provider)), JSON_NEW("name", name),
                      JSON_NEW("config", json_ref(config)), JSON_NEW("environments", environments));
}

json_object *config_schema_file(const char *topology, const char *provider, json_object *combined,
                                memories_error **error)
{
    AUTO_JSON json_object *config = json_copy(combined);
    if (!config)
        return error_null(error);
    AUTO_FREE char *title = text_format("%s on %s", topology, provider);
    AUTO_JSON json_object *definitions = json_ref(json_get(config, "$defs"));
    /* references have the form #/$defs/…, so the definitions have to be at the top */
    json_object_object_del(config, "$defs");
    json_object_object_del(config, "$schema");
    AUTO_JSON json_object *file =
        json_build(JSON_TEXT("$schema", "https://json-schema.org/draft/2020-12/schema"), JSON_TEXT("title", title),
                   JSON_TEXT("type", "object"), JSON_NEW("properties", file_properties(topology, provider, config)),
                   JSON_BOOL("additionalProperties", false), JSON_REF("$defs", definitions));
    return title && file ? STEAL(file) : error_null(error);
}
