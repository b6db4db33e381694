/*
 * sso.c - credentials from IAM Identity Center, with the session that `aws sso login` has left
 *
 * The session is a file ~/.aws/sso/cache/SHA1.json. One of the newer form (sso_session) can be refreshed; the new one
 * is written back, for its refresh token is the only one that counts from then on.
 */
#include <errno.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/aws/credentials/sources.h"
#include "sdk/kit/plugin.h"

#define TIMEOUT_MS 30000
/* Before its end by this much a session is refreshed. */
#define REFRESH_MS (15 * 60 * 1000)

struct sso {
    const struct credential_search *search;
    struct memories_call *call;
    const char *where;        /* "profile dev" */
    const char *session_name; /* NULL: the older form */
    const char *start_url;
    const char *region;
    const char *account;
    const char *role;
    const char *file;
    json_object *session; /* what the file holds; owned */
};

static const char *login_hint(const struct sso *sso)
{
    return plugin_format(sso->call, "run: aws sso login --profile %s", sso->search->profile);
}

static int32_t incomplete(const struct sso *sso, const char *what)
{
    return plugin_fail(sso->call, MEMORIES_DENIED, sso->where, "run: aws configure sso",
                       "the SSO settings of the profile %s lack %s", sso->search->profile, what);
}

static int32_t read_profile(struct sso *sso)
{
    json_object *sessions = sso->search->setting->settings->sso_sessions;
    sso->session_name = credential_setting(sso->search, "sso_session");
    json_object *session = sso->session_name ? json_get_object(sessions, sso->session_name) : NULL;
    if (sso->session_name && !session)
        return incomplete(sso, plugin_format(sso->call, "the section [sso-session %s]", sso->session_name));
    sso->account = credential_setting(sso->search, "sso_account_id");
    sso->role = credential_setting(sso->search, "sso_role_name");
    sso->start_url =
        session ? json_get_string(session, "sso_start_url") : credential_setting(sso->search, "sso_start_url");
    sso->region = session ? json_get_string(session, "sso_region") : credential_setting(sso->search, "sso_region");
    const struct {
        const char *value, *name;
    } needed[] = { { sso->account, "sso_account_id" },
                   { sso->role, "sso_role_name" },
                   { sso->start_url, "sso_start_url" },
                   { sso->region, "sso_region" } };
    for (size_t i = 0; i < ARRAY_COUNT(needed); i++)
        if (!needed[i].value)
            return incomplete(sso, needed[i].name);
    return MEMORIES_OK;
}

static int32_t read_session(struct sso *sso)
{
    char hash[SHA1_HEX];
    const char *named = sso->session_name ? sso->session_name : sso->start_url, *home = text_of_variable("HOME");
    AUTO_FREE char *text = NULL;
    if (!digest_sha1_hex(named, strlen(named), hash))
        return plugin_no_memory(sso->call);
    sso->file = plugin_format(sso->call, "%s/.aws/sso/cache/%s.json", home ? home : "", hash);
    int number = sso->file ? file_read(sso->file, &text) : ENOMEM;
    sso->session = text ? json_tokener_parse(text) : NULL;
    if (json_get_string(sso->session, "accessToken"))
        return MEMORIES_OK;
    return plugin_fail(sso->call, MEMORIES_DENIED, sso->where, login_hint(sso), "there is no SSO session (%s: %s)",
                       sso->file, number ? strerrordesc_np(number) : "the file has no accessToken");
}

/* ---- HTTP of these two services: REST, no signatures ---- */

static int32_t refused(const struct sso *sso, const struct memories_http_response *response, const char *what)
{
    AUTO_JSON json_object *document = response->body ? json_tokener_parse(response->body) : NULL;
    const char *said = json_get_string(document, "message");
    said = said ? said : json_get_string(document, "error_description");
    struct memories_error_detail error =
        url_refusal(sso->call, response, sso->where, plugin_format(sso->call, "%s failed", what));
    if (response->status == 429)
        error.code = MEMORIES_THROTTLED;
    if (response->status && said)
        error.cause = plugin_format(sso->call, "HTTP status %d: %s", response->status, said);
    error.request_id = response->request_id;
    error.hint = login_hint(sso);
    return error.message ? plugin_host->fail(sso->call, &error) : plugin_no_memory(sso->call);
}

/* ---- Refreshing ---- */

