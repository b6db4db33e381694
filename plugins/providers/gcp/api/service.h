/* service.h - the services that the provider speaks to, and where they are */
#ifndef GCP_SERVICE_H
#define GCP_SERVICE_H

#include "plugins/providers/gcp/credentials/credentials.h"

enum gcp_service {
    GCP_COMPUTE, /* the first, which a request goes to that names none */
    GCP_MONITORING,
    GCP_LOGGING,
    GCP_IAM,
    GCP_IAM_CREDENTIALS, /* tokens of service accounts */
    GCP_RESOURCES,       /* projects, and who may do what in them (Cloud Resource Manager) */
    GCP_USAGE,           /* which services a project uses (Service Usage) */
    GCP_USER,            /* whose a token is (OAuth 2) */
    GCP_STORAGE,
    GCP_SERVICE_COUNT
};

/* "compute": as gcloud names it in api_endpoint_overrides, and in front of the universe's domain. */
const char *gcp_service_name(enum gcp_service service);

/*
 * Where it is, with its version and a slash at the end: "https://compute.googleapis.com/compute/v1/". gcloud's override
 * counts (CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE, or gcloud config set api_endpoint_overrides/compute), then
 * Terraform's (GOOGLE_COMPUTE_CUSTOM_ENDPOINT). In the call's memory; NULL: reported.
 */
const char *gcp_service_url(struct memories_call *call, const struct gcp_settings *settings, enum gcp_service service);
/* Whether one of the two is given; in *source the name of the setting. */
bool gcp_service_is_overridden(const struct gcp_settings *settings, enum gcp_service service, const char **source);

/* "projects/P/global/networks/NAME" out of a link; NULL: it is none. Borrowed. */
const char *link_path(const char *link);

#endif
