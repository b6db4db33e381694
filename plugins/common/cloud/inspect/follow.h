/*
 * follow.h - a provider's `logs`, out of a service that collects the nodes' logs
 *
 * Such a service tells the events since a time. First the last lines of each log go out, then, if that is asked for,
 * what comes, as tail(1) does it: a header tells when the text goes on with another log. This waits by itself, since
 * lines go out as they come: the core can't begin again.
 */
#ifndef PLUGINS_COMMON_CLOUD_FOLLOW_H
#define PLUGINS_COMMON_CLOUD_FOLLOW_H

#include <json-c/json.h>

#include "common/base/buffer.h"
#include "sdk/kit/plugin.h"

/* What an event says. */
struct follow_line {
    const char *id;   /* by which it is known when it is told again; NULL: it has none */
    const char *node; /* whose log it is, and */
    const char *log;  /* which of them: "memories-server" */
    const char *text; /* without the end of its line */
    int64_t time_ms;  /* when it was written */
};

struct follow_source {
    void *context; /* for the functions */
    /* The events since a time and before another one (0: up to now), in order: a new array. More may be among them, up
     * to whole seconds. NULL: reported. */
    json_object *(*events_between)(void *context, int64_t since_ms, int64_t until_ms);
    /* false: it is of no node. Texts stay valid until the next call. */
    bool (*read)(void *context, json_object *event, struct follow_line *line);
    /* How long after it was written a line is told at the latest: that far back is looked again. */
    int64_t late_ms;
};

/* request: of the slot. The text goes out by host->stream. */
int32_t follow_logs(struct memories_call *call, const struct follow_source *source, json_object *request);

/* Repeating what may pass, after pauses that grow, for two and a half minutes: searching is something that clouds allow
 * a few times a second or a minute only. Begins as {0}. */
struct follow_patience {
    int tries;
    int64_t pause_ms;
};

/* After a failure that may pass: waits, and tells whether to try again. retry_after_ms: the service's wish, or 0. */
bool follow_try_again(struct memories_call *call, struct follow_patience *patience, int64_t retry_after_ms);

/* The same after any error, or none: false unless it is one that may pass. */
bool follow_repeats(struct memories_call *call, struct follow_patience *patience,
                    const struct memories_error_detail *error);

/* Reports that the deployment has no such service. service: its key in the configuration, "cloudwatch". */
int32_t follow_refuse_uncollected(struct memories_call *call, const char *service);

/* ---- console.c: a provider's `logs` for a request with "console": what the nodes have written to their serial
 * consoles ---- */

struct console {
    struct buffer bytes;                /* as the machine has written them */
    struct memories_error_detail error; /* the cloud's; code 0: none */
};

/* Reads the console of the node with these outputs. A code is returned, and the reason reported, only when nothing
 * could be sent. */
typedef int32_t console_reader(void *client, struct memories_call *call, json_object *outputs, struct console *console);

/* request: of the slot. The lines go out by host->stream, as valid UTF-8 without control characters. */
int32_t console_send(struct memories_call *call, json_object *request, console_reader *reader, void *client);

#endif
