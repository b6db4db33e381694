/* console.c - the last 64 KB of an instance's serial console, by GetConsoleOutput */
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/aws.h"

static void decode(const char *text, struct console *console)
{
    size_t length = strlen(text), count = 0;
    char *bytes = buffer_extend(&console->bytes, BASE64_COUNT_MAX(length));
    if (bytes && !base64_decode(bytes, &count, text, length, BASE64_SPACES)) {
        count = 0;
        console->error = (struct memories_error_detail){ .size = sizeof console->error,
                                                         .code = MEMORIES_FAILED,
                                                         .message = "the output of GetConsoleOutput is not base64" };
    }
    buffer_truncate(&console->bytes, count);
}

static int32_t ask(struct aws_client *client, struct memories_call *call, json_object *outputs, bool is_latest,
                   struct console *console)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    if (json_set_string(parameters, "InstanceId", json_get_string(outputs, "instance_id")) ||
        (is_latest && json_set_string(parameters, "Latest", "true")))
        return plugin_no_memory(call);
    const struct aws_request request = { &aws_ec2, "GetConsoleOutput", parameters };
    struct aws_reply reply = { 0 };
    int32_t code = aws_send(client, call, aws_region_of(outputs), &request, 1, &reply);
    const char *output = json_get_string(reply.document, "output");
    console->error = reply.error;
    if (output)
        decode(output, console);
    aws_replies_clear(&reply, 1);
    return code;
}

/* Without Latest the text is minutes old, but only instance types with Nitro take it. */
int32_t aws_read_console(void *client, struct memories_call *call, json_object *outputs, struct console *console)
{
    if (!json_get_string(outputs, "instance_id") || !aws_region_of(outputs))
        return MEMORIES_OK;
    int32_t code = ask(client, call, outputs, true, console);
    return !code && console->error.http_status == 400 ? ask(client, call, outputs, false, console) : code;
}
