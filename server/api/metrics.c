/* metrics.c - /metrics: the server's figures in the text format of Prometheus */
#include <inttypes.h>

#include "common/base/clock.h"
#include "common/service/http/tally.h"
#include "server/api/api.h"
#include "server/budget/budget.h"

#define REQUESTS "memories_http_requests_total"
#define DURATION "memories_http_request_duration_seconds"
#define REFUSED "memories_searches_refused_total"
#define EVICTIONS "memories_index_evictions_total"
#define CALLS "memories_worker_calls_total"
#define FAILURES "memories_worker_failures_total"

static void add_heading(struct buffer *text, const char *name, const char *type, const char *help)
{
    buffer_printf(text, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void add_gauge(struct buffer *text, const char *name, const char *help, int64_t value)
{
    add_heading(text, name, "gauge", help);
    buffer_printf(text, "%s %" PRId64 "\n", name, value);
}

/* Leaves the braces open. The labels come from the tables of routes, never from a client. */
static void begin_sample(struct buffer *text, const char *name, const struct route *route)
{
    buffer_printf(text, "%s{method=\"%s\",route=\"%s\"", name, route ? route->method : "other",
                  route ? route->path : "other");
}

static void add_counter(struct buffer *text, const struct tally_row *row)
{
    uint64_t count = 0;
    for (size_t i = 0; i < TALLY_BUCKETS; i++)
        count += row->buckets[i];
    begin_sample(text, REQUESTS, row->route);
    buffer_printf(text, ",status=\"%d\"} %" PRIu64 "\n", row->status, count);
}

static void add_histogram(struct buffer *text, const struct tally_row *sum)
{
    uint64_t count = 0;
    for (size_t i = 0; i < TALLY_BUCKETS; i++) {
        count += sum->buckets[i];
        begin_sample(text, DURATION "_bucket", sum->route);
        if (i < TALLY_BUCKETS - 1)
            buffer_printf(text, ",le=\"%g\"} %" PRIu64 "\n", (double)tally_limits_us[i] / 1e6, count);
        else
            buffer_printf(text, ",le=\"+Inf\"} %" PRIu64 "\n", count);
    }
    begin_sample(text, DURATION "_sum", sum->route);
    buffer_printf(text, "} %.6f\n", (double)sum->total_us / 1e6);
    begin_sample(text, DURATION "_count", sum->route);
    buffer_printf(text, "} %" PRIu64 "\n", count);
}

static void add_requests(struct buffer *text, const struct tally_row *rows, size_t count)
{
    const struct tally_row *end = rows + count;
    add_heading(text, REQUESTS, "counter",
                "Requests that the server has responded to, excluding requests that a gateway "
                "rejected.");
    for (const struct tally_row *row = rows; row < end; row++)
        add_counter(text, row);
    add_heading(text, DURATION, "histogram",
                "Time from receiving the headers of a request to the start of the response.");
    for (const struct tally_row *row = rows; row < end;) {
        struct tally_row sum = { .route = row->route };
        for (; row < end && row->route == sum.route; row++) {
            sum.total_us += row->total_us;
            for (size_t i = 0; i < TALLY_BUCKETS; i++)
                sum.buckets[i] += row->buckets[i];
        }
        add_histogram(text, &sum);
    }
}

static void add_searches(struct buffer *text, const struct api *api)
{
    struct queue_figures searches = search_queue_figures(api->searches), builds = search_queue_figures(api->builds);
    add_gauge(text, "memories_searches_running", "Searches that are running.", searches.running);
    add_gauge(text, "memories_searches_waiting", "Searches that are waiting for other searches or for an index.",
              searches.waiting + builds.running + builds.waiting);
    add_heading(text, REFUSED, "counter", "Searches that were rejected with 503 because too many were waiting.");
    buffer_printf(text, REFUSED " %" PRIu64 "\n", searches.refused + builds.refused);
}

static void add_memory(struct buffer *text, struct search *search)
{
    struct index_figures index = search_figures(search);
    add_gauge(text, "memories_memory_budget_bytes", "Memory limit of the server.", (int64_t)budget_of(SHARE_ALL));
    add_gauge(text, "memories_index_memory_bytes", "Memory used by the indexes of all spaces.", (int64_t)index.bytes);
    add_heading(text, EVICTIONS, "counter",
                "Indexes that were evicted from memory to load the indexes of other spaces.");
    buffer_printf(text, EVICTIONS " %" PRIu64 "\n", index.evictions);
}

static void add_worker(struct buffer *text, struct relay *relay)
{
    struct relay_figures worker = relay_figures(relay);
    add_gauge(text, "memories_worker_up", "1 if the worker has responded recently, otherwise 0.", worker.is_ready);
    add_gauge(text, "memories_worker_waiting_calls", "Calls that are waiting for the worker.", worker.waiting);
    add_heading(text, CALLS, "counter", "Calls to the worker, for client requests and for embedding notes.");
    buffer_printf(text, CALLS " %" PRIu64 "\n", worker.calls);
    add_heading(text, FAILURES, "counter",
                "Worker calls that were rejected for lack of capacity, got no response, or got a "
                "status of 500 or higher.");
    buffer_printf(text, FAILURES "{reason=\"busy\"} %" PRIu64 "\n", worker.busy);
    buffer_printf(text, FAILURES "{reason=\"unanswered\"} %" PRIu64 "\n", worker.unanswered);
    buffer_printf(text, FAILURES "{reason=\"error\"} %" PRIu64 "\n", worker.failed);
}

static void add_embeddings(struct buffer *text, struct embedder *embedder)
{
    struct embedding_figures figures;
    if (!embedder_figures(embedder, &figures))
        return;
    add_gauge(text, "memories_embeddings_waiting", "Notes that are waiting for a vector from the embedding model.",
              figures.waiting);
    add_gauge(text, "memories_embeddings_refused", "Notes whose text the embedding model has rejected.",
              figures.refused);
}

static int answer_metrics(struct request *request)
{
    const struct api *api = request->context;
    struct buffer *text = &request->answer;
    if (!request->has_all_spaces)
        return problem_set(&request->problem, 403, "foreign_space",
                           "the metrics cover all spaces: use a token whose space is *");
    size_t count;
    const struct tally_row *rows = tally_read(request_tally(request), &request->arena, &count);
    if (!rows)
        return problem_no_memory(&request->problem);
    struct store_figures store = store_figures(api->store);
    struct log_figures log = log_figures(api->log);
    request->content_type = "text/plain; version=0.0.4; charset=utf-8";
    add_gauge(text, "memories_store_checking", "1 until the integrity check at startup has finished, otherwise 0.",
              store.is_checking);
    add_gauge(text, "memories_notes", "Notes in all spaces.", store.notes);
    add_gauge(text, "memories_store_bytes", "Size of the store on disk.", store.bytes);
    add_gauge(text, "memories_index_pending_tasks", "Spaces whose index has yet to be built, merged or saved.",
              (int64_t)search_pending(api->search));
    add_gauge(text, "memories_revision", "Latest revision (change number) that the store of notes has reached.",
              store_checkpoint(api->store).revision);
    add_gauge(text, "memories_lag_revisions",
              "Number of revisions by which the store is known to lag behind its change log (etcd or the "
              "primary server).",
              log.lag);
    add_gauge(text, "memories_log_up", "1 if the change log has responded recently, otherwise 0.", log.is_in_touch);
    add_gauge(text, "memories_uptime_seconds", "Time since the server started listening.",
              (clock_monotonic_ms() - api->started_ms) / 1000);
    if (api->relay)
        add_worker(text, api->relay);
    add_embeddings(text, api->embedder);
    add_searches(text, api);
    add_memory(text, api->search);
    add_requests(text, rows, count);
    return 0;
}

const struct route metrics_routes[] = {
    { .method = "GET", .path = "/metrics", .right = RIGHT_READ, .answer = answer_metrics },
    { 0 },
};
