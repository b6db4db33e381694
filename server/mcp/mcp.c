/*
 * mcp.c - the Model Context Protocol by streamable HTTP, without sessions: each POST gets one JSON answer
 *
 * Up to the revision 2025-11-25 a client begins with `initialize`. From 2026-07-28 on, each request names its revision
 * and repeats its method in headers. The specification calls these eras legacy and modern (basic/versioning).
 */
#include <stdio.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/variadic.h"
#include "server/mcp/protocol.h"
#include "server/mcp/tools.h"

#define LAST_REVISION_WITH_BATCHES "2025-03-26"
#define BATCH_MESSAGES_MAX COUNTED_CALLS_MAX

#define REVISION_HEADER "MCP-Protocol-Version"
/* The tools change only with the program, but depend on the token. */
#define CACHING "\"ttlMs\":300000,\"cacheScope\":\"private\""

enum error_code {
    PARSE_ERROR = -32700,
    INVALID_REQUEST = -32600,
    METHOD_NOT_FOUND = -32601,
    INVALID_PARAMS = -32602,
    HEADER_MISMATCH = -32020,
    UNSUPPORTED_REVISION = -32022,
};

enum era { LEGACY = 1, MODERN = 2 };

/* Its spans are whole JSON values, and empty for what is not there. */
struct call {
    struct request *request;
    struct json_span id, params;
    const char *method;
    enum era era;
    struct quota *quota; /* of the whole request */
};

/* ---- Values in a body whose syntax has been checked ---- */

/* NULL if the member is not a string. */
static const char *text_of(struct call *call, struct json_span object, const char *name)
{
    struct json_span value = json_value_member(object, name), string;
    struct json_reader reader = json_reader_of(value.bytes, value.length);
    if (!json_reader_string(&reader, &string))
        return NULL;
    const char *text = json_span_text(string, &call->request->arena, NULL);
    call->request->answer.failed |= !text;
    return text;
}

static bool is_id(struct json_span value)
{
    return json_value_kind(value) == JSON_KIND_STRING ||
           (json_value_kind(value) == JSON_KIND_NUMBER && strspn(value.bytes, "-0123456789") == value.length);
}

/* ---- Answers ---- */

static struct buffer *begin_answer(struct call *call)
{
    struct buffer *answer = &call->request->answer;
    buffer_add(answer, "{\"jsonrpc\":\"2.0\",");
    if (is_id(call->id))
        buffer_printf(answer, "\"id\":%.*s,", (int)call->id.length, call->id.bytes);
    return answer;
}

/* The members of a result follow, and then end_result. */
static struct buffer *begin_result(struct call *call)
{
    struct buffer *answer = begin_answer(call);
    buffer_add(answer, "\"result\":{");
    if (call->era == MODERN)
        buffer_add(answer, MODERN_RESULT_MEMBERS);
    return answer;
}

static void end_result(struct call *call)
{
    buffer_add(&call->request->answer, "}}\n");
}

/* A text that may hold a client's bytes, as a JSON string of bounded length. */
static void add_message(struct buffer *answer, const char *text)
{
    struct problem mended;
    problem_invalid(&mended, NULL, "%s", text);
    buffer_add_string(answer, mended.message);
}

/* Answers with an error of the protocol. Returns false, for the checks to pass on. */
__attribute__((format(printf, 4, 5))) static bool refuse(struct call *call, int status, enum error_code code,
                                                         const char *format, ...)
{
    char message[sizeof call->request->problem.message];
    VARIADIC_WRITE(message, sizeof message, format);

    struct buffer *answer = begin_answer(call);
    call->request->status = status;
    buffer_printf(answer, "\"error\":{\"code\":%d,\"message\":", code);
    add_message(answer, message);
    if (code == UNSUPPORTED_REVISION) {
        buffer_add(answer, ",\"data\":{\"supported\":");
        protocol_add_revisions(answer);
        buffer_add(answer, ",\"requested\":");
        add_message(answer, request_header(call->request, REVISION_HEADER));
        buffer_add(answer, "}");
    }
    buffer_add(answer, "}}\n");
    return false;
}

/* ---- Methods ---- */

static void initialize(struct call *call)
{
    protocol_add_agreement(begin_result(call), text_of(call, call->params, "protocolVersion"), "{}");
    end_result(call);
}

static void discover(struct call *call)
{
    struct buffer *answer = begin_result(call);
    buffer_add(answer, CACHING ",");
    protocol_add_discovery(answer);
    end_result(call);
}

static void ping(struct call *call)
{
    begin_result(call);
    end_result(call);
}

static bool exists(const struct call *call, const struct tool *tool)
{
    const struct api *api = call->request->context;
    return tool->name && (api->relay || !tool->needs_worker);
}

