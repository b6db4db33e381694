/* doctor.c - checks settings, endpoints and credentials, see inspect.h */
#include "plugins/providers/azure/inspect/inspect.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/token.h"
#include "plugins/common/cloud/names.h"
#include "plugins/providers/azure/api/failure.h"
#include "plugins/providers/azure/prepare/prepare.h"

static const char *check_region(struct doctor *doctor, const struct azure_settings *settings, json_object *config)
{
    return doctor_add_region(doctor, config, azure_settings_location(settings),
                             "add a region to the configuration, such as `region: westeurope`, or run: az config set "
                             "defaults.location=westeurope");
}

static void check_endpoints(struct doctor *doctor, const struct azure_cloud *cloud)
{
    doctor_add(doctor, "cloud", "ok", cloud->name, NULL);
    doctor_add(doctor, "endpoint login", "ok", cloud->login, NULL);
    for (enum azure_service i = AZURE_MANAGEMENT; i <= AZURE_LOGS; i++) {
        const char *url = cloud->services[i].url,
                   *name = plugin_format(doctor->call, "endpoint %s", azure_service_name(i));
        if (url)
            doctor_add(doctor, name, "ok", url, NULL);
        else
            doctor_add(doctor, name, "warning", "the Log Analytics endpoint is unknown, so logs can't be read",
                       "set the endpoint in AZURE_LOG_ANALYTICS_ENDPOINT");
    }
}

/* Only a user's token has "amr", the methods of the sign-in. A stepped-up one has "p1" among its "acrs". */
static void check_mfa(struct doctor *doctor, const struct azure_cloud *cloud, const char *token)
{
    AUTO_JSON json_object *claims = jwt_read(doctor->call, token);
    json_object *methods = json_get_array(claims, "amr");
    if (json_count(methods) && !json_has_string(methods, "mfa") &&
        !json_has_string(json_get_array(claims, "acrs"), "p1"))
        doctor_add(doctor, "MFA", "warning",
                   "you signed in without multi-factor authentication: Azure may refuse every change",
                   azure_mfa_hint(doctor->call, cloud->services[AZURE_MANAGEMENT].audience, NULL));
}

static int32_t check_identity(struct doctor *doctor, struct azure_client *client, const struct azure_cloud *cloud,
                              struct access_token *identity)
{
    int32_t code = azure_client_token(client, doctor->call, AZURE_MANAGEMENT, NULL, identity);
    if (code)
        return code;
    const char *who = identity->principal ? identity->principal : "the token does not identify its owner";
    const char *where =
        identity->tenant ? plugin_format(doctor->call, "%s, of the tenant %s", who, identity->tenant) : who;
    doctor_add(doctor, "credentials", "ok", plugin_format(doctor->call, "of %s", identity->source), NULL);
    doctor_add(doctor, "identity", "ok", where, NULL);
    check_mfa(doctor, cloud, identity->text);
    return doctor_tell(doctor);
}

/* ---- The slot ---- */

static int32_t examine(struct doctor *doctor, void *instance)
{
    struct azure *azure = instance;
    struct azure_client *client = &azure->client;
    json_object *config = azure->cloud.config;
    const struct azure_settings *settings = azure_client_settings(client, doctor->call);
    struct azure_cloud cloud;
    struct access_token identity;
    const char *source;
    if (!settings)
        return MEMORIES_INVALID; /* reported, as that there is no subscription below */
    char *region = plugin_copy(doctor->call, check_region(doctor, settings, config));
    if (region)
        name_without_spaces(region);
    int32_t code = azure_cloud_find(doctor->call, settings, &cloud);
    if (!code)
        check_endpoints(doctor, &cloud);
    int32_t told = doctor_tell(doctor);
    if (!code)
        code = told ? told : check_identity(doctor, client, &cloud, &identity);
    const char *subscription = code ? NULL : azure_subscription(client, doctor->call, &source);
    if (!subscription)
        return code ? code : MEMORIES_INVALID;
    doctor_add(doctor, "subscription", "ok", plugin_format(doctor->call, "%s, of %s", subscription, source), NULL);
    return FIRST_FAILURE(azure_check_access(doctor, client, subscription,
                                            json_get_string(json_get_object(config, "network"), "resource_group"),
                                            &identity),
                         region ? quotas_examine(doctor, client, subscription, region) : 0, doctor_tell(doctor));
}

int32_t azure_doctor(void *instance, struct memories_call *call, const char *request)
{
    return doctor_run(call, request, examine, instance);
}
