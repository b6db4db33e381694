/* console.c - the last megabyte of an instance's first serial port, by instances.getSerialPortOutput */
#include "common/base/json.h"
#include "plugins/providers/gcp/inspect/inspect.h"

int32_t gcp_read_console(void *client, struct memories_call *call, json_object *outputs, struct console *console)
{
    const char *instance = json_get_string(outputs, "path");
    if (!instance)
        return MEMORIES_OK;
    const struct rest_request request = { .service = GCP_COMPUTE,
                                          .method = "GET",
                                          .path = plugin_format(call, "%s/serialPort", instance) };
    AUTO_REPLY struct rest_reply reply = { 0 };
    int32_t code = gcp_send(client, call, &request, 1, &reply);
    json_object *text = json_get(reply.document, "contents"); /* may have NULs */
    console->error = reply.error;
    if (json_object_is_type(text, json_type_string))
        buffer_add_bytes(&console->bytes, json_object_get_string(text), (size_t)json_object_get_string_len(text));
    return code;
}
