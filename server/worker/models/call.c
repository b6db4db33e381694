/* call.c - sends a request to a model's endpoint, and answers the client with what comes back, see call.h */
#include "server/worker/models/call.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/http/relayed.h"
#include "server/worker/fetch/fetch.h"

/* A large model on a processor is silent for long. The limits can be wide, since a call ends when its client leaves. */
#define SILENCE_MS (30 * 60 * 1000)
#define CALL_MS (4 * 60 * 60 * 1000)
#define CHAT_BYTES_MAX ((size_t)16 << 20)
#define EMBEDDINGS_BYTES_MAX ((size_t)64 << 20)
#define STREAM_BYTES_MAX ((size_t)1 << 30)
#define RETRY_AFTER_DIGITS_MAX 6
#define EVENT_STREAM "text/event-stream"

/* It lies in the request's arena. */
struct model_call {
    struct translation translation;
    struct fetch fetch;
    struct buffer url, body;
    int client_fd;
    struct buffer line; /* of a stream */
    bool has_ended;
};

static void end_call(void *context)
{
    struct model_call *call = context;
    fetch_clear(&call->fetch);
    buffer_clear(&call->url);
    buffer_clear(&call->body);
    buffer_clear(&call->line);
    call->has_ended = true;
}

static struct json_span reply_of(const struct model_call *call)
{
    const struct buffer *reply = &call->fetch.reply;
    return (struct json_span){ reply->length ? reply->data : "", reply->length };
}

/* A fetch's problem may show where the endpoint redirects to. */
static int blame_model(const struct model_call *call, struct problem *problem)
{
    const struct model_settings *model = call->translation.model;
    AUTO_BUFFER struct buffer message = { 0 };
    key_hide_in_text(&message, (struct json_span){ problem->message, strlen(problem->message) }, model->key);
    return problem_set(problem, problem->status, problem->code, "the model \"%s\": %s", model->name,
                       message.failed ? "" : message.data);
}

/* Returns when the head of the reply is there. */
static int begin_call(struct model_call *call, size_t bytes_max, struct problem *problem)
{
    const struct model_settings *model = call->translation.model;
    buffer_printf(&call->url, "%s/%s", model->url, model->use == MODEL_CHAT ? "chat/completions" : "embeddings");
    if (call->url.failed || call->body.failed)
        return problem_no_memory(problem);
    call->fetch = (struct fetch){
        .reach = &model->reach,
        .url = call->url.data,
        .body = &call->body,
        .bearer = model->key,
        .deadline_ms = clock_monotonic_ms() + CALL_MS,
        .silence_ms = SILENCE_MS,
        .bytes_max = bytes_max,
        .watched_fd = &call->client_fd,
    };
    return fetch_begin(&call->fetch, problem) ? blame_model(call, problem) : 0;
}

/* ---- Whole replies ---- */

/* Fails unless the reply is a success. */
static int read_rest(struct model_call *call, struct request *request)
{
    struct fetch *fetch = &call->fetch;
    while (!fetch->is_whole)
        if (fetch_continue(fetch, &request->problem))
            return blame_model(call, &request->problem);
    if (fetch->status == 200 && !refusal_is_in(reply_of(call)))
        return 0;
    const char *seconds = fetch_header(&call->fetch, "Retry-After");
    size_t digits = seconds ? strspn(seconds, "0123456789") : 0;
    if (digits && digits <= RETRY_AFTER_DIGITS_MAX && !seconds[digits])
        request_add_header(request, "Retry-After", "%s", seconds);
    return refusal_explain(call->translation.model, fetch->status, reply_of(call), &request->arena, &request->problem);
}

static int answer_whole(struct model_call *call, struct request *request)
{
    size_t bytes_max = call->translation.model->use == MODEL_CHAT ? CHAT_BYTES_MAX : EMBEDDINGS_BYTES_MAX;
    if (begin_call(call, bytes_max, &request->problem) || read_rest(call, request) ||
        translate_whole(&call->translation, reply_of(call), &request->answer, &request->problem))
        return request->problem.status;
    end_call(call);
    return 0;
}

/* ---- Streams ---- */

static int pass_piece(struct model_call *call, struct buffer *part, struct problem *problem)
{
    struct fetch *fetch = &call->fetch;
    if (!fetch->reply.length && !fetch->is_whole && fetch_continue(fetch, problem))
        return blame_model(call, problem);
    if (translate_events(&call->translation, reply_of(call), &call->line, part, problem))
        return problem->status;
    fetch->reply.length = 0;
    if (fetch->is_whole) {
        translate_line(&call->translation, &call->line, part);
        end_call(call);
    }
    return 0;
}

/* The status has been sent, so a failure becomes an event, which OpenAI's clients raise. */
static int produce_events(struct buffer *part, void *context, struct problem *problem)
{
    struct model_call *call = context;
    while (!call->has_ended && !part->length && !part->failed) {
        if (!pass_piece(call, part, problem))
            continue;
        buffer_add(part, "\ndata: ");
        error_write(part, problem);
        buffer_add(part, "\n\n");
        end_call(call);
    }
    return 0;
}

static int answer_stream(struct model_call *call, struct request *request)
{
    if (begin_call(call, STREAM_BYTES_MAX, &request->problem))
        return request->problem.status;
    const char *type = fetch_header(&call->fetch, "Content-Type");
    if (call->fetch.status == 200 && type && !strncasecmp(type, EVENT_STREAM, strlen(EVENT_STREAM))) {
        request->content_type = EVENT_STREAM;
        request->produce = produce_events;
        return 0;
    }
    call->fetch.bytes_max = CHAT_BYTES_MAX;
    if (read_rest(call, request))
        return request->problem.status;
    /* OpenAI's clients would see neither a chunk nor an error. */
    return problem_set(&request->problem, 502, "invalid_answer",
                       "the model \"%s\" did not respond with a stream; send the request without `stream`, or check "
                       "the model's url",
                       call->translation.model->name);
}

/* ---- Both ---- */

static bool is_lasting(const struct problem *problem)
{
    static const char *const codes[] = {
        "invalid_answer",  "model_key_refused", "model_misconfigured", "out_of_reach", "redirected",
        "reply_too_large", "timeout",
    };
    return problem->status >= 500 && text_is_among(problem->code, codes, ARRAY_COUNT(codes));
}

int call_model(struct request *request, const struct translation *translation, struct buffer *body, bool is_stream)
{
    struct model_call *call = arena_take(&request->arena, 1, sizeof *call);
    if (!call)
        return problem_no_memory(&request->problem);
    *call = (struct model_call){ .translation = *translation, .body = *body, .client_fd = request_socket(request) };
    *body = (struct buffer){ 0 };
    request->produce_context = call;
    request->release = end_call;
    int status = is_stream ? answer_stream(call, request) : answer_whole(call, request);
    if (status && is_lasting(&request->problem))
        request_add_header(request, SHOULD_RETRY_HEADER, "false");
    return status;
}
