/*
 * log_reader.h - sends the text of the nodes' logs to whoever has called the slot `logs`
 *
 * Every service has a file of its own, which its supervisor rotates by renaming: NAME.log, NAME.log.1 … . As in
 * tail(1), a header tells when the text changes to another file; an unfinished line is broken there.
 */
#ifndef LOCAL_LOG_READER_H
#define LOCAL_LOG_READER_H

#include <sys/types.h>

#include "plugins/providers/local/line_times.h"
#include "plugins/providers/local/local.h"

/* It stands in the place of a node's name, and can't be one. */
#define LOG_BALANCER_NAME "load balancer"

/* One log: of a service, of the bootstrap's commands, or of the supervisor. */
struct log {
    char *node;
    char *directory; /* the node's log directory */
    char *file;      /* "etcd.log" */
    int fd;          /* of the file that is being read; -1 before */
    off_t offset;
    ino_t inode;
    struct line_times times; /* of that file; only when times are asked for */
};

#define LOG_NONE SIZE_MAX

struct log_reader {
    struct memories_call *call;
    const struct local *local;
    struct log *logs;
    size_t count;
    size_t capacity;
    size_t last;                /* the log whose text was sent last, by position; LOG_NONE at first */
    bool is_midway;             /* that text ended within a line */
    bool stopped;               /* the receiver wants no more text */
    bool follows;               /* the logs stay open for new text */
    const char *service;        /* the only one that is asked for; NULL: all */
    bool has_times;             /* each line begins with its time */
    int64_t since_ms, until_ms; /* 0: no bound */
    int64_t keep_ms;            /* of the last node; 0: for ever */
};

/* A new string; NULL: no memory. */
char *log_directory(const struct local *local, const char *node);

/* Sends the last lines of each of a node's logs. */
int32_t log_reader_send_node(struct log_reader *reader, const char *node, size_t lines, struct problem *problem);
/* Sends what has been written to a file since it was read last, if it is a log that is asked for. */
void log_reader_send_new(struct log_reader *reader, const char *node, const char *directory, const char *file);
/* The same for all logs that have been read. */
void log_reader_send_all_new(struct log_reader *reader);

void log_reader_clear(struct log_reader *reader);

/* ---- log_follow.c: waits for new text in the nodes' logs, and for new logs and nodes ---- */

/* Returns when the call is cancelled, or its receiver wants no more. wanted: the only node that is asked for, or NULL.
 */
int32_t log_follow(struct log_reader *reader, const char *wanted, struct problem *problem);

#endif
