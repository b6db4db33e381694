/* service.c - the services that the provider speaks to, and where they are, see service.h */
#include "plugins/providers/gcp/api/service.h"

#include <string.h>
#include <strings.h>

#include "sdk/kit/plugin.h"

static const struct {
    const char *name, *host;
    const char *path;     /* of Google's own endpoint, in front of the version */
    const char *version;  /* that requests are written for */
    const char *variable; /* Terraform's */
} services[GCP_SERVICE_COUNT] = {
    [GCP_COMPUTE] = { "compute", "compute", "compute/", "v1", "GOOGLE_COMPUTE_CUSTOM_ENDPOINT" },
    [GCP_MONITORING] = { "monitoring", "monitoring", "", "v3", "GOOGLE_MONITORING_CUSTOM_ENDPOINT" },
    [GCP_LOGGING] = { "logging", "logging", "", "v2", "GOOGLE_LOGGING_CUSTOM_ENDPOINT" },
    [GCP_IAM] = { "iam", "iam", "", "v1", "GOOGLE_IAM_CUSTOM_ENDPOINT" },
    [GCP_IAM_CREDENTIALS] = { "iamcredentials", "iamcredentials", "", "v1", "GOOGLE_IAM_CREDENTIALS_CUSTOM_ENDPOINT" },
    [GCP_RESOURCES] = { "cloudresourcemanager", "cloudresourcemanager", "", "v1",
                        "GOOGLE_RESOURCE_MANAGER_CUSTOM_ENDPOINT" },
    [GCP_USAGE] = { "serviceusage", "serviceusage", "", "v1", "GOOGLE_SERVICE_USAGE_CUSTOM_ENDPOINT" },
    [GCP_USER] = { "oauth2", "www", "oauth2/", "v2", "GOOGLE_OAUTH2_CUSTOM_ENDPOINT" },
    [GCP_STORAGE] = { "storage", "storage", "storage/", "v1", "GOOGLE_STORAGE_CUSTOM_ENDPOINT" },
};

const char *gcp_service_name(enum gcp_service service)
{
    return services[service].name;
}

static const char *find_override(const struct gcp_settings *settings, enum gcp_service service, const char **source)
{
    const char *url = gcp_setting(settings, "api_endpoint_overrides", services[service].name);
    *source = "api_endpoint_overrides";
    if (url)
        return url;
    *source = services[service].variable;
    return text_of_variable(services[service].variable);
}

bool gcp_service_is_overridden(const struct gcp_settings *settings, enum gcp_service service, const char **source)
{
    return find_override(settings, service, source);
}

/* Whether the last part of the path names a version: the URLs of some tools end in it, those of others do not. */
static bool has_version(const char *url, size_t length)
{
    const char *slash = memrchr(url, '/', length);
    return slash && slash[1] == 'v' && slash[2] >= '1' && slash[2] <= '9';
}

static const char *use_override(struct memories_call *call, enum gcp_service service, const char *url,
                                const char *source)
{
    const char *host = strstr(url, "://");
    if (!host || (strncasecmp(url, "http://", 7) && strncasecmp(url, "https://", 8)) || !host[3] || host[3] == '/' ||
        strpbrk(url, "?#@ \r\n")) {
        plugin_fail(call, MEMORIES_INVALID, source, "use the form https://host[:port]/path/",
                    "the endpoint \"%s\" is not the URL of a service (%s)", url, services[service].name);
        return NULL;
    }
    size_t length = strlen(url);
    while (length && url[length - 1] == '/')
        length--;
    /* Compute's is used as it is, as gcloud does. */
    bool is_whole = service == GCP_COMPUTE || has_version(url, length);
    return plugin_format(call, "%.*s/%s%s", (int)length, url, is_whole ? "" : services[service].version,
                         is_whole ? "" : "/");
}

const char *gcp_service_url(struct memories_call *call, const struct gcp_settings *settings, enum gcp_service service)
{
    const char *source, *override = find_override(settings, service, &source);
    const char *url =
        override ? use_override(call, service, override, source)
                 : plugin_format(call, "https://%s.%s/%s%s/", services[service].host, gcp_settings_universe(settings),
                                 services[service].path, services[service].version);
    if (!url)
        plugin_no_memory(call); /* unless something else was reported: the first report counts */
    return url;
}

const char *link_path(const char *link)
{
    return link ? strstr(link, "projects/") : NULL;
}
