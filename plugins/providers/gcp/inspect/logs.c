/* logs.c - what the nodes' services have written, out of Cloud Logging, see inspect.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/providers/gcp/inspect/inspect.h"
#include "plugins/providers/gcp/nodes/user_data.h"

/* Agents send what was written after some seconds. */
#define LATE_MS 30000
#define PAGE_SIZE 1000

/* ---- The last megabyte of an instance's first serial port, by instances.getSerialPortOutput ---- */

/* Its client is a struct gcp_client. */
static int32_t gcp_read_console(void *client, struct memories_call *call, json_object *outputs, struct console *console)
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

/* ---- What the nodes' services have written, out of Cloud Logging ---- */

struct reading {
    struct gcp_client *client;
    struct memories_call *call;
    const char *bucket;
    const char *instance; /* id of the only one that is asked for; NULL: all */
    const char *name;     /* its name, which the instance that replaces it gets too; NULL: nobody knows */
    json_object *nodes;   /* {instance id or name: node} */
};

#define LABEL_NAME "compute.googleapis.com/resource_name"

/* Cloud Logging lets a project read sixty times a minute only. */
static int32_t collect_patiently(struct reading *reading, struct rest_list *list)
{
    struct follow_patience patience = { 0 };
    int32_t code;
    do
        code = gcp_collect(reading->client, reading->call, list, 1);
    while (!code && follow_repeats(reading->call, &patience, &list->error));
    return code;
}

static json_object *request_of(const struct reading *reading, int64_t since_ms, int64_t until_ms)
{
    struct memories_call *call = reading->call;
    const char *since = rfc3339_format(call, since_ms), *one = "", *until = "";
    if (reading->instance && reading->name)
        one = plugin_format(call, " AND (resource.labels.instance_id = \"%s\" OR labels.\"" LABEL_NAME "\" = \"%s\")",
                            reading->instance, reading->name);
    else if (reading->instance)
        one = plugin_format(call, " AND resource.labels.instance_id = \"%s\"", reading->instance);
    if (until_ms)
        until = plugin_format(call, " AND timestamp < \"%s\"", rfc3339_format(call, until_ms + 999));
    const char *filter =
        since && one && until ? plugin_format(call, "timestamp >= \"%s\"%s%s", since, until, one) : NULL;
    AUTO_JSON json_object *body = json_object_new_object();
    int failed = !filter ||
                 json_add_format(json_set_new_array(body, "resourceNames"), "%s/views/_AllLogs", reading->bucket) ||
                 json_fill(body, JSON_TEXT("filter", filter), JSON_TEXT("orderBy", "timestamp asc"),
                           JSON_INT("pageSize", PAGE_SIZE));
    return failed ? NULL : STEAL(body);
}

static json_object *events_between(void *context, int64_t since_ms, int64_t until_ms)
{
    struct reading *reading = context;
    AUTO_JSON json_object *body = request_of(reading, since_ms, until_ms);
    struct rest_list list = {
        .request = { .service = GCP_LOGGING, .method = "POST", .path = "entries:list", .body = body },
        .member = "entries",
    };
    int32_t code = body ? collect_patiently(reading, &list) : plugin_no_memory(reading->call);
    if (!code && list.error.code)
        code = plugin_host->fail(reading->call, &list.error);
    json_object *events = code ? NULL : STEAL(list.items);
    rest_lists_clear(&list, 1);
    return events;
}

/* "projects/p1/logs/web%2Fmemories-server" -> "memories-server" */
static const char *log_of(const char *name)
{
    const char *rest = name ? strrchr(name, '/') : NULL;
    for (name = rest ? rest + 1 : name; name && (rest = strstr(name, "%2F")); name = rest + strlen("%2F"))
        ;
    return name;
}

/* An instance that has come or gone meanwhile is known by its name. Of a node that is gone that is all that is left. */
static bool read_event(void *context, json_object *event, struct follow_line *line)
{
    struct reading *reading = context;
    const char *text = json_get_string(event, "textPayload");
    json_object *labels = json_get_object(json_get_object(event, "resource"), "labels");
    const char *id = json_get_string(labels, "instance_id"), *node = id ? json_get_string(reading->nodes, id) : NULL;
    const char *name = json_get_string(json_get_object(event, "labels"), LABEL_NAME);
    if (!node)
        node = json_get_string_or(reading->nodes, name, name);
    const char *service = json_get_string(json_get_object(event, "labels"), AGENT_LABEL_SERVICE);
    *line = (struct follow_line){
        .id = json_get_string(event, "insertId"),
        .node = node ? node : id,
        .log = service ? service : log_of(json_get_string(event, "logName")),
        .text = text ? text : json_get_string(json_get_object(event, "jsonPayload"), "message"),
        .time_ms = rfc3339_parse_ms(json_get_string(event, "timestamp")),
    };
    return line->node && line->log && line->text;
}

/* 0, or MEMORIES_NO_MEMORY. */
static int find_places(struct reading *reading, json_object *resources, const char *wanted)
{
    int failed = 0;
    json_each(resources, resource) {
        json_object *outputs = json_get_object(resource, "outputs");
        const char *type = json_get_string(resource, "type"), *node = json_get_string(resource, "node");
        const char *id = json_get_string(outputs, "instance_id");
        const char *name = json_get_string(json_get_object(resource, "inputs"), "name");
        if (type && !strcmp(type, GCP_LOG_BUCKET))
            reading->bucket = json_get_string(outputs, "path");
        if (!node || !id)
            continue;
        failed |= json_set_string(reading->nodes, id, node);
        if (name)
            failed |= json_set_string(reading->nodes, name, node);
        if (!wanted || strcmp(wanted, node) != 0)
            continue;
        reading->instance = id;
        reading->name = name;
    }
    return failed;
}

int32_t gcp_logs(void *instance, struct memories_call *call, const char *request)
{
    struct gcp_client *client = &((struct gcp *)instance)->client;
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of logs");
    if (!document)
        return MEMORIES_INTERNAL;
    if (json_get_bool(document, "console", false))
        return console_send(call, document, gcp_read_console, client);
    AUTO_JSON json_object *nodes = json_object_new_object();
    struct reading reading = { .client = client, .call = call, .nodes = nodes };
    const struct follow_source source = { &reading, events_between, read_event, LATE_MS };
    const char *node = json_get_string(document, "node");
    if (find_places(&reading, json_get_array(document, "resources"), node))
        return plugin_no_memory(call);
    if (!reading.bucket)
        return follow_refuse_uncollected(call, "cloud_logging");
    if (node && !reading.instance)
        return plugin_fail(call, MEMORIES_NOT_FOUND, node, NULL, "the node %s currently has no instance", node);
    return follow_logs(call, &source, document);
}
