/* impersonated.c - tokens of a service account that the owner of other credentials may impersonate */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/api/service.h"
#include "plugins/providers/gcp/credentials/sources.h"

/* Google's own libraries take none within another. */
#define DEPTH_MAX 4

/* gcloud auth application-default login --impersonate-service-account=… */
int32_t credentials_from_impersonation(const struct credential_search *search, json_object *document,
                                       struct access_token *found)
{
    const char *url = credential_member(search, document, "service_account_impersonation_url");
    json_object *source = json_get_object(document, "source_credentials");
    struct credential_search inner = *search;
    if (!url)
        return MEMORIES_DENIED; /* reported */
    if (!gcp_url_is_service(url, "iamcredentials", gcp_settings_universe(search->settings)) && !url_is_loopback(url))
        return credential_wrong_url(search, "service_account_impersonation_url", url,
                                    "https://iamcredentials.googleapis.com/…");
    if (!source || ++inner.depth > DEPTH_MAX)
        return plugin_fail(search->call, MEMORIES_DENIED, search->where,
                           "get a new copy of the credentials file from its source",
                           source ? "the `source_credentials` objects in %s are nested too deeply"
                                  : "the credentials in %s have no source_credentials field",
                           search->where);
    int32_t code = credentials_from_document(&inner, source, found);
    return code ? code
                : oauth_impersonate(search->call, url, json_get_array(document, "delegates"), 0, search->where, found);
}

/* ---- By gcloud's configuration ---- */

/* "projects/-/serviceAccounts/a@p.iam.gserviceaccount.com" */
static const char *name_of(struct memories_call *call, const char *account, size_t length)
{
    return plugin_format(call, "projects/-/serviceAccounts/%.*s", (int)length, account);
}

/* "a,b,c": c is wanted; a may impersonate b, and b c. */
int32_t credentials_impersonate(const struct credential_search *search, struct access_token *found)
{
    const char *accounts = gcp_setting(search->settings, "auth", "impersonate_service_account");
    accounts = accounts ? accounts : text_of_variable("GOOGLE_IMPERSONATE_SERVICE_ACCOUNT");
    if (!accounts)
        return MEMORIES_OK;
    const char *base = gcp_service_url(search->call, search->settings, GCP_IAM_CREDENTIALS);
    AUTO_JSON json_object *delegates = json_object_new_array();
    int failed = 0;
    if (!base)
        return MEMORIES_INVALID; /* reported */
    for (size_t length; accounts[length = strcspn(accounts, ",")]; accounts += length + 1)
        failed |= json_add_string(delegates, name_of(search->call, accounts, length));
    const char *name = name_of(search->call, accounts, strlen(accounts));
    const char *url = name ? plugin_format(search->call, "%s%s:generateAccessToken", base, name) : NULL;
    return failed || !url
               ? plugin_no_memory(search->call)
               : oauth_impersonate(search->call, url, delegates, 0, "gcloud's auth/impersonate_service_account", found);
}
