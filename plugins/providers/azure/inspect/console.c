/*
 * console.c - the serial log of a virtual machine's boot diagnostics
 *
 * Azure answers with the URL of a blob. Its signature lets anybody read the log, so the URL is in no message, and
 * expires soon. The blob's host gets no access token.
 */
#include "common/base/json.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "plugins/providers/azure/nodes/machines.h"

#define ACTION "retrieveBootDiagnosticsData?api-version=" COMPUTE_VERSION "&sasUriExpirationTimeInMinutes=5"

static int32_t read_blob(struct memories_call *call, const char *url, struct console *console)
{
    if (!url_read(url).is_https && !url_is_loopback(url))
        return plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "Azure's URL of the serial log is not one of HTTPS");
    const struct memories_http_request request = { .method = "GET", .url = url };
    const struct memories_http_response *response;
    int32_t code = url_fetch(call, request, &response);
    if (code || response->status == 404) /* nothing is written yet */
        return code;
    if (response->status == 200)
        buffer_add_bytes(&console->bytes, response->body, response->body_bytes);
    else
        console->error = (struct memories_error_detail){
            .size = sizeof console->error,
            .code = response->status ? MEMORIES_FAILED : response->error_code,
            .http_status = response->status,
            .message = "can't download the serial log from Azure Storage",
            .cause = response->error,
            .hint = "the portal shows it under the virtual machine's Boot diagnostics",
        };
    return MEMORIES_OK;
}

int32_t azure_read_console(void *client, struct memories_call *call, json_object *outputs, struct console *console)
{
    const char *machine = json_get_string(outputs, "id");
    if (!machine)
        return MEMORIES_OK;
    const struct rest_request request = { .method = "POST", .path = plugin_format(call, "%s/" ACTION, machine) };
    AUTO_REPLY struct rest_reply reply = { 0 };
    int32_t code = azure_send(client, call, &request, 1, &reply);
    const char *url = json_get_string(reply.document, "serialConsoleLogBlobUri");
    console->error = reply.error;
    return code || !url ? code : read_blob(call, url, console);
}
