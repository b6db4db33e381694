/* changes.c - /v1/changes: what has changed since a revision, and the transactions that replicas pass on */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

#include "common/base/clock.h"
#include "server/api/api.h"
#include "server/log/wire.h"

#define DEFAULT_LIMIT 100
#define WAIT_MAX_S 25 /* less than proxies commonly wait for an answer */
#define WAIT_STEP_MS 1000

/* ---- GET ---- */

struct poll {
    const char *space; /* NULL: all */
    struct checkpoint after;
    size_t limit;
    int64_t wait_s;
    bool with_embeddings;
    enum wire_lists lists;

    struct buffer *answer;
    size_t count;
    struct checkpoint reached;
};

static int read_poll(struct request *request, struct poll *poll)
{
    if (api_check_parameters(request, (const char *[]){ "after", "history", "limit", "wait", "revision", NULL }) ||
        api_read_number(request, "after", 0, &poll->after.revision) ||
        api_read_number(request, "wait", 0, &poll->wait_s) || api_read_limit(request, DEFAULT_LIMIT, &poll->limit))
        return request->problem.status;
    if (poll->after.revision == INT64_MAX)
        return problem_invalid(&request->problem, "after", "expected the \"revision\" value from a previous response");
    const char *history = request_parameter(request, "history");
    if (history && *history && !wire_is_history(history))
        return problem_invalid(&request->problem, "history", "expected the \"history\" value from a previous response");
    snprintf(poll->after.history, sizeof poll->after.history, "%s", history ? history : "");
    if (poll->wait_s > WAIT_MAX_S)
        poll->wait_s = WAIT_MAX_S;
    poll->space = request->right == RIGHT_REPLICATE && !request->is_space_parameter ? NULL : request->space;
    const char *embeddings = request_header(request, WIRE_EMBEDDINGS_HEADER);
    poll->with_embeddings = embeddings && !strcmp(embeddings, "true");
    poll->lists = request->right == RIGHT_REPLICATE ? WIRE_LISTS_BESIDE : WIRE_LISTS_WITHIN;
    poll->answer = &request->answer;
    return 0;
}

static int add_change(const struct change *change, void *context, struct problem *problem)
{
    struct poll *poll = context;
    if (poll->count++)
        buffer_add(poll->answer, ",");
    wire_write_change(poll->answer, change, poll->lists);
    return poll->answer->failed ? problem_no_memory(problem) : 0;
}

/* Returns false if the time is over, or the server stops. It waits in steps, since a replica that begins again may
 * never reach the revision. */
static bool await_step(struct store *store, int64_t revision, int64_t deadline_ms)
{
    int64_t now_ms = clock_monotonic_ms(),
            step_ms = deadline_ms - now_ms < WAIT_STEP_MS ? deadline_ms - now_ms : WAIT_STEP_MS;
    return step_ms > 0 && (store_await(store, revision, step_ms) || clock_monotonic_ms() - now_ms >= step_ms);
}

static int collect(struct store *store, struct poll *poll, struct problem *problem)
{
    int64_t deadline_ms = clock_monotonic_ms() + poll->wait_s * 1000;
    do {
        if ((poll->with_embeddings ? store_changes_and_embeddings : store_changes)(
                store, poll->space, &poll->after, poll->limit, add_change, poll, &poll->reached, problem))
            return problem->status;
        /* A replica that takes no embeddings needs their revisions all the same: its clients may ask for them. */
        if (!poll->space && poll->reached.revision > poll->after.revision)
            return 0;
        poll->after = poll->reached;
    } while (!poll->count && await_step(store, poll->after.revision + 1, deadline_ms));
    return 0;
}

static int get_changes(struct request *request)
{
    const struct api *api = request->context;
    struct poll poll = { 0 };
    if (read_poll(request, &poll) || api_catch_up(request))
        return request->problem.status;
    /* The client may come from a replica that is ahead of this one. A replica that is ahead of its primary is wrong. */
    if (request->right != RIGHT_REPLICATE && !strcmp(poll.after.history, store_checkpoint(api->store).history))
        store_await(api->store, poll.after.revision, WAIT_STEP_MS);
    buffer_add(&request->answer, "{\"changes\":[");
    int status = collect(api->store, &poll, &request->problem);
    if (status == 410 && api->is_replaced)
        request_add_header(request, "Memories-Replaced", "1");
    /* Replicas learn of it this way, and tell. */
    if (status || (request->right == RIGHT_REPLICATE && store_check_files(api->store, &request->problem)))
        return request->problem.status;
    char lineage[HISTORY_BYTES];
    int64_t latest = store_checkpoint(api->store).revision;
    buffer_add(&request->answer, "],");
    if (request->right == RIGHT_REPLICATE && poll.with_embeddings)
        buffer_printf(&request->answer, "\"lineage\":\"%s\",\"stamped\":%" PRId64 ",",
                      store_lineage(api->store, lineage), store_stamped_revision(api->store));
    buffer_printf(
        &request->answer, "\"history\":\"%s\",\"revision\":%" PRId64 ",\"latest\":%" PRId64 ",\"has_more\":%s}\n",
        poll.reached.history, poll.reached.revision, latest, checkpoint_is_partial(&poll.reached) ? "true" : "false");
    return 0;
}

/* ---- POST ---- */

static int read_transaction(struct request *request, struct batch *batch)
{
    if (request->body)
        return wire_read_transaction(request->body, request->body_bytes, batch, &request->problem);
    if (request->body_bytes > WIRE_BYTES_MAX)
        return problem_set(&request->problem, 413, "too_large", "a transaction is limited to %zu MiB",
                           WIRE_BYTES_MAX >> 20);
    char *lines = mmap(NULL, request->body_bytes, PROT_READ, MAP_PRIVATE, request->body_fd, 0);
    if (lines == MAP_FAILED)
        return problem_no_memory(&request->problem);
    int status = wire_read_transaction(lines, request->body_bytes, batch, &request->problem);
    munmap(lines, request->body_bytes);
    return status;
}

static int post_changes(struct request *request)
{
    const struct api *api = request->context;
    AUTO_BATCH struct batch batch = { 0 };
    int64_t revision;
    if (read_transaction(request, &batch) ||
        log_change(api->log, batch.changes, batch.count, &revision, &request->problem))
        return request->problem.status;
    buffer_printf(&request->answer, "{\"history\":\"%s\",\"revision\":%" PRId64 ",\"existed\":[",
                  store_checkpoint(api->store).history, revision);
    for (size_t i = 0; i < batch.count; i++)
        buffer_printf(&request->answer, "%s%s", i ? "," : "", batch.changes[i].existed ? "true" : "false");
    buffer_add(&request->answer, "]}\n");
    return 0;
}

const struct route changes_routes[] = {
    { .method = "GET", .path = "/v1/changes", .right = RIGHT_READ, .answer = get_changes },
    { .method = "POST", .path = "/v1/changes", .right = RIGHT_REPLICATE, .answer = post_changes, .is_bulk = true },
    { 0 },
};
