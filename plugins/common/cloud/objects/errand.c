/* errand.c - one request for each object of a batch, see errand.h */
#include "plugins/common/cloud/objects/errand.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/client.h"

struct round {
    struct rest_request *requests;
    struct rest_reply *replies;
    struct object **askers; /* of each request */
    size_t count;
    const struct rest_reply **reply_of; /* for each object of the batch; NULL: it needs none */
};

/* 0, or MEMORIES_NO_MEMORY. */
static int compose_all(struct objects *objects, const struct errand *errand, void *user_data, const char *output,
                       struct round *round)
{
    AUTO_JSON json_object *shared = output ? json_object_new_object() : NULL; /* {the output's value: its request} */
    for (size_t i = 0; i < objects->count; i++) {
        struct object *object = &objects->items[i];
        const char *value = output ? json_get_string(object->outputs, output) : NULL;
        if (object->answered || (output && !value))
            continue;
        if (value && json_get(shared, value)) {
            round->reply_of[i] = &round->replies[json_get_int(shared, value, 0)];
            continue;
        }
        if (!errand->compose(objects, object, user_data, &round->requests[round->count]))
            continue;
        size_t at = round->count++;
        round->askers[at] = object;
        round->reply_of[i] = &round->replies[at];
        if (!round->requests[at].path || (value && json_set_int(shared, value, (int64_t)at)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int32_t objects_run_shared_errand(struct objects *objects, const struct errand *errand, void *user_data,
                                  const char *output)
{
    struct rest_client *client = objects->cloud->client;
    struct memories_call *call = objects->call;
    struct round round = { .requests = plugin_allocate(call, (objects->count + 1) * sizeof *round.requests),
                           .replies = plugin_allocate(call, (objects->count + 1) * sizeof *round.replies),
                           .askers = plugin_allocate(call, (objects->count + 1) * sizeof(struct object *)),
                           .reply_of = plugin_allocate(call, (objects->count + 1) * sizeof(struct rest_reply *)) };
    if (!round.requests || !round.replies || !round.askers || !round.reply_of)
        return plugin_no_memory(call);
    int32_t code = compose_all(objects, errand, user_data, output, &round) ? plugin_no_memory(call) : MEMORIES_OK;
    if (!code && round.count)
        code = client->ops->send(client, call, round.requests, round.count, round.replies);
    for (size_t i = 0; !code && i < objects->count; i++)
        if (round.reply_of[i])
            errand->take(objects, &objects->items[i], user_data, round.reply_of[i]);
    for (size_t i = 0; i < round.count; i++) {
        if (code && !strcmp(round.requests[i].method, client->ops->creating_method)) /* it may have arrived */
            object_note_effect(objects, round.askers[i],
                               rest_reply_may_have_effect(&round.replies[i]) || code == MEMORIES_CANCELLED);
        json_object_put(round.requests[i].body);
    }
    rest_replies_clear(round.replies, round.count);
    return code;
}

int32_t objects_run_errand(struct objects *objects, const struct errand *errand, void *user_data)
{
    return objects_run_shared_errand(objects, errand, user_data, NULL);
}
