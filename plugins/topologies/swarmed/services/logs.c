/*
 * logs.c - `service_logs`: what the containers of the services print
 *
 * Each engine is asked for its own containers, so that it works without a majority of managers too. Those of tasks that
 * have ended are among them: why they have is what people look for. Text is passed on as it comes, however much there
 * is. Docker's reference: "Get container logs", and "Attach to a container" for the frames.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/swarmed.h"
#include "sdk/kit/http.h"

#define TIMEOUT_MS 10000
/* The limit for one container's log, if the core can't stream answers. */
#define LOG_BYTES_MAX (16u << 20)
#define POLL_AFTER_MS 1000
#define FRAME_HEAD_BYTES 8

#define TASK_LABEL "com.docker.swarm.task.name"

struct reading {
    struct swarm *swarm;
    int64_t lines;              /* of each container at first; 0: all */
    json_object *cursor;        /* of the request: {container: "seconds.nanoseconds"}; NULL in the first call */
    json_object *next;          /* the same for the next one */
    bool has_times;             /* each line begins with its time; the members below are for this only */
    const char *service;        /* NULL: all */
    bool wants_one_task;        /* of that service */
    int64_t since_ms, until_ms; /* 0: no bound */
    bool stopped;               /* nobody listens any more */
    bool is_partial;            /* a node or a container did not answer */
    int failed;
};

static void send_bytes(struct reading *reading, const struct swarm_node *node, const char *bytes, size_t count)
{
    if (!reading->stopped && count)
        reading->stopped = plugin_host->stream(reading->swarm->call, node->name, bytes, count) != 0;
}

/* The log of one container as it comes. */
struct output {
    struct reading *reading;
    const struct swarm_node *node;
    json_object *container;
    struct buffer frame;        /* that has not come whole yet */
    char since[48];             /* the moment after the last line, as Docker wants it */
    int64_t lines;              /* that have come */
    int64_t skipped;            /* so many of them are not wanted */
    bool is_counted;            /* none is: how many are there? */
    bool has_header, is_midway; /* it went out; the last frame ended within a line */
};

/* "web.1" of "web.1.k3v9…", as `docker service ps` has it. */
static void send_header(struct reading *reading, const struct swarm_node *node, json_object *container)
{
    const char *task = label_in(container, TASK_LABEL);
    const char *last_dot = task ? strrchr(task, '.') : NULL;
    char header[300];
    int length = snprintf(header, sizeof header, "==> %.*s <==\n", last_dot ? (int)(last_dot - task) % 256 : 9,
                          last_dot ? task : "container");
    send_bytes(reading, node, header, (size_t)length);
}

/* How many bytes of a message its time takes ("2026-02-25T12:34:56.123456789Z "); 0: it has none. `since` becomes the
 * moment after it, as Docker wants it. */
static size_t read_time(const char *bytes, size_t count, char *since, size_t size, int64_t *time_ms)
{
    char text[40];
    struct tm parts = { 0 };
    int end = 0;
    const char *space = memchr(bytes, ' ', count < sizeof text ? count : sizeof text - 1);
    if (!space)
        return 0;
    snprintf(text, sizeof text, "%.*s", (int)(space - bytes), bytes);
    if (sscanf(text, "%4d-%2d-%2dT%2d:%2d:%2d%n", &parts.tm_year, &parts.tm_mon, &parts.tm_mday, &parts.tm_hour,
               &parts.tm_min, &parts.tm_sec, &end) != 6)
        return 0;
    long nanoseconds = 0, unit = 100000000;
    for (const char *digit = text + end + (text[end] == '.'); *digit >= '0' && *digit <= '9'; digit++, unit /= 10)
        nanoseconds += (*digit - '0') * unit;
    parts.tm_year -= 1900;
    parts.tm_mon -= 1;
    long long seconds = timegm(&parts);
    *time_ms = seconds * 1000 + nanoseconds / 1000000;
    seconds += nanoseconds == 999999999;
    snprintf(since, size, "%lld.%09ld", seconds, nanoseconds == 999999999 ? 0 : nanoseconds + 1);
    return (size_t)(space + 1 - bytes);
}

/* A line, or what Docker has made of a very long one: several messages, each with its time. */
static void take_message(struct output *output, const char *bytes, size_t count)
{
    struct reading *reading = output->reading;
    int64_t time_ms = 0;
    char time[32];
    size_t time_bytes = read_time(bytes, count, output->since, sizeof output->since, &time_ms);
    bool is_begin = !output->is_midway;
    output->is_midway = count && bytes[count - 1] != '\n';
    output->lines += is_begin;
    if (output->is_counted || output->lines <= output->skipped)
        return;
    if (!output->has_header)
        send_header(reading, output->node, output->container);
    output->has_header = true;
    if (reading->has_times && is_begin)
        send_bytes(reading, output->node, time, (size_t)snprintf(time, sizeof time, "%lld ", (long long)time_ms));
    send_bytes(reading, output->node, bytes + time_bytes, count - time_bytes);
}

