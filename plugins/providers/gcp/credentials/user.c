/* user.c - tokens of people who have logged in: gcloud auth application-default login */
#include <string.h>

#include "plugins/providers/gcp/credentials/sources.h"

#define LOGIN_HINT "log in again: gcloud auth application-default login"

static int32_t refresh(const struct credential_search *search, const char *url, json_object *client,
                       struct buffer *form, struct access_token *found)
{
    const struct oauth_request request = { url, client, buffer_text(form), search->where, LOGIN_HINT };
    found->source = plugin_format(search->call, "the user's login in %s", search->where);
    return oauth_exchange(search->call, &request, NULL, found);
}

/* A refresh token is as good as a password: it goes to Google's own endpoint, or where gcloud's configuration says. */
int32_t credentials_from_user(const struct credential_search *search, json_object *document, struct access_token *found)
{
    const char *configured = gcp_setting(search->settings, "auth", "token_host");
    const char *url = configured ? configured : "https://oauth2.googleapis.com/token";
    const char *id = credential_member(search, document, "client_id");
    const char *secret = id ? credential_member(search, document, "client_secret") : NULL;
    const char *refresh_token = secret ? credential_member(search, document, "refresh_token") : NULL;
    struct buffer form = plugin_buffer(search->call);
    if (!refresh_token)
        return MEMORIES_DENIED; /* reported */
    if (strncmp(url, "https://", 8) != 0 && !url_is_loopback(url))
        return credential_wrong_url(search, "auth/token_host", url, "https://oauth2.googleapis.com/token");
    oauth_form_add(&form, "grant_type", "refresh_token");
    oauth_form_add(&form, "client_id", id);
    oauth_form_add(&form, "client_secret", secret);
    oauth_form_add(&form, "refresh_token", refresh_token);
    return refresh(search, url, NULL, &form, found);
}

/* Somebody of a workforce pool: the account is of another identity provider. */
int32_t credentials_from_external_user(const struct credential_search *search, json_object *document,
                                       struct access_token *found)
{
    const char *url = credential_member(search, document, "token_url");
    const char *refresh_token = url ? credential_member(search, document, "refresh_token") : NULL;
    struct buffer form = plugin_buffer(search->call);
    if (!refresh_token)
        return MEMORIES_DENIED; /* reported */
    if (!gcp_url_is_service(url, "sts", gcp_settings_universe(search->settings)) && !url_is_loopback(url))
        return credential_wrong_url(search, "token_url", url, "https://sts.googleapis.com/v1/oauthtoken");
    oauth_form_add(&form, "grant_type", "refresh_token");
    oauth_form_add(&form, "refresh_token", refresh_token);
    return refresh(search, url, document, &form, found);
}
