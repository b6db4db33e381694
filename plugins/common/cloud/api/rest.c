/* rest.c - requests with JSON to a cloud's REST APIs, see rest.h */
#include "plugins/common/cloud/api/rest.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "sdk/kit/http.h"

#define TIMEOUT_MS 60000
/* Five hundred machines in a page, each with its user data; all sizes of machines in a region are some megabytes. */
#define RESPONSE_BYTES_MAX (256u << 20)

/* ---- Errors ---- */

struct memories_error_detail rest_out_of_memory(void)
{
    return (struct memories_error_detail){ .size = sizeof(struct memories_error_detail),
                                           .code = MEMORIES_NO_MEMORY,
                                           .message = "out of memory" };
}

/* "PUT /subscriptions/S/resourceGroups/G", without the host, and the query, in which are filters and request ids */
static const char *name_of(struct memories_call *call, const struct rest_request *request)
{
    const char *path = request->path, *host = memmem(path, strcspn(path, "?"), "://", 3);
    if (host)
        path = host + 3 + strcspn(host + 3, "/?");
    return plugin_format(call, "%s %.*s", request->method, (int)strcspn(path, "?"), path);
}

struct memories_error_detail rest_error(struct memories_call *call, const struct rest_request *request, int32_t code,
                                        const char *how)
{
    const char *name = name_of(call, request), *message = name ? plugin_format(call, "%s %s", name, how) : NULL;
    struct memories_error_detail error = { .size = sizeof error, .code = code, .message = message };
    return message ? error : rest_out_of_memory();
}

/* ---- Asking ---- */

void rest_add_header(struct rest_message *message, const char *line)
{
    message->failed |= !line;
    if (line)
        message->headers[message->header_count++] = line;
}

