/* batch.c - many changes of Compute Engine in one request, see request.h */
#include "plugins/providers/gcp/api/request.h"

#include <stdlib.h>
#include <string.h>

#include "sdk/kit/http.h"

#define BATCH_LEAST 2
#define BATCH_MOST 1000
#define BATCH_TIMEOUT_MS 180000
#define BOUNDARY "batch_memories"
/* How the URLs of Compute Engine's API end, and what its batches have in the place of that. */
#define API "compute/v1/"
#define BATCHES "batch/compute/v1"

/* The end of the service's URL without the API; NULL: it is one of somebody's own, which may know no batches. */
static const char *find_api(const char *base)
{
    size_t length = base ? strlen(base) : 0;
    const char *end = length > strlen(API) ? base + length - strlen(API) : NULL;
    return end && end[-1] == '/' && !strcmp(end, API) ? end : NULL;
}

bool batch_fits(struct memories_call *call, const struct gcp_setting *setting, const struct rest_request *requests,
                size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (requests[i].service != GCP_COMPUTE || strcmp(requests[i].method, "DELETE") != 0 || !requests[i].path)
            return false;
    return count >= BATCH_LEAST && find_api(gcp_service_url(call, setting->settings, GCP_COMPUTE));
}

/* ---- Asking ---- */

static const char *compose_parts(struct memories_call *call, const struct rest_request *requests, size_t count)
{
    struct buffer text = plugin_buffer(call);
    for (size_t i = 0; i < count; i++)
        buffer_printf(&text,
                      "--" BOUNDARY "\r\nContent-Type: application/http\r\nContent-ID: <part-%zu>\r\n\r\n"
                      "%s /" API "%s HTTP/1.1\r\n\r\n\r\n",
                      i, requests[i].method, requests[i].path);
    buffer_add(&text, "--" BOUNDARY "--\r\n");
    return buffer_text(&text);
}

/* ---- Reading ---- */

/* A part of the reply, from behind its delimiter to before the next one. */
struct part {
    const char *start;
    size_t length;
};

/* Behind the first empty line; NULL: there is none. */
static const char *skip_head(const struct part *part, const char *from)
{
    const char *end = part->start + part->length;
    while ((from = memchr(from, '\n', (size_t)(end - from)))) {
        from++;
        from += from < end && *from == '\r';
        if (from < end && *from == '\n')
            return from + 1;
    }
    return NULL;
}

/* Which request it answers, by "Content-ID: <response-part-N>"; `count`: that can't be told. */
static size_t number_of(const struct part *part, const char *head_end, size_t count)
{
    static const char before[] = "response-part-";
    const char *number = memmem(part->start, (size_t)(head_end - part->start), before, strlen(before));
    unsigned long long found = number ? strtoull(number + strlen(before), NULL, 10) : count;
    return found < count ? (size_t)found : count;
}

/* The part's own response in the whole one's frame; status 0: there is none in it. In the call's memory. */
static struct memories_http_response read_part(struct memories_call *call, const struct memories_http_response *whole,
                                               const struct part *part, const char *from)
{
    struct memories_http_response response = *whole;
    const char *body = skip_head(part, from), *space = memchr(from, ' ', part->length - (size_t)(from - part->start));
    response.status = 0;
    response.error_code = MEMORIES_TRANSIENT;
    response.error = "the response to a batch of requests can't be parsed";
    if (strncmp(from, "HTTP/", 5) != 0 || !body || !space)
        return response;
    size_t length = part->length - (size_t)(body - part->start);
    char *copy = plugin_allocate(call, length + 1);
    if (!copy)
        return response;
    memcpy(copy, body, length);
    response.status = (int32_t)strtol(space, NULL, 10);
    response.body = copy;
    response.body_bytes = (uint32_t)length;
    return response;
}

/* The next part; false at the end. Each delimiter is a line of its own that begins with two hyphens. */
static bool next_part(const struct memories_http_response *whole, const char *delimiter, struct part *part)
{
    size_t length = strlen(delimiter);
    const char *end = whole->body + whole->body_bytes, *from = part->start + part->length;
    if ((size_t)(end - from) < length || memcmp(from, delimiter, length) != 0)
        return false;
    part->start = from + length;
    const char *next = memmem(part->start, (size_t)(end - part->start), delimiter, length);
    part->length = (size_t)((next ? next : end) - part->start);
    return next;
}

