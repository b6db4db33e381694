/* client.c - how the provider's slots speak to AWS, see client.h */
#include "plugins/providers/aws/api/client.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/api/rest.h"
#include "plugins/providers/aws/api/failure.h"
#include "sdk/kit/plugin.h"

/* Before their end by this much credentials are renewed, so that none expires in the middle of a round of requests. */
#define RENEW_MS (10 * 60 * 1000)
/* AWS accepts signatures that are up to five minutes off. */
#define SKEW_MS (4 * 60 * 1000)

int aws_client_init(struct aws_client *client, const char *profile)
{
    *client = (struct aws_client){ .profile = profile ? strdup(profile) : NULL };
    pthread_mutex_init(&client->lock, NULL);
    return profile && !client->profile ? MEMORIES_NO_MEMORY : 0;
}

void aws_client_clear(struct aws_client *client)
{
    token_forget(&client->credentials);
    settings_clear(&client->settings);
    free(client->profile);
    pthread_mutex_destroy(&client->lock);
}

/* ---- Settings and credentials; these hold the lock ---- */

static int32_t load_settings(struct aws_client *client, struct memories_call *call)
{
    if (client->loaded)
        return MEMORIES_OK;
    int32_t code = settings_load(&client->settings, call, client->profile);
    if (code)
        settings_clear(&client->settings);
    client->loaded = !code;
    return code;
}

static int32_t find_credentials(struct aws_client *client, struct memories_call *call, const char *region)
{
    const struct aws_setting setting = { .settings = &client->settings,
                                         .region = region,
                                         .clock_offset_ms = client->clock_offset_ms };
    struct credentials found;
    int32_t code = credentials_find(call, &setting, &found);
    if (code)
        return code;
    if (found.expires_ms && found.expires_ms <= plugin_host->now_ms(call))
        return plugin_fail(call, MEMORIES_DENIED, "AWS credentials",
                           "renew the expired credentials with the tool or service that issued them",
                           "the AWS credentials have expired: %s", found.source);
    const struct access_token token = { .text = found.identity.access_key_id,
                                        .expires_ms = found.expires_ms,
                                        .source = found.source,
                                        .secret = found.identity.secret_access_key,
                                        .session = found.identity.session_token };
    return token_keep(&client->credentials, call, &token);
}

/* ---- What a call takes with it ---- */

int32_t aws_client_signer(struct aws_client *client, struct memories_call *call, const char *region,
                          struct aws_signer *signer)
{
    LOCK_SCOPE(&client->lock);
    int32_t code = load_settings(client, call);
    if (!code && !token_lasts(&client->credentials, call, RENEW_MS, NULL))
        code = find_credentials(client, call, region);
    struct access_token token = { 0 };
    if (!code)
        code = token_copy(&client->credentials, call, &token);
    signer->source = token.source;
    signer->identity = (struct aws_identity){ token.text, token.secret, token.session };
    signer->setting = (struct aws_setting){ &client->settings, region, client->clock_offset_ms, &signer->identity };
    return code;
}

const struct settings *aws_client_settings(struct aws_client *client, struct memories_call *call)
{
    LOCK_SCOPE(&client->lock);
    int32_t code = load_settings(client, call);
    return code ? NULL : &client->settings;
}

/* ---- Putting right ---- */

/* Sets our clock by the service's; false when it is right, or was set by another thread already to what it is. */
static bool correct_clock(struct aws_client *client, struct memories_call *call, const struct aws_signer *signer,
                          const struct aws_reply *reply)
{
    if (!failure_is(reply->code, FAILURE_CLOCK) || !reply->date_ms)
        return false;
    int64_t offset_ms = reply->date_ms - plugin_host->now_ms(call);
    int64_t change_ms = offset_ms - signer->setting.clock_offset_ms;
    if (change_ms > -SKEW_MS && change_ms < SKEW_MS)
        return false;
    pthread_mutex_lock(&client->lock);
    client->clock_offset_ms = offset_ms;
    pthread_mutex_unlock(&client->lock);
    plugin_log(call, MEMORIES_LOG_WARNING,
               "this machine's clock is off by %lld s; requests to AWS are signed with AWS's "
               "time instead",
               (long long)(-offset_ms / 1000));
    return true;
}

/* Gets new credentials in place of those that AWS refused, if they may be others. A failure is reported. */
static int32_t renew_credentials(struct aws_client *client, struct memories_call *call, const struct aws_signer *signer,
                                 const struct aws_reply *reply, bool *renewed)
{
    if (!failure_is(reply->code, FAILURE_CREDENTIALS))
        return MEMORIES_OK;
    LOCK_SCOPE(&client->lock);
    bool same = text_equals(client->credentials.text, signer->identity.access_key_id);
    int32_t code = MEMORIES_OK;
    *renewed = !same || client->credentials.expires_ms;
    if (same && client->credentials.expires_ms) {
        token_forget(&client->credentials);
        code = find_credentials(client, call, signer->setting.region);
    }
    return code;
}

