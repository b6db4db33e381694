/*
 * memories/logs.h - the logs of a deployment: as text for each node, or line by line in the order of their times
 *
 * A program includes memories/memories.h, which includes this file and describes the rules for all functions.
 */
#ifndef MEMORIES_LOGS_H
#define MEMORIES_LOGS_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

/* Gets the log text of one node as it comes. If it returns non-zero, the call ends. */
typedef int memories_log_fn(const char *node, const char *bytes, size_t count, void *user_data);
/* Sends the nodes' logs to on_log. node: NULL for all nodes. lines: the last lines of each log, this many; 0: all.
 * follow: goes on with new lines until memories_cancel. */
MEMORIES_API int memories_logs(memories_context *context, const char *id, const char *node, uint32_t lines, int follow,
                               memories_log_fn *on_log, void *user_data, memories_error **error);

/* One line of a log. Its strings are valid during the call of memories_log_line_fn. Since 1.2. */
struct memories_log_line {
    uint32_t size;         /* sizeof(struct memories_log_line) as the library knows it */
    uint32_t reserved;     /* 0 */
    int64_t time_ms;       /* when the line was written: milliseconds since 1970 */
    const char *timestamp; /* the same in RFC 3339: "2026-02-25T12:34:56.789Z" */
    const char *node;      /* the node on which it was written */
    const char *log;       /* the service or log that it belongs to; in a swarm the task: "web.1" */
    const char *text;      /* without the newline; a line of more than 64 KiB comes in parts */
    size_t length;         /* the length of text, which may contain NULs */
};
/* If it returns non-zero, the call ends. */
typedef int memories_log_line_fn(const struct memories_log_line *line, void *user_data);

#define MEMORIES_LOG_FOLLOW 1u /* goes on with new lines until memories_cancel */
/* The nodes' serial consoles in place of their logs, as the log "console". Each line has the time at which it was read.
 * Not with MEMORIES_LOG_FOLLOW, service, since or until. MEMORIES_UNSUPPORTED: the provider has none. Work that fails
 * because nodes do not come up sends such lines as MEMORIES_EVENT_WARNING with the operation "console". Since 1.3. */
#define MEMORIES_LOG_CONSOLE 2u

/* Start from MEMORIES_LOG_OPTIONS_INIT. Since 1.2. */
struct memories_log_options {
    uint32_t size;       /* sizeof(struct memories_log_options) */
    uint32_t flags;      /* MEMORIES_LOG_FOLLOW, MEMORIES_LOG_CONSOLE, or 0 */
    uint32_t lines;      /* the last lines of each log, this many; 0: all */
    uint32_t reserved;   /* 0 */
    const char *node;    /* NULL: all nodes */
    const char *service; /* only logs with this name; "web" also means its tasks, such as "web.1"; NULL: all */
    const char *since;   /* RFC 3339; lines from this time on; NULL: no limit */
    const char *until;   /* RFC 3339; lines before this time; NULL: no limit */
};
/* The defaults. */
#define MEMORIES_LOG_OPTIONS_INIT                                            \
    {                                                                        \
        sizeof(struct memories_log_options), 0, 0, 0, NULL, NULL, NULL, NULL \
    }
/* The same as a function. */
static inline struct memories_log_options memories_log_options_init(void)
{
    struct memories_log_options options = MEMORIES_LOG_OPTIONS_INIT;
    return options;
}

/* Sends the lines of all logs of a deployment in the order of their times. on_line is called from one thread at a time;
 * with MEMORIES_LOG_FOLLOW this is not always the same thread. options may be NULL. MEMORIES_UNSUPPORTED: a plugin does
 * not know the times. Since 1.2. */
MEMORIES_API int memories_log_lines(memories_context *context, const char *id,
                                    const struct memories_log_options *options, memories_log_line_fn *on_line,
                                    void *user_data, memories_error **error);

MEMORIES_END_DECLS

#endif
