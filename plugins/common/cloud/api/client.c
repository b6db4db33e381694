/* client.c - a provider's client for REST APIs, see client.h */
#include "plugins/common/cloud/api/client.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

int rest_client_init(struct rest_client *client, const struct rest_client_ops *ops, const char *given_account)
{
    *client = (struct rest_client){ .ops = ops, .given_account = given_account ? strdup(given_account) : NULL };
    pthread_mutex_init(&client->lock, NULL);
    return given_account && !client->given_account ? MEMORIES_NO_MEMORY : 0;
}

void rest_client_clear(struct rest_client *client)
{
    free(client->given_account);
    pthread_mutex_destroy(&client->lock);
}

int32_t rest_client_load_settings(struct rest_client *client, struct memories_call *call)
{
    LOCK_SCOPE(&client->lock);
    int32_t code = client->has_settings ? MEMORIES_OK : client->ops->load_settings(client, call);
    client->has_settings = !code;
    return code;
}

/* ---- Lists ---- */

/* The lists that have pages left, each with the request for its next page. */
struct reading {
    struct rest_list **lists;
    struct rest_request *requests;
    struct rest_reply *replies;
    size_t count;
};

/* Returns whether there is another page, which `request` then asks for. */
static bool take_page(const struct rest_client *client, struct memories_call *call, struct rest_list *list,
                      const struct rest_reply *reply, struct rest_request *request)
{
    list->pages++;
    list->reason = reply->reason;
    list->error = reply->error;
    if (list->error.code)
        return false;
    int failed = list->member ? client->ops->read_page(call, list, reply->document, request)
                              : json_add(list->items, json_ref(reply->document));
    if (failed)
        list->error = rest_out_of_memory();
    return !failed && list->member && request->path;
}

static int32_t read_round(struct rest_client *client, struct memories_call *call, struct reading *reading)
{
    size_t left = 0;
    int32_t code = client->ops->send(client, call, reading->requests, reading->count, reading->replies);
    for (size_t i = 0; i < reading->count; i++) {
        if (code || !take_page(client, call, reading->lists[i], &reading->replies[i], &reading->requests[i])) {
            json_object_put(reading->requests[i].body);
            continue;
        }
        reading->lists[left] = reading->lists[i];
        reading->requests[left++] = reading->requests[i];
    }
    rest_replies_clear(reading->replies, reading->count);
    reading->count = left;
    return code;
}

int32_t rest_collect(struct rest_client *client, struct memories_call *call, struct rest_list *lists, size_t count)
{
    struct reading reading = { .lists = plugin_allocate(call, (count + 1) * sizeof(struct rest_list *)),
                               .requests = plugin_allocate(call, (count + 1) * sizeof *reading.requests),
                               .replies = plugin_allocate(call, (count + 1) * sizeof *reading.replies),
                               .count = count };
    if (!reading.lists || !reading.requests || !reading.replies)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++) {
        lists[i].items = json_object_new_array();
        reading.lists[i] = &lists[i];
        reading.requests[i] = lists[i].request;
        reading.requests[i].body = json_ref(lists[i].request.body);
        if (client->ops->first_path)
            reading.requests[i].path = client->ops->first_path(call, &lists[i]);
    }
    int32_t code = MEMORIES_OK;
    while (reading.count) /* a round that fails leaves none */
        code = read_round(client, call, &reading);
    for (size_t i = 0; i < count; i++)
        if (code || lists[i].error.code)
            json_object_put(STEAL(lists[i].items));
    return code;
}

void rest_lists_clear(struct rest_list *lists, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        json_object_put(STEAL(lists[i].items));
        json_object_put(STEAL(lists[i].unreachable));
    }
}