/* Each message of a container without a terminal is a frame: which output, three zeros, its length. */
static size_t take_frames(struct output *output, const char *bytes, size_t count)
{
    const unsigned char *at = (const unsigned char *)bytes;
    size_t left = count;
    while (left >= FRAME_HEAD_BYTES && !output->reading->stopped) {
        size_t length = (size_t)at[4] << 24 | (size_t)at[5] << 16 | (size_t)at[6] << 8 | at[7];
        if (length > LOG_BYTES_MAX || left - FRAME_HEAD_BYTES < length)
            break;
        take_message(output, (const char *)at + FRAME_HEAD_BYTES, length);
        at += FRAME_HEAD_BYTES + length;
        left -= FRAME_HEAD_BYTES + length;
    }
    return count - left;
}

static int32_t on_body(void *user_data, const char *bytes, size_t count)
{
    struct output *output = user_data;
    struct buffer *frame = &output->frame;
    buffer_add_bytes(frame, bytes, count);
    if (frame->failed || frame->length - count > LOG_BYTES_MAX + FRAME_HEAD_BYTES) {
        output->reading->failed = true;
        return 1;
    }
    buffer_drop(frame, take_frames(output, frame->data, frame->length));
    return output->reading->stopped;
}

/* "&until=1772022898.123"; "" without a bound. */
static const char *bound(struct memories_call *call, const char *name, int64_t time_ms)
{
    const char *text =
        time_ms ? plugin_format(call, "&%s=%lld.%03d", name, (long long)(time_ms / 1000), (int)(time_ms % 1000)) : NULL;
    return text ? text : "";
}

/* Docker counts the last lines from the end, whatever the bound; then `has_all` asks for all of them. */
static struct memories_http_request log_request(struct reading *reading, const struct swarm_node *node, const char *id,
                                                bool has_all)
{
    struct memories_call *call = reading->swarm->call;
    const char *since = json_get_string(reading->cursor, id);
    /* A container that has come since the last call is read from its beginning. */
    const char *part = since ? plugin_format(call, "since=%s", since)
                       : reading->cursor || !reading->lines || has_all
                           ? "tail=all"
                           : plugin_format(call, "tail=%lld", (long long)reading->lines);
    const char *path =
        plugin_format(call, "/containers/%s/logs?stdout=1&stderr=1&timestamps=1&%s%s%s", id, part ? part : "tail=0",
                      since ? "" : bound(call, "since", reading->since_ms), bound(call, "until", reading->until_ms));
    struct memories_http_request request =
        swarm_request(reading->swarm, node, "GET", swarm_keep(reading->swarm, path), NULL);
    request.max_response_bytes = LOG_BYTES_MAX;
    return request;
}

static void send_problem(struct reading *reading, const struct swarm_node *node, json_object *container,
                         const struct memories_http_response *response)
{
    struct memories_call *call = reading->swarm->call;
    const char *problem = http_problem(call, response);
    const char *time = reading->has_times ? plugin_format(call, "%lld ", (long long)plugin_host->now_ms(call)) : NULL;
    const char *text =
        plugin_format(call, "%s(its log can't be read: %s)\n", time ? time : "", problem ? problem : "out of memory");
    send_header(reading, node, container);
    if (text)
        send_bytes(reading, node, text, strlen(text));
}

static int32_t read_output(struct output *output, const char *id, bool has_all,
                           const struct memories_http_response **response)
{
    struct reading *reading = output->reading;
    struct memories_http_request request = log_request(reading, output->node, id, has_all);
    request.on_body = on_body;
    request.user_data = output;
    int32_t code = swarm_send(reading->swarm, request, response);
    if (!code && (*response)->status == 200 && (*response)->body_bytes) /* an earlier core gives it as a whole */
        on_body(output, (*response)->body, (*response)->body_bytes);
    buffer_clear(&output->frame);
    return code;
}

static int32_t read_container(struct reading *reading, const struct swarm_node *node, json_object *container)
{
    const char *id = json_get_string(container, "Id");
    if (!id || id[strspn(id, "0123456789abcdef")])
        return MEMORIES_OK;
    const struct memories_http_response *response = NULL;
    struct output output = { .reading = reading, .node = node, .container = container };
    bool is_counted = reading->until_ms && reading->lines && !reading->cursor;
    int32_t code = MEMORIES_OK;
    if (is_counted) {
        output.is_counted = true;
        code = read_output(&output, id, true, &response);
        output.skipped = output.lines - reading->lines;
        output.is_counted = output.is_midway = false;
        output.lines = 0;
    }
    if (!code)
        code = read_output(&output, id, is_counted, &response);
    if (code)
        return code;
    const char *before = json_get_string(reading->cursor, id), *reached = *output.since ? output.since : before;
    bool is_read = response->status == 200 || reading->stopped;
    if (is_read || reached) /* what broke off goes on there */
        reading->failed |= json_set_string(reading->next, id, reached ? reached : "0");
    if (!is_read && !reading->cursor && response->status != 404) /* 404: it has just been removed */
        send_problem(reading, node, container, response);
    return MEMORIES_OK;
}

