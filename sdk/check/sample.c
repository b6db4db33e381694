/* sample.c - configurations made from a plugin's schema, see scene.h */
#include "sdk/check/scene.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"
#include "sdk/check/watch/watch.h"

static bool is_secret(json_object *schema)
{
    return json_get_bool(schema, "writeOnly", false);
}

/* With the members that are required or secret. */
static json_object *sample_object(json_object *schema)
{
    AUTO_JSON json_object *object = json_object_new_object();
    json_each_member(json_get(schema, "properties"), name, property) {
        bool is_wanted = is_secret(property) || json_has_string(json_get(schema, "required"), name);
        json_object *value = is_wanted ? sample_value(property) : NULL;
        if (value && json_set(object, name, value))
            return NULL;
    }
    if (is_secret(schema) && !json_get(schema, "properties") && json_set_string(object, "PASSWORD", CHECK_CANARY))
        return NULL;
    return STEAL(object);
}

json_object *sample_value(json_object *schema)
{
    json_object *known = json_at(json_get(schema, json_get(schema, "enum") ? "enum" : "examples"), 0);
    if (json_get(schema, "format")) /* such as a file, which would have to exist */
        return NULL;
    if (known && !is_secret(schema))
        return json_copy(known);
    if (json_says(schema, "type", "string"))
        return json_object_new_string(is_secret(schema) ? CHECK_CANARY : CHECK_AWKWARD_TEXT);
    if (json_says(schema, "type", "integer") || json_says(schema, "type", "number"))
        return json_object_new_int64(json_get_int(schema, "minimum", 1));
    if (json_says(schema, "type", "object") || json_get(schema, "properties"))
        return sample_object(schema);
    return json_copy(json_get(schema, "default"));
}

bool sample_is_taken(struct check *check, json_object *config, const char *key)
{
    AUTO_JSON json_object *request = check_request(check, CHECK_PLANNED_DEPLOYMENT);
    AUTO_ERROR memories_error *error = NULL;
    void *instance;
    if (json_set(request, "config", json_ref(config)))
        return false;
    if (check->plugin->kind == MEMORIES_PLUGIN_TOPOLOGY)
        json_object_put(check_call(check, check_slot("plan"), NULL, request, &error));
    else if (!json_set_string(request, "state_dir", check->subject->state_dir) &&
             !call_open(check->plugin, &check->environment, request, &instance, &error))
        check_close(check, instance);
    if (check_is_defect(error))
        check_break(check, RULE_DOCUMENTS, NULL, NULL, "with %s set to %s: %s", key,
                    json_object_to_json_string(json_get(config, key)), memories_error_message(error));
    return !error;
}

static json_object *own_properties(const struct check *check)
{
    return json_get(json_get(check->plugin->description, "schema"), "properties");
}

json_object *sample_config(struct check *check, bool with_numbers)
{
    AUTO_SCHEMA struct schema *schema = check_config_schema(check, NULL);
    AUTO_JSON json_object *config = json_copy(check->subject->config);
    json_each_member(schema ? own_properties(check) : NULL, key, property) {
        bool is_documented = json_get(property, "description") || json_get(property, "title") || is_secret(property);
        AUTO_JSON json_object *value = is_documented && !json_get(config, key) ? sample_value(property) : NULL;
        /* Any other text might send a provider to a directory or a service that nobody has chosen. */
        bool is_wanted = json_object_is_type(value, json_type_int)
                             ? with_numbers
                             : check->plugin->kind == MEMORIES_PLUGIN_TOPOLOGY || is_secret(property);
        if (!value || !is_wanted || json_set(config, key, STEAL(value)))
            continue;
        AUTO_ERROR memories_error *misfit = NULL;
        if (schema_require(schema, config, "config", &misfit) || !sample_is_taken(check, config, key))
            json_object_object_del(config, key);
    }
    return json_equal(config, check->subject->config) ? NULL : STEAL(config);
}

/* Only single texts count: the words of commands and variables are writeOnly too, but mostly harmless. */
static void watch_credentials(json_object *properties, json_object *config)
{
    json_each_member(properties, key, property) {
        const char *value = json_get_string(config, key);
        if (value && is_secret(property) && !text_begins_with(value, "secret:"))
            watch_secret(key, value, strlen(value));
        watch_credentials(json_get(property, "properties"), json_get(config, key));
    }
}

void sample_watch_credentials(struct check *check)
{
    watch_credentials(own_properties(check), check->subject->config);
}