static void list_tools(struct call *call)
{
    struct buffer *answer = begin_result(call);
    buffer_add(answer, call->era == MODERN ? CACHING ",\"tools\":[" : "\"tools\":[");
    size_t count = 0;
    for (const struct tool *tool = tools; tool->name; tool++)
        if (exists(call, tool) && call->request->right >= tool->right)
            buffer_printf(answer, "%s%s", count++ ? "," : "", tool->description);
    buffer_add(answer, "]");
    end_result(call);
}

static int run_tool(struct call *call, const struct tool *tool, struct json_span arguments, struct buffer *result,
                    struct buffer *png)
{
    struct request *request = call->request;
    if (request->right < tool->right)
        return problem_set(&request->problem, 403, "insufficient_right",
                           "this token may only read; to use the tool %s, ask the user for a token that may write",
                           tool->name);
    const char *rate = request_header(request, WRITE_RATE_HEADER);
    if (tool->right == RIGHT_WRITE && rate)
        return problem_set(&request->problem, 429, "rate_limit_exceeded",
                           "this token has reached its rate limit of %.12s changes; nothing has changed: try again "
                           "later",
                           rate);
    if (quota_take(call->quota, tool->right == RIGHT_WRITE, clock_monotonic_ms(), &request->problem))
        return request->problem.status;
    int status = tool->call(request, arguments, result, png);
    return !status && result->failed ? problem_no_memory(&request->problem) : status;
}

/* A tool's failure is a result, not an error of the protocol: only so does the model see it. */
static void answer_with_tool(struct call *call, const struct tool *tool, struct json_span arguments)
{
    const struct problem *problem = &call->request->problem;
    AUTO_BUFFER struct buffer text = { 0 };
    AUTO_BUFFER struct buffer png = { 0 };
    bool has_failed = run_tool(call, tool, arguments, &text, &png);
    if (has_failed) {
        buffer_clear(&text);
        buffer_printf(&text, "%s%s%s", problem->where, *problem->where ? ": " : "", problem->message);
    }
    struct buffer *answer = begin_result(call);
    answer->failed |= text.failed;
    buffer_add_member(answer, "\"content\":[{\"type\":\"text\",\"text\":", text.data);
    buffer_add(answer, "}");
    if (png.length) {
        answer->failed |= png.failed;
        buffer_add(answer, ",{\"type\":\"image\",\"mimeType\":\"image/png\",\"data\":\"");
        base64_encode(answer, png.data, png.length, 0);
        buffer_add(answer, "\"}");
    }
    buffer_add(answer, has_failed ? "],\"isError\":true" : "],\"isError\":false,\"structuredContent\":");
    if (!has_failed)
        buffer_add_bytes(answer, text.data, text.length);
    end_result(call);
}

static void call_tool(struct call *call)
{
    const char *name = text_of(call, call->params, "name");
    const struct tool *tool = tools;
    while (tool->name && !text_equals(tool->name, name))
        tool++;
    AUTO_BUFFER struct buffer normal = { 0 };
    if (tool->name)
        arguments_normalize(&normal, json_value_member(call->params, "arguments"), tool);
    struct json_span arguments = json_value_in(&normal);

    if (normal.failed)
        call->request->answer.failed = true;
    else if (!exists(call, tool))
        refuse(call, 200, INVALID_PARAMS, "there is no tool \"%.60s\"; tools/list returns the available tools",
               name ? name : "");
    else if (json_value_kind(arguments) != JSON_KIND_OBJECT)
        refuse(call, 200, INVALID_PARAMS, "the arguments must be an object, not %s",
               json_kind_name(json_value_kind(arguments)));
    else
        answer_with_tool(call, tool, arguments);
}

static const struct method {
    const char *name;
    unsigned eras;
    void (*answer)(struct call *call);
} methods[] = {
    { "initialize", LEGACY, initialize },         { "ping", LEGACY, ping },
    { "server/discover", MODERN, discover },      { "tools/list", LEGACY | MODERN, list_tools },
    { "tools/call", LEGACY | MODERN, call_tool },
};

static void dispatch(struct call *call)
{
    for (size_t i = 0; i < ARRAY_COUNT(methods); i++)
        if ((methods[i].eras & call->era) && text_equals(methods[i].name, call->method)) {
            methods[i].answer(call);
            return;
        }
    /* To a legacy client, 404 says that its session is over. */
    refuse(call, call->era == MODERN ? 404 : 200, METHOD_NOT_FOUND,
           "there is no method \"%.60s\" in this protocol revision; the server offers tools/list and tools/call",
           call->method);
}

/* ---- Checks: each has answered if it returns false ---- */

static bool read_message(struct call *call, struct json_span message)
{
    call->id = json_value_member(message, "id");
    call->params = json_value_member(message, "params");
    call->method = text_of(call, message, "method");
    if (!call->method || !text_equals(text_of(call, message, "jsonrpc"), "2.0"))
        return refuse(call, 400, INVALID_REQUEST, "send one object with \"jsonrpc\": \"2.0\" and a method");
    if (call->id.length && !is_id(call->id))
        return refuse(call, 400, INVALID_REQUEST, "the request's `id` must be a string or an integer");
    if (call->params.length && json_value_kind(call->params) != JSON_KIND_OBJECT &&
        json_value_kind(call->params) != JSON_KIND_NULL)
        return refuse(call, 400, INVALID_REQUEST, "the request's `params` must be an object");
    return true;
}

