/* unit_logs.c - the logs of a cloud's nodes, read from the nodes themselves, see unit_logs.h */
#include "operations/node/unit_logs.h"

#include <stdio.h>
#include <string.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/enter.h"
#include "operations/node/node_command.h"
#include "operations/node/units.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"

/* Nodes are read one after the other. */
#define NODES_MAX 10
#define LOGS_MAX 256
#define TIMEOUT_MS 120000
/* The pause between two rounds, and the one before the provider is asked what has become of a node. */
#define POLL_AFTER_MS 2000
#define REFRESH_AFTER_MS 10000

/* the text of unit_logs.sh */
extern const char script_unit_logs[];

bool unit_logs_are_readable(struct session *session)
{
    return units_are_used(session) && !exec_check(session, NULL);
}

void unit_logs_explain(struct session *session, memories_error **problem)
{
    memories_error *obstacle = NULL;
    if (session->provider->ops.provider.logs || !units_are_used(session) || !exec_check(session, &obstacle))
        return;

    memories_error_free(*problem);
    *problem = obstacle;
}

bool unit_logs_may_have_times(struct session *session)
{
    json_each(record_nodes(session->record), node)
        if (!shipment_of(node))
            return false;
    return unit_logs_are_readable(session);
}

/* ---- The script's output ---- */

static void send(struct unit_logs_parser *parser, const char *bytes, size_t count)
{
    const struct call_environment *environment = parser->environment;
    if (!parser->is_stopped && environment->on_stream(parser->node, bytes, count, environment->user_data))
        parser->is_stopped = true;
}

static void take_heading(struct unit_logs_parser *parser)
{
    long long bytes;
    parser->heading[parser->heading_length] = '\0';
    if (sscanf(parser->heading, "%18lld %255[A-Za-z0-9._-]", &bytes, parser->log) != 2 || bytes < 0 ||
        (json_object_object_length(parser->sizes) == LOGS_MAX && !json_get(parser->sizes, parser->log)))
        *parser->log = '\0';
    else if (json_set_int(parser->sizes, parser->log, bytes))
        parser->is_stopped = true;
}

/* A log gets its header only when it has a line. */
static void begin_line(struct unit_logs_parser *parser, char first)
{
    parser->line = first == '=' ? LINE_OF_SIZE : first == '|' && *parser->log ? LINE_OF_LOG : LINE_OF_LOGIN;
    parser->heading_length = 0;
    if (parser->line != LINE_OF_LOG || !strcmp(parser->log, parser->shown))
        return;
    char header[sizeof parser->log + 16];
    send(parser, header, (size_t)snprintf(header, sizeof header, "==> %s <==\n", parser->log));
    memcpy(parser->shown, parser->log, sizeof parser->shown);
}

int unit_logs_parse(const char *bytes, size_t count, void *user_data)
{
    struct unit_logs_parser *parser = user_data;
    for (const char *end = bytes + count; bytes < end && !parser->is_stopped;) {
        if (parser->line == LINE_BEGINS) {
            if (*bytes != '\n')
                begin_line(parser, *bytes);
            bytes++;
            continue;
        }
        const char *newline = memchr(bytes, '\n', (size_t)(end - bytes));
        size_t length = (size_t)((newline ? newline + 1 : end) - bytes);
        if (parser->line == LINE_OF_LOG)
            send(parser, bytes, length);
        if (parser->line == LINE_OF_SIZE) {
            size_t room = sizeof parser->heading - 1 - parser->heading_length, kept = length < room ? length : room;
            memcpy(parser->heading + parser->heading_length, bytes, kept);
            parser->heading_length += kept;
        }
        if (newline && parser->line == LINE_OF_SIZE)
            take_heading(parser);
        if (newline)
            parser->line = LINE_BEGINS;
        bytes += length;
    }
    return parser->is_stopped;
}

/* ---- Reading ---- */

struct reading {
    struct session *session;
    const struct log_request *wanted;
    json_object *resources;
    json_object *sizes;  /* {node: {log: bytes}}: how far the logs were read */
    json_object *warned; /* {node: true}: the user knows that it can't be read */
    json_object *shown;  /* {node: log}: the last header that was sent */
    bool is_first;       /* round */
    bool is_stopped;     /* by the caller's function */
    size_t missed;       /* the number of nodes that could not be read in this round */
};

static void reading_clear(struct reading *reading)
{
    json_object_put(reading->resources);
    json_object_put(reading->sizes);
    json_object_put(reading->warned);
    json_object_put(reading->shown);
}

/* The names of a node's units are those of its directories, with a "-" behind them. */
static int add_times_variable(json_object *words, const struct session *session)
{
    const char *prefix = units_prefix(session);
    int length = (int)strlen(prefix) - 1;
    return json_add_string(words, "env") ||
           json_add_format(words, "LOG_TIMES=/etc/%.*s/shipping/private/log-times", length, prefix);
}

/* The script's command line. Logs that appear after the first round are read from their beginning. New reference. */
static json_object *command_for(const struct reading *reading, json_object *sizes)
{
    AUTO_JSON json_object *words = json_object_new_array();
    AUTO_FREE char *lines = text_format("%u", sizes ? 0 : reading->wanted->lines);
    if (reading->wanted->timestamps && add_times_variable(words, reading->session))
        return NULL;
    int failed = json_add_string(words, "sh") || json_add_string(words, "-c") ||
                 json_add_string(words, script_unit_logs) || json_add_string(words, "sh") ||
                 json_add_string(words, units_log_directory(reading->session)) || json_add_string(words, lines);
    json_each_member(sizes, log, bytes)
        failed = failed || json_add_format(words, "%s=%lld", log, (long long)json_object_get_int64(bytes));
    return failed ? NULL : STEAL(words);
}