/* By the boundary in Content-Type, or else the first line that looks like one; NULL: there is none. */
static const char *delimiter_of(struct memories_call *call, const struct memories_http_response *whole)
{
    const char *type = header_find(whole, "content-type"), *boundary = type ? strcasestr(type, "boundary=") : NULL;
    if (boundary) {
        boundary += strlen("boundary=");
        bool is_quoted = *boundary == '"';
        boundary += is_quoted;
        return plugin_format(call, "--%.*s", (int)strcspn(boundary, is_quoted ? "\"" : "; \t"), boundary);
    }
    const char *line = whole->body_bytes ? strstr(whole->body, "--") : NULL;
    return line ? plugin_format(call, "%.*s", (int)strcspn(line, "\r\n"), line) : NULL;
}

/* A request for which the reply has no part counts as unanswered. What stands before the first delimiter means nothing
 * (RFC 2046, 5.1.1); Google sends an empty line there. */
static void read_parts(struct memories_call *call, const struct memories_http_response *whole,
                       struct memories_http_response *responses, size_t count)
{
    const char *delimiter = whole->body_bytes ? delimiter_of(call, whole) : NULL;
    struct part part = { .start = delimiter ? strstr(whole->body, delimiter) : NULL };
    for (size_t i = 0; i < count; i++)
        responses[i] = (struct memories_http_response){
            .size = whole->size,
            .error_code = MEMORIES_TRANSIENT,
            .error = "the result of the request is missing from the response to its batch of Google Cloud API "
                     "requests",
            .sent = 1
        };
    while (part.start && next_part(whole, delimiter, &part)) {
        const char *head_end = skip_head(&part, part.start);
        size_t number = head_end ? number_of(&part, head_end, count) : count;
        if (number < count)
            responses[number] = read_part(call, whole, &part, head_end);
    }
}

/* ---- Both ---- */

static bool has_any_answer(const struct memories_http_response *responses, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (responses[i].status)
            return true;
    return false;
}

static int32_t exchange(struct memories_call *call, const struct gcp_setting *setting,
                        const struct rest_request *requests, size_t count, struct rest_reply *replies)
{
    const char *base = gcp_service_url(call, setting->settings, GCP_COMPUTE), *api = find_api(base);
    const char *body = compose_parts(call, requests, count);
    struct rest_message message = { 0 };
    struct memories_http_response *responses = plugin_allocate(call, count * sizeof *responses);
    const struct memories_http_response *whole = NULL;
    gcp_api.authorize(&message, call, setting, &requests[0]);
    rest_add_header(&message, "Content-Type: multipart/mixed; boundary=" BOUNDARY);
    const char *url = api ? plugin_format(call, "%.*s" BATCHES, (int)(api - base), base) : NULL;
    if (message.failed || !responses || !body)
        return plugin_no_memory(call);
    int32_t code = url_fetch(call, "POST", url, message.headers, body, BATCH_TIMEOUT_MS, &whole);
    bool is_whole = !code && whole->status >= 200 && whole->status < 300;
    if (is_whole)
        read_parts(call, whole, responses, count);
    /* The batch was not understood, there or here. Its "not found" says nothing of the objects, and a deletion can be
     * requested twice. */
    if (!code && (is_whole ? !has_any_answer(responses, count) : whole->status == 400 || whole->status == 404))
        return rest_exchange(call, &gcp_api, setting, requests, count, replies);
    for (size_t i = 0; !code && i < count; i++)
        rest_read(call, &gcp_api, setting, &requests[i], url, is_whole ? &responses[i] : whole, &replies[i]);
    return code;
}

int32_t batch_exchange(struct memories_call *call, const struct gcp_setting *setting,
                       const struct rest_request *requests, size_t count, struct rest_reply *replies)
{
    int32_t code = MEMORIES_OK;
    memset(replies, 0, count * sizeof *replies);
    for (size_t i = 0; !code && i < count; i += BATCH_MOST)
        code = exchange(call, setting, &requests[i], count - i < BATCH_MOST ? count - i : BATCH_MOST, &replies[i]);
    return code;
}
