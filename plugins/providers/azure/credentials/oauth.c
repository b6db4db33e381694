/* oauth.c - asking Microsoft Entra ID for access tokens, see sources.h */
#include "plugins/providers/azure/credentials/sources.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/url.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define TIMEOUT_MS 30000
#define WRONG_TIME 700024
#define ASSERTION_TYPE "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"

/* Hints for common mistakes, by Microsoft Entra ID's error codes (AADSTS…). */
static const struct {
    int number;
    const char *hint;
} hints[] = {
    { 7000215, "use the secret's value, not its id; to create a new secret, run: az ad app credential reset --id "
               "CLIENT_ID" },
    { 7000222, "the secret has expired; to create a new secret, run: az ad app credential reset --id CLIENT_ID" },
    { 700016, "the application does not exist in this tenant: correct AZURE_CLIENT_ID or AZURE_TENANT_ID" },
    { 90002, "there is no such tenant: correct AZURE_TENANT_ID" },
    { 900023, "there is no such tenant: correct AZURE_TENANT_ID" },
    { WRONG_TIME, "the client assertion has expired, or this machine's clock is wrong" },
    { 700027, "the certificate is not registered for the application; to register it, run: az ad app "
              "credential reset --id CLIENT_ID --cert @FILE" },
    { 700211, "the application has no federated credential for the token's issuer; to add one, run: az ad "
              "app federated-credential create" },
    { 700213, "the application has no federated credential for the token's subject; to add one, run: az ad "
              "app federated-credential create" },
    { 500011, "the requested service is unknown in this tenant: check AZURE_ENVIRONMENT and ARM_ENDPOINT" },
};

const char *azure_oauth_url(const struct azure_search *search, const char *tenant, const char *where)
{
    static const char characters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-";
    const char *url = NULL;
    if (tenant[strspn(tenant, characters)])
        plugin_fail(search->call, MEMORIES_INVALID, where,
                    "give the Azure tenant's id, or one of the tenant's domain names",
                    "\"%s\" is not the id of a tenant", tenant);
    else if (!(url = plugin_format(search->call, "%s/%s/oauth2/v2.0/token", search->cloud->login, tenant)))
        plugin_no_memory(search->call);
    return url;
}

const char *azure_oauth_scope(const struct azure_search *search)
{
    return plugin_format(search->call, "%s/.default", search->cloud->services[search->service].audience);
}

static const char *find_hint(json_object *document)
{
    for (size_t i = 0; i < ARRAY_COUNT(hints); i++)
        if (json_has_int(json_get_array(document, "error_codes"), hints[i].number))
            return hints[i].hint;
    return "check the credentials with: memories doctor azure";
}

/* Reports why there is no token: the error of the transport, or that of the endpoint. */
static int32_t refuse(struct memories_call *call, const char *url, const char *where,
                      const struct memories_http_response *response, json_object *document)
{
    const char *name = json_get_string(document, "error"), *text = json_get_string(document, "error_description");
    struct memories_error_detail error =
        url_refusal(call, response, where, plugin_format(call, "%s returned no access token", url));
    if (response->status == 429 || response->status >= 500 || (response->status && response->status < 300)) {
        error.code = response->status == 429 ? MEMORIES_THROTTLED : MEMORIES_TRANSIENT;
        error.retry_after_ms = header_retry_after_ms(response);
    } else if (response->status) {
        /* Only the first line is used; the others have ids and times. */
        error.cause = text ? plugin_format(call, "%.*s", (int)strcspn(text, "\r\n"), text)
                           : plugin_format(call, "%s, HTTP status %d", name ? name : "no reason", response->status);
        error.hint = find_hint(document);
    }
    return error.message ? plugin_host->fail(call, &error) : plugin_no_memory(call);
}

/* NULL: no memory. */
static const char *write_form(const struct azure_search *search, const struct azure_application *application)
{
    const char *form = url_query(search->call, "", "grant_type", "client_credentials", "client_id", application->client,
                                 "scope", azure_oauth_scope(search), NULL);
    if (application->secret)
        form = url_query(search->call, form, "client_secret", application->secret, NULL);
    else
        form = url_query(search->call, form, "client_assertion_type", ASSERTION_TYPE, "client_assertion",
                         application->assertion, NULL);
    return form ? form + 1 : NULL; /* without the question mark */
}

int32_t azure_oauth_exchange(const struct azure_search *search, const struct azure_application *application,
                             int64_t *clock_offset_ms, struct access_token *found)
{
    static const char *const headers[] = { "Content-Type: application/x-www-form-urlencoded", NULL };
    struct memories_call *call = search->call;
    const struct memories_http_response *response;
    const char *url = azure_oauth_url(search, application->tenant, application->where);
    const char *form = url ? write_form(search, application) : NULL;
    if (!form)
        return url ? plugin_no_memory(call) : MEMORIES_INVALID; /* the second has been reported */
    int32_t code = url_fetch(call, "POST", url, headers, form, TIMEOUT_MS, &response);
    if (code)
        return code;
    AUTO_JSON json_object *document = response->status ? json_tokener_parse(response->body) : NULL;
    const char *token = response->status == 200 ? json_get_string(document, "access_token") : NULL;
    if (!token && clock_offset_ms && json_has_int(json_get_array(document, "error_codes"), WRONG_TIME))
        *clock_offset_ms = header_clock_offset_ms(call, response);
    if (!token && clock_offset_ms && *clock_offset_ms)
        return MEMORIES_OK;
    if (!token)
        return refuse(call, url, application->where, response, document);
    int64_t lasts_s = json_get_int(document, "expires_in", 0);
    *found = (struct access_token){ .text = plugin_format(call, "%s", token),
                                    .expires_ms = lasts_s ? plugin_host->now_ms(call) + lasts_s * 1000 : 0,
                                    .source = plugin_format(call, "%s", application->where),
                                    .principal = application->client,
                                    .tenant = application->tenant };
    return found->text && found->source ? MEMORIES_OK : plugin_no_memory(call);
}
