/* logs.c - the slot `logs`: the output of the nodes' services, and of the balancer */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/local.h"
#include "plugins/providers/local/log_reader.h"
#include "sdk/kit/plugin.h"

#define LINES_DEFAULT 100

static int32_t read_logs(struct log_reader *reader, json_object *document, struct problem *problem)
{
    const char *wanted = json_get_string(document, "node");
    int64_t lines = json_get_int(document, "lines", LINES_DEFAULT);
    size_t count = 0;
    json_each_while(json_get_array(document, "resources"), resource, !problem->code && !reader->stopped) {
        const char *node = local_node_of_key(json_get_string(resource, "key"));
        if (!node || (wanted && strcmp(node, wanted) != 0))
            continue;
        count++;
        log_reader_send_node(reader, node, lines > 0 ? (size_t)lines : SIZE_MAX, problem);
    }
    if (!problem->code && !wanted)
        log_reader_send_node(reader, LOG_BALANCER_NAME, lines > 0 ? (size_t)lines : SIZE_MAX, problem);
    if (!problem->code && wanted && !count)
        problem_set(problem, MEMORIES_NOT_FOUND, "there is no node %s", wanted);
    if (!problem->code && !reader->stopped && json_get_bool(document, "follow", false))
        log_follow(reader, wanted, problem);
    return problem->code;
}

int32_t local_logs(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of logs");
    if (!document)
        return MEMORIES_INTERNAL;
    struct log_reader reader = { .call = call, .local = instance, .last = LOG_NONE };
    reader.follows = json_get_bool(document, "follow", false);
    reader.has_times = json_get_bool(document, "timestamps", false);
    if (reader.has_times) {
        reader.service = json_get_string(document, "service");
        reader.since_ms = json_get_int(document, "since_ms", 0);
        reader.until_ms = json_get_int(document, "until_ms", 0);
    }
    struct problem problem = { 0 };
    int32_t failed = read_logs(&reader, document, &problem);
    log_reader_clear(&reader);
    return failed ? problem_fail(call, &problem) : MEMORIES_OK;
}
