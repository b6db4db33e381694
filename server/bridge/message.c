/* message.c - reads and writes JSON-RPC for the bridge, see bridge.h */
#include "server/bridge/bridge.h"

#include "server/mcp/protocol.h"

#define METHOD_NOT_FOUND (-32601)
#define INTERNAL_ERROR (-32603)
#define NO_CACHING "\"ttlMs\":0,\"cacheScope\":\"private\","

bool message_is_response(struct json_span message)
{
    struct json_reader reader = json_value_reader(message);
    if (json_reader_enter(&reader, JSON_KIND_ARRAY))
        json_reader_item(&reader);
    struct json_span first;
    return json_reader_skip(&reader, &first) && json_value_member(first, "jsonrpc").length;
}

/* Adds the member "result" without its closing brace. False for a method that has none without the server. */
static bool stand_in(struct buffer *response, struct json_span request, const char *reason)
{
    static const char *const methods[] = { "initialize", "ping", "server/discover", "tools/list", "tools/call", NULL };
    AUTO_ARENA struct arena arena = { 0 };
    struct json_span params = json_value_member(request, "params");
    const char *method = json_value_member_text(request, "method", &arena);
    bool is_modern = text_equals(
        json_value_member_text(json_value_member(params, "_meta"), META "protocolVersion", &arena), MODERN_REVISION);
    if (!method || !text_is_listed(method, methods) || (is_modern && text_equals(method, "ping")))
        return false;
    buffer_printf(response, "\"result\":{%s", is_modern ? MODERN_RESULT_MEMBERS : "");
    if (text_equals(method, "initialize")) {
        protocol_add_agreement(response, json_value_member_text(params, "protocolVersion", &arena),
                               "{\"listChanged\":true}");
    } else if (text_equals(method, "server/discover")) {
        buffer_add(response, NO_CACHING);
        protocol_add_discovery(response);
    } else if (text_equals(method, "tools/list")) {
        buffer_printf(response, "%s\"tools\":[%s,%s,%s]", is_modern ? NO_CACHING : "", remember_description,
                      recall_description, forget_description);
    } else if (text_equals(method, "tools/call")) {
        buffer_add_member(response, "\"isError\":true,\"content\":[{\"type\":\"text\",\"text\":", reason);
        buffer_add(response, "}]");
    }
    return true;
}

static bool add_response(struct buffer *response, const char *before, struct json_span request,
                         const struct problem *failure)
{
    struct json_span id = json_value_member(request, "id");
    if (!id.length)
        return false;
    buffer_printf(response, "%s{\"jsonrpc\":\"2.0\",\"id\":%.*s,", before, SPAN_WHOLE(id));
    if (failure->status != SERVER_IS_OFF || !stand_in(response, request, failure->message)) {
        buffer_printf(response, "\"error\":{\"code\":%d,\"message\":",
                      failure->status == SERVER_IS_OFF ? METHOD_NOT_FOUND : INTERNAL_ERROR);
        buffer_add_string(response, failure->message);
    }
    buffer_add(response, "}}");
    return true;
}

void message_add_failure(struct buffer *response, struct json_span request, const struct problem *failure)
{
    struct json_reader reader = json_value_reader(request);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY)) {
        add_response(response, "", request, failure);
        return;
    }
    bool has_begun = false;
    for (struct json_span each; json_reader_item(&reader) && json_reader_skip(&reader, &each);)
        has_begun |= add_response(response, has_begun ? "," : "[", each, failure);
    if (has_begun)
        buffer_add(response, "]");
}

bool suits_header(const char *value)
{
    while (value && *value > ' ' && *value <= '~')
        value++;
    return value && !*value;
}
