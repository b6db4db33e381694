/*
 * log_lines.c - memories_log_lines: the lines of all logs in the order of their times
 *
 * Provider and topology send the logs as text, one log after the other, with the time before each line. The lines that
 * exist when the call begins are sorted as a whole (operations/api/inspect/log_merge.h). With MEMORIES_LOG_FOLLOW,
 * provider and topology each go on in a thread of their own. The topology is asked every second, and then all lines up
 * to this time are sent in order.
 */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "common/base/mask.h"
#include "common/base/utf8.h"
#include "common/product/log_header.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/store/resource.h"
#include "operations/api/inspect/log_merge.h"
#include "operations/logs/log_names.h"
#include "operations/logs/provider_logs.h"
#include "operations/logs/service_logs.h"
#include "operations/node/unit_logs.h"
#include "operations/session/filter.h"
#include "operations/session/log_request.h"

/* A longer line comes in parts: a node can't fill this process's memory. */
#define LINE_MAX_BYTES (64u << 10)

struct reader;

/* Provider or topology: the log that its text comes from, and the line that is not finished yet. */
struct sender {
    struct reader *reader;
    char *node, *log;
    struct buffer line;
    int64_t time_ms; /* the time of the last line */
    bool is_within;  /* a part of this line was sent, so the text that follows does not begin with a time */
    bool is_new;     /* everything that existed at the beginning has come */
};

struct reader {
    struct session *session;
    struct log_request wanted;
    memories_log_line_fn *on_line;
    void *user_data;
    pthread_mutex_t lock; /* protects everything below */
    struct log_merge *merge;
    struct sender provider, topology;
    int64_t latest_ms;   /* the time of the newest line that has come */
    int64_t due_ms;      /* the same when the last round of services ended */
    bool has_lines;      /* one was wanted */
    atomic_bool stopped; /* nobody listens any more; for good */
    memories_error *problem;
};

/* ---- From text to lines ---- */

static bool is_wanted(const struct reader *reader, const struct sender *sender)
{
    const struct log_request *wanted = &reader->wanted;
    return (!wanted->service || log_is_of_service(sender->log ? sender->log : "", wanted->service)) &&
           sender->time_ms >= wanted->since_ms && (!wanted->until_ms || sender->time_ms < wanted->until_ms);
}

/* Reads the time before a line ("1772022898123 "). Returns its length, or 0 if there is none. */
static size_t read_time(const char *bytes, size_t count, int64_t *time_ms)
{
    int64_t value = 0;
    size_t at = 0;
    for (; at < count && at < 15 && bytes[at] >= '0' && bytes[at] <= '9'; at++)
        value = value * 10 + (bytes[at] - '0');
    if (!at || at == count || bytes[at] != ' ')
        return 0;
    *time_ms = value;
    return at + 1;
}

static void end_line(struct reader *reader, struct sender *sender, bool is_whole)
{
    size_t skipped = sender->is_within ? 0 : read_time(sender->line.data, sender->line.length, &sender->time_ms);
    if (sender->time_ms > reader->latest_ms)
        reader->latest_ms = sender->time_ms;
    struct buffer *line = &sender->line;
    filter_catch_up(reader->session);
    line->length =
        skipped + filter_bytes(reader->session, line->length ? line->data + skipped : NULL, line->length - skipped);
    size_t kept =
        json_count(reader->session->filter.mask) && line->length > 2 * MASK_OVERLAP_BYTES ? MASK_OVERLAP_BYTES : 0;
    size_t length = is_whole ? line->length : utf8_uncut_bytes(line->data, line->length - kept);
    bool wanted = !reader->stopped && is_wanted(reader, sender);
    reader->has_lines |= wanted;
    if (wanted &&
        log_merge_add(reader->merge, sender->time_ms, sender->node ? sender->node : "", sender->log ? sender->log : "",
                      length ? line->data + skipped : "", length - skipped, &reader->problem))
        reader->stopped = true;
    buffer_drop(line, length);
    sender->is_within = !is_whole;
}

/* Selects the log that the next text belongs to. This ends the last line of the log before. */
static void turn_to(struct reader *reader, struct sender *sender, const char *node, char *log)
{
    if (sender->line.length)
        end_line(reader, sender, true);
    sender->is_within = false;
    if (log) {
        free(sender->log);
        sender->log = log;
    }
    if (sender->node && !strcmp(sender->node, node))
        return;
    free(sender->node);
    sender->node = strdup(node);
}

static void take_text(struct reader *reader, struct sender *sender, const char *bytes, size_t count)
{
    while (count && !reader->stopped) {
        const char *end = memchr(bytes, '\n', count);
        size_t part = end ? (size_t)(end - bytes) : count;
        buffer_add_bytes(&sender->line, bytes, part);
        if (sender->line.failed) {
            error_no_memory(&reader->problem);
            reader->stopped = true;
        } else if (end || sender->line.length >= LINE_MAX_BYTES) {
            end_line(reader, sender, end != NULL);
        }
        part += end != NULL;
        bytes += part;
        count -= part;
    }
}

