/* exchange.c - sends requests to a bucket side by side, see exchange.h */
#include "plugins/common/cloud/bucket/exchange.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/reason.h"

/* The region, the clock and the credentials may each be wrong. */
#define CORRECTIONS_MAX 3
#define FIRST_PAUSE_MS 100
#define LONGEST_PAUSE_MS 3200

/* ---- For providers ---- */

void bucket_add_header(struct bucket_message *message, const char *line)
{
    if (line && message->header_count < BUCKET_HEADERS_MAX)
        message->headers[message->header_count++] = line;
}

const char *bucket_quote(struct memories_call *call, const char *text, const char *kept)
{
    struct buffer quoted = plugin_buffer(call);
    buffer_add_encoded(&quoted, text, strlen(text), kept);
    const char *result = buffer_text(&quoted);
    return result ? result : "";
}

void bucket_fail(struct bucket_request *request, int32_t code, const char *cause)
{
    request->outcome = BUCKET_FAILED;
    request->error = (struct memories_error_detail){ .code = code, .cause = cause };
}

void bucket_fail_unreadable(struct bucket_request *request)
{
    bucket_fail(request, MEMORIES_TRANSIENT, "the response can't be parsed");
}

void bucket_add_listed(const struct cloud *cloud, struct bucket_request *request, struct bucket_listed listed)
{
    const char *name =
        request->lists_all ? text_after(listed.key, request->key) : bucket_name_of_key(&cloud->bucket, listed.key);
    if (listed.key && !name)
        return;
    if (!text_begins_with(listed.key, request->key) || !listed.modified_ms || !listed.bytes) {
        bucket_fail_unreadable(request);
        return;
    }
    json_object *entry = json_add_new_object(request->listed);
    int failed = json_fill(entry, JSON_TEXT("name", name), JSON_INT("bytes", strtoll(listed.bytes, NULL, 10)));
    if (failed | json_set_int(entry, "modified_ms", listed.modified_ms))
        bucket_fail(request, MEMORIES_NO_MEMORY, "out of memory");
}

/* ---- One round trip ---- */

static bool is_new(const struct bucket_request *request)
{
    return request->outcome == BUCKET_FAILED && !request->error.code;
}

static bool may_pass(const struct bucket_request *request)
{
    int32_t code = request->outcome == BUCKET_FAILED ? request->error.code : MEMORIES_OK;
    return code == MEMORIES_TRANSIENT || code == MEMORIES_THROTTLED || code == MEMORIES_TIMEOUT;
}

static bool is_refused(const struct bucket_request *request)
{
    return request->outcome == BUCKET_FAILED && request->response.status && !may_pass(request);
}

struct transfer {
    struct bucket_request *request;
    struct memories_http_request http;
    struct buffer body; /* on the heap, since a thread of the host adds to it */
};

/* Only for a request with on_body does the host count timeout_ms from the last data, which a slow line needs. */
static int32_t collect(void *user_data, const char *bytes, size_t count)
{
    struct buffer *body = user_data;
    if (count > BUCKET_PART_BYTES - body->length)
        return 1;
    buffer_add_bytes(body, bytes, count);
    return body->failed;
}

static int32_t compose(const struct bucket_call *bucket, struct bucket_request *request, const void *signer,
                       struct transfer *transfer)
{
    struct bucket_message *message = &request->message;
    *message = (struct bucket_message){ .body = request->body, .body_bytes = request->body_bytes, .signer = signer };
    if (request->range_bytes)
        bucket_add_header(message, plugin_format(bucket->call, "Range: bytes=%" PRId64 "-%" PRId64, request->offset,
                                                 request->offset + (int64_t)request->range_bytes - 1));
    int32_t code = bucket->ops->compose(bucket->cloud, bucket->call, request);
    transfer->request = request;
    transfer->http = (struct memories_http_request){
        .size = sizeof transfer->http,
        .timeout_ms = bucket->timeout_ms,
        .max_response_bytes = BUCKET_PART_BYTES,
        .method = message->method,
        .url = message->url,
        .headers = message->headers,
        .body = message->body,
        .body_bytes = (uint32_t)message->body_bytes,
        .on_body = request->is_file ? collect : NULL,
        .user_data = &transfer->body,
    };
    return code;
}

static int32_t take_response(const struct bucket_call *bucket, const struct transfer *transfer,
                             const struct memories_http_response *response)
{
    struct bucket_request *request = transfer->request;
    request->response = *response; /* a core that calls this slot has all of its fields */
    request->reason = request->token = NULL;
    request->outcome = BUCKET_DONE;
    if (!response->status) {
        bucket_fail(request, response->error_code, response->error);
        return MEMORIES_OK;
    }
    if (transfer->body.length) {
        char *body = plugin_allocate(bucket->call, transfer->body.length + 1);
        if (!body)
            return plugin_no_memory(bucket->call);
        request->response.body = memcpy(body, transfer->body.data, transfer->body.length);
        request->response.body_bytes = (uint32_t)transfer->body.length;
    }
    if (response->status == 416 && request->range_bytes) /* the object ends before the range */
        return MEMORIES_OK;
    if (response->status < 200 || response->status > 299)
        bucket_fail(request, reason_code_of_status(response->status),
                    plugin_format(bucket->call, "HTTP status %d", response->status));
    return bucket->ops->read(bucket->cloud, bucket->call, request);
}

