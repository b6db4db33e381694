/* follow.c - a provider's `logs`, out of a service that collects them, see follow.h */
#include "plugins/common/cloud/inspect/follow.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

#define LINES_DEFAULT 100
#define HOUR_MS (3600 * 1000LL)
#define FOLLOW_MS 2000
#define CANCEL_LOOK_MS 200
#define TRIES 12
#define PAUSE_LEAST_MS 1000
#define PAUSE_MOST_MS 20000

/* "NODE/LOG" */
#define LOG_BYTES 512
/* A long period is read in parts, each of which should have about this many events. */
#define EVENTS_MOST 20000
#define EVENTS_LEAST 5000
#define SEEN_FOR_MS 60000

struct reading {
    struct memories_call *call;
    const struct follow_source *source;
    json_object *seen;          /* {event id: true} of those that went out, or were too old to */
    json_object *seen_before;   /* the same of an earlier time: what nobody tells again is forgotten */
    int64_t turned_ms;          /* when the one became the other */
    int64_t looked_ms;          /* when the events were asked for last */
    char last[LOG_BYTES];       /* the log that went out last */
    bool stopped;               /* nobody listens any more */
    bool failed;                /* no memory */
    bool has_times;             /* each line begins with its time; the members below are for this only */
    int64_t since_ms, until_ms; /* 0: no bound */
};

static void wait_ms(struct memories_call *call, int64_t ms)
{
    int64_t until = plugin_host->monotonic_ms(call) + ms;
    while (!plugin_host->cancelled(call) && plugin_host->monotonic_ms(call) < until)
        nanosleep(&(struct timespec){ .tv_nsec = CANCEL_LOOK_MS * 1000000L }, NULL);
}

bool follow_try_again(struct memories_call *call, struct follow_patience *patience, int64_t retry_after_ms)
{
    if (++patience->tries == TRIES || plugin_host->cancelled(call))
        return false;
    int64_t pause_ms = patience->pause_ms ? patience->pause_ms : PAUSE_LEAST_MS;
    wait_ms(call, retry_after_ms ? retry_after_ms : pause_ms);
    patience->pause_ms = pause_ms * 2 < PAUSE_MOST_MS ? pause_ms * 2 : PAUSE_MOST_MS;
    return !plugin_host->cancelled(call);
}

bool follow_repeats(struct memories_call *call, struct follow_patience *patience,
                    const struct memories_error_detail *error)
{
    bool may_pass =
        error->code == MEMORIES_TRANSIENT || error->code == MEMORIES_THROTTLED || error->code == MEMORIES_TIMEOUT;
    return may_pass && follow_try_again(call, patience, error->retry_after_ms);
}

int32_t follow_refuse_uncollected(struct memories_call *call, const char *service)
{
    const char *hint = plugin_format(
        call, "deploy with `logging: {%s: {enabled: true}}`, or log in and read /var/log/memories", service);
    return plugin_fail(call, MEMORIES_UNSUPPORTED, "config.logging", hint, "the nodes' logs are not collected");
}

/* Returns false if the event belongs to no wanted node, or is outside of the wanted time. */
static bool read_event(const struct reading *reading, json_object *event, struct follow_line *line, char log[LOG_BYTES])
{
    *line = (struct follow_line){ 0 };
    if (!reading->source->read(reading->source->context, event, line) || !line->node || !line->log || !line->text ||
        line->time_ms < reading->since_ms || (reading->until_ms && line->time_ms >= reading->until_ms))
        return false;
    snprintf(log, LOG_BYTES, "%s/%s", line->node, line->log);
    return true;
}

/* If memory runs out here, a line may be printed twice. */
static void note_seen(struct reading *reading, const struct follow_line *line)
{
    if (line->id)
        json_set_bool(reading->seen, line->id, true);
}

static void forget_old(struct reading *reading, int64_t now_ms)
{
    json_object *empty =
        now_ms - reading->turned_ms > reading->source->late_ms + SEEN_FOR_MS ? json_object_new_object() : NULL;
    if (!empty)
        return;
    json_replace(&reading->seen_before, reading->seen);
    reading->seen = empty;
    reading->turned_ms = now_ms;
}

/* A header is a piece of its own when times are asked for, so that no line can be taken for one. */
static void send_line(struct reading *reading, const struct follow_line *line, const char *log)
{
    if (line->id && (json_get(reading->seen, line->id) || json_get(reading->seen_before, line->id)))
        return;
    note_seen(reading, line);
    char header[LOG_BYTES] = "", time[32] = "";
    if (strcmp(reading->last, log) != 0)
        snprintf(header, sizeof header, "%s==> %s <==\n", *reading->last && !reading->has_times ? "\n" : "", line->log);
    if (reading->has_times && *header) {
        reading->stopped = plugin_host->stream(reading->call, line->node, header, strlen(header));
        *header = '\0';
    }
    if (reading->has_times)
        snprintf(time, sizeof time, "%lld ", (long long)line->time_ms);
    snprintf(reading->last, sizeof reading->last, "%s", log);
    AUTO_FREE char *text = text_format("%s%s%s\n", header, time, line->text);
    if (!text)
        reading->failed = true;
    else if (!reading->stopped && plugin_host->stream(reading->call, line->node, text, strlen(text)))
        reading->stopped = true;
}

static void send_events(struct reading *reading, json_object *events)
{
    struct follow_line line;
    char log[LOG_BYTES];
    json_each_while(events, event, !reading->stopped)
        if (read_event(reading, event, &line, log))
            send_line(reading, &line, log);
}

