/* settings.c - the settings of Azure's tools, see settings.h */
#include "plugins/providers/azure/credentials/settings.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* ---- Files ---- */

static int32_t read_logins(struct azure_settings *settings, struct memories_call *call)
{
    AUTO_FREE char *text = NULL;
    const char *path = plugin_format(call, "%s/azureProfile.json", settings->directory);
    int32_t code = setting_read(call, "az", path, &text);
    if (code || !text)
        return code;
    settings->logins = json_tokener_parse(text);
    if (json_object_is_type(settings->logins, json_type_object))
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_INVALID, path, "log in again: az login", "%s is not a JSON object", path);
}

static int32_t read_ini(const struct azure_settings *settings, struct memories_call *call, const char *name,
                        json_object **document)
{
    return setting_read_ini(call, "az", plugin_format(call, "%s/%s", settings->directory, name), "az config set",
                            document);
}

int32_t azure_settings_load(struct azure_settings *settings, struct memories_call *call)
{
    *settings = (struct azure_settings){ .directory = setting_directory("AZURE_CONFIG_DIR", ".azure") };
    if (!settings->directory)
        return plugin_no_memory(call);
    return FIRST_FAILURE(setting_check_path(call, "AZURE_CONFIG_DIR"),
                         read_ini(settings, call, "config", &settings->config),
                         read_ini(settings, call, "clouds.config", &settings->clouds), read_logins(settings, call));
}

void azure_settings_clear(struct azure_settings *settings)
{
    json_object_put(settings->config);
    json_object_put(settings->clouds);
    json_object_put(settings->logins);
    free(settings->directory);
    *settings = (struct azure_settings){ 0 };
}

/* ---- Values ---- */

const char *azure_option(const struct azure_settings *settings, const char *section, const char *name)
{
    char *variable = SHORT_TEXT(128, "AZURE_%s_%s", section, name);
    for (char *at = variable; *at; at++)
        *at = (char)toupper((unsigned char)*at);
    const char *value = text_of_variable(variable);
    value = value ? value : json_get_string(json_get_object(settings->config, section), name);
    return value && *value ? value : NULL;
}

json_object *azure_settings_login(const struct azure_settings *settings, const char *cloud)
{
    json_each(json_get_array(settings->logins, "subscriptions"), one) {
        const char *environment = json_get_string(one, "environmentName");
        if (json_get_bool(one, "isDefault", false) && (!environment || !strcmp(environment, cloud)))
            return one;
    }
    return NULL;
}

struct setting azure_settings_subscription(const struct azure_settings *settings, const char *cloud)
{
    struct setting value = AZURE_VARIABLE("SUBSCRIPTION_ID");
    if (!value.text)
        value = (struct setting){ json_get_string(azure_settings_login(settings, cloud), "id"), "az's login" };
    return value;
}

struct setting azure_settings_location(const struct azure_settings *settings)
{
    return (struct setting){ azure_option(settings, "defaults", "location"), "az's configuration" };
}