typedef bool request_filter(const struct bucket_request *request);

static int32_t exchange(const struct bucket_call *bucket, struct bucket_request *requests, size_t count,
                        request_filter *is_due)
{
    struct memories_call *call = bucket->call;
    struct transfer *transfers = plugin_allocate(call, (count + 1) * sizeof *transfers);
    const struct memories_http_request **list = plugin_allocate(call, (count + 1) * sizeof *list);
    const struct memories_http_response **responses = plugin_allocate(call, (count + 1) * sizeof *responses);
    if (!transfers || !list || !responses)
        return plugin_no_memory(call);
    size_t sent = 0;
    for (size_t i = 0; i < count; i++) {
        if (!is_due(&requests[i]))
            continue;
        const void *signer = sent ? transfers[sent - 1].request->message.signer : NULL;
        int32_t code = compose(bucket, &requests[i], signer, &transfers[sent]);
        if (code)
            return code;
        list[sent] = &transfers[sent].http;
        if (requests[i].message.method)
            sent++;
        else
            requests[i].outcome = BUCKET_DONE;
    }
    int32_t code = sent ? plugin_http(call, list, sent, responses) : MEMORIES_OK;
    for (size_t i = 0; i < sent; i++) {
        if (!code)
            code = take_response(bucket, &transfers[i], responses[i]);
        buffer_clear(&transfers[i].body);
    }
    return !code && plugin_lacks_memory() ? plugin_no_memory(call) : code;
}

/* ---- Sending again ---- */

static size_t count_requests(const struct bucket_request *requests, size_t count, request_filter *counts)
{
    size_t found = 0;
    for (size_t i = 0; i < count; i++)
        found += counts(&requests[i]);
    return found;
}

static int32_t send_and_correct(const struct bucket_call *bucket, struct bucket_request *requests, size_t count,
                                request_filter *is_due)
{
    int32_t code = exchange(bucket, requests, count, is_due);
    for (int corrections = 0; !code && corrections < CORRECTIONS_MAX; corrections++) {
        size_t first = 0;
        while (first < count && !is_refused(&requests[first]))
            first++;
        bool is_corrected = false;
        if (first < count)
            code = bucket->ops->correct(bucket->cloud, bucket->call, &requests[first], &is_corrected);
        if (code || !is_corrected)
            break;
        code = exchange(bucket, requests, count, is_refused);
    }
    return code;
}

int32_t bucket_send(const struct bucket_call *bucket, struct bucket_request *requests, size_t count)
{
    return send_and_correct(bucket, requests, count, is_new);
}

int32_t bucket_send_patiently(const struct bucket_call *bucket, struct bucket_request *requests, size_t count)
{
    int32_t code = bucket_send(bucket, requests, count);
    int64_t deadline_ms = 0, pause_ms = FIRST_PAUSE_MS;
    for (size_t left, before = SIZE_MAX; !code && (left = count_requests(requests, count, may_pass)); before = left) {
        int64_t now_ms = plugin_host->monotonic_ms(bucket->call);
        if (left < before)
            deadline_ms = now_ms + bucket->timeout_ms;
        if (now_ms + pause_ms > deadline_ms || count_requests(requests, count, is_refused))
            break;
        for (int64_t ms = 0; ms < pause_ms && !plugin_host->cancelled(bucket->call); ms += FIRST_PAUSE_MS)
            clock_wait(FIRST_PAUSE_MS, NULL);
        if (pause_ms < LONGEST_PAUSE_MS)
            pause_ms *= 2;
        code = send_and_correct(bucket, requests, count, may_pass);
    }
    return code;
}

/* ---- Results ---- */

static int32_t report(const struct bucket_call *bucket, const struct bucket_operation *operation,
                      const struct bucket_request *request)
{
    struct memories_error_detail error = request->error;
    error.size = sizeof error;
    error.http_status = request->response.status;
    error.request_id = request->response.request_id;
    error.message =
        plugin_format(bucket->call, "can't %s %s://%s/%s", json_get_string(operation->document, "operation"),
                      bucket->ops->scheme, bucket->cloud->bucket.name, operation->key);
    return error.message ? plugin_host->fail(bucket->call, &error) : plugin_no_memory(bucket->call);
}

int32_t bucket_settle(const struct bucket_call *bucket, struct bucket_operation *operation,
                      const struct bucket_request *request)
{
    static const char *const outcomes[] = {
        [BUCKET_FAILED] = "unknown", [BUCKET_DONE] = "done", [BUCKET_EXISTS] = "exists", [BUCKET_ABSENT] = "absent"
    };
    if (request->outcome == BUCKET_FAILED && !may_pass(request))
        return report(bucket, operation, request);
    int failed = json_set_string(operation->result, "outcome", outcomes[request->outcome]);
    if (request->outcome == BUCKET_FAILED)
        failed |=
            json_set_string(operation->result, "cause", request->error.cause ? request->error.cause : "no response");
    return failed ? plugin_no_memory(bucket->call) : MEMORIES_OK;
}

bool bucket_is_settled(const struct bucket_operation *operation)
{
    return json_get(operation->result, "outcome");
}