/* Whether the container is a task of the service that is asked for. */
static bool is_wanted(const struct reading *reading, json_object *container)
{
    const char *service = label_in(container, SERVICE_LABEL);
    size_t length = reading->service ? strcspn(reading->service, ".") : 0;
    return !reading->service || !service || !strncmp(service, reading->service, length);
}

/* Docker lists the newest first. */
static int32_t read_node(struct reading *reading, const struct swarm_node *node, json_object *containers)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = json_count(containers); !code && i-- > 0 && !reading->stopped;) {
        json_object *container = json_at(containers, i);
        if (is_wanted(reading, container))
            code = read_container(reading, node, container);
    }
    return code;
}

/* ---- One task ---- */

struct choice {
    json_object *container; /* borrowed; NULL: none */
    size_t node;
};

/* The service's newest container; with `like`, the newest of that one's image that has ended.
 * lists: the containers of each node. */
static struct choice find_newest(const struct reading *reading, json_object *lists, json_object *like)
{
    struct choice newest = { 0 };
    for (size_t node = 0; node < json_count(lists); node++) {
        json_each(json_at(lists, node), one) {
            if (!json_says(json_get_object(one, "Labels"), SERVICE_LABEL, reading->service) ||
                (like &&
                 !(json_says(one, "State", "exited") && json_says(one, "ImageID", json_get_string(like, "ImageID")))))
                continue;
            if (!newest.container || json_get_int(one, "Created", 0) > json_get_int(newest.container, "Created", 0))
                newest = (struct choice){ one, node };
        }
    }
    return newest;
}

/* Why a service fails is told by a task of its newest version that has ended: the next one may not have got so far. */
static int32_t read_one_task(struct reading *reading, json_object *lists)
{
    struct choice newest = find_newest(reading, lists, NULL);
    if (!newest.container)
        return MEMORIES_OK;
    struct choice ended = find_newest(reading, lists, newest.container), chosen = ended.container ? ended : newest;
    return read_container(reading, &reading->swarm->nodes[chosen.node], chosen.container);
}

/* ---- All nodes ---- */

static int32_t read_nodes(struct reading *reading)
{
    static const char path[] = "/containers/json?all=1&filters=%7B%22label%22%3A%5B%22" SERVICE_LABEL "%22%5D%7D";
    struct swarm *swarm = reading->swarm;
    AUTO_JSON json_object *lists = json_object_new_array();
    int32_t code = lists ? MEMORIES_OK : plugin_no_memory(swarm->call);
    for (size_t i = 0; !code && i < swarm->count && !reading->stopped; i++) {
        const struct swarm_node *node = &swarm->nodes[i];
        const struct memories_http_response *response = NULL;
        if (!node->info || node->is_too_old) { /* the node's own logs tell why */
            reading->is_partial = true;
            continue;
        }
        code = swarm_send(swarm, swarm_request(swarm, node, "GET", path, NULL), &response);
        AUTO_JSON json_object *containers = code ? NULL : swarm_document(response);
        reading->is_partial |= !containers;
        if (reading->wants_one_task)
            reading->failed |= json_object_array_put_idx(lists, i, json_ref(containers));
        else if (!code)
            code = read_node(reading, node, containers);
    }
    if (!code && reading->wants_one_task)
        code = read_one_task(reading, lists);
    /* The logs of nodes that do not answer now would else be read from their beginning in a later call. */
    json_each_member(reading->cursor, id, since)
        if (reading->is_partial && !json_get(reading->next, id))
            reading->failed |= json_set(reading->next, id, json_ref(since));
    return code;
}

int32_t swarmed_service_logs(struct memories_call *call, const char *request)
{
    AUTO_SWARM struct swarm swarm;
    int32_t code = swarm_open(&swarm, call, request);
    if (code)
        return code;
    swarm.timeout_ms = TIMEOUT_MS;
    AUTO_JSON json_object *result = json_object_new_object();
    struct reading reading = { .swarm = &swarm,
                               .lines = json_get_int(swarm.request, "lines", 100),
                               .cursor = json_get_object(swarm.request, "cursor"),
                               .next = json_set_new_object(result, "cursor"),
                               .has_times = json_get_bool(swarm.request, "timestamps", false) };
    if (reading.has_times) {
        reading.service = json_get_string(swarm.request, "service");
        reading.wants_one_task = reading.service && json_get_bool(swarm.request, "one_task", false);
        reading.since_ms = json_get_int(swarm.request, "since_ms", 0);
        reading.until_ms = json_get_int(swarm.request, "until_ms", 0);
    }
    code = read_nodes(&reading);
    if (code)
        return code;
    if (swarm.out_of_memory || reading.failed || json_set_int(result, "poll_after_ms", POLL_AFTER_MS))
        return plugin_no_memory(call);
    return plugin_result(call, STEAL(result));
}
