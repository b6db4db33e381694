/* canned.c - chooses and builds mock answers, see canned.h */
#include "sdk/check/watch/canned.h"

#include <ctype.h>
#include <string.h>

#include "core/base/json.h"
#include "core/loader/call_object.h"

enum probe_http canned_mode(const struct memories_call *call)
{
    bool is_sent = call->plugin->kind == MEMORIES_PLUGIN_PROVIDER || probe.is_live;
    return probe.http == PROBE_HTTP_REAL && !is_sent ? PROBE_HTTP_UNREACHABLE : probe.http;
}

static const struct canned {
    const char *text;
    int32_t status, error_code;
    const char *body, *error;
} canned[] = {
    [PROBE_HTTP_UNREACHABLE] = { "connections are refused", 0, MEMORIES_TRANSIENT, "", "connection refused" },
    [PROBE_HTTP_TIMEOUT] = { "requests time out", 0, MEMORIES_TIMEOUT, "", "timed out" },
    [PROBE_HTTP_LOST] = { "responses are lost", 0, MEMORIES_TIMEOUT, "", "timed out" },
    [PROBE_HTTP_UNAUTHORIZED] = { "requests get HTTP status 401 and commands exit with 1", 401, 0, "no", NULL },
    [PROBE_HTTP_THROTTLED] = { "requests get HTTP status 429 and commands exit with 1", 429, 0, "no", NULL },
    [PROBE_HTTP_OK] = { "requests succeed", 200, 0, "{}", NULL },
    [PROBE_HTTP_EMPTY] = { "responses are empty", 200, 0, "", NULL },
    [PROBE_HTTP_RUBBISH] = { "responses are truncated", 200, 0, "{\"a\": [1, {\"b\": \"", NULL },
    [PROBE_HTTP_DENIED] = { "requests get HTTP status 403 and commands exit with 1", 403, 0, "no", NULL },
    [PROBE_HTTP_NOT_FOUND] = { "requests get HTTP status 404 and commands exit with 1", 404, 0, "no", NULL },
    [PROBE_HTTP_ERROR] = { "requests get HTTP status 500 and commands exit with 1", 500, 0, PROBE_ERROR_BODY, NULL },
    [PROBE_HTTP_UNAVAILABLE] = { "requests get HTTP status 503 and commands exit with 1", 503, 0, "no", NULL },
};

const char *probe_http_text(enum probe_http way)
{
    return canned[way].text;
}

const struct canned *canned_of(enum probe_http way)
{
    return &canned[way];
}

const struct canned *canned_for(const struct memories_call *call, const char *target, size_t round)
{
    const char *address = json_get_string(json_get(probe.only_node, "outputs"), "address");
    const char *at = address && target ? strstr(target, address) : NULL;
    bool is_meant = !probe.only_node || json_says(probe.only_node, "name", target) ||
                    (at && !isdigit((unsigned char)at[strlen(address)]));
    bool is_due = !probe.good_rounds || round > probe.good_rounds;

    enum probe_http mode = PROBE_HTTP_OK;
    if (is_meant != probe.spares_node && is_due)
        mode = canned_mode(call);

    bool is_sent = mode == PROBE_HTTP_REAL || (mode == PROBE_HTTP_OK && probe.is_live);
    return is_sent ? NULL : &canned[mode];
}

const struct memories_http_response *canned_response(const struct memories_host *host, struct memories_call *call,
                                                     const struct canned *answer)
{
    static const char *const headers[] = { "content-type: application/json", NULL };
    struct memories_http_response *response = host->allocate(call, sizeof *response);
    if (response)
        *response = (struct memories_http_response){ .size = sizeof *response,
                                                     .status = answer->status,
                                                     .body_bytes = (uint32_t)strlen(answer->body),
                                                     .error_code = answer->error_code,
                                                     .body = answer->body,
                                                     .error = answer->error,
                                                     .headers = headers + !answer->status,
                                                     .sent = answer == &canned[PROBE_HTTP_LOST] };
    return response;
}

const struct memories_command_result *canned_result(const struct memories_host *host, struct memories_call *call,
                                                    const struct canned *answer)
{
    struct memories_command_result *result = host->allocate(call, sizeof *result);
    if (result)
        *result = (struct memories_command_result){ .size = sizeof *result,
                                                    .exit_code = answer->status ? answer->status != 200 : -1,
                                                    .error_code = answer->error_code,
                                                    .reached = answer->status != 0,
                                                    .output_bytes = (uint32_t)strlen(answer->body),
                                                    .output = answer->body,
                                                    .messages = "",
                                                    .error = answer->error };
    return result;
}
