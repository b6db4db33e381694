/* request.c - a request to a service's API, with the usual meanings of its status, see <memories/kit/driver.h> */
#include <string.h>

#include <memories/kit.h>

#define CAUSE_BYTES_MAX 400

static int32_t code_of(const struct memories_http_response *response)
{
    switch (response->status) {
    case 0:
        return response->error_code ? response->error_code : MEMORIES_TRANSIENT;
    case 400:
    case 422:
        return MEMORIES_INVALID;
    case 401:
    case 403:
        return MEMORIES_DENIED;
    case 402:
        return MEMORIES_QUOTA;
    case 404:
    case 410:
        return MEMORIES_NOT_FOUND;
    case 409:
    case 412:
    case 423:
        return MEMORIES_CONFLICT;
    case 429:
        return MEMORIES_THROTTLED;
    default:
        return response->status == 408 || response->status >= 500 ? MEMORIES_TRANSIENT : MEMORIES_FAILED;
    }
}

static const char *const *with_json_type(struct memories_call *call, const char *const *headers)
{
    size_t count = 0;
    while (headers && headers[count])
        count++;

    const char **all = plugin_allocate(call, (count + 2) * sizeof *all);
    if (!all)
        return NULL;

    for (size_t i = 0; i < count; i++)
        all[i] = headers[i];
    all[count] = "Content-Type: application/json";
    return all;
}

/* A body may be a whole page, with control characters. */
static const char *cause_of(struct memories_call *call, const struct memories_http_response *response)
{
    if (!response->status)
        return response->error;

    char *text = plugin_format(call, "%.*s", CAUSE_BYTES_MAX, response->body ? response->body : "");
    for (char *at = text; at && *at; at++)
        if (*at < ' ' || *at > '~')
            *at = ' ';
    return text && *text ? text : NULL;
}

/* The message leaves out the URL's account and query, which may have a token. */
static int32_t report(struct memories_call *call, const char *method, const char *url,
                      const struct memories_http_response *response)
{
    const char *place = text_after(strstr(url, "://"), "://");
    if (!place)
        place = url;
    const char *account_end = memchr(place, '@', strcspn(place, "/?"));
    if (account_end)
        place = account_end + 1;

    const char *outcome = response->status ? "has failed" : "received no response";
    if (response->status == 429)
        outcome = "was rate limited";
    const char *message = plugin_format(call, "%s %.*s %s", method, (int)strcspn(place, "?"), place, outcome);
    if (!message)
        return plugin_no_memory(call);

    const struct memories_error_detail error = {
        .size = sizeof error,
        .code = code_of(response),
        .http_status = response->status,
        .retry_after_ms = header_retry_after_ms(response),
        .message = message,
        .cause = cause_of(call, response),
        .request_id = response->request_id,
        .effect = response->status || response->sent ? MEMORIES_EFFECT_NONE : MEMORIES_EFFECT_REFUSED,
    };
    return plugin_host->fail(call, &error);
}

int32_t driver_request(struct memories_call *call, const char *method, const char *url, const char *const *headers,
                       json_object *body, json_object **answer)
{
    if (answer)
        *answer = NULL;

    const char *text = plugin_json_text(call, body);
    if (!url || (body && !text))
        return plugin_no_memory(call);

    const struct memories_http_request request = { .size = sizeof request,
                                                   .method = method,
                                                   .url = url,
                                                   .headers = body ? with_json_type(call, headers) : headers,
                                                   .body = text,
                                                   .body_bytes = text ? (uint32_t)strlen(text) : 0 };
    const struct memories_http_response *response;
    int32_t code = plugin_http(call, &(const struct memories_http_request *){ &request }, 1, &response);
    if (code)
        return code;

    if (answer && response->body_bytes)
        *answer = json_tokener_parse(response->body);
    return response->status / 100 == 2 ? MEMORIES_OK : report(call, method, url, response);
}
