/*
 * managed.c - the managed identity of the machine, container or function that this runs in
 *
 * Virtual machines ask a metadata address; App Service, Container Apps and the like name another one, with a secret for
 * it, in IDENTITY_ENDPOINT and IDENTITY_HEADER. On a machine outside of Azure that Azure Arc manages, the agent's
 * endpoint wants the content of a file that only its group can read.
 */
#include <arpa/inet.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/azure/credentials/sources.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define METADATA_HOST "http://169.254.169.254"
/* Outside of Azure nothing answers at the metadata address, and the user has to wait for this time. */
#define TIMEOUT_MS 3000
#define ARC_KEY_BYTES_MAX 4096

const char *azure_arc_keys = "/var/opt/azcmagent/tokens";

static bool is_switched_off(void)
{
    const char *wanted = text_of_variable("ARM_USE_MSI");
    return wanted && strchr("Ff0Nn", *wanted);
}

/* 169.254.0.0/16, which no router passes on. */
static bool is_link_local(const struct url_place *place)
{
    struct in_addr address;
    if (!place->length || place->length >= INET_ADDRSTRLEN)
        return false;
    const char *text = SHORT_TEXT(INET_ADDRSTRLEN, "%.*s", (int)place->length, place->host);
    return inet_pton(AF_INET, text, &address) == 1 && ntohl(address.s_addr) >> 16 == 0xa9fe;
}

/* Requests to a container's endpoint have a secret in them, so it must be on this machine or on its link. */
static bool may_have_secret(const char *url)
{
    struct url_place place = url_read(url);
    return place.is_https || url_is_loopback(url) || is_link_local(&place);
}

/* Azure Arc's agent sets the variables of two endpoints, and no secret. */
static bool is_arc(void)
{
    return text_of_variable("IDENTITY_ENDPOINT") && text_of_variable("IMDS_ENDPOINT") &&
           !text_of_variable("IDENTITY_HEADER");
}

/* The URL of the request, and the header that the endpoint requires. NULL: no memory. */
static const char *compose(const struct azure_search *search, const char **header)
{
    struct memories_call *call = search->call;
    const char *endpoint = text_of_variable("IDENTITY_ENDPOINT"), *secret = text_of_variable("IDENTITY_HEADER");
    const char *host = text_of_variable("AZURE_POD_IDENTITY_AUTHORITY_HOST"), *version = "2018-02-01";
    const char *client = AZURE_VARIABLE("CLIENT_ID").text, *url;
    if (endpoint && secret) {
        version = "2019-08-01";
        url = endpoint;
        *header = plugin_format(call, "X-IDENTITY-HEADER: %s", secret);
    } else if (is_arc()) {
        version = "2020-06-01";
        url = endpoint;
        *header = "Metadata: true";
    } else {
        url = plugin_format(call, "%s/metadata/identity/oauth2/token", host ? host : METADATA_HOST);
        *header = "Metadata: true";
    }
    url = url && *header ? url_query(call, url, "api-version", version, "resource",
                                     search->cloud->services[search->service].audience, NULL)
                         : NULL;
    return url && client ? url_query(call, url, "client_id", client, NULL) : url;
}

static int32_t refuse(struct memories_call *call, const struct memories_http_response *response, json_object *document)
{
    const char *text = json_get_string(document, "error_description");
    bool may_pass = response->status == 404 || response->status == 410 || response->status == 429;
    return plugin_fail(
        call, may_pass || response->status >= 500 ? MEMORIES_TRANSIENT : MEMORIES_DENIED, "managed identity",
        "give the machine an identity: az vm identity assign; if it has several, select one with "
        "AZURE_CLIENT_ID",
        "the machine's managed identity returns no access token: %s", text ? text : "no reason is given");
}

/* The file that the agent names in "Basic realm=/var/opt/azcmagent/tokens/NAME.key". NULL: it is not one of the agent's
 * files. Then another program may listen there, and gets no file's content. */
static const char *arc_key_file(const struct memories_http_response *response)
{
    const char *asked = header_find(response, "www-authenticate"), *path = asked ? strstr(asked, "realm=") : NULL;
    path = path ? path + strlen("realm=") : "";
    size_t length = strlen(azure_arc_keys), whole = strlen(path);
    bool is_there = !strncmp(path, azure_arc_keys, length) && path[length] == '/' && !strchr(path + length + 1, '/');
    return is_there && whole > 4 && !strcmp(path + whole - 4, ".key") ? path : NULL;
}

/* Repeats the request with the content of the file that the first answer names. */
static int32_t answer_arc(struct memories_call *call, const char *url, const struct memories_http_response **response)
{
    const char *path = arc_key_file(*response);
    AUTO_FREE char *key = NULL;
    if (!path)
        return plugin_fail(call, MEMORIES_DENIED, "IDENTITY_ENDPOINT",
                           "unset or correct the variable IDENTITY_ENDPOINT",
                           "the service at IDENTITY_ENDPOINT responds as an Azure Arc agent, but does not name one of "
                           "the agent's key files");
    int problem = file_read(path, &key);
    if (problem || strlen(key) > ARC_KEY_BYTES_MAX)
        return plugin_fail(call, MEMORIES_DENIED, path, "add your account to the group himds, and log in again",
                           "the key of Azure Arc's agent can't be read: %s",
                           problem ? strerror(problem) : "the key is too long");
    const char *const headers[] = { "Metadata: true", plugin_format(call, "Authorization: Basic %s", key), NULL };
    explicit_bzero(key, strlen(key));
    return headers[1] ? url_fetch(call, "GET", url, headers, NULL, TIMEOUT_MS, response) : plugin_no_memory(call);
}

/* Other clouds have metadata services at the same address. Only Azure's answers in this form. */
int32_t azure_credentials_from_managed_identity(const struct azure_search *search, struct access_token *found)
{
    struct memories_call *call = search->call;
    const char *endpoint = text_of_variable("IDENTITY_ENDPOINT");
    if (is_switched_off())
        return MEMORIES_OK;
    bool gets_secret = endpoint && (text_of_variable("IDENTITY_HEADER") || is_arc());
    if (gets_secret && !may_have_secret(endpoint))
        return plugin_fail(call, MEMORIES_DENIED, "IDENTITY_ENDPOINT",
                           "unset or correct the variable IDENTITY_ENDPOINT",
                           "IDENTITY_ENDPOINT is %s, which is not a trusted address for sending a secret", endpoint);
    const char *header, *url = compose(search, &header);
    const struct memories_http_response *response;
    const char *const headers[] = { header, NULL };
    int32_t code = url_fetch(call, "GET", url, headers, NULL, TIMEOUT_MS, &response);
    if (!code && response->status == 401 && is_arc())
        code = answer_arc(call, url, &response);
    if (code || !response->status)
        return code;
    AUTO_JSON json_object *document = json_tokener_parse(response->body);
    const char *token = response->status == 200 ? json_get_string(document, "access_token") : NULL;
    if (!token)
        return json_get_string(document, "error") ? refuse(call, response, document) : MEMORIES_OK;
    int64_t expires_s = json_object_get_int64(json_get(document, "expires_on")); /* also from a text */
    *found = (struct access_token){ .text = plugin_format(call, "%s", token),
                                    .expires_ms = expires_s * 1000,
                                    .source = "the machine's managed identity",
                                    .principal = plugin_copy(call, json_get_string(document, "client_id")) };
    return found->text ? MEMORIES_OK : plugin_no_memory(call);
}
