/* settings.c - what Google's tools are told by the environment and by gcloud's configuration, see credentials.h */
#include "plugins/providers/gcp/credentials/credentials.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "sdk/kit/plugin.h"

/* ---- Files ---- */

/* CLOUDSDK_ACTIVE_CONFIG_NAME, else what `gcloud config configurations activate` wrote down. */
static int32_t find_configuration(struct gcp_settings *settings, struct memories_call *call)
{
    const char *given = text_of_variable("CLOUDSDK_ACTIVE_CONFIG_NAME");
    const char *path = plugin_format(call, "%s/active_config", settings->directory);
    AUTO_FREE char *text = NULL;
    int32_t code = given ? MEMORIES_OK : setting_read(call, "gcloud", path, &text);
    if (code)
        return code;
    if (text)
        text[strcspn(text, " \t\r\n")] = '\0';
    const char *name = given ? given : text && *text ? text : "default";
    if (strchr(name, '/'))
        return plugin_fail(call, MEMORIES_INVALID, given ? "CLOUDSDK_ACTIVE_CONFIG_NAME" : path,
                           "choose a configuration from the output of: gcloud config configurations list",
                           "\"%s\" is not the name of a gcloud configuration", name);
    settings->configuration = strdup(name);
    return settings->configuration ? MEMORIES_OK : plugin_no_memory(call);
}

int32_t gcp_settings_load(struct gcp_settings *settings, struct memories_call *call)
{
    *settings = (struct gcp_settings){ .directory = setting_directory("CLOUDSDK_CONFIG", ".config/gcloud") };
    if (!settings->directory)
        return plugin_no_memory(call);
    int32_t code = FIRST_FAILURE(setting_check_path(call, "CLOUDSDK_CONFIG"), find_configuration(settings, call));
    if (code)
        return code;
    settings->file = text_format("%s/configurations/config_%s", settings->directory, settings->configuration);
    if (!settings->file)
        return plugin_no_memory(call);
    return setting_read_ini(call, "gcloud", settings->file, "gcloud config set", &settings->properties);
}

void gcp_settings_clear(struct gcp_settings *settings)
{
    json_object_put(settings->properties);
    free(settings->directory);
    free(settings->configuration);
    free(settings->file);
    *settings = (struct gcp_settings){ 0 };
}

/* ---- Values ---- */

/* As gcloud has it: a variable counts also when it is empty, which unsets the property. */
const char *gcp_setting(const struct gcp_settings *settings, const char *section, const char *name)
{
    char *variable = SHORT_TEXT(128, "CLOUDSDK_%s_%s", section, name);
    for (char *at = variable; *at; at++)
        *at = (char)toupper((unsigned char)*at);
    const char *value = secure_getenv(variable);
    value = value ? value : json_get_string(json_get_object(settings->properties, section), name);
    return value && *value ? value : NULL;
}

static struct setting find_place(const struct gcp_settings *settings, const char *const *variables, const char *name)
{
    struct setting value = setting_find(variables);
    return value.text ? value : (struct setting){ gcp_setting(settings, "compute", name), "gcloud's configuration" };
}

struct setting gcp_settings_project(void)
{
    static const char *const variables[] = { "GOOGLE_CLOUD_PROJECT", "GCLOUD_PROJECT", "GOOGLE_PROJECT",
                                             "CLOUDSDK_CORE_PROJECT", NULL };
    return setting_find(variables);
}

struct setting gcp_settings_region(const struct gcp_settings *settings)
{
    static const char *const variables[] = { "GOOGLE_REGION", "GCLOUD_REGION", "CLOUDSDK_COMPUTE_REGION", NULL };
    return find_place(settings, variables, "region");
}

struct setting gcp_settings_zone(const struct gcp_settings *settings)
{
    static const char *const variables[] = { "GOOGLE_ZONE", "GCLOUD_ZONE", "CLOUDSDK_COMPUTE_ZONE", NULL };
    return find_place(settings, variables, "zone");
}

const char *gcp_settings_universe(const struct gcp_settings *settings)
{
    const char *given = text_of_variable("GOOGLE_CLOUD_UNIVERSE_DOMAIN");
    given = given ? given : gcp_setting(settings, "core", "universe_domain");
    return given ? given : GCP_UNIVERSE;
}
