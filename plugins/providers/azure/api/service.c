/* service.c - the services that the provider uses, and their URLs, see service.h */
#include "plugins/providers/azure/api/service.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/url.h"
#include "sdk/kit/plugin.h"

#define STORAGE_AUDIENCE "https://storage.azure.com" /* in every cloud */

/* The clouds, by their names in az, in Terraform and in Microsoft's older libraries. */
static const struct known_cloud {
    const char *names[5];
    const char *login, *management, *logs, *storage_suffix;
} clouds[] = {
    { { "AzureCloud", "public", "AzurePublicCloud", "AzurePublic", "AZUREPUBLICCLOUD" },
      "https://login.microsoftonline.com",
      "https://management.azure.com",
      "https://api.loganalytics.io",
      "core.windows.net" },
    { { "AzureUSGovernment", "usgovernment", "AzureUSGovernmentCloud", "usgov", "AzureGovernment" },
      "https://login.microsoftonline.us",
      "https://management.usgovcloudapi.net",
      "https://api.loganalytics.us",
      "core.usgovcloudapi.net" },
    { { "AzureChinaCloud", "china", "AzureChina", "AzureCloudChina", "chinacloud" },
      "https://login.chinacloudapi.cn",
      "https://management.chinacloudapi.cn",
      "https://api.loganalytics.azure.cn",
      "core.chinacloudapi.cn" },
};

const char *azure_service_name(enum azure_service service)
{
    static const char *const names[AZURE_SERVICE_COUNT] = { "Resource Manager", "Log Analytics", "Blob Storage" };
    return names[service];
}

/* ---- Which cloud ---- */

static const struct known_cloud *find_known(const char *name)
{
    for (size_t i = 0; i < ARRAY_COUNT(clouds); i++)
        for (size_t j = 0; j < ARRAY_COUNT(clouds[i].names); j++)
            if (!strcasecmp(clouds[i].names[j], name))
                return &clouds[i];
    return NULL;
}

static const struct known_cloud *find_by_login(const char *url)
{
    struct url_place place = url_read(url ? url : "");
    for (size_t i = 0; i < ARRAY_COUNT(clouds); i++)
        if (url_host_is(&place, strstr(clouds[i].login, "://") + 3))
            return &clouds[i];
    return &clouds[0];
}

/* A cloud that was registered with: az cloud register */
static int32_t use_registered(struct memories_call *call, const struct azure_settings *settings, const char *name,
                              const char *source, struct azure_cloud *cloud)
{
    json_object *section = json_get_object(settings->clouds, name);
    const char *management = json_get_string(section, "endpoint_resource_manager");
    const char *audience = json_get_string(section, "endpoint_active_directory_resource_id");
    const char *logs = json_get_string(section, "endpoint_log_analytics_resource_id");
    *cloud = (struct azure_cloud){
        .name = name,
        .login = json_get_string(section, "endpoint_active_directory"),
        .services = { { management, audience ? audience : management }, { logs, logs } },
        .storage_suffix = json_get_string(section, "suffix_storage_endpoint"),
    };
    return cloud->login && management
               ? MEMORIES_OK
               : plugin_fail(call, MEMORIES_INVALID, source,
                             "choose AzureCloud, AzureUSGovernment or AzureChinaCloud, or register the cloud with: "
                             "az cloud register",
                             "\"%s\" is not a known Azure cloud with a Resource Manager endpoint and a login endpoint",
                             name);
}

static int32_t choose(struct memories_call *call, const struct azure_settings *settings, struct azure_cloud *cloud)
{
    struct setting name = AZURE_VARIABLE("ENVIRONMENT");
    if (!name.text)
        name = (struct setting){ azure_option(settings, "cloud", "name"), "az's option cloud.name" };
    const struct known_cloud *known =
        name.text ? find_known(name.text) : find_by_login(text_of_variable("AZURE_AUTHORITY_HOST"));
    if (!known)
        return use_registered(call, settings, name.text, name.source, cloud);
    *cloud = (struct azure_cloud){
        .name = known->names[0],
        .login = known->login,
        .services = { { known->management, known->management }, { known->logs, known->logs } },
        .storage_suffix = known->storage_suffix,
    };
    return MEMORIES_OK;
}

/* ---- Endpoints ---- */

/* Removes slashes at the URL's end. Secrets are sent to it, so it must be https or on this machine. */
static int32_t check(struct memories_call *call, const char *source, const char **url)
{
    size_t length = *url ? strlen(*url) : 0;
    if (!*url)
        return MEMORIES_OK;
    if ((!url_read(*url).is_https && !url_is_loopback(*url)) || strpbrk(*url, "?#"))
        return plugin_fail(call, MEMORIES_INVALID, source, "use the form https://host[:port]",
                           "the Azure endpoint \"%s\" is not the https URL of a service", *url);
    while (length && (*url)[length - 1] == '/')
        length--;
    *url = plugin_format(call, "%.*s", (int)length, *url);
    return *url ? MEMORIES_OK : plugin_no_memory(call);
}

int32_t azure_cloud_find(struct memories_call *call, const struct azure_settings *settings, struct azure_cloud *cloud)
{
    const char *login = text_of_variable("AZURE_AUTHORITY_HOST"), *management = text_of_variable("ARM_ENDPOINT");
    const char *logs = text_of_variable("AZURE_LOG_ANALYTICS_ENDPOINT");
    int32_t code = choose(call, settings, cloud);
    if (code)
        return code;
    const char **management_url = &cloud->services[AZURE_MANAGEMENT].url, **logs_url = &cloud->services[AZURE_LOGS].url;
    if (login)
        cloud->login = strstr(login, "://") ? login : plugin_format(call, "https://%s", login);
    if (!cloud->login)
        return plugin_no_memory(call);
    *management_url = management ? management : *management_url;
    /* With another Resource Manager, the logs are not at the cloud's usual URL either. */
    *logs_url = management || logs ? logs : *logs_url;
    code = FIRST_FAILURE(check(call, login ? "AZURE_AUTHORITY_HOST" : cloud->name, &cloud->login),
                         check(call, management ? "ARM_ENDPOINT" : cloud->name, management_url),
                         check(call, logs ? "AZURE_LOG_ANALYTICS_ENDPOINT" : cloud->name, logs_url));
    if (management)
        cloud->services[AZURE_MANAGEMENT].audience = *management_url;
    if (logs)
        cloud->services[AZURE_LOGS].audience = *logs_url;
    cloud->services[AZURE_STORAGE].audience = STORAGE_AUDIENCE;
    return code;
}

bool azure_cloud_is_microsofts(const struct azure_cloud *cloud)
{
    for (size_t i = 0; i < ARRAY_COUNT(clouds); i++)
        if (!strcmp(cloud->services[AZURE_MANAGEMENT].url, clouds[i].management))
            return true;
    return false;
}

bool azure_service_has(const struct azure_cloud *cloud, enum azure_service service, const char *url)
{
    const char *base = cloud->services[service].url;
    struct url_place own = url_read(base ? base : ""), place = url_read(url);
    if (!own.length || place.length < own.length || place.port != own.port || place.is_https != own.is_https)
        return false;
    const char *end = place.host + place.length - own.length;
    return !strncasecmp(end, own.host, own.length) && (end == place.host || end[-1] == '.');
}