/* Whether a header's value is the text in the form "=?base64?…?=". */
static bool is_encoded(struct call *call, const char *value, const char *text)
{
    AUTO_BUFFER struct buffer encoded = { 0 };
    buffer_add(&encoded, "=?base64?");
    base64_encode(&encoded, text, strlen(text), 0);
    buffer_add(&encoded, "?=");
    call->request->answer.failed |= encoded.failed;
    return !encoded.failed && !strcmp(value, encoded.data);
}

/* A proxy may have judged the request by its headers. A body that lacks the value is refused elsewhere. */
static bool check_header(struct call *call, const char *name, const char *in_body, bool may_be_encoded)
{
    const char *value = request_header(call->request, name);
    if (!in_body || text_equals(value, in_body) || (value && may_be_encoded && is_encoded(call, value, in_body)))
        return true;
    return refuse(call, 400, HEADER_MISMATCH, "the header %s must be \"%.60s\", to match the request body", name,
                  in_body);
}

static bool find_era(struct call *call)
{
    struct json_span meta = json_value_member(call->params, "_meta");
    const char *in_body = text_of(call, meta, META "protocolVersion");
    const char *revision = request_header(call->request, REVISION_HEADER);
    if (!check_header(call, REVISION_HEADER, in_body, false))
        return false;
    call->era = LEGACY;
    if (!revision || text_is_listed(revision, legacy_revisions) ||
        (!in_body && text_equals(call->method, "initialize")))
        return true;
    if (!text_equals(revision, MODERN_REVISION))
        return refuse(call, 400, UNSUPPORTED_REVISION,
                      "the server supports the protocol revisions from 2024-10-07 to " MODERN_REVISION);
    call->era = MODERN;
    if (!in_body || json_value_kind(json_value_member(meta, META "clientCapabilities")) != JSON_KIND_OBJECT)
        return refuse(call, 400, INVALID_PARAMS,
                      "params._meta must have " META "protocolVersion and " META "clientCapabilities");
    const char *tool = text_equals(call->method, "tools/call") ? text_of(call, call->params, "name") : NULL;
    return check_header(call, "Mcp-Method", call->method, false) && check_header(call, "Mcp-Name", tool, true);
}

static bool check_batch(struct call *call, struct json_span batch)
{
    const char *revision = request_header(call->request, REVISION_HEADER);
    size_t count = json_value_count(batch);
    if (revision && (!text_is_listed(revision, legacy_revisions) || strcmp(revision, LAST_REVISION_WITH_BATCHES) > 0))
        return refuse(call, 400, INVALID_REQUEST,
                      "this protocol revision does not support batches; send each message separately");
    if (!count || count > BATCH_MESSAGES_MAX)
        return refuse(call, 400, INVALID_REQUEST, "a batch must have 1 to %d messages", BATCH_MESSAGES_MAX);
    return true;
}

/* ---- The route ---- */

/* A notification gets no answer: without a session, none means anything. */
static void answer_message(struct call call, struct json_span message)
{
    if (read_message(&call, message) && call.id.length && find_era(&call) && !call.request->answer.failed)
        dispatch(&call);
}

static void answer_batch(const struct call *call, struct json_span batch)
{
    struct buffer *answer = &call->request->answer;
    struct json_reader reader = json_value_reader(batch);
    json_reader_enter(&reader, JSON_KIND_ARRAY);
    for (struct json_span message; json_reader_item(&reader) && json_reader_skip(&reader, &message);) {
        size_t length = answer->length;
        buffer_add(answer, length ? "," : "[");
        answer_message(*call, message);
        if (answer->length == length + 1)
            buffer_truncate(answer, length);
    }
    buffer_add(answer, answer->length ? "]\n" : "");
    call->request->status = 200;
}

static int answer_post(struct request *request)
{
    struct quota quota = quota_of(request, clock_monotonic_ms());
    struct call call = { .request = request, .quota = &quota };
    struct json_reader reader = json_reader_of(request->body, request->body_bytes);
    struct json_span body;
    if (api_check_parameters(request, (const char *[]){ "revision", NULL }))
        return request->problem.status;
    json_reader_skip(&reader, &body);
    if (json_reader_finish(&reader, 0, &request->problem))
        refuse(&call, 400, PARSE_ERROR, "%s", request->problem.message);
    else if (json_value_kind(body) != JSON_KIND_ARRAY)
        answer_message(call, body);
    else if (check_batch(&call, body))
        answer_batch(&call, body);
    quota_report(&quota, request);
    if (!request->answer.length)
        request->status = 202;
    return 0;
}

const struct route mcp_routes[] = {
    { .method = "POST", .path = "/mcp", .right = RIGHT_READ, .answer = answer_post },
    { 0 },
};
