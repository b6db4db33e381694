/* http.c - requests to a deployment's own nodes, see http.h */
#include "sdk/kit/http.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/http_date.h"
#include "common/base/json.h"
#include "common/base/text.h"

const char *http_authority(struct memories_call *call, const char *address, int port)
{
    if (!address)
        return NULL;
    return plugin_format(call, strchr(address, ':') ? "[%s]:%d" : "%s:%d", address, port);
}

struct memories_http_request http_node_request(const char *url, const char *connect, const char *body)
{
    static const char *const json_headers[] = { "Content-Type: application/json", NULL };
    return (struct memories_http_request){
        .size = sizeof(struct memories_http_request),
        .timeout_ms = NODE_TIMEOUT_MS,
        .max_response_bytes = NODE_RESPONSE_BYTES_MAX,
        .body_bytes = body ? (uint32_t)strlen(body) : 0,
        .method = body ? "POST" : "GET",
        .url = url,
        .headers = body ? json_headers : NULL,
        .body = body,
        .connect_to = connect,
        .identity = url && !strncmp(url, "https:", strlen("https:")) ? "deployment" : NULL,
    };
}

struct memories_http_request tcp_node_request(struct memories_call *call, const char *connect, const char *bytes,
                                              size_t count, const char *until)
{
    const char **headers = plugin_allocate(call, 2 * sizeof *headers);
    if (headers && until) {
        struct buffer line = plugin_buffer(call);
        buffer_add(&line, "Until: ");
        buffer_add_encoded(&line, until, strlen(until), "");
        headers[0] = buffer_text(&line);
    }
    struct memories_http_request request =
        http_node_request(connect ? plugin_format(call, "tcp://%s", connect) : NULL, connect, NULL);
    request.headers = headers;
    request.body = bytes;
    request.body_bytes = (uint32_t)count;
    return request;
}

int32_t http_send_all(struct memories_call *call, const struct memories_http_request *requests, size_t count,
                      const struct memories_http_response **responses)
{
    const struct memories_http_request **list = plugin_host->allocate(call, (count + 1) * sizeof *list);
    if (!list)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++) {
        if (!requests[i].url || !requests[i].connect_to)
            return plugin_no_memory(call);
        list[i] = &requests[i];
    }
    return count ? plugin_http(call, list, count, responses) : MEMORIES_OK;
}

const char *http_problem(struct memories_call *call, const struct memories_http_response *response)
{
    if (response->status == 0)
        return response->error ? response->error : "no response";
    AUTO_JSON json_object *body = json_tokener_parse(response->body ? response->body : "");
    const char *said = json_get_string(body, "error");
    said = said ? said : json_get_string(body, "message"); /* as the Docker Engine words it */
    return said ? plugin_format(call, "HTTP status %d: %s", response->status, said)
                : plugin_format(call, "HTTP status %d", response->status);
}

/* ---- The headers of a response ---- */

/* Services accept what is dated some minutes off. */
#define SKEW_MS (4 * 60 * 1000)
/* A Retry-After of more than a day is taken for a mistake. */
#define RETRY_AFTER_MAX_MS (24 * 60 * 60 * 1000)

const char *header_find(const struct memories_http_response *response, const char *name)
{
    return text_find_header(response->headers, name);
}

int64_t header_date_ms(const struct memories_http_response *response)
{
    return http_date_parse(header_find(response, "date"));
}

int64_t header_clock_offset_ms(struct memories_call *call, const struct memories_http_response *response)
{
    int64_t date_ms = header_date_ms(response), offset_ms = date_ms - plugin_host->now_ms(call);
    return date_ms && (offset_ms > SKEW_MS || offset_ms < -SKEW_MS) ? offset_ms : 0;
}

/* 0: it is not a number, or NULL. */
static int64_t parse_number(const char *text)
{
    return text && *text >= '0' && *text <= '9' ? (int64_t)strtoul(text, NULL, 10) : 0;
}

uint32_t header_retry_after_ms(const struct memories_http_response *response)
{
    const char *text = header_find(response, "retry-after"), *short_text = header_find(response, "retry-after-ms");
    int64_t until_ms = http_date_parse(text), now_ms = header_date_ms(response);
    int64_t wait_ms = until_ms && now_ms ? until_ms - now_ms : 0;
    if (!until_ms)
        wait_ms = parse_number(text) * 1000;
    if (!text)
        wait_ms = parse_number(short_text ? short_text : header_find(response, "x-ms-retry-after-ms"));
    return wait_ms <= 0 ? 0 : wait_ms < RETRY_AFTER_MAX_MS ? (uint32_t)wait_ms : RETRY_AFTER_MAX_MS;
}
