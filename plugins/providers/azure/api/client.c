/* client.c - sends the provider's requests to Azure, see client.h */
#include "plugins/providers/azure/api/client.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* A token is renewed so long before it expires, as in Microsoft's libraries. */
#define RENEW_MS 300000
/* The time between two tries while a resource provider is being registered. */
#define REGISTERING_MS 5000

/* ---- Settings and tokens ---- */

static int32_t load_settings(struct rest_client *common, struct memories_call *call)
{
    struct azure_client *client = (struct azure_client *)common;
    int32_t code = azure_settings_load(&client->settings, call);
    if (code)
        azure_settings_clear(&client->settings);
    return code;
}

const struct azure_settings *azure_client_settings(struct azure_client *client, struct memories_call *call)
{
    return rest_client_load_settings(&client->common, call) ? NULL : &client->settings;
}

/* refused: a token that Azure has refused, which is replaced unless another thread has done that; or NULL. */
static int32_t take_identity(struct azure_client *client, struct memories_call *call, const struct azure_cloud *cloud,
                             enum azure_service service, const char *refused, struct access_token *identity)
{
    struct kept_token *kept = &client->tokens[service];
    int32_t code = MEMORIES_OK;
    *identity = (struct access_token){ 0 };
    LOCK_SCOPE(&client->common.lock);
    if (!token_lasts(kept, call, RENEW_MS, refused)) {
        struct access_token found;
        code = azure_credentials_find(call, &client->settings, cloud, service, client->common.given_account, &found);
        if (!code)
            code = token_keep(kept, call, &found);
    }
    return code ? code : token_copy(kept, call, identity);
}

static int32_t find_cloud(struct azure_client *client, struct memories_call *call, struct azure_cloud *cloud)
{
    const struct azure_settings *settings = azure_client_settings(client, call);
    return settings ? azure_cloud_find(call, settings, cloud) : MEMORIES_INVALID; /* reported */
}

bool azure_client_is_at_microsoft(struct azure_client *client, struct memories_call *call)
{
    struct azure_cloud cloud;
    return !find_cloud(client, call, &cloud) && azure_cloud_is_microsofts(&cloud);
}

int32_t azure_client_token(struct azure_client *client, struct memories_call *call, enum azure_service service,
                           const char *refused, struct access_token *token)
{
    struct azure_cloud cloud;
    return FIRST_FAILURE(find_cloud(client, call, &cloud),
                         take_identity(client, call, &cloud, service, refused, token));
}

/* ---- Sending ---- */

/* Gets a token for each service that the requests go to, and a new one where it is in `refused` (may be NULL). */
static int32_t take_tokens(struct azure_client *client, struct memories_call *call, struct azure_setting *setting,
                           const struct rest_request *requests, size_t count, const char *const *refused)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        enum azure_service service = requests[i].service;
        struct access_token identity;
        if (setting->tokens[service])
            continue;
        code = take_identity(client, call, setting->cloud, service, refused ? refused[service] : NULL, &identity);
        setting->tokens[service] = identity.text;
    }
    return code;
}

/* Sends requests again that were refused for their token, if there is another token. */
static int32_t repeat_refused(struct azure_client *client, struct memories_call *call,
                              const struct azure_setting *before, const struct rest_request *requests, size_t count,
                              struct rest_reply *replies)
{
    struct azure_setting setting = { .cloud = before->cloud };
    bool any = false;
    for (size_t i = 0; i < count; i++) {
        if (!rest_is_refused(&replies[i]))
            continue;
        int32_t code = take_tokens(client, call, &setting, &requests[i], 1, before->tokens);
        if (code || !strcmp(setting.tokens[requests[i].service], before->tokens[requests[i].service]))
            return code;
        any = true;
    }
    return any ? rest_repeat_refused(call, &azure_api, &setting, requests, count, replies) : MEMORIES_OK;
}

/* The subscription whose objects the path is about: "/subscriptions/S"; NULL: none. */
static const char *scope_of(struct memories_call *call, const char *path)
{
    static const char root[] = "/subscriptions/";
    const char *place = strcasestr(path, root);
    size_t length = place ? strcspn(place + strlen(root), "/?") : 0;
    return length ? plugin_format(call, "%.*s", (int)(strlen(root) + length), place) : NULL;
}

/* Registers the resource provider whose absence made the request fail. The reply then says that the request can be
 * repeated. If that fails, the reply keeps its error. */
static void register_provider(struct memories_call *call, const struct azure_setting *setting,
                              const struct rest_request *refused, struct rest_reply *reply)
{
    const char *name = azure_failure_provider(call, &reply->error), *scope = scope_of(call, refused->path);
    const struct rest_request request = {
        .method = "POST",
        .path =
            name && scope ? plugin_format(call, "%s/providers/%s/register?api-version=2021-04-01", scope, name) : NULL,
    };
    AUTO_REPLY struct rest_reply answer = { 0 };
    if (request.path && !rest_exchange(call, &azure_api, setting, &request, 1, &answer) && !answer.error.code) {
        reply->error.code = MEMORIES_THROTTLED; /* it will be registered within minutes, so the core goes on trying */
        reply->error.retry_after_ms = REGISTERING_MS;
        reply->error.message = plugin_format(call, "%s is being registered in the subscription", name);
        reply->error.hint = "wait a few minutes for the registration to finish, and try again";
        if (!reply->error.message)
            reply->error = rest_out_of_memory();
    }
}