/* A whole file or the old one, readable by the user only. */
static int write_session(const struct sso *sso)
{
    const char *text =
        json_object_to_json_string_ext(sso->session, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
    return text ? fs_replace(sso->file, text, strlen(text), FS_OWNER_ONLY, FS_SYNC_CONTENT, NULL) : ENOMEM;
}

static int32_t keep_refreshed(const struct sso *sso, json_object *answer)
{
    int64_t now = plugin_host->now_ms(sso->call);
    const char *refresh = json_get_string(answer, "refreshToken");
    int failed = json_set_string(sso->session, "accessToken", json_get_string(answer, "accessToken"));
    failed |= json_set_string(sso->session, "expiresAt",
                              rfc3339_format(sso->call, now + json_get_int(answer, "expiresIn", 0) * 1000));
    failed |= json_set_optional_string(sso->session, "refreshToken", refresh);
    int number = failed ? ENOMEM : write_session(sso);
    if (number) /* the token serves; the next command has to log in again, perhaps */
        plugin_log(sso->call, MEMORIES_LOG_WARNING, "the refreshed SSO session can't be saved: %s: %s", sso->file,
                   strerrordesc_np(number));
    return failed ? plugin_no_memory(sso->call) : MEMORIES_OK;
}

/* A token that holds for some minutes yet serves, even when AWS gives no new one. */
static int32_t not_refreshed(const struct sso *sso, const struct memories_http_response *response, bool holds)
{
    if (!holds)
        return refused(sso, response, "refreshing the SSO session");
    plugin_log(sso->call, MEMORIES_LOG_WARNING, "the SSO session could not be refreshed and expires soon: %s",
               login_hint(sso));
    return MEMORIES_OK;
}

static int32_t refresh(struct sso *sso, bool holds)
{
    static const char *const headers[] = { "Content-Type: application/json", NULL };
    struct aws_endpoint endpoint;
    const struct memories_http_response *response = NULL;
    int32_t code = aws_endpoint_find(sso->call, sso->search->setting->settings, &aws_sso_oidc, sso->region, &endpoint);
    AUTO_JSON json_object *body = json_build(JSON_TEXT("grantType", "refresh_token"),
                                             JSON_TEXT("refreshToken", json_get_string(sso->session, "refreshToken")),
                                             JSON_TEXT("clientId", json_get_string(sso->session, "clientId")),
                                             JSON_TEXT("clientSecret", json_get_string(sso->session, "clientSecret")));
    const char *text = body ? json_object_to_json_string_ext(body, JSON_C_TO_STRING_PLAIN) : NULL;
    const char *url = code ? NULL : plugin_format(sso->call, "%stoken", endpoint.url);
    if (code)
        return code;
    code = text ? url_fetch(sso->call, "POST", url, headers, text, TIMEOUT_MS, &response) : plugin_no_memory(sso->call);
    if (code)
        return code;
    AUTO_JSON json_object *answer = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    if (!json_get_string(answer, "accessToken"))
        return not_refreshed(sso, response, holds);
    return keep_refreshed(sso, answer);
}

static bool can_refresh(const struct sso *sso, int64_t now)
{
    const char *registered = json_get_string(sso->session, "registrationExpiresAt");
    return sso->session_name && json_get_string(sso->session, "refreshToken") &&
           json_get_string(sso->session, "clientId") && json_get_string(sso->session, "clientSecret") &&
           (!registered || rfc3339_parse(registered) > now);
}

static int32_t make_valid(struct sso *sso)
{
    int64_t now = plugin_host->now_ms(sso->call);
    int64_t left = rfc3339_parse(json_get_string(sso->session, "expiresAt")) - now;
    if (left < REFRESH_MS && can_refresh(sso, now))
        return refresh(sso, left > 0);
    if (left > 0)
        return MEMORIES_OK;
    return plugin_fail(sso->call, MEMORIES_DENIED, sso->where, login_hint(sso), "the SSO session has expired (%s)",
                       sso->file);
}

/* ---- Credentials ---- */

static int32_t fetch(const struct sso *sso, struct credentials *found)
{
    static const struct credential_names names = { "accessKeyId", "secretAccessKey", "sessionToken", "" };
    struct aws_endpoint endpoint;
    const struct memories_http_response *response = NULL;
    int32_t code = aws_endpoint_find(sso->call, sso->search->setting->settings, &aws_sso, sso->region, &endpoint);
    if (code)
        return code;
    const char *url = url_query(sso->call, plugin_format(sso->call, "%sfederation/credentials", endpoint.url),
                                "role_name", sso->role, "account_id", sso->account, NULL);
    const char *header =
        plugin_format(sso->call, "x-amz-sso_bearer_token: %s", json_get_string(sso->session, "accessToken"));
    const char *const headers[] = { header, NULL };
    code = url_fetch(sso->call, "GET", url, headers, NULL, TIMEOUT_MS, &response);
    if (code)
        return code;
    AUTO_JSON json_object *answer = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    json_object *role = json_get_object(answer, "roleCredentials");
    if (!credentials_take(sso->call, role, &names, found))
        return refused(
            sso, response,
            plugin_format(sso->call, "getting the credentials of the role %s of account %s", sso->role, sso->account));
    found->expires_ms = json_get_int(role, "expiration", 0); /* in milliseconds, unlike everybody else's */
    found->source = plugin_format(sso->call, "SSO: role %s of account %s (profile %s)", sso->role, sso->account,
                                  sso->search->profile);
    return MEMORIES_OK;
}

int32_t credentials_from_sso(const struct credential_search *search, struct credentials *found)
{
    struct sso sso = { .search = search,
                       .call = search->call,
                       .where = plugin_format(search->call, "profile %s", search->profile) };
    if (!credential_setting(search, "sso_account_id") && !credential_setting(search, "sso_role_name"))
        return MEMORIES_OK;
    int32_t code = FIRST_FAILURE(read_profile(&sso), read_session(&sso), make_valid(&sso), fetch(&sso, found));
    json_object_put(sso.session);
    return code;
}
