/* doctor.c - who we are to Google from here, and where it is: settings, endpoints, credentials; see inspect.h */
#include "plugins/providers/gcp/inspect/inspect.h"

#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/names.h"
#include "plugins/providers/gcp/prepare/prepare.h"

/* ---- Settings ---- */

static void check_configuration(struct doctor *doctor, const struct gcp_settings *settings)
{
    doctor_add(doctor, "gcloud configuration", "ok",
               plugin_format(doctor->call, "%s, %s%s", settings->configuration, settings->file,
                             access(settings->file, F_OK) ? " does not exist" : ""),
               NULL);
}

static const char *check_region(struct doctor *doctor, const struct gcp_settings *settings, json_object *config)
{
    return doctor_add_region(doctor, config, gcp_settings_region(settings),
                             "add a region to the configuration, such as `region: us-west1`, or run: gcloud config set "
                             "compute/region us-west1");
}

static int32_t check_endpoints(struct doctor *doctor, const struct gcp_settings *settings)
{
    static const enum gcp_service services[] = { GCP_COMPUTE, GCP_MONITORING, GCP_LOGGING, GCP_RESOURCES, GCP_USAGE };
    for (size_t i = 0; i < ARRAY_COUNT(services); i++) {
        const char *url = gcp_service_url(doctor->call, settings, services[i]);
        if (!url)
            return MEMORIES_INVALID; /* reported */
        doctor_add(doctor, plugin_format(doctor->call, "endpoint %s", gcp_service_name(services[i])), "ok", url, NULL);
    }
    return MEMORIES_OK;
}

/* ---- Who ---- */

/* Google tells it of tokens that were given for that as well, as those of gcloud's logins are. NULL: it does not. */
static const char *ask_principal(struct gcp_client *client, struct memories_call *call)
{
    const struct rest_request request = { .service = GCP_USER, .method = "GET", .path = "userinfo" };
    AUTO_REPLY struct rest_reply reply = { 0 };
    const char *email = gcp_send(client, call, &request, 1, &reply) ? NULL : json_get_string(reply.document, "email");
    return plugin_copy(call, email);
}

static int32_t check_identity(struct doctor *doctor, struct gcp_client *client, const char **principal)
{
    struct access_token identity;
    int32_t code = gcp_client_token(client, doctor->call, NULL, &identity);
    if (code)
        return code;
    doctor_add(doctor, "credentials", "ok", plugin_format(doctor->call, "of %s", identity.source), NULL);
    *principal = identity.principal ? identity.principal : ask_principal(client, doctor->call);
    doctor_add(doctor, "identity", "ok", *principal ? *principal : "Google does not report the owner of the token",
               NULL);
    if (identity.quota_project)
        doctor_add(doctor, "quota project", "ok",
                   plugin_format(doctor->call, "API requests count against the quota of the project %s",
                                 identity.quota_project),
                   NULL);
    return doctor_tell(doctor);
}

/* ---- The slot ---- */

static int32_t examine(struct doctor *doctor, void *instance)
{
    struct gcp *gcp = instance;
    struct gcp_client *client = &gcp->client;
    json_object *config = gcp->cloud.config;
    const struct gcp_settings *settings = gcp_client_settings(client, doctor->call);
    const char *principal = NULL, *source;
    if (!settings)
        return MEMORIES_INVALID; /* reported, as that there is no project below */
    check_configuration(doctor, settings);
    char *region = plugin_copy(doctor->call, check_region(doctor, settings, config));
    if (region)
        name_without_path(region);

    int32_t code = check_endpoints(doctor, settings);
    int32_t report_code = doctor_tell(doctor);
    if (!code)
        code = report_code;
    if (!code)
        code = check_identity(doctor, client, &principal);

    const char *project = code ? NULL : gcp_project(client, doctor->call, &source);
    if (!project)
        return code ? code : MEMORIES_INVALID;
    doctor_add(doctor, "project", "ok", plugin_format(doctor->call, "%s, of %s", project, source), NULL);
    return FIRST_FAILURE(gcp_check_access(doctor, client, project, principal),
                         region ? quotas_examine(doctor, client, project, region) : 0, doctor_tell(doctor));
}

int32_t gcp_doctor(void *instance, struct memories_call *call, const char *request)
{
    return doctor_run(call, request, examine, instance);
}
