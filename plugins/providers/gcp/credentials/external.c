/* external.c - tokens in exchange for those of another identity provider (workload identity federation) */
#include <string.h>

#include "common/base/json.h"
#include "plugins/providers/gcp/credentials/sources.h"

#define AWS_TOKEN "urn:ietf:params:aws:token-type:aws4_request"

/* Whose quota counts, for people of a workforce pool: {"userProject": "p1"}, quoted once more than the form is. */
static const char *options_of(const struct credential_search *search, json_object *document, bool *failed)
{
    const char *project = json_get_string(document, "workforce_pool_user_project");
    struct buffer text = plugin_buffer(search->call);
    if (!project || json_get_string(document, "client_id"))
        return NULL;
    AUTO_JSON json_object *options = json_object_new_object();
    const char *json = json_set_string(options, "userProject", project) ? NULL : json_object_to_json_string(options);
    if (json)
        buffer_add_encoded(&text, json, strlen(json), "");
    const char *encoded = json ? buffer_text(&text) : NULL;
    *failed |= !encoded;
    return encoded;
}

static int32_t exchange(const struct credential_search *search, json_object *document, const char *url,
                        const char *subject, struct access_token *found)
{
    struct buffer form = plugin_buffer(search->call);
    bool failed = false;
    oauth_form_add(&form, "grant_type", "urn:ietf:params:oauth:grant-type:token-exchange");
    oauth_form_add(&form, "audience", json_get_string(document, "audience"));
    oauth_form_add(&form, "scope",
                   json_get_string(document, "service_account_impersonation_url") ? GCP_SCOPE_IMPERSONATION
                                                                                  : GCP_SCOPE);
    oauth_form_add(&form, "requested_token_type", "urn:ietf:params:oauth:token-type:access_token");
    oauth_form_add(&form, "subject_token", subject);
    oauth_form_add(&form, "subject_token_type", json_get_string(document, "subject_token_type"));
    oauth_form_add(&form, "options", options_of(search, document, &failed));
    const struct oauth_request request = {
        .url = url,
        .client = document,
        .form = buffer_text(&form),
        .where = search->where,
        .hint = "the identity pool must accept the external token: check the issuer, audience and condition "
                "of the pool's provider",
    };
    return failed ? plugin_no_memory(search->call) : oauth_exchange(search->call, &request, NULL, found);
}

/* All places are checked before the first is told anything. */
static int32_t check_urls(const struct credential_search *search, const char *token_url, const char *impersonation_url)
{
    const char *universe = gcp_settings_universe(search->settings);
    if (!gcp_url_is_service(token_url, "sts", universe) && !url_is_loopback(token_url))
        return credential_wrong_url(search, "token_url", token_url, "https://sts.googleapis.com/v1/token");
    if (impersonation_url && !gcp_url_is_service(impersonation_url, "iamcredentials", universe) &&
        !url_is_loopback(impersonation_url))
        return credential_wrong_url(search, "service_account_impersonation_url", impersonation_url,
                                    "https://iamcredentials.googleapis.com/…");
    return MEMORIES_OK;
}

/* "//iam.googleapis.com/projects/123/locations/…": the pool's project, or the one that a workforce pool's users name */
static const char *project_of(struct memories_call *call, json_object *document)
{
    const char *given = json_get_string(document, "workforce_pool_user_project");
    const char *audience = json_get_string(document, "audience"), *place = strstr(audience, "/projects/");
    size_t length = place ? strspn(place += strlen("/projects/"), "0123456789") : 0;
    return given ? plugin_format(call, "%s", given) : length ? plugin_format(call, "%.*s", (int)length, place) : NULL;
}

int32_t credentials_from_external_account(const struct credential_search *search, json_object *document,
                                          struct access_token *found)
{
    const char *type = credential_member(search, document, "subject_token_type"), *subject = NULL;
    const char *url = type ? credential_member(search, document, "token_url") : NULL;
    const char *impersonation_url = json_get_string(document, "service_account_impersonation_url");
    if (!url || !credential_member(search, document, "audience"))
        return MEMORIES_DENIED; /* reported */

    int32_t code = check_urls(search, url, impersonation_url);
    if (code)
        return code;

    if (!strcmp(type, AWS_TOKEN))
        code = subject_from_aws(search, document, &subject);
    else
        code = subject_from_source(search, document, &subject);
    if (!code)
        code = exchange(search, document, url, subject, found);
    if (code)
        return code;
    found->project = project_of(search->call, document);
    found->source = plugin_format(search->call, "the external account in %s", search->where);
    if (!found->source)
        return plugin_no_memory(search->call);
    int64_t lifetime_s =
        json_get_int(json_get_object(document, "service_account_impersonation"), "token_lifetime_seconds", 0);
    return impersonation_url
               ? oauth_impersonate(search->call, impersonation_url, NULL, lifetime_s, search->where, found)
               : MEMORIES_OK;
}
