/* environments.c - chooses one of a file's environments, and keeps them apart, see config.h */
#include "operations/config/config.h"

#include "common/base/buffer.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"

static const char *environment_of(json_object *tree)
{
    return json_get_string_or(tree, ENVIRONMENT_KEY, MEMORIES_ENVIRONMENT_BASE);
}

/* JSON Merge Patch (RFC 7396). What the overlay touches gets its line (config_line). */
static int merge(json_object *tree, json_object *overlay)
{
    int failed = !tree;
    if (tree && overlay)
        config_set_line(tree, config_line(overlay));
    json_each_member(tree ? overlay : NULL, key, value) {
        json_object *present = json_get_object(tree, key);
        if (!value)
            json_object_object_del(tree, key);
        else if (json_object_is_type(value, json_type_object))
            failed |= merge(present ? present : json_set_new_object(tree, key), value);
        else
            failed |= json_set(tree, key, json_ref(value));
    }
    return failed;
}

static int advise_choice(const memories_config *config, memories_error **error)
{
    AUTO_BUFFER struct buffer names = { 0 };
    json_each_member(config->environments, name, overlay)
        buffer_printf(&names, "%s, ", name);
    config_name_file(config, error);
    if (names.data)
        error_hint(error, "choose with --env NAME: %sor " MEMORIES_ENVIRONMENT_BASE " for no environment", names.data);
    else
        error_hint(error, "use a file that defines the environment under `environments`, next to `config`");
    return MEMORIES_INVALID;
}

static int apply(memories_config *config, const char *environment, json_object *overlay, memories_error **error)
{
    const char *name = json_get_string(overlay, "name"), *provider = json_get_string(overlay, "provider");
    AUTO_FREE char *derived = config->name ? text_format("%s-%s", config->name, environment) : NULL;
    if (config->name && !derived)
        return error_no_memory(error);
    int failed = name || derived ? memories_config_set_name(config, name ? name : derived, error) : 0;
    if (!failed && provider)
        failed = memories_config_set_provider(config, provider, error);
    if (!failed && (merge(config->config, json_get(overlay, "config")) ||
                    json_set_string(config->config, ENVIRONMENT_KEY, environment)))
        failed = error_no_memory(error);
    return failed;
}

int memories_config_set_environment(memories_config *config, const char *name, memories_error **error)
{
    json_object *overlay;
    if (argument_given(config, "config", error) || argument_given(name, "name", error))
        return MEMORIES_INVALID;
    bool is_listed = json_object_object_get_ex(config->environments, name, &overlay);
    if (!is_listed && (config->assignments || !text_equals(name, environment_of(config->config)))) {
        error_set(error, MEMORIES_INVALID, "there is no environment \"%s\" to choose in this configuration", name);
        return advise_choice(config, error);
    }
    int failed = is_listed ? apply(config, name, overlay, error) : 0;
    if (!failed)
        json_object_put(STEAL(config->environments));
    return failed;
}

int environment_require_same(const memories_config *config, json_object *other, const char *owner, const char *way_out,
                             memories_error **error)
{
    const char *given = environment_of(config->config), *needed = environment_of(other);
    if (text_equals(given, needed))
        return 0;
    error_set(error, MEMORIES_INVALID, "%s belongs to the environment %s, but this configuration belongs to %s", owner,
              needed, given);
    config_name_file(config, error);
    error_hint(error, "if you mean the deployment of the other environment, use --env %s; %s", needed, way_out);
    return MEMORIES_INVALID;
}

int environment_require_chosen(const memories_config *config, memories_error **error)
{
    if (!json_first_entry(config->environments))
        return 0;
    error_set(error, MEMORIES_INVALID,
              "the configuration file defines environments, but the nodes don't record which environment "
              "they belong to");
    return advise_choice(config, error);
}
