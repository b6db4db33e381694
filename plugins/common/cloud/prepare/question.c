/* question.c - how the preflight asks a cloud, see preparation.h */
#include "plugins/common/cloud/prepare/preparation.h"

#include <string.h>

#include "common/base/json.h"
#include "plugins/common/cloud/api/client.h"
#include "plugins/common/cloud/inspect/calls.h"

static int32_t send_questions(struct preparation *preparation, struct question *const *questions, size_t count)
{
    struct rest_list *lists = plugin_allocate(preparation->call, count * sizeof *lists);
    if (!lists)
        return plugin_no_memory(preparation->call);
    for (size_t i = 0; i < count; i++)
        lists[i] = (struct rest_list){ .request = { .method = "GET", .path = questions[i]->path },
                                       .member = questions[i]->member };
    int32_t code = rest_collect(preparation->cloud->client, preparation->call, lists, count);
    for (size_t i = 0; !code && i < count; i++) {
        preparation->failed |= calls_note(preparation->cloud, questions[i]->action, lists[i].pages);
        json_object *answer = questions[i]->member ? lists[i].items : json_at(lists[i].items, 0);
        questions[i]->answer = answer ? preparation_keep(preparation, json_ref(answer)) : NULL;
        questions[i]->reason = lists[i].reason;
        questions[i]->error = lists[i].error;
    }
    rest_lists_clear(lists, count);
    return code || !preparation->failed ? code : plugin_no_memory(preparation->call);
}

int32_t preparation_ask(struct preparation *preparation, struct question *questions, size_t count)
{
    struct question **open = plugin_allocate(preparation->call, (count + 1) * sizeof(struct question *));
    size_t open_count = 0;
    if (!open)
        return plugin_no_memory(preparation->call);
    for (size_t i = 0; i < count; i++) {
        if (!questions[i].path)
            return plugin_no_memory(preparation->call);
        const struct question *ready =
            ARRAY_FIND(preparation->ahead, preparation->ahead_count, path, questions[i].path);
        if (ready)
            questions[i] = *ready;
        else
            open[open_count++] = &questions[i];
    }
    return open_count ? send_questions(preparation, open, open_count) : MEMORIES_OK;
}

int32_t preparation_find(struct preparation *preparation, struct question *questions, size_t count)
{
    int32_t code = preparation_ask(preparation, questions, count);
    for (size_t i = 0; !code && i < count; i++)
        if (questions[i].reason != REASON_NOT_FOUND)
            code = answers_check(preparation, &questions[i], 1);
    return code;
}

int32_t preparation_ask_ahead(struct preparation *preparation, questions_of_step *const *steps, size_t count)
{
    struct question *questions =
        plugin_allocate(preparation->call, (count * QUESTIONS_AHEAD_MAX + 1) * sizeof *questions);
    size_t asked = 0;
    if (!questions)
        return plugin_no_memory(preparation->call);
    for (size_t i = 0; i < count; i++)
        asked += steps[i](preparation, questions + asked);
    int32_t code = preparation_ask(preparation, questions, asked);
    preparation->ahead = questions;
    preparation->ahead_count = asked;
    return code;
}

int32_t answers_check(const struct preparation *preparation, const struct question *questions, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (questions[i].error.code)
            return plugin_host->fail(preparation->call, &questions[i].error);
    return MEMORIES_OK;
}
