/* account.c - the storage account of an address, see blob.h */
#include "plugins/providers/azure/bucket/blob.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "plugins/common/cloud/api/url.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789"
#define NAME_LENGTH_MAX 24

/* connection: "Name=value;Name=value", or NULL. */
static const char *member(struct memories_call *call, const char *connection, const char *name)
{
    size_t length = strlen(name);
    for (const char *at = connection; at; at = text_after(strchr(at, ';'), ";"))
        if (!strncasecmp(at, name, length) && at[length] == '=')
            return plugin_format(call, "%.*s", (int)strcspn(at + length + 1, ";"), at + length + 1);
    return NULL;
}

static const char *usual_endpoint(struct memories_call *call, const char *name, const char *suffix)
{
    return name && suffix ? plugin_format(call, "https://%s.blob.%s", name, suffix) : NULL;
}

static struct storage_account read_settings(struct memories_call *call, const struct azure_settings *settings)
{
    const char *connection = azure_option(settings, "storage", "connection_string");
    if (!connection)
        return (struct storage_account){ .name = azure_option(settings, "storage", "account"),
                                         .endpoint = azure_option(settings, "storage", "service_endpoint"),
                                         .key = azure_option(settings, "storage", "key"),
                                         .signature = azure_option(settings, "storage", "sas_token") };
    struct storage_account account = { .name = member(call, connection, "AccountName"),
                                       .endpoint = member(call, connection, "BlobEndpoint"),
                                       .key = member(call, connection, "AccountKey"),
                                       .signature = member(call, connection, "SharedAccessSignature") };
    if (!account.endpoint)
        account.endpoint = usual_endpoint(call, account.name, member(call, connection, "EndpointSuffix"));
    return account;
}

/* An endpoint without a name tells its account by its host or its path. */
static bool is_other_account(struct memories_call *call, const struct storage_account *account, const char *name)
{
    if (account->name || !account->endpoint)
        return account->name && strcmp(account->name, name);
    const char *url = plugin_format(call, "%s/", account->endpoint);
    const char *in_host = plugin_format(call, "/%s.", name), *in_path = plugin_format(call, "/%s/", name);
    return !url || !in_host || !in_path || (!strstr(url, in_host) && !strstr(url, in_path));
}

/* No message repeats a setting, since it may be a secret in the wrong place. */
static int32_t check_name(struct memories_call *call, const struct storage_account *account)
{
    static const char hint[] = "add ?" ACCOUNT_OPTION "=NAME to the address, or set AZURE_STORAGE_ACCOUNT";
    const char *name = account->name;
    if (!name && (account->key || !account->endpoint))
        return plugin_fail(call, MEMORIES_INVALID, NULL, hint, "no storage account is specified");
    if (name && (name[strspn(name, NAME_CHARACTERS)] || strlen(name) > NAME_LENGTH_MAX))
        return plugin_fail(call, MEMORIES_INVALID, NULL, hint,
                           "the name of a storage account must consist of at most %d lower-case letters and digits",
                           NAME_LENGTH_MAX);
    return MEMORIES_OK;
}

static int32_t settle_endpoint(struct memories_call *call, const struct azure_settings *settings,
                               struct storage_account *account)
{
    const char *url = account->endpoint;
    if (!url) {
        struct azure_cloud cloud;
        int32_t code = azure_cloud_find(call, settings, &cloud);
        if (code)
            return code;
        url = usual_endpoint(call, account->name, cloud.storage_suffix);
    }
    if (!url || !url_read(url).length || (!url_read(url).is_https && !url_is_loopback(url)) || strpbrk(url, "?#"))
        return plugin_fail(call, MEMORIES_INVALID, NULL, "set AZURE_STORAGE_SERVICE_ENDPOINT to https://HOST[:PORT]",
                           "the endpoint of the storage account is %s", url ? "not a plain https URL" : "not known");
    int length = (int)strlen(url);
    account->endpoint = plugin_format(call, "%.*s", length - (url[length - 1] == '/'), url);
    return account->endpoint ? MEMORIES_OK : plugin_no_memory(call);
}

static int32_t settle_signature(struct memories_call *call, struct storage_account *account)
{
    if (account->key || !account->signature) {
        account->signature = NULL;
        return MEMORIES_OK;
    }
    account->signature += *account->signature == '?';
    if (strstr(account->signature, "sig=") && !strpbrk(account->signature, "?#\" \t\r\n"))
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_DENIED, NULL,
                       "set AZURE_STORAGE_SAS_TOKEN to the part of the shared access signature's URL after the \"?\"",
                       "the shared access signature can't be parsed");
}

int32_t storage_account_find(struct azure *azure, struct memories_call *call, struct storage_account *account)
{
    const struct azure_settings *settings = azure_client_settings(&azure->client, call);
    if (!settings)
        return MEMORIES_INVALID; /* reported */
    const char *named = json_get_string(azure->cloud.bucket.options, ACCOUNT_OPTION);
    *account = read_settings(call, settings);
    if (named && is_other_account(call, account, named))
        *account = (struct storage_account){ 0 };
    if (named)
        account->name = named;
    const char *endpoint = json_get_string(azure->cloud.bucket.options, BUCKET_ENDPOINT);
    if (endpoint)
        account->endpoint = endpoint;
    return FIRST_FAILURE(bucket_address_require_https(&azure->cloud.bucket, call), check_name(call, account),
                         settle_endpoint(call, settings, account), settle_signature(call, account));
}
