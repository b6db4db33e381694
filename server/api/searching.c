/* searching.c - a search, as all routes make it: in the request's space, and with the model's help; see api.h */
#include "common/base/cleanup.h"
#include "server/api/api.h"
#include "server/search/paging.h"

/* Building an index may take minutes, so the searches that wait for one must not take the others' slots. */
static struct search_queue *queue_for(const struct api *api, const char *space)
{
    return search_is_behind(api->search, space) ? api->builds : api->searches;
}

static int warn(struct request *request, const char *cause, const struct problem *failure, struct searched *searched)
{
    AUTO_FREE char *text = text_format("this search was full-text only, since %s%s", cause, failure->message);
    return text && arena_keep(&request->arena, text, &searched->warning) ? 0 : problem_no_memory(&request->problem);
}

int api_search(struct request *request, struct query query, hit_taker *take, void *context, struct searched *searched)
{
    const struct api *api = request->context;
    struct problem failure;
    *searched = (struct searched){ .is_limit_cut = query.is_limit_cut };
    bool has_own_vector = query.vector;
    if (api_accept_filter(request, &query.filter) || api_catch_up(request))
        return request->problem.status;
    searched->filter = query.filter;
    query.filter.space = request->space;
    if (!query.has_exactness)
        query.may_approximate = api->may_approximate;
    if (embedder_complete_query(api->embedder, &query, &request->arena, &failure) &&
        warn(request, "the embedding model returned no vector: ", &failure, searched))
        return request->problem.status;
    struct search_queue *queue = queue_for(api, request->space);
    struct queued_search queued;
    if (search_queue_enter(queue, request->space, &queued, &request->problem))
        return request->problem.status;
    int status =
        search_page(api->search, &query, &request->arena, take, context, &searched->outcome, &request->problem);
    search_queue_leave(queue, &queued);
    const struct problem *unused = &searched->outcome.unused_vector;
    return !status && has_own_vector && unused->status ? warn(request, "", unused, searched) : status;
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

    struct warnings warnings;
    warnings.count = 0;
    if (searched->is_limit_cut)
        api_warn(&warnings,
                 "the requested limit was reduced, because a search returns at most %d hits; narrow the search with a "
                 "filter, or list the notes instead",
                 LIMIT_MAX);
    else if (searched->outcome.is_at_limit)
        api_warn(&warnings,
                 "there may be more matches: a search returns at most %d hits; narrow the search with a "
                 "filter, or list the notes instead",
                 LIMIT_MAX);
    if (searched->outcome.is_page_cut)
        api_warn(&warnings, "this page has fewer hits than the limit, because its notes are large; request the next "
                            "page");
    if (searched->outcome.used_text_bytes)
        api_warn(&warnings,
                 "only the first %zu bytes of the query were used, since a longer query would exceed the "
                 "server's memory; use fewer words or a filter",
                 searched->outcome.used_text_bytes);
    if (searched->warning)
        api_warn(&warnings, "%s", searched->warning);
    api_warn_of_filter(&warnings, &searched->filter, "left out");
    api_add_warnings(answer, &warnings);
}