int32_t aws_client_correct(struct aws_client *client, struct memories_call *call, const struct aws_signer *signer,
                           const struct aws_reply *reply, bool *is_corrected)
{
    *is_corrected = correct_clock(client, call, signer, reply);
    return *is_corrected ? MEMORIES_OK : renew_credentials(client, call, signer, reply, is_corrected);
}

/* Sends again those that were refused for a reason that is gone now. None of them had any effect. */
static int32_t send_refused_again(struct aws_client *client, struct memories_call *call, const char *region,
                                  const struct aws_request *requests, size_t count, struct aws_reply *replies)
{
    struct aws_request *again = plugin_host->allocate(call, count * sizeof *again);
    struct aws_reply *answers = plugin_host->allocate(call, count * sizeof *answers);
    size_t *positions = plugin_host->allocate(call, count * sizeof *positions);
    struct aws_signer signer;
    size_t chosen = 0;
    if (!again || !answers || !positions)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++) {
        if (!failure_is(replies[i].code, FAILURE_CLOCK | FAILURE_CREDENTIALS))
            continue;
        again[chosen] = requests[i];
        positions[chosen++] = i;
    }
    int32_t code = FIRST_FAILURE(aws_client_signer(client, call, region, &signer),
                                 aws_exchange(call, &signer.setting, again, chosen, answers));
    for (size_t i = 0; !code && i < chosen; i++)
        replies[positions[i]] = answers[i];
    return code;
}

int32_t aws_send(struct aws_client *client, struct memories_call *call, const char *region,
                 const struct aws_request *requests, size_t count, struct aws_reply *replies)
{
    struct aws_signer signer;
    memset(replies, 0, count * sizeof *replies);
    int32_t code = FIRST_FAILURE(aws_client_signer(client, call, region, &signer),
                                 aws_exchange(call, &signer.setting, requests, count, replies));
    bool corrected = false;
    for (size_t i = 0; !code && !corrected && i < count; i++)
        code = aws_client_correct(client, call, &signer, &replies[i], &corrected);
    return corrected && !code ? send_refused_again(client, call, region, requests, count, replies) : code;
}

/* ---- Lists ---- */

/* Takes what a page holds; true when there is another one. */
static bool take_page(struct aws_list *list, struct aws_reply *reply)
{
    const char *token = json_get_string(reply->document, list->token_member);
    bool goes_on = list->member && token && *token;
    list->code = reply->code;
    list->error = reply->error;
    if (!reply->document)
        return false;
    int failed = list->member ? json_add_all(list->items, json_get_array(reply->document, list->member))
                              : json_add(list->items, json_ref(reply->document));
    if (!list->error.code && goes_on) {
        if (!list->parameters)
            list->parameters = json_object_new_object();
        failed |= json_set_string(list->parameters, list->token_parameter, token);
    }
    if (failed)
        list->error = rest_out_of_memory();
    return !list->error.code && goes_on;
}

int32_t aws_collect(struct aws_client *client, struct memories_call *call, const char *region, struct aws_list *lists,
                    size_t count)
{
    struct aws_request *requests = plugin_host->allocate(call, (count + 1) * sizeof *requests);
    struct aws_reply *replies = plugin_host->allocate(call, (count + 1) * sizeof *replies);
    size_t *open = plugin_host->allocate(call, (count + 1) * sizeof *open), open_count = 0;
    if (!requests || !replies || !open)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++) {
        if (!lists[i].items)
            lists[i].items = json_object_new_array();
        open[open_count++] = i;
    }
    int32_t code = MEMORIES_OK;
    while (!code && open_count) {
        for (size_t i = 0; i < open_count; i++)
            requests[i] =
                (struct aws_request){ lists[open[i]].service, lists[open[i]].action, lists[open[i]].parameters };
        code = aws_send(client, call, region, requests, open_count, replies);
        for (size_t i = 0; i < open_count; i++)
            lists[open[i]].pages++;
        size_t left = 0;
        for (size_t i = 0; !code && i < open_count; i++)
            if (take_page(&lists[open[i]], &replies[i]))
                open[left++] = open[i];
        aws_replies_clear(replies, open_count);
        open_count = left;
    }
    for (size_t i = 0; i < count; i++)
        if ((code || lists[i].error.code) && !lists[i].keeps_pages)
            json_object_put(STEAL(lists[i].items));
    return code;
}

void aws_lists_clear(struct aws_list *lists, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        json_object_put(STEAL(lists[i].items));
        json_object_put(STEAL(lists[i].parameters));
    }
}
