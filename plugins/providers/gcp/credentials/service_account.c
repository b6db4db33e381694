/* service_account.c - tokens for the key of a service account: a signed JWT, itself or in exchange */
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/token.h"
#include "plugins/providers/gcp/credentials/sources.h"

#define TOKEN_URL "https://oauth2.googleapis.com/token"
#define LIFETIME_S 3600

/* ---- JWT ---- */

/* NULL: it is not a key. */
static EVP_PKEY *read_key(const char *pem)
{
    BIO *memory = BIO_new_mem_buf(pem, -1);
    EVP_PKEY *key = memory ? PEM_read_bio_PrivateKey(memory, NULL, NULL, (void *)(uintptr_t) "") : NULL;
    BIO_free(memory);
    if (!key || EVP_PKEY_base_id(key) == EVP_PKEY_RSA)
        return key;
    EVP_PKEY_free(key);
    return NULL;
}

static int32_t make_jwt(const struct credential_search *search, json_object *document, json_object *claims,
                        const char **jwt)
{
    const char *pem = credential_member(search, document, "private_key"),
               *id = json_get_string(document, "private_key_id");
    EVP_PKEY *key = pem ? read_key(pem) : NULL;
    if (!key)
        return pem ? plugin_fail(search->call, MEMORIES_DENIED, search->where,
                                 "create a new key, or restore the original key file",
                                 "the private_key in %s is not an RSA key", search->where)
                   : MEMORIES_DENIED;
    *jwt = jwt_sign(search->call, key, JWT_RS256, "kid", id, claims);
    EVP_PKEY_free(key);
    return *jwt ? MEMORIES_OK : plugin_no_memory(search->call);
}

/* `audience` NULL: for the services themselves, who read the subject instead. */
static int32_t make_assertion(const struct credential_search *search, json_object *document, const char *audience,
                              int64_t clock_offset_ms, const char **jwt)
{
    const char *email = json_get_string(document, "client_email");
    int64_t now_s = (plugin_host->now_ms(search->call) + clock_offset_ms) / 1000;
    AUTO_JSON json_object *claims = json_build(JSON_TEXT("iss", email), JSON_TEXT("scope", GCP_SCOPE),
                                               JSON_INT("iat", now_s), JSON_INT("exp", now_s + LIFETIME_S),
                                               JSON_TEXT(audience ? "aud" : "sub", audience ? audience : email));
    return !claims ? plugin_no_memory(search->call) : make_jwt(search, document, claims, jwt);
}

/* ---- Tokens ---- */

/* The JWT is the token. Other universes know nothing else. */
static bool signs_itself(const struct gcp_settings *settings)
{
    const char *wanted = gcp_setting(settings, "auth", "service_account_use_self_signed_jwt");
    return strcmp(gcp_settings_universe(settings), GCP_UNIVERSE) != 0 || (wanted && strchr("Tt1Yy", *wanted));
}

/* *clock_offset_ms: what this machine's clock lacks; another value than 0 comes back when that is why there is no
 * token. `again` then says that it is the last try. */
static int32_t exchange(const struct credential_search *search, json_object *document, const char *url,
                        int64_t *clock_offset_ms, bool again, struct access_token *found)
{
    struct buffer form = plugin_buffer(search->call);
    const char *jwt;
    int32_t code = make_assertion(search, document, TOKEN_URL, *clock_offset_ms, &jwt);
    if (code)
        return code;
    oauth_form_add(&form, "grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer");
    oauth_form_add(&form, "assertion", jwt);
    const struct oauth_request request = { .url = url,
                                           .form = buffer_text(&form),
                                           .where = search->where,
                                           .hint =
                                               "the key may have been deleted; to create a new key, run: gcloud iam "
                                               "service-accounts keys create FILE --iam-account=ACCOUNT" };
    return oauth_exchange(search->call, &request, again ? NULL : clock_offset_ms, found);
}

static int32_t exchange_by_any_clock(const struct credential_search *search, json_object *document,
                                     struct access_token *found)
{
    const char *url = json_get_string(document, "token_uri");
    int64_t offset_ms = 0;
    url = url ? url : TOKEN_URL;
    if (!gcp_url_is_service(url, "oauth2", GCP_UNIVERSE) && !gcp_url_is_host(url, "accounts.google.com") &&
        !gcp_url_is_host(url, "www.googleapis.com") && !url_is_loopback(url))
        return credential_wrong_url(search, "token_uri", url, TOKEN_URL);
    int32_t code = exchange(search, document, url, &offset_ms, false, found);
    if (code || found->text)
        return code;
    plugin_log(search->call, MEMORIES_LOG_WARNING,
               "this machine's clock is off by %lld s; the token is requested with Google's time instead",
               (long long)(-offset_ms / 1000));
    return exchange(search, document, url, &offset_ms, true, found);
}

int32_t credentials_from_service_account(const struct credential_search *search, json_object *document,
                                         struct access_token *found)
{
    const char *email = credential_member(search, document, "client_email");
    const char *project = json_get_string(document, "project_id");
    if (!email)
        return MEMORIES_DENIED; /* reported */
    int32_t code;
    if (signs_itself(search->settings)) {
        code = make_assertion(search, document, NULL, 0, &found->text);
        found->expires_ms = plugin_host->now_ms(search->call) + LIFETIME_S * 1000;
    } else {
        code = exchange_by_any_clock(search, document, found);
    }
    found->principal = plugin_format(search->call, "%s", email);
    found->project = plugin_copy(search->call, project);
    found->source = plugin_format(search->call, "the service account's key in %s", search->where);
    return code || (found->principal && found->source) ? code : plugin_no_memory(search->call);
}
