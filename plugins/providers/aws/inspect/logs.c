/*
 * logs.c - what the nodes' services have written, out of CloudWatch Logs
 *
 * The agent on a node sends each file as a stream NODE/SERVICE (nodes/user_data.c).
 */
#include <stdio.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/aws.h"
#include "sdk/kit/plugin.h"

/* The agent sends what was written after some seconds. */
#define LATE_MS 30000

/* ---- The last 64 KB of an instance's serial console, by GetConsoleOutput ---- */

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
    AUTO_JSON json_object *parameters = json_build(JSON_TEXT("InstanceId", json_get_string(outputs, "instance_id")));
    if (!parameters || (is_latest && json_set_string(parameters, "Latest", "true")))
        return plugin_no_memory(call);
    const struct aws_request request = { &aws_ec2, "GetConsoleOutput", parameters };
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    int32_t code = aws_send(client, call, aws_region_of(outputs), &request, 1, &reply);
    const char *output = json_get_string(reply.document, "output");
    console->error = reply.error;
    if (output)
        decode(output, console);
    return code;
}

/* Without Latest the text is minutes old, but only instance types with Nitro take it. */
/* Its client is a struct aws_client. */
static int32_t aws_read_console(void *client, struct memories_call *call, json_object *outputs, struct console *console)
{
    if (!json_get_string(outputs, "instance_id") || !aws_region_of(outputs))
        return MEMORIES_OK;
    int32_t code = ask(client, call, outputs, true, console);
    return !code && console->error.http_status == 400 ? ask(client, call, outputs, false, console) : code;
}

/* ---- What the nodes' services have written, out of CloudWatch Logs ---- */

struct reading {
    struct aws *aws;
    struct memories_call *call;
    const char *region;
    const char *log_group;
    const char *node; /* NULL: all */
    char name[256];   /* of the node whose event was read last */
};

/* CloudWatch Logs lets an account search a few times a second only. */
static int32_t collect_patiently(struct reading *reading, struct aws_list *list)
{
    struct follow_patience patience = { 0 };
    int32_t code;
    do
        code = aws_collect(&reading->aws->client, reading->call, reading->region, list, 1);
    while (!code && follow_repeats(reading->call, &patience, &list->error));
    return code;
}

static json_object *events_between(void *context, int64_t since_ms, int64_t until_ms)
{
    struct reading *reading = context;
    json_object *parameters = json_object_new_object();
    int failed = json_fill(parameters, JSON_TEXT("logGroupName", reading->log_group), JSON_INT("startTime", since_ms));
    failed |= until_ms ? json_set_int(parameters, "endTime", until_ms - 1) : 0; /* which is within */
    if (reading->node)
        failed |= json_set_format(parameters, "logStreamNamePrefix", "%s/", reading->node);
    struct aws_list list = {
        .service = &aws_logs,
        .action = "FilterLogEvents",
        .parameters = parameters,
        .member = "events",
        .token_parameter = "nextToken",
        .token_member = "nextToken",
        .keeps_pages = true,
    };
    int32_t code = failed ? plugin_no_memory(reading->call) : collect_patiently(reading, &list);
    if (!code && list.error.code)
        code = plugin_host->fail(reading->call, &list.error);
    json_object *events = code ? NULL : STEAL(list.items);
    aws_lists_clear(&list, 1);
    return events;
}

/* Reads an event of a stream, whose name is NODE/LOG. */
static bool read_event(void *context, json_object *event, struct follow_line *line)
{
    struct reading *reading = context;
    const char *stream = json_get_string(event, "logStreamName");
    size_t length = stream ? strcspn(stream, "/") : 0;
    snprintf(reading->name, sizeof reading->name, "%.*s", (int)length, stream ? stream : "");
    *line = (struct follow_line){
        .id = json_get_string(event, "eventId"),
        .node = reading->name,
        .log = stream && stream[length] ? stream + length + 1 : stream,
        .text = json_get_string(event, "message"),
        .time_ms = json_get_int(event, "timestamp", 0),
    };
    return stream != NULL;
}

int32_t aws_logs_slot(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of logs");
    if (!document)
        return MEMORIES_INTERNAL;
    if (json_get_bool(document, "console", false))
        return console_send(call, document, aws_read_console, &((struct aws *)instance)->client);
    struct reading reading = { .aws = instance, .call = call, .node = json_get_string(document, "node") };
    const struct follow_source source = { &reading, events_between, read_event, LATE_MS };
    json_object *group = json_get(json_find(json_get(document, "resources"), "type", "aws.log_group"), "outputs");
    reading.log_group = json_get_string(group, "log_group");
    reading.region = aws_region_of(group);
    if (!reading.log_group || !reading.region)
        return follow_refuse_uncollected(call, "cloudwatch");
    return follow_logs(call, &source, document);
}