static int32_t compose(struct rest_message *message, struct memories_call *call, const struct rest_api *api,
                       const void *setting, const struct rest_request *request)
{
    const char *body =
        request->body
            ? json_object_to_json_string_ext(request->body, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE)
            : NULL;
    message->http = (struct memories_http_request){
        .size = sizeof message->http,
        .timeout_ms = request->timeout_ms ? request->timeout_ms : TIMEOUT_MS,
        .max_response_bytes = RESPONSE_BYTES_MAX,
        .method = request->method,
        .url = message->http.url,
        .headers = message->headers,
        .body = body,
        .body_bytes = body ? (uint32_t)strlen(body) : 0,
    };
    api->authorize(message, call, setting, request);
    if (request->body)
        rest_add_header(message, "Content-Type: application/json");
    if (request->etag)
        rest_add_header(message, plugin_format(call, "If-Match: %s", request->etag));
    return message->failed || !message->http.url || (request->body && !body) ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- Reading ---- */

json_object *rest_parse(const struct memories_http_response *response)
{
    AUTO_JSON json_object *document =
        response->body_bytes ? json_tokener_parse(response->body) : json_object_new_object();
    return json_object_is_type(document, json_type_object) ? STEAL(document) : NULL;
}

static void read_refusal(struct memories_call *call, const struct rest_api *api, const void *setting,
                         const struct rest_request *request, const struct memories_http_response *response,
                         json_object *document, struct rest_reply *reply)
{
    struct memories_error_detail refusal = rest_error(call, request, MEMORIES_FAILED, "was refused");
    uint32_t wait_ms = header_retry_after_ms(response);
    if (refusal.code == MEMORIES_NO_MEMORY) {
        reply->error = refusal;
        return;
    }
    reply->challenge = plugin_copy(call, header_find(response, "www-authenticate"));
    reply->error = api->explain(call, setting, request, refusal.message, document, reply);
    reply->error.request_id = plugin_copy(call, response->request_id);
    if (wait_ms)
        reply->error.retry_after_ms = wait_ms;
}

void rest_read(struct memories_call *call, const struct rest_api *api, const void *setting,
               const struct rest_request *request, const char *url, const struct memories_http_response *response,
               struct rest_reply *reply)
{
    reply->status = response->status;
    reply->was_sent = response->status || !MEMORIES_HAS(response, memories_http_response, sent) || response->sent;
    AUTO_JSON json_object *document = response->status ? api->parse(response) : NULL;
    if (response->status == 0) {
        reply->error = rest_error(call, request, response->error_code, "got no response");
        reply->error.cause = plugin_copy(call, response->error);
    } else if (response->status < 200 || response->status > 299) {
        read_refusal(call, api, setting, request, response, document, reply);
    } else if (!document) {
        reply->error = rest_error(call, request, MEMORIES_TRANSIENT, "got a response that can't be parsed");
        reply->error.cause =
            plugin_format(call, "the response has %u bytes that are not a JSON object", response->body_bytes);
    } else {
        reply->document = STEAL(document);
        if (api->follow)
            api->follow(call, setting, request, url, response, reply);
    }
    if (reply->error.code && strcmp(request->method, "GET") != 0 && rest_reply_may_have_effect(reply))
        reply->error.effect = MEMORIES_EFFECT_UNKNOWN;
    if (reply->error.code)
        rest_replies_clear(reply, 1);
}

/* ---- Both ---- */

int32_t rest_exchange(struct memories_call *call, const struct rest_api *api, const void *setting,
                      const struct rest_request *requests, size_t count, struct rest_reply *replies)
{
    memset(replies, 0, count * sizeof *replies);
    struct rest_message *messages = plugin_allocate(call, (count + 1) * sizeof *messages);
    const struct memories_http_request **list = plugin_allocate(call, (count + 1) * sizeof *list);
    const struct memories_http_response **responses = plugin_allocate(call, (count + 1) * sizeof *responses);
    size_t sent = 0, read = 0;
    int32_t code = messages && list && responses ? MEMORIES_OK : plugin_no_memory(call);
    for (size_t i = 0; !code && i < count; i++) {
        code = requests[i].path ? api->locate(call, setting, &requests[i], &messages[i].http.url, &replies[i])
                                : plugin_no_memory(call);
        if (code || replies[i].error.code)
            continue;
        code = compose(&messages[i], call, api, setting, &requests[i]);
        list[sent++] = &messages[i].http;
    }
    if (!code && sent)
        code = plugin_http(call, list, sent, responses);
    for (size_t i = 0; !code && i < count; i++)
        if (!replies[i].error.code)
            rest_read(call, api, setting, &requests[i], messages[i].http.url, responses[read++], &replies[i]);
    return code;
}

bool rest_is_refused(const struct rest_reply *reply)
{
    return reply->status == 401;
}

int32_t rest_repeat_refused(struct memories_call *call, const struct rest_api *api, const void *setting,
                            const struct rest_request *requests, size_t count, struct rest_reply *replies)
{
    struct rest_request *again = plugin_allocate(call, (count + 1) * sizeof *again);
    struct rest_reply *answers = plugin_allocate(call, (count + 1) * sizeof *answers);
    size_t *positions = plugin_allocate(call, (count + 1) * sizeof *positions), chosen = 0;
    if (!again || !answers || !positions)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++) {
        if (!rest_is_refused(&replies[i]))
            continue;
        again[chosen] = requests[i];
        positions[chosen++] = i;
    }
    int32_t code = rest_exchange(call, api, setting, again, chosen, answers);
    for (size_t i = 0; !code && i < chosen; i++)
        replies[positions[i]] = answers[i];
    return code;
}

void rest_replies_clear(struct rest_reply *replies, size_t count)
{
    for (size_t i = 0; replies && i < count; i++)
        json_object_put(STEAL(replies[i].document));
}

bool rest_reply_may_have_effect(const struct rest_reply *reply)
{
    if (!reply->error.code)
        return reply->document; /* without one nothing was sent */
    if (reply->status >= 300)   /* what a cloud refuses it has not done; what fails within it it may have */
        return reply->status >= 500 && reply->error.code == MEMORIES_TRANSIENT;
    return reply->was_sent;
}

const char *rest_name(const char *link)
{
    const char *slash = link ? strrchr(link, '/') : NULL;
    return slash ? slash + 1 : link;
}
