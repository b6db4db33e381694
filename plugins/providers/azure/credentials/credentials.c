/* credentials.c - finds an access token, see credentials.h */
#include "plugins/providers/azure/credentials/credentials.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/credentials/sources.h"
#include "sdk/kit/plugin.h"

typedef int32_t source_fn(const struct azure_search *search, struct access_token *found);

/* A token from the environment must be one word, because line breaks would add headers to the requests. */
static int32_t from_environment(const struct azure_search *search, struct access_token *found)
{
    const char *token = text_of_variable("AZURE_ACCESS_TOKEN");
    if (!token)
        return MEMORIES_OK;
    if (token[strcspn(token, " \t\r\n")])
        return plugin_fail(search->call, MEMORIES_DENIED, "AZURE_ACCESS_TOKEN",
                           "the variable AZURE_ACCESS_TOKEN must contain only the token, without spaces or line breaks",
                           "there is no access token in AZURE_ACCESS_TOKEN");
    *found = (struct access_token){ .text = token, .source = "AZURE_ACCESS_TOKEN" };
    return MEMORIES_OK;
}

/* ---- All of them ---- */

static const struct source {
    source_fn *find;
    const char *names[3]; /* for AZURE_TOKEN_CREDENTIALS; none: the source is always used */
} sources[] = {
    { from_environment, { NULL } },
    { azure_credentials_from_application, { "prod", "EnvironmentCredential", "WorkloadIdentityCredential" } },
    { azure_credentials_from_az, { "dev", "AzureCliCredential", NULL } },
    { azure_credentials_from_managed_identity, { "prod", "ManagedIdentityCredential", NULL } },
};

static bool is_wanted(const struct source *source)
{
    const char *wanted = text_of_variable("AZURE_TOKEN_CREDENTIALS");
    if (!wanted || !source->names[0])
        return true;
    for (size_t i = 0; i < ARRAY_COUNT(source->names) && source->names[i]; i++)
        if (!strcasecmp(source->names[i], wanted))
            return true;
    return false;
}

static void keep(struct memories_call *call, const char **place, const char *text)
{
    if (!*place && text && *text)
        *place = plugin_format(call, "%s", text);
}

/* Reads the token's owner from the token itself. Only services are meant to read tokens, so nothing depends on this. */
static void describe(struct memories_call *call, struct access_token *found)
{
    static const char *const names[] = { "upn", "unique_name", "preferred_username", "appid", "azp" };
    AUTO_JSON json_object *claims = jwt_read(call, found->text);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        keep(call, &found->principal, json_get_string(claims, names[i]));
    keep(call, &found->object, json_get_string(claims, "oid"));
    keep(call, &found->tenant, json_get_string(claims, "tid"));
    if (!found->expires_ms)
        found->expires_ms = json_get_int(claims, "exp", 0) * 1000;
}

int32_t azure_credentials_find(struct memories_call *call, const struct azure_settings *settings,
                               const struct azure_cloud *cloud, enum azure_service service, const char *subscription,
                               struct access_token *found)
{
    const struct azure_search search = { call, settings, cloud, service, subscription };
    int32_t code = MEMORIES_OK;
    *found = (struct access_token){ 0 };
    for (size_t i = 0; !code && !found->text && i < ARRAY_COUNT(sources); i++)
        code = is_wanted(&sources[i]) ? sources[i].find(&search, found) : MEMORIES_OK;
    if (!code && !found->text)
        return plugin_fail(call, MEMORIES_DENIED, "Azure credentials",
                           "run: az login; or set AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET",
                           "no Azure credentials were found; searched the environment, the login of az, and the "
                           "managed identity of an Azure machine");
    if (!code)
        describe(call, found);
    return code;
}
