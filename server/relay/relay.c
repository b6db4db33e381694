/* relay.c - the server's way to its worker, see relay.h */
#include "server/relay/relay.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "server/notes/filter.h"
#include "server/relay/lookout.h"

/* An answer that tells a length up to this is taken whole: it keeps its length, and a slow client keeps no place. */
#define SMALL_ANSWER_BYTES ((uint64_t)1 << 20)

struct relay {
    struct client *client;
    struct lookout *lookout;
    bool has_tunnel;
    atomic_uint waiting;
    _Atomic uint64_t calls, busy, unanswered, failed;
};

/* One call of the worker. */
struct trip {
    struct relay *relay;
    bool has_place;
    struct call call;
    int64_t timeout_ms;
    int client_fd;
};

int relay_open(const char *address, const char *token, struct relay **opened, struct problem *problem)
{
    AUTO_BUFFER struct buffer headers = { 0 };
    buffer_printf(&headers, "Authorization: Bearer %s\r\n", token);
    struct relay *relay = headers.failed ? NULL : calloc(1, sizeof *relay);
    if (!relay)
        return problem_no_memory(problem);
    if (client_open("the worker", address, headers.data, &relay->client, problem) ||
        lookout_start(relay->client, &relay->lookout, problem)) {
        relay_close(relay);
        return problem->status;
    }
    relay->has_tunnel = strchr(address, '/');
    *opened = relay;
    return 0;
}

void relay_interrupt(struct relay *relay)
{
    if (relay && relay->client)
        client_interrupt(relay->client);
}

void relay_close(struct relay *relay)
{
    if (!relay)
        return;
    relay_interrupt(relay);
    lookout_stop(relay->lookout);
    client_close(relay->client);
    free(relay);
}

int relay_check_worker(struct relay *relay, struct problem *problem)
{
    return lookout_glance(relay->lookout, problem);
}

struct relay_figures relay_figures(struct relay *relay)
{
    struct problem problem;
    return (struct relay_figures){
        .is_ready = !lookout_report(relay->lookout, &problem),
        .calls = relay->calls,
        .busy = relay->busy,
        .unanswered = relay->unanswered,
        .failed = relay->failed,
        .waiting = relay->waiting,
    };
}

/* ---- Trips ---- */

static int take_place(struct relay *relay, struct trip *trip, struct problem *problem)
{
    relay->calls++;
    for (unsigned waiting = relay->waiting; waiting < RELAY_CALLS_MAX;) {
        if (atomic_compare_exchange_weak(&relay->waiting, &waiting, waiting + 1)) {
            trip->has_place = true;
            return 0;
        }
    }
    relay->busy++;
    return problem_set(problem, 503, "worker_busy",
                       "%u requests are already waiting for sources and models; try again shortly", RELAY_CALLS_MAX);
}

/* Closing the connection ends the worker's request, if that still runs. */
static void end_trip(void *context)
{
    struct trip *trip = context;
    call_clear(&trip->call);
    if (trip->has_place)
        trip->relay->waiting--;
    trip->has_place = false;
}

/* After a failure of the HTTP client. */
static int unanswered(struct trip *trip, struct problem *problem)
{
    if (trip->has_place && !trip->call.is_abandoned)
        trip->relay->unanswered++;
    if (trip->call.is_too_large)
        return problem_set(problem, 502, "too_large", "the worker's response has more than %zu MiB: request less data",
                           RELAY_ANSWER_BYTES_MAX >> 20);
    if (clock_monotonic_ms() >= trip->call.deadline_ms)
        return problem_set(problem, 503, "worker_away",
                           "the request timed out: the worker, or the model or source that it queries, is slow. "
                           "Notes are not affected; try again");
    return problem_set(problem, 503, "worker_away",
                       "%s. Notes are not affected; try again, and if the error persists, read the log of "
                       "memories-worker",
                       problem->message);
}

static bool is_printable(const char *text)
{
    while (*text >= ' ' && *text <= '~')
        text++;
    return !*text;
}

