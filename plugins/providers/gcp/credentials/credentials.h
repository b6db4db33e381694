/*
 * credentials.h - who we are to Google: an access token, from where Google's tools and libraries look for one
 *
 *   GOOGLE_OAUTH_ACCESS_TOKEN; gcloud's auth/access_token_file (CLOUDSDK_AUTH_ACCESS_TOKEN_FILE)
 *   the file of GOOGLE_APPLICATION_CREDENTIALS, or of gcloud's auth/credential_file_override
 *   application_default_credentials.json in gcloud's directory (gcloud auth application-default login)
 *   gcloud itself (gcloud auth login)
 *   the metadata server of a machine at Google's
 *
 * The first that is configured counts: when it fails, that is the error. gcloud's auth/impersonate_service_account then
 * makes another account of it.
 */
#ifndef GCP_CREDENTIALS_H
#define GCP_CREDENTIALS_H

#include <json-c/json.h>

#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/common/cloud/credentials/token.h"

/* ---- settings.c: what Google's tools are told by the environment and by gcloud's configuration ----
 *
 * Read once for an instance, then constant; any thread may read it. */

struct gcp_settings {
    char *directory;         /* gcloud's: CLOUDSDK_CONFIG, or ~/.config/gcloud */
    char *configuration;     /* the name of the configuration in force: "default" */
    char *file;              /* that has it; it need not be there */
    json_object *properties; /* {section: {name: value}} of it; NULL: there is none */
};

/* Failures are reported. */
int32_t gcp_settings_load(struct gcp_settings *settings, struct memories_call *call);
void gcp_settings_clear(struct gcp_settings *settings);

/* A property of gcloud's: CLOUDSDK_SECTION_NAME, else that of the configuration in force; NULL. */
const char *gcp_setting(const struct gcp_settings *settings, const char *section, const char *name);

/* The project that the environment names. gcloud's configuration is not read here, because the project of the
 * credentials comes before it. */
struct setting gcp_settings_project(void);
struct setting gcp_settings_region(const struct gcp_settings *settings);
struct setting gcp_settings_zone(const struct gcp_settings *settings);

/* "googleapis.com", unless the services of another universe are wanted. It is never read from a file of credentials:
 * whoever wrote that could have them sent anywhere. */
const char *gcp_settings_universe(const struct gcp_settings *settings);

/* ---- credentials.c ---- */

/* Failures are reported, also that no source has any (MEMORIES_DENIED). */
int32_t gcp_credentials_find(struct memories_call *call, const struct gcp_settings *settings,
                             struct access_token *found);

#endif
