/* searching.c - a search, as all routes make it: in the request's space, and with the model's help; see api.h */
#include <string.h>

#include "server/api/api.h"

/* Building an index may take minutes, so the searches that wait for one must not take the others' slots. */
static struct search_queue *queue_for(const struct api *api, const char *space)
{
    return search_is_behind(api->search, space) ? api->builds : api->searches;
}

int api_search(struct request *request, struct query query, hit_taker *take, void *context, struct searched *searched)
{
    const struct api *api = request->context;
    struct problem failure;
    *searched = (struct searched){ 0 };
    if (api_catch_up(request))
        return request->problem.status;
    query.filter.space = request->space;
    if (!query.has_exactness)
        query.may_approximate = api->may_approximate;
    if (embedder_complete_query(api->embedder, &query, &request->arena, &failure)) {
        problem_set(&failure, failure.status, failure.code,
                    "this search was full-text only, since the embedding model gave no vector: %s", failure.message);
        if (!(searched->warning = arena_copy(&request->arena, failure.message, strlen(failure.message))))
            return problem_no_memory(&request->problem);
    }
    struct search_queue *queue = queue_for(api, request->space);
    struct queued_search queued;
    if (search_queue_enter(queue, request->space, &queued, &request->problem))
        return request->problem.status;
    int status = search_run(api->search, &query, take, context, &searched->outcome, &request->problem);
    search_queue_leave(queue, &queued);
    return status;
}

int api_find_duplicate(struct request *request, const struct note *note, struct note *first)
{
    const struct api *api = request->context;
    struct search_queue *queue = queue_for(api, note->space);
    struct queued_search queued;
    if (search_queue_enter(queue, note->space, &queued, &request->problem))
        return request->problem.status;
    int status = search_duplicate(api->search, note, &request->arena, first, &request->problem);
    search_queue_leave(queue, &queued);
    return status;
}

void api_add_caveats(struct buffer *answer, const struct searched *searched)
{
    if (searched->outcome.is_approximate)
        buffer_add(answer, ",\"exact\":false");
    if (!searched->warning)
        return;
    buffer_add_member(answer, ",\"warnings\":[", searched->warning);
    buffer_add(answer, "]");
}