/* Returns when the head of the answer is there. */
static int begin_trip(struct relay *relay, const struct errand *errand, const char *accepted, struct trip *trip,
                      struct problem *problem)
{
    AUTO_BUFFER struct buffer headers = { 0 };
    if (errand->request)
        buffer_printf(&headers, BASE_URL_HEADER ": %s\r\n", errand->request->base_url);
    if (accepted && is_printable(accepted))
        buffer_printf(&headers, "Accept: %s\r\n", accepted);
    if (headers.failed || !errand->path)
        return problem_no_memory(problem);
    trip->relay = relay;
    if (!errand->is_background && take_place(relay, trip, problem))
        return problem->status;
    trip->timeout_ms = errand->timeout_ms;
    trip->client_fd = errand->request ? request_socket(errand->request) : -1;
    trip->call = (struct call){
        .path = errand->path,
        .body = errand->body,
        .headers = headers.data,
        .watched_fd = &trip->client_fd,
        .deadline_ms = clock_monotonic_ms() + errand->timeout_ms,
        .reply_bytes_max = RELAY_ANSWER_BYTES_MAX,
        .is_repeatable = !errand->body || errand->changes_nothing,
        /* HAProxy 2.6.12 and 2.8.0 notice a client that has gone only during its connection's first request. */
        .is_alone = relay->has_tunnel && errand->request && errand->body,
    };
    if (client_begin_stream(relay->client, &trip->call, problem))
        return unanswered(trip, problem);
    if (trip->call.reply.is_unanswered) {
        problem_set(problem, 503, "worker_away", "got no reply from the worker: the gateway has lost its connection");
        return unanswered(trip, problem);
    }
    if (trip->has_place && (trip->call.reply.status >= 500 || trip->call.reply.is_challenge))
        relay->failed++;
    return refusal_of_token(&trip->call.reply, problem);
}

static void take_body(struct trip *trip, struct buffer *answer)
{
    struct buffer *body = &trip->call.reply.body;
    if (body->length)
        buffer_add_bytes(answer, body->data, body->length);
    body->length = 0;
}

int relay_ask(struct relay *relay, const struct errand *errand, struct buffer *answer, struct problem *problem)
{
    __attribute__((cleanup(end_trip))) struct trip trip = { 0 };
    if (begin_trip(relay, errand, NULL, &trip, problem))
        return problem->status;
    if (client_read_rest(relay->client, &trip.call, problem))
        return unanswered(&trip, problem);
    if (errand->retry_after_s)
        *errand->retry_after_s = strtoll(trip.call.reply.retry_after, NULL, 10);
    if (trip.call.reply.status != 200)
        return refusal_read(&trip.call.reply, problem);
    take_body(&trip, answer);
    return answer->failed ? problem_no_memory(problem) : 0;
}

static int pass_piece(struct buffer *part, void *context, struct problem *problem)
{
    struct trip *trip = context;
    trip->call.deadline_ms = clock_monotonic_ms() + trip->timeout_ms;
    if (client_read_piece(trip->relay->client, &trip->call, problem))
        return unanswered(trip, problem);
    take_body(trip, part);
    return 0;
}

int relay_pass(struct relay *relay, const struct errand *errand, struct request *request)
{
    struct problem *problem = &request->problem;
    struct trip *trip = arena_take(&request->arena, 1, sizeof *trip);
    if (!trip)
        return problem_no_memory(problem);
    *trip = (struct trip){ 0 };
    request->produce_context = trip;
    request->release = end_trip;

    struct errand own = *errand;
    own.request = request;
    if (begin_trip(relay, &own, request_header(request, "Accept"), trip, problem))
        return problem->status;
    const struct reply *reply = &trip->call.reply;
    bool is_small = reply->part == REPLY_WHOLE || (reply->has_length && reply->left_bytes <= SMALL_ANSWER_BYTES);
    if (is_small && client_read_rest(relay->client, &trip->call, problem))
        return unanswered(trip, problem);

    request->status = reply->status;
    if (*reply->content_type &&
        !(request->content_type = arena_copy(&request->arena, reply->content_type, strlen(reply->content_type))))
        return problem_no_memory(problem);
    if (*reply->retry_after)
        request_add_header(request, "Retry-After", "%s", reply->retry_after);
    if (reply->is_lasting)
        request_add_header(request, SHOULD_RETRY_HEADER, "false");
    take_body(trip, &request->answer);
    if (is_small)
        end_trip(trip);
    else
        request->produce = pass_piece;
    return 0;
}

void relay_add_target(struct buffer *path, const struct request *request)
{
    struct request whole = *request;
    whole.argument = NULL; /* its slashes stay slashes */
    api_add_target(path, &whole);
}
