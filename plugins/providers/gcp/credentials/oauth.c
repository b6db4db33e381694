/* oauth.c - asking for access tokens, see sources.h */
#include "plugins/providers/gcp/credentials/sources.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/api/reason.h"
#include "plugins/providers/gcp/api/request.h"
#include "sdk/kit/http.h"

#define TIMEOUT_MS 30000
#define LIFETIME_S 3600

void oauth_form_add(struct buffer *form, const char *name, const char *value)
{
    if (!value)
        return;
    buffer_printf(form, "%s%s=", form->length ? "&" : "", name);
    buffer_add_encoded(form, value, strlen(value), "");
}

/* "Basic …"; NULL if the document names no client. */
static const char *basic_authorization(struct memories_call *call, json_object *client)
{
    const char *id = json_get_string(client, "client_id");
    const char *pair = id ? plugin_format(call, "%s:%s", id, json_get_string_or(client, "client_secret", "")) : NULL;
    const char *encoded = pair ? plugin_base64(call, pair, strlen(pair), 0) : NULL;
    return encoded ? plugin_format(call, "Basic %s", encoded) : NULL;
}

static int32_t post(struct memories_call *call, const char *url, const char *type, const char *authorization,
                    const char *body, const struct memories_http_response **response)
{
    const char *header = authorization ? plugin_format(call, "Authorization: %s", authorization) : NULL;
    const char *const headers[] = { type, header, NULL };
    return !body ? plugin_no_memory(call) : url_fetch(call, "POST", url, headers, body, TIMEOUT_MS, response);
}

/* Reports why there is no token: what the transport, or the endpoint, said. */
static int32_t refuse(struct memories_call *call, const char *url, const struct memories_http_response *response,
                      json_object *document, const char *where, const char *hint)
{
    const struct gcp_failure_place place = { .what = "no access token was issued", .service = "iamcredentials" };
    unsigned reason;
    struct memories_error_detail error = { .size = sizeof error,
                                           .code = response->error_code,
                                           .cause = response->error };
    if (response->status >= 300) {
        error = gcp_failure_of_reply(call, &place, document, response->status, &reason);
        /* "invalid_grant", with HTTP status 400: the credentials are at fault, not the configuration. */
        error.code = error.code == MEMORIES_INVALID ? MEMORIES_DENIED : error.code;
        error.hint = error.code == MEMORIES_DENIED && reason != REASON_SERVICE_OFF ? hint : error.hint;
    } else if (response->status) {
        error.code = MEMORIES_TRANSIENT;
        error.cause = "the response contains no token";
    }
    error.message = plugin_format(call, "%s returned no access token", url);
    error.where = where;
    return error.message ? plugin_host->fail(call, &error) : plugin_no_memory(call);
}

int32_t oauth_exchange(struct memories_call *call, const struct oauth_request *request, int64_t *clock_offset_ms,
                       struct access_token *found)
{
    const struct memories_http_response *response;
    int32_t code = post(call, request->url, "Content-Type: application/x-www-form-urlencoded",
                        basic_authorization(call, request->client), request->form, &response);
    if (code)
        return code;
    AUTO_JSON json_object *document = response->status ? json_tokener_parse(response->body) : NULL;
    const char *token = response->status == 200 ? json_get_string(document, "access_token") : NULL;
    if (!token && clock_offset_ms && response->status == 400)
        *clock_offset_ms = header_clock_offset_ms(call, response);
    if (!token && clock_offset_ms && *clock_offset_ms)
        return MEMORIES_OK;
    if (!token)
        return refuse(call, request->url, response, document, request->where, request->hint);
    /* A number, or, from some endpoints, the text of one. */
    int64_t lasts_ms = json_object_get_int64(json_get(document, "expires_in")) * 1000;
    found->text = plugin_format(call, "%s", token);
    found->expires_ms = lasts_ms ? plugin_host->now_ms(call) + lasts_ms : 0;
    return found->text ? MEMORIES_OK : plugin_no_memory(call);
}

/* ---- Impersonation ---- */

const char *oauth_impersonated(struct memories_call *call, const char *url)
{
    const char *slash = url ? strrchr(url, '/') : NULL;
    return slash ? plugin_format(call, "%.*s", (int)strcspn(slash + 1, ":"), slash + 1) : NULL;
}

static const char *impersonation_body(struct memories_call *call, json_object *delegates, int64_t lifetime_s)
{
    AUTO_JSON json_object *body = json_object_new_object();
    json_object *scopes = json_set_new_array(body, "scope");
    const char *lifetime = plugin_format(call, "%llds", (long long)(lifetime_s ? lifetime_s : LIFETIME_S));
    int failed = json_add_string(scopes, GCP_SCOPE) | json_set_string(body, "lifetime", lifetime) |
                 (json_count(delegates) ? json_set(body, "delegates", json_ref(delegates)) : 0);
    return failed || !lifetime
               ? NULL
               : plugin_format(call, "%s", json_object_to_json_string_ext(body, JSON_C_TO_STRING_NOSLASHESCAPE));
}

int32_t oauth_impersonate(struct memories_call *call, const char *url, json_object *delegates, int64_t lifetime_s,
                          const char *where, struct access_token *found)
{
    const struct memories_http_response *response;
    const char *bearer = plugin_format(call, "Bearer %s", found->text);
    int32_t code = post(call, url, "Content-Type: application/json", bearer,
                        impersonation_body(call, delegates, lifetime_s), &response);
    if (code)
        return code;
    AUTO_JSON json_object *document = response->status ? json_tokener_parse(response->body) : NULL;
    const char *token = response->status == 200 ? json_get_string(document, "accessToken") : NULL;
    if (!token)
        return refuse(
            call, url, response, document, where,
            "to impersonate a service account, the caller needs the role roles/iam.serviceAccountTokenCreator on "
            "that account");
    found->text = plugin_format(call, "%s", token);
    found->expires_ms = rfc3339_parse(json_get_string(document, "expireTime"));
    found->principal = oauth_impersonated(call, url);
    found->source =
        found->principal ? plugin_format(call, "%s, impersonated with %s", found->principal, found->source) : NULL;
    return found->text && found->source ? MEMORIES_OK : plugin_no_memory(call);
}
