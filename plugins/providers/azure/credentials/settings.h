/*
 * settings.h - the settings of Azure's tools: environment variables, and az's configuration
 *
 * Read once for an instance, then constant; any thread may read it.
 */
#ifndef AZURE_SETTINGS_H
#define AZURE_SETTINGS_H

#include <json-c/json.h>

#include "plugins/common/cloud/credentials/setting.h"

/* Documents are NULL when there is no such file. */
struct azure_settings {
    char *directory;     /* az's: AZURE_CONFIG_DIR, or ~/.azure */
    json_object *config; /* of the file config: {section: {name: value}} */
    json_object *clouds; /* of clouds.config, in the same form: written by `az cloud register` */
    json_object *logins; /* azureProfile.json: {"subscriptions": […]}, of all that have logged in */
};

/* Failures are reported. */
int32_t azure_settings_load(struct azure_settings *settings, struct memories_call *call);
void azure_settings_clear(struct azure_settings *settings);

/* An option of az's: AZURE_SECTION_NAME, else that of its configuration; NULL. */
const char *azure_option(const struct azure_settings *settings, const char *section, const char *name);

/* The variable AZURE_NAME, as Microsoft's libraries have it, else ARM_NAME, as Terraform has it. */
#define AZURE_VARIABLE(name) setting_find((const char *const[]){ "AZURE_" name, "ARM_" name, NULL })

/* The environment's subscription, else the one that az uses in this cloud ("AzureCloud"). */
struct setting azure_settings_subscription(const struct azure_settings *settings, const char *cloud);
struct setting azure_settings_location(const struct azure_settings *settings);

/* The entry of azureProfile.json for the subscription that az uses in this cloud; borrowed. NULL: az is not logged
 * in. */
json_object *azure_settings_login(const struct azure_settings *settings, const char *cloud);

#endif
