/* service.h - the services that the provider uses, and their URLs */
#ifndef AZURE_SERVICE_H
#define AZURE_SERVICE_H

#include <json-c/json.h>

#include <memories/plugin.h>

#include "plugins/providers/azure/credentials/settings.h"

enum azure_service {
    AZURE_MANAGEMENT, /* Resource Manager: all objects, and their metrics */
    AZURE_LOGS,       /* queries of Log Analytics */
    AZURE_STORAGE,    /* Blob Storage: it has only an audience here, since each account has its own URL */
    AZURE_SERVICE_COUNT
};

/* "Resource Manager" */
const char *azure_service_name(enum azure_service service);

/*
 * One of Azure's clouds, or one's own: the texts are in the settings' or the call's memory.
 *
 * It is that of AZURE_ENVIRONMENT or ARM_ENVIRONMENT, else the one that az works in (AZURE_CLOUD_NAME, az cloud set),
 * else the one that AZURE_AUTHORITY_HOST is in, else the public one. AZURE_AUTHORITY_HOST, ARM_ENDPOINT and
 * AZURE_LOG_ANALYTICS_ENDPOINT then take the place of its endpoints.
 */
struct azure_cloud {
    const char *name;  /* "AzureCloud", as az calls it */
    const char *login; /* "https://login.microsoftonline.com", which gives access tokens */
    struct {
        const char *url;      /* "https://management.azure.com"; NULL: this cloud does not have it */
        const char *audience; /* of its tokens; mostly the same as url */
    } services[AZURE_SERVICE_COUNT];
    const char *storage_suffix; /* "core.windows.net"; or NULL */
};

/* Failures are reported. */
int32_t azure_cloud_find(struct memories_call *call, const struct azure_settings *settings, struct azure_cloud *cloud);

/* Whether its Resource Manager is one of Microsoft's public ones, and not Azure Stack or an emulator. */
bool azure_cloud_is_microsofts(const struct azure_cloud *cloud);

/* Whether a URL out of a reply belongs to the service: it has its host and port, or those of one of its regions
 * (westeurope.management.azure.com), and https if the service has. */
bool azure_service_has(const struct azure_cloud *cloud, enum azure_service service, const char *url);

/* ---- id.c: compares ids and names. Azure does not keep their case, and a resource group may have letters of any
 * script ---- */

/* False if one is NULL. */
bool is_same_id(const char *one, const char *other);
/* A key for tables, the same for all spellings of an id. In the call's memory; NULL: there is none. */
const char *id_key(struct memories_call *call, const char *id);

/* The element of a list that has such an id, or name, as this member. Borrowed; NULL: there is none. */
json_object *id_find(json_object *items, const char *member, const char *id);

#endif
