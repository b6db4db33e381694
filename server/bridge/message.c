/* message.c - reads and writes JSON-RPC for the bridge, see bridge.h */
#include "server/bridge/bridge.h"

#define INTERNAL_ERROR (-32603)

const char *message_text(struct json_span object, const char *name, struct arena *arena)
{
    struct json_reader reader = json_value_reader(json_value_member(object, name));
    return json_reader_text(&reader, arena);
}

bool message_is_response(struct json_span message)
{
    struct json_reader reader = json_value_reader(message);
    if (json_reader_enter(&reader, JSON_KIND_ARRAY))
        json_reader_item(&reader);
    struct json_span first;
    return json_reader_skip(&reader, &first) && json_value_member(first, "jsonrpc").length;
}

static bool add_error(struct buffer *response, const char *before, struct json_span request, const char *reason)
{
    struct json_span id = json_value_member(request, "id");
    if (!id.length)
        return false;
    buffer_printf(response, "%s{\"jsonrpc\":\"2.0\",\"id\":%.*s,\"error\":{\"code\":%d,\"message\":", before,
                  SPAN_WHOLE(id), INTERNAL_ERROR);
    buffer_add_string(response, reason);
    buffer_add(response, "}}");
    return true;
}

void message_add_failure(struct buffer *response, struct json_span request, const char *reason)
{
    struct json_reader reader = json_value_reader(request);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY)) {
        add_error(response, "", request, reason);
        return;
    }
    bool has_begun = false;
    for (struct json_span each; json_reader_item(&reader) && json_reader_skip(&reader, &each);)
        has_begun |= add_error(response, has_begun ? "," : "[", each, reason);
    if (has_begun)
        buffer_add(response, "]");
}

bool suits_header(const char *value)
{
    while (value && *value > ' ' && *value <= '~')
        value++;
    return value && !*value;
}
