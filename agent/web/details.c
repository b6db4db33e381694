/*
 * details.c - what the page shows of one deployment beyond the board: events, releases, services and metrics
 *
 * Each route answers {"value": the library's document}, or {"error": why there is none}.
 */
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "agent/base/clock.h"
#include "agent/base/text.h"
#include "agent/web/routes.h"
#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/utf8.h"

#define EVENTS_SHOWN 200

/* How long a provider's answer is kept. Clouds measure every five minutes, and charge for each metric that is read. */
#define CHEAP_KEEP_MS (4 * SECOND_MS)
#define COSTLY_SERVICES_KEEP_MS MINUTE_MS
#define COSTLY_METRICS_KEEP_MS (5 * MINUTE_MS)
#define CLOUD_PERIOD_LEAST_MS (5 * MINUTE_MS)

static const struct span {
    const char *name;
    int64_t ms, period_ms;
} spans[] = {
    { "10m", 10 * MINUTE_MS, 10 * SECOND_MS }, { "1h", HOUR_MS, 30 * SECOND_MS }, { "6h", 6 * HOUR_MS, 5 * MINUTE_MS },
    { "24h", DAY_MS, 15 * MINUTE_MS },         { "7d", 7 * DAY_MS, HOUR_MS },
};

struct question {
    const char *id;
    enum context_use use;
    /* Returns a document for free(), or NULL. */
    char *(*call)(memories_context *context, const struct question *question, memories_error **error);
    struct span span; /* of metrics */
};

/* ---- The calls ---- */

static char *take_copy(char *text)
{
    char *copy = text ? strdup(text) : NULL;
    memories_free(text);
    return copy;
}

static char *call_events(memories_context *context, const struct question *question, memories_error **error)
{
    return take_copy(memories_audit_last(context, question->id, EVENTS_SHOWN, error));
}

static char *call_releases(memories_context *context, const struct question *question, memories_error **error)
{
    return take_copy(memories_releases(context, question->id, error));
}

static char *call_services(memories_context *context, const struct question *question, memories_error **error)
{
    memories_services *services = memories_services_get(context, question->id, error);
    if (!services)
        return memories_error_code(*error) == MEMORIES_UNSUPPORTED ? strdup("[]") : NULL;
    char *text = strdup(memories_services_json(services));
    memories_services_free(services);
    return text;
}

/* The periods begin at whole multiples, so that the points keep their values from one answer to the next. Nodes measure
 * by real time, whatever the agent's clock says. */
static char *call_metrics(memories_context *context, const struct question *question, memories_error **error)
{
    const struct span *span = &question->span;
    int64_t end_ms = time(NULL) * SECOND_MS, start_ms = (end_ms - span->ms) / span->period_ms * span->period_ms;
    memories_metrics *metrics =
        memories_metrics_get(context, question->id, NULL, clock_time_text(start_ms).text, clock_time_text(end_ms).text,
                             (uint32_t)(span->period_ms / SECOND_MS), error);
    if (!metrics)
        return NULL;
    char *text =
        text_format("{\"start_ms\":%" PRId64 ",\"end_ms\":%" PRId64 ",\"period_ms\":%" PRId64 ",\"points\":%s}",
                    start_ms, end_ms, span->period_ms, memories_metrics_json(metrics));
    memories_metrics_free(metrics);
    return text;
}

/* A failure is an answer too: a cloud that refuses is not asked more often than one that answers. */
static int ask(void *argument, struct buffer *answer, struct problem *problem)
{
    const struct question *question = argument;
    memories_context *context = contexts_borrow(question->use, problem);
    if (!context)
        return problem->status;
    AUTO_ERROR memories_error *error = NULL;
    AUTO_FREE char *value = question->call(context, question, &error);
    contexts_give_back(context);
    if (value) {
        buffer_printf(answer, "{\"value\":%s}", value);
        return 0;
    }
    AUTO_FREE char *why = error ? text_of_error(error) : NULL, *valid = utf8_repair(why);
    if (!valid)
        return problem_no_memory(problem);
    buffer_add_member(answer, "{\"error\":", valid);
    buffer_add(answer, "}");
    return 0;
}

/* ---- The routes ---- */

static int ask_store(struct request *request, struct question question)
{
    AUTO_JSON json_object *entry = overview_find(request);
    question.id = request->argument;
    question.use = CONTEXT_FOR_STORE;
    return entry ? ask(&question, &request->answer, &request->problem) : request->problem.status;
}

static int ask_provider(struct request *request, json_object *entry, struct question question, int64_t costly_keep_ms)
{
    bool is_cheap = json_get_bool(entry, "is_cheap", false);
    question.id = request->argument;
    question.use = CONTEXT_FOR_PROVIDER;
    if (!is_cheap && question.span.period_ms < CLOUD_PERIOD_LEAST_MS)
        question.span.period_ms = CLOUD_PERIOD_LEAST_MS;
    AUTO_FREE char *key = text_format("%s %" PRId64, request->path, question.span.ms);
    if (!key)
        return problem_no_memory(&request->problem);
    return answers_get(key, is_cheap ? CHEAP_KEEP_MS : costly_keep_ms, ask, &question, &request->answer,
                       &request->problem);
}

static int answer_events(struct request *request)
{
    return ask_store(request, (struct question){ .call = call_events });
}

static int answer_releases(struct request *request)
{
    return ask_store(request, (struct question){ .call = call_releases });
}

static int answer_services(struct request *request)
{
    AUTO_JSON json_object *entry = overview_find(request);
    if (!entry)
        return request->problem.status;
    return ask_provider(request, entry, (struct question){ .call = call_services }, COSTLY_SERVICES_KEEP_MS);
}

static int answer_metrics(struct request *request)
{
    AUTO_JSON json_object *entry = overview_find(request);
    if (!entry)
        return request->problem.status;
    const struct span *span = ARRAY_FIND(spans, ARRAY_COUNT(spans), name, request_parameter(request, "span"));
    if (!span)
        return problem_invalid(&request->problem, "span",
                               "the time range of the metrics must be 10m, 1h, 6h, 24h or 7d");
    return ask_provider(request, entry, (struct question){ .call = call_metrics, .span = *span },
                        COSTLY_METRICS_KEEP_MS);
}

const struct route details_routes[] = {
    { .method = "GET", .path = "/page/events/*", .right = RIGHT_READ, .answer = answer_events },
    { .method = "GET", .path = "/page/releases/*", .right = RIGHT_READ, .answer = answer_releases },
    { .method = "GET", .path = "/page/services/*", .right = RIGHT_READ, .answer = answer_services },
    { .method = "GET", .path = "/page/metrics/*", .right = RIGHT_READ, .answer = answer_metrics },
    { 0 },
};
