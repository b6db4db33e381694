/* logs.c - reads the logs of the nodes' services from Log Analytics, see inspect.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "plugins/providers/azure/nodes/machines.h"

/* Lines can be searched some minutes after they were written. */
#define LATE_MS (5 * 60 * 1000)

/* ---- The serial log of a virtual machine's boot diagnostics ----
 *
 * Azure answers with the URL of a blob. Its signature lets anybody read the log, so the URL is in no message, and
 * expires soon. The blob's host gets no access token. */

#define ACTION "retrieveBootDiagnosticsData?api-version=" COMPUTE_VERSION "&sasUriExpirationTimeInMinutes=5"

static int32_t read_blob(struct memories_call *call, const char *url, struct console *console)
{
    if (!url_read(url).is_https && !url_is_loopback(url))
        return plugin_fail(call, MEMORIES_FAILED, NULL, NULL,
                           "Azure returned a URL for the serial log that does not use HTTPS");
    const struct memories_http_response *response;
    int32_t code = url_fetch(call, "GET", url, NULL, NULL, 0, &response);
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
            .hint = "the Azure portal shows the log under the virtual machine's Boot diagnostics",
        };
    return MEMORIES_OK;
}

/* Its client is a struct azure_client. */
static int32_t azure_read_console(void *client, struct memories_call *call, json_object *outputs,
                                  struct console *console)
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

/* ---- Reads the logs of the nodes' services from Log Analytics ---- */

/* The columns of the query's result, in their order. */
enum column { TIME, MACHINE, COMPUTER, SERVICE, TEXT, COLUMNS };

struct reading {
    struct azure_client *client;
    struct memories_call *call;
    const char *workspace;
    const char *machine; /* id of the only one that is asked for; NULL: all */
    json_object *nodes;
};

/* Log Analytics allows a user only 200 queries in half a minute. */
static int32_t send_patiently(const struct reading *reading, const struct rest_request *request,
                              struct rest_reply *reply)
{
    struct follow_patience patience = { 0 };
    int32_t code;
    do
        code = azure_send(reading->client, reading->call, request, 1, reply);
    while (!code && follow_repeats(reading->call, &patience, &reply->error));
    return code;
}

static json_object *body_of(const struct reading *reading, int64_t since_ms, int64_t until_ms)
{
    struct memories_call *call = reading->call;
    const char *since = rfc3339_format(call, since_ms), *one = "", *until = "";
    if (reading->machine)
        one = plugin_format(call, " and _ResourceId =~ \"%s\"", reading->machine);
    if (until_ms)
        until = plugin_format(call, " and TimeGenerated < datetime(%s)", rfc3339_format(call, until_ms + 999));
    const char *query = since && one && until
                            ? plugin_format(call,
                                            "Syslog | where Facility == \"" AZURE_LOG_FACILITY
                                            "\" and TimeGenerated >= datetime(%s)%s%s | order by TimeGenerated "
                                            "asc | project TimeGenerated, _ResourceId, Computer, ProcessName, "
                                            "SyslogMessage",
                                            since, until, one)
                            : NULL;
    json_object *body = query ? json_build(JSON_TEXT("query", query)) : NULL;
    if (!body)
        plugin_no_memory(call);
    return body;
}

/* Lines have no ids, and their times are whole seconds. So a line is identified by its whole content, and by its number
 * among equal lines. */
static json_object *events_of(const struct reading *reading, json_object *rows)
{
    AUTO_JSON json_object *events = json_object_new_array(), *counts = json_object_new_object();
    int failed = !events || !counts;
    json_each_while(rows, row, !failed) {
        json_object *event = json_add_new_object(events);
        const char *said = json_object_to_json_string_ext(row, JSON_C_TO_STRING_PLAIN);
        char digest[SHA256_HEX];
        if (!said || !digest_sha256_hex(said, strlen(said), digest))
            break;
        int64_t number = json_get_int(counts, digest, 0);
        const char *id = plugin_format(reading->call, "%s %lld", digest, (long long)number);
        failed = !id || json_set_int(counts, digest, number + 1) | json_set_string(event, "id", id) |
                            json_set(event, "row", json_ref(row));
    }
    if (!failed && json_count(events) == json_count(rows))
        return STEAL(events);
    plugin_no_memory(reading->call);
    return NULL;
}

/* Log Analytics does not know a new workspace at once. */
static json_object *events_between(void *context, int64_t since_ms, int64_t until_ms)
{
    struct reading *reading = context;
    AUTO_JSON json_object *body = body_of(reading, since_ms, until_ms);
    const struct rest_request request = { .service = AZURE_LOGS,
                                          .method = "POST",
                                          .path = plugin_format(reading->call, "/v1/workspaces/%s/query",
                                                                reading->workspace),
                                          .body = body };
    AUTO_REPLY struct rest_reply reply = { 0 };
    if (!body || send_patiently(reading, &request, &reply))
        return NULL;
    if (reply.error.code && reply.status != 404) {
        plugin_host->fail(reading->call, &reply.error);
        return NULL;
    }
    if (json_get_object(reply.document, "error"))
        plugin_log(reading->call, MEMORIES_LOG_WARNING, "Log Analytics returned only some of the requested log lines");
    json_object *table = json_at(json_get_array(reply.document, "tables"), 0);
    return events_of(reading, json_get_array(table, "rows"));
}

/* Lines of a deleted node only tell the name of its machine. */
static bool read_event(void *context, json_object *event, struct follow_line *line)
{
    struct reading *reading = context;
    const char *texts[COLUMNS];
    json_object *row = json_get_array(event, "row");
    for (size_t i = 0; i < COLUMNS; i++)
        texts[i] = json_object_is_type(json_at(row, i), json_type_string) ? json_string_at(row, i) : NULL;
    const char *node = json_get_string(azure_node(reading->call, reading->nodes, texts[MACHINE]), "node");
    *line = (struct follow_line){ .id = json_get_string(event, "id"),
                                  .node = node ? node : texts[COMPUTER],
                                  .log = texts[SERVICE],
                                  .text = texts[TEXT],
                                  .time_ms = rfc3339_parse_ms(texts[TIME]) };
    return line->node && line->log && line->text;
}

int32_t azure_logs(void *instance, struct memories_call *call, const char *request)
{
    struct azure_client *client = &((struct azure *)instance)->client;
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of logs");
    if (!document)
        return MEMORIES_INTERNAL;
    if (json_get_bool(document, "console", false))
        return console_send(call, document, azure_read_console, client);
    json_object *resources = json_get_array(document, "resources");
    AUTO_JSON json_object *nodes = azure_nodes(call, resources);
    struct reading reading = { .client = client, .call = call, .nodes = nodes };
    const struct follow_source source = { &reading, events_between, read_event, LATE_MS };
    const char *node = json_get_string(document, "node");
    if (!nodes)
        return plugin_no_memory(call);
    reading.workspace =
        json_get_string(json_get(json_find(resources, "type", AZURE_WORKSPACE), "outputs"), "customer_id");
    reading.machine = json_get_string(json_get(json_find(resources, "node", node), "outputs"), "id");
    if (!reading.workspace)
        return follow_refuse_uncollected(call, "log_analytics");
    if (node && !reading.machine)
        return plugin_fail(call, MEMORIES_NOT_FOUND, node, NULL, "the node %s currently has no virtual machine", node);
    return follow_logs(call, &source, document);
}