/* ---- Out ---- */

static void hand_out(struct reader *reader, int64_t until_ms)
{
    int stopped = 0;
    if (!reader->stopped &&
        (log_merge_emit(reader->merge, until_ms, reader->on_line, reader->user_data, &stopped, &reader->problem) ||
         stopped))
        reader->stopped = true;
}

static bool is_live(const struct reader *reader)
{
    return reader->provider.is_new && reader->topology.is_new;
}

/* Whether only the time of a line has come. The text that belongs to it follows, and may look like a header. */
static bool has_only_time(const struct sender *sender)
{
    int64_t ignored;
    return !sender->is_within && sender->line.length &&
           read_time(sender->line.data, sender->line.length, &ignored) == sender->line.length;
}

static int take(struct sender *sender, const char *node, const char *bytes, size_t count)
{
    struct reader *reader = sender->reader;
    LOCK_SCOPE(&reader->lock);
    char *log = has_only_time(sender) ? NULL : log_header_name(bytes, count);
    if (log || !sender->node || strcmp(sender->node, node) != 0)
        turn_to(reader, sender, node, log);
    if (!log)
        take_text(reader, sender, bytes, count);
    return reader->stopped;
}

/* An empty piece means that all following lines are new. */
static int on_nodes(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct reader *reader = user_data;
    if (count && take(&reader->provider, node, bytes, count))
        return 1;
    LOCK_SCOPE(&reader->lock);
    bool was_live = is_live(reader);
    reader->provider.is_new = reader->provider.is_new || !count;
    /* if there are services, new lines are sent after these were asked */
    if (is_live(reader) && (!was_live || !service_logs_has(reader->session)))
        hand_out(reader, INT64_MAX);
    return reader->stopped;
}

static int on_services(const char *node, const char *bytes, size_t count, void *user_data)
{
    return take(&((struct reader *)user_data)->topology, node, bytes, count);
}

/* ---- Both at once ---- */

/* At the end of a round, the lines that were written before it began are complete and are handed out. So are the lines
 * of the round before, even if their node's clock is ahead of this machine's. */
static void end_round(void *user_data, int64_t began_ms)
{
    struct reader *reader = user_data;
    LOCK_SCOPE(&reader->lock);
    bool was_live = is_live(reader);
    reader->topology.is_new = true;
    if (is_live(reader))
        hand_out(reader, !was_live ? INT64_MAX : reader->due_ms > began_ms ? reader->due_ms : began_ms);
    reader->due_ms = reader->latest_ms;
}

static void *follow_services(void *argument)
{
    struct service_logs *services = argument;
    struct reader *reader = services->environment.user_data;
    service_logs_follow(services, &reader->stopped, end_round);
    return NULL;
}

static void advise_plain_logs(const struct session *session, memories_error **error)
{
    AUTO_FREE char *known = STEAL((*error)->hint);
    error_hint(error,
               "if you omit the options that require timestamps, `memories logs %s` reads the log files on "
               "the nodes%s%s",
               session->id, known ? "; else " : "", known ? known : "");
}

/* If the provider has no logs, those of the services are shown all the same. */
static int read_provider(struct reader *reader, bool has_services, memories_error **error)
{
    struct session *session = reader->session;
    AUTO_ERROR memories_error *problem = NULL;
    int failed = logs_of_nodes(session, &session->environment, &reader->wanted, &problem);
    if (failed == MEMORIES_UNSUPPORTED && !reader->wanted.console)
        unit_logs_explain(session, &problem);

    bool needs_files = failed == MEMORIES_UNSUPPORTED && !has_services && !reader->wanted.console;
    if (needs_files && unit_logs_may_have_times(session))
        return unit_logs_read(session, &reader->wanted, error);
    if (needs_files && unit_logs_are_readable(session))
        advise_plain_logs(session, &problem);
    if (failed != MEMORIES_UNSUPPORTED || !has_services)
        return failed ? error_move(error, STEAL(problem)) : 0;
    logs_warn_missing(session, problem);
    on_nodes("", "", 0, reader);
    return 0;
}

static int follow(struct reader *reader, struct service_logs *services, memories_error **error)
{
    pthread_t thread;
    bool has_services = services->request;
    reader->topology.is_new = !has_services;
    if (has_services && pthread_create(&thread, NULL, follow_services, services))
        return error_no_memory(error);
    int failed = read_provider(reader, has_services, error);
    if (failed)
        atomic_store(&reader->stopped, true);
    if (has_services)
        pthread_join(thread, NULL);
    return failed;
}