int32_t azure_send(struct azure_client *client, struct memories_call *call, const struct rest_request *requests,
                   size_t count, struct rest_reply *replies)
{
    struct azure_cloud cloud;
    struct azure_setting setting = { .cloud = &cloud };
    memset(replies, 0, count * sizeof *replies);
    int32_t code =
        FIRST_FAILURE(find_cloud(client, call, &cloud), take_tokens(client, call, &setting, requests, count, NULL),
                      rest_exchange(call, &azure_api, &setting, requests, count, replies),
                      repeat_refused(client, call, &setting, requests, count, replies));
    for (size_t i = 0; !code && client->may_register && i < count; i++)
        if (replies[i].reason == REASON_SERVICE_OFF)
            register_provider(call, &setting, &requests[i], &replies[i]);
    return code;
}

/* ---- Lists ---- */

static int read_page(struct memories_call *call, struct rest_list *list, json_object *page,
                     struct rest_request *request)
{
    const char *next = json_get_string(page, "nextLink");
    bool is_last = !next || !*next || !strcmp(next, request->path); /* a page that leads to itself is the last one */
    request->path = is_last ? NULL : plugin_copy(call, next);
    if (!is_last && !request->path)
        return MEMORIES_NO_MEMORY;
    return json_add_all(list->items, json_get_array(page, list->member));
}

/* ---- The client ---- */

static int32_t send_requests(struct rest_client *common, struct memories_call *call,
                             const struct rest_request *requests, size_t count, struct rest_reply *replies)
{
    return azure_send((struct azure_client *)common, call, requests, count, replies);
}

static const struct rest_client_ops ops = {
    .load_settings = load_settings,
    .send = send_requests,
    .read_page = read_page,
    .creating_method = "PUT",
};

int azure_client_init(struct azure_client *client, const char *subscription)
{
    *client = (struct azure_client){ 0 };
    return rest_client_init(&client->common, &ops, subscription);
}

void azure_client_clear(struct azure_client *client)
{
    for (size_t i = 0; i < AZURE_SERVICE_COUNT; i++)
        token_forget(&client->tokens[i]);
    azure_settings_clear(&client->settings);
    free(client->only_subscription);
    rest_client_clear(&client->common);
}

/* ---- The subscription ---- */

/* If the credentials can see only one subscription, it is the one, as in az after a login. */
static const char *find_only(struct azure_client *client, struct memories_call *call)
{
    struct rest_list list = azure_list_at("/subscriptions?api-version=2022-12-01");
    int32_t code = azure_collect(client, call, &list, 1);
    const char *id = json_get_string(json_at(list.items, 0), "subscriptionId");
    if (!code && list.error.code)
        code = plugin_host->fail(call, &list.error);
    else if (!code && (json_count(list.items) != 1 || !id))
        code = plugin_fail(call, MEMORIES_INVALID, "config.subscription_id",
                           "add `subscription_id: ID` to the configuration, set AZURE_SUBSCRIPTION_ID, or run: az "
                           "account set --subscription ID",
                           "no Azure subscription is selected, and the credentials have access to %zu subscriptions",
                           json_count(list.items));
    id = code ? NULL : plugin_copy(call, id);
    rest_lists_clear(&list, 1);
    LOCK_SCOPE(&client->common.lock);
    if (id && !client->only_subscription)
        client->only_subscription = strdup(id);
    return id;
}

/* The id becomes a part of each request's path, so it is checked. */
static const char *check_subscription(struct memories_call *call, const char *id, const char *source)
{
    if (!id[strspn(id, "0123456789abcdefABCDEF-")])
        return id;
    plugin_fail(call, MEMORIES_INVALID, source, "list the subscription ids with: az account list --output table",
                "\"%s\" is not the id of a subscription", id);
    return NULL;
}

const char *azure_subscription(struct azure_client *client, struct memories_call *call, const char **source)
{
    struct azure_cloud cloud;
    struct setting value = { client->common.given_account, "the configuration" };
    if (find_cloud(client, call, &cloud))
        return NULL;
    if (!value.text)
        value = azure_settings_subscription(&client->settings, cloud.name);
    if (!value.text) {
        pthread_mutex_lock(&client->common.lock);
        value = (struct setting){ plugin_copy(call, client->only_subscription), "the credentials" };
        pthread_mutex_unlock(&client->common.lock);
    }
    if (source)
        *source = value.source;
    return value.text ? check_subscription(call, value.text, value.source) : find_only(client, call);
}