/* If the connection breaks, the next round begins where this one did: lines may come twice, and none is lost. */
static int read_node(struct reading *reading, const char *node, memories_error **error)
{
    AUTO_JSON json_object *sizes = json_object_new_object();
    AUTO_JSON json_object *words = command_for(reading, json_get_object(reading->sizes, node));
    AUTO_FREE const char **arguments = words ? child_arguments(words) : NULL;
    if (!sizes || !arguments)
        return error_no_memory(error);
    struct unit_logs_parser parser = { .environment = &reading->session->environment, .node = node, .sizes = sizes };
    snprintf(parser.shown, sizeof parser.shown, "%s", json_get_string_or(reading->shown, node, ""));
    const struct node_command command = { .node = node,
                                          .resources = reading->resources,
                                          .words = arguments,
                                          .doing = "read its logs",
                                          .on_output = unit_logs_parse,
                                          .user_data = &parser,
                                          .timeout_ms = TIMEOUT_MS };
    AUTO_ERROR memories_error *problem = NULL;
    int failed = node_command_run(reading->session, &command, &problem);
    if (parser.line == LINE_OF_LOG)
        send(&parser, "\n", 1);
    reading->is_stopped = parser.is_stopped;
    if (!failed && reading->wanted->timestamps && !json_first_entry(sizes))
        return error_with_hint(error, MEMORIES_UNSUPPORTED,
                               "update the deployment, so that its nodes record timestamps, or omit the options that "
                               "require timestamps",
                               "%s does not record when its log lines are written", node);
    if (json_set_string(reading->shown, node, parser.shown) ||
        (!failed && json_set(reading->sizes, node, json_ref(sizes))))
        return error_no_memory(error);
    return failed && !parser.is_stopped ? error_move(error, STEAL(problem)) : 0;
}

static void warn_once(struct reading *reading, const char *node, const memories_error *problem)
{
    AUTO_FREE char *text = text_format("the logs of %s are omitted: %s", node, memories_error_message(problem));
    if (text && !json_get(reading->warned, node) && !json_set_bool(reading->warned, node, true))
        session_say(reading->session, MEMORIES_EVENT_WARNING, "logs", text);
}

static const char *wanted_node(const struct reading *reading, size_t index)
{
    const char *node = json_get_string(json_object_array_get_idx(reading->resources, index), "node");
    return node && (!reading->wanted->node || !strcmp(node, reading->wanted->node)) ? node : NULL;
}

static size_t count_nodes(const struct reading *reading)
{
    size_t count = 0;
    for (size_t i = 0; i < json_count(reading->resources); i++)
        count += wanted_node(reading, i) != NULL;
    return count;
}

/* A node that can't be read causes a warning. It is an error if none can be read in the first round. */
static int read_round(struct reading *reading, memories_error **error)
{
    size_t count = count_nodes(reading);
    reading->missed = 0;
    for (size_t i = 0; !reading->is_stopped && i < json_count(reading->resources); i++) {
        const char *node = wanted_node(reading, i);
        AUTO_ERROR memories_error *problem = NULL;
        if (!node)
            continue;
        int failed = read_node(reading, node, &problem);
        bool lacks_times = failed == MEMORIES_UNSUPPORTED && reading->wanted->timestamps;
        reading->missed += failed != 0;
        if (failed == MEMORIES_CANCELLED || failed == MEMORIES_NO_MEMORY ||
            (reading->is_first && (reading->missed == count || lacks_times)))
            return error_move(error, STEAL(problem));
        if (failed)
            warn_once(reading, node, problem);
        else
            json_object_object_del(reading->warned, node);
    }
    return 0;
}

/* A node that did not answer may have another address by now. */
static int follow(struct reading *reading, memories_error **error)
{
    struct session *session = reading->session;
    int failed = 0;
    reading->is_first = false;
    if (reading->wanted->timestamps) /* an empty piece says that all further lines are new */
        reading->is_stopped |= session->environment.on_stream("", "", 0, session->environment.user_data) != 0;
    while (!failed && !reading->is_stopped) {
        clock_wait(reading->missed ? REFRESH_AFTER_MS : POLL_AFTER_MS, &session->context->cancel);
        if (atomic_load(&session->context->cancel))
            break;
        json_object *present = reading->missed ? session_refresh(session, NULL) : NULL;
        if (present)
            json_replace(&reading->resources, present);
        AUTO_ERROR memories_error *problem = NULL;
        if (read_round(reading, &problem) == MEMORIES_NO_MEMORY)
            failed = error_move(error, STEAL(problem));
    }
    return failed;
}

int unit_logs_read(struct session *session, const struct log_request *wanted, memories_error **error)
{
    __attribute__((cleanup(reading_clear))) struct reading reading = { .session = session,
                                                                       .wanted = wanted,
                                                                       .resources = session_refresh(session, error),
                                                                       .sizes = json_object_new_object(),
                                                                       .warned = json_object_new_object(),
                                                                       .shown = json_object_new_object(),
                                                                       .is_first = true };
    if (!reading.resources)
        return MEMORIES_FAILED;
    if (!reading.sizes || !reading.warned || !reading.shown)
        return error_no_memory(error);
    if (count_nodes(&reading) > NODES_MAX)
        return error_with_hint(
            error, MEMORIES_UNSUPPORTED,
            "select a node with --node, or set the key config.logging so that the cloud collects the logs",
            "the logs of %s are stored only on its %zu nodes, and at most %d nodes can be read at "
            "once",
            session->id, count_nodes(&reading), NODES_MAX);
    int failed = read_round(&reading, error);
    return failed || !wanted->follow ? failed : follow(&reading, error);
}