static int read_all(struct reader *reader, memories_error **error)
{
    AUTO_SERVICE_LOGS struct service_logs services = { 0 };
    struct session *session = reader->session;
    bool has_services = !reader->wanted.console && service_logs_has(session);
    int failed = has_services ? service_logs_open(&services, session, &reader->wanted, on_services, reader, error) : 0;
    if (!failed && reader->wanted.follow)
        return follow(reader, &services, error);
    if (!failed)
        failed = read_provider(reader, has_services, error);
    if (!failed && has_services && !atomic_load(&reader->stopped))
        failed = service_logs_ask(&services, &reader->stopped, error);
    turn_to(reader, &reader->provider, "", NULL);
    turn_to(reader, &reader->topology, "", NULL);
    if (!failed)
        hand_out(reader, INT64_MAX);
    return failed;
}

/* ---- The call ---- */

static int read_bound(const char *text, const char *name, int64_t *time_ms, memories_error **error)
{
    if (!text || !clock_parse(text, time_ms))
        return 0;
    return error_set(error, MEMORIES_INVALID, "%s: \"%s\" is not a time like 2026-02-25T12:00:00Z", name, text);
}

static int read_options(struct log_request *wanted, const struct memories_log_options *given, memories_error **error)
{
    struct memories_log_options options = MEMORIES_LOG_OPTIONS_INIT;
    if (ARGUMENT_OPTIONS(memories_log_options, until, &options, given, error) ||
        argument_flags(options.flags, MEMORIES_LOG_FOLLOW | MEMORIES_LOG_CONSOLE, error))
        return MEMORIES_INVALID;
    *wanted = (struct log_request){ .node = options.node,
                                    .service = options.service,
                                    .lines = options.lines,
                                    .follow = options.flags & MEMORIES_LOG_FOLLOW,
                                    .console = options.flags & MEMORIES_LOG_CONSOLE,
                                    .timestamps = true };
    if (wanted->console && (wanted->follow || options.service || options.since || options.until))
        return error_set(error, MEMORIES_INVALID, "console output can't be followed, or filtered by service or time");
    if (read_bound(options.since, "since", &wanted->since_ms, error) ||
        read_bound(options.until, "until", &wanted->until_ms, error))
        return MEMORIES_INVALID;
    if (!options.until || wanted->since_ms <= wanted->until_ms)
        return 0;
    return error_with_hint(error, MEMORIES_INVALID, "set `since` to a time before `until`",
                           "`since` (%s) is later than `until` (%s)", options.since, options.until);
}

/* Plugins that are older than timestamps send only text. */
static int require_times(const struct plugin *plugin, bool has_logs, memories_error **error)
{
    if (!has_logs || json_get_bool(plugin->description, "log_timestamps", false))
        return 0;
    return error_with_hint(error, MEMORIES_UNSUPPORTED,
                           "omit the options that require timestamps; `memories logs` then prints one log after "
                           "another, without merging them by time",
                           "%s does not report timestamps for log lines", plugin->name);
}

static int read_in_order(struct reader *reader, memories_error **error)
{
    struct session *session = reader->session;
    if (require_times(session->provider, session->provider->ops.provider.logs, error) ||
        require_times(session->topology, !reader->wanted.console && service_logs_has(session), error))
        return MEMORIES_UNSUPPORTED;
    reader->merge = log_merge_new(session->context->state_dir);
    if (!reader->merge)
        return error_no_memory(error);
    session->environment.on_log = NULL; /* the text goes to the caller as the answer, and not as events */
    session->environment.on_stream = on_nodes;
    session->environment.user_data = reader;
    int failed = read_all(reader, error);
    if (!failed && reader->problem)
        failed = error_move(error, STEAL(reader->problem));
    /* while logs are followed, a service that does not exist yet may still come */
    if (!failed && !reader->has_lines && reader->wanted.service && !reader->wanted.follow)
        failed = log_names_require(session, &reader->wanted, error);
    memories_error_free(reader->problem);
    log_merge_free(reader->merge);
    return failed;
}

static void sender_clear(struct sender *sender)
{
    free(sender->node);
    free(sender->log);
    buffer_clear(&sender->line);
}

int memories_log_lines(memories_context *context, const char *id, const struct memories_log_options *options,
                       memories_log_line_fn *on_line, void *user_data, memories_error **error)
{
    context_begin(context);
    AUTO_ERROR memories_error *problem = NULL;
    struct reader reader = { .on_line = on_line, .user_data = user_data, .lock = PTHREAD_MUTEX_INITIALIZER };
    reader.provider.reader = reader.topology.reader = &reader;
    bool is_right = !argument_given(on_line, "on_line", &problem) && !read_options(&reader.wanted, options, &problem);
    reader.session = is_right ? session_find_partial(context, id, &problem) : NULL;
    if (!reader.session)
        return error_move(error, STEAL(problem));
    int failed = FIRST_FAILURE(filter_prepare_logs(reader.session, reader.wanted.since_ms, &problem),
                               read_in_order(&reader, &problem));
    pthread_mutex_destroy(&reader.lock);
    sender_clear(&reader.provider);
    sender_clear(&reader.topology);
    session_free(reader.session);
    error_move(error, STEAL(problem));
    return failed;
}
