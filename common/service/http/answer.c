/* answer.c - sends what a route has made, or its problem; a large answer step by step, as the client takes it */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "common/service/http/exchange.h"
#include "common/service/http/request.h"

#define ALL_ANSWERS_BYTES_MAX ((size_t)64 << 20)
/* The sockets' buffers hide a reader's progress for a while, so it gets this many timeouts for a step. */
#define READING_TIMEOUTS 6

static bool has_header(const struct exchange *exchange, const char *name)
{
    for (const struct header *header = exchange->headers; header; header = header->next)
        if (!strcasecmp(header->name, name))
            return true;
    return false;
}

void answer_with_problem(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    buffer_clear(&request->answer);
    error_write(&request->answer, &request->problem);
    request->status = request->problem.status;
    request->content_type = "application/json";
    request->produce = NULL;
    if (request->status == 503 && !has_header(exchange, "Retry-After"))
        request_add_header(request, "Retry-After", "1");
    exchange->is_settled = true;
}

/* Makes this the exchange's share of the memory that answers take. */
static void hold(struct exchange *exchange, size_t bytes)
{
    exchange->service->answer_bytes += bytes - exchange->held_answer_bytes;
    exchange->held_answer_bytes = bytes;
}

static bool produce_part(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    request->answer.length = exchange->sent_bytes = 0;
    client_excuse(exchange->client);
    int status = request->produce(&request->answer, request->produce_context, &request->problem);
    if (!status && request->answer.failed)
        status = problem_no_memory(&request->problem);
    if (status)
        fprintf(stderr, "%s: the response to %s %s was aborted: %s\n", program_invocation_short_name,
                exchange->route->method, exchange->route->path, request->problem.message);
    hold(exchange, request->answer.length);
    return !status;
}

static ssize_t read_step(void *context, uint64_t position, char *bytes, size_t room)
{
    struct exchange *exchange = context;
    struct request *request = &exchange->request;
    if (exchange->sent_bytes == request->answer.length && request->produce && !produce_part(exchange))
        return MHD_CONTENT_READER_END_WITH_ERROR;
    client_allow(exchange->client, READING_TIMEOUTS * exchange->service->settings.timeout_ms);
    size_t left = request->answer.length - exchange->sent_bytes, count = left < room ? left : room;
    if (!left)
        return MHD_CONTENT_READER_END_OF_STREAM;
    memcpy(bytes, request->answer.data + exchange->sent_bytes, count);
    exchange->sent_bytes += count;
    return (ssize_t)count;
}

static bool is_large(const struct request *request)
{
    return request->produce || request->answer.length > STEP_BYTES;
}

static struct MHD_Response *make_response(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    if (!is_large(request))
        return MHD_create_response_from_buffer(request->answer.length, request->answer.data, MHD_RESPMEM_PERSISTENT);
    hold(exchange, request->answer.length);
    return MHD_create_response_from_callback(request->produce ? MHD_SIZE_UNKNOWN : request->answer.length, STEP_BYTES,
                                             read_step, exchange, NULL);
}

static void add_headers(const struct exchange *exchange, struct MHD_Response *response)
{
    const struct request *request = &exchange->request;
    const struct parameter defaults[] = {
        { "Content-Type", request->answer.length || request->produce ? request->content_type : NULL },
        { "Cache-Control", "no-store" },
        { "X-Content-Type-Options", "nosniff" },
    };
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++)
        if (defaults[i].value && !has_header(exchange, defaults[i].name))
            MHD_add_response_header(response, defaults[i].name, defaults[i].value);
    for (const struct header *header = exchange->headers; header; header = header->next)
        MHD_add_response_header(response, header->name, header->value);
}

/* The answer to a change is never withheld: the change is made. */
static int check_memory(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    if (request->answer.failed)
        return problem_no_memory(&request->problem);

    const struct service_settings *settings = &exchange->service->settings;
    size_t bytes_max = MIN(ALL_ANSWERS_BYTES_MAX, settings->memory ? settings->memory().answer_bytes : SIZE_MAX);
    if (is_large(request) && exchange->route->right == RIGHT_READ && exchange->service->answer_bytes > bytes_max)
        return problem_set(&request->problem, 503, "busy",
                           "the server is sending too many large responses; try again shortly, or request less data");
    return 0;
}

enum MHD_Result answer_send(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    if (check_memory(exchange))
        answer_with_problem(exchange);
    struct MHD_Response *response = make_response(exchange);
    if (!response)
        return MHD_NO;
    /* libmicrohttpd would send the last chunk even for HEAD, where it is taken for the next answer. */
    if (exchange->is_head && request->produce)
        MHD_set_response_options(response, MHD_RF_HTTP_VERSION_1_0_ONLY, MHD_RO_END);
    add_headers(exchange, response);
    tally_add(&exchange->service->tally, exchange->route, request->status, clock_monotonic_us() - exchange->began_us);
    client_allow(exchange->client, exchange->service->settings.timeout_ms);
    enum MHD_Result result = MHD_queue_response(exchange->connection, (unsigned)request->status, response);
    MHD_destroy_response(response);
    return result;
}

void answer_release(struct exchange *exchange)
{
    if (exchange->request.release)
        exchange->request.release(exchange->request.produce_context);
    hold(exchange, 0);
    buffer_clear(&exchange->request.answer);
}