/* The events of the last hour, or of a longer time if that hour has fewer than `lines`. NULL: an error was reported. */
static json_object *last_events(struct reading *reading, size_t lines)
{
    static const int64_t hours[] = { 1, 24, 30 * 24 };
    const struct follow_source *source = reading->source;
    json_object *events = NULL;
    for (size_t i = 0; i < ARRAY_COUNT(hours); i++) {
        json_object_put(events);
        reading->looked_ms = plugin_host->now_ms(reading->call);
        int64_t end_ms = reading->until_ms ? reading->until_ms : reading->looked_ms;
        int64_t since_ms = reading->since_ms ? reading->since_ms : end_ms - hours[i] * HOUR_MS;
        events = source->events_between(source->context, since_ms, reading->until_ms);
        if (!events || reading->since_ms || json_count(events) >= lines)
            break;
    }
    return events;
}

/* The last so many lines of each log. */
static int32_t send_last(struct reading *reading, size_t lines)
{
    AUTO_JSON json_object *events = last_events(reading, lines), *left = json_object_new_object();
    struct follow_line line;
    char log[LOG_BYTES];
    int failed = !left;
    if (!events)
        return MEMORIES_FAILED;
    json_each(events, event)
        if (read_event(reading, event, &line, log))
            failed |= json_set_int(left, log, json_get_int(left, log, 0) + 1);
    json_each_while(events, event, !failed && !reading->stopped) {
        if (!read_event(reading, event, &line, log))
            continue;
        int64_t count = json_get_int(left, log, 0);
        failed |= json_set_int(left, log, count - 1);
        if ((size_t)count > lines)
            note_seen(reading, &line);
        else
            send_line(reading, &line, log);
    }
    return failed ? plugin_no_memory(reading->call) : MEMORIES_OK;
}

/* Everything, in parts: as much of the time at once as has a number of events that fits into memory. */
static int32_t send_all(struct reading *reading)
{
    const struct follow_source *source = reading->source;
    int64_t now_ms = plugin_host->now_ms(reading->call), width_ms = HOUR_MS;
    int64_t at_ms = (reading->since_ms ? reading->since_ms : now_ms - 30 * 24 * HOUR_MS) / 1000 * 1000;
    int64_t end_ms = reading->until_ms ? reading->until_ms : now_ms;
    while (at_ms < end_ms && !reading->stopped && !plugin_host->cancelled(reading->call)) {
        bool is_last = end_ms - at_ms <= width_ms;
        reading->looked_ms = plugin_host->now_ms(reading->call);
        const void *round = plugin_round_begin(reading->call);
        AUTO_JSON json_object *events =
            source->events_between(source->context, at_ms, is_last ? reading->until_ms : at_ms + width_ms);
        if (!events)
            return MEMORIES_FAILED;
        send_events(reading, events);
        plugin_round_end(reading->call, round);
        at_ms += width_ms;
        if (json_count(events) > EVENTS_MOST && width_ms >= 2000)
            width_ms = width_ms / 2000 * 1000;
        else if (json_count(events) < EVENTS_LEAST)
            width_ms *= 2;
        if (!is_last && at_ms < now_ms - source->late_ms) { /* later ones may be told again */
            json_replace(&reading->seen, json_object_new_object());
        }
    }
    return reading->seen ? MEMORIES_OK : plugin_no_memory(reading->call);
}

static int32_t send_new(struct reading *reading)
{
    const struct follow_source *source = reading->source;
    if (reading->has_times) /* what comes from here on is new */
        reading->stopped = reading->stopped || plugin_host->stream(reading->call, "", "", 0);
    while (!reading->stopped && !reading->failed && !plugin_host->cancelled(reading->call)) {
        wait_ms(reading->call, FOLLOW_MS);
        if (plugin_host->cancelled(reading->call))
            break;
        int64_t now_ms = plugin_host->now_ms(reading->call);
        const void *round = plugin_round_begin(reading->call);
        AUTO_JSON json_object *events =
            source->events_between(source->context, reading->looked_ms - source->late_ms, 0);
        if (!events)
            return plugin_host->cancelled(reading->call) ? MEMORIES_OK : MEMORIES_FAILED;
        reading->looked_ms = now_ms;
        send_events(reading, events);
        plugin_round_end(reading->call, round);
        forget_old(reading, now_ms);
    }
    return MEMORIES_OK;
}

int32_t follow_logs(struct memories_call *call, const struct follow_source *source, json_object *request)
{
    struct reading reading = { .call = call,
                               .source = source,
                               .seen = json_object_new_object(),
                               .turned_ms = plugin_host->now_ms(call),
                               .has_times = json_get_bool(request, "timestamps", false) };
    int64_t lines = json_get_int(request, "lines", LINES_DEFAULT);
    if (reading.has_times) {
        reading.since_ms = json_get_int(request, "since_ms", 0);
        reading.until_ms = json_get_int(request, "until_ms", 0);
    }
    int32_t code = !reading.seen ? plugin_no_memory(call)
                   : lines > 0   ? send_last(&reading, (size_t)lines)
                                 : send_all(&reading);
    if (!code && !reading.stopped && json_get_bool(request, "follow", false))
        code = send_new(&reading);
    json_object_put(reading.seen);
    json_object_put(reading.seen_before);
    return !code && reading.failed ? plugin_no_memory(call) : code;
}
