/*
 * logs.c - the slot `logs`: the output of the nodes' services, and of the balancer
 *
 * Every service has a file of its own, which its supervisor rotates by renaming: NAME.log, NAME.log.1 … . As in
 * tail(1), a header tells when the text changes to another file; an unfinished line is broken there.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "plugins/common/cleanup.h"
#include "plugins/common/json.h"
#include "plugins/common/plugin.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/definition.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/line_times.h"
#include "plugins/providers/local/local.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/log_expiry.h"

#define CHUNK_BYTES 65536
#define LINES_DEFAULT 100
/* How often a cancellation is checked while nothing is written. */
#define CANCEL_POLL_MS 200
#define SUFFIX ".log"
/* It stands in the place of a node's name, and can't be one. */
#define BALANCER_NAME "load balancer"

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

#define NOBODY SIZE_MAX

struct reader {
    struct memories_call *call;
    const struct local *local;
    struct log *logs;
    size_t count;
    size_t capacity;
    size_t last;    /* the log whose text was sent last, by position; NOBODY at first */
    bool is_midway; /* that text ended within a line */
    bool stopped;   /* the receiver wants no more text */
    bool follows;   /* the logs stay open for new text */
    const char *service;        /* the only one that is asked for; NULL: all */
    bool has_times;             /* each line begins with its time */
    int64_t since_ms, until_ms; /* 0: no bound */
    int64_t keep_ms; /* of the last node; 0: for ever */
};

/* ---- output ---- */

static void send_bytes(struct reader *reader, const struct log *log, const char *bytes, size_t count)
{
    if (!reader->stopped)
        reader->stopped = plugin_host->stream(reader->call, log->node, bytes, count) != 0;
}

static void send_header(struct reader *reader, const struct log *log)
{
    char header[512];
    int length =
        snprintf(header, sizeof header, "==> %.*s <==\n", (int)(strlen(log->file) - strlen(SUFFIX)), log->file);
    if (reader->last != NOBODY && reader->is_midway)
        send_bytes(reader, &reader->logs[reader->last], "\n", 1);
    send_bytes(reader, log, header, (size_t)length);
}

/* Sends each line after its time, "1772022898123 serving". */
static void send_lines(struct reader *reader, const struct log *log, struct line_times *times, off_t offset,
                       const char *bytes, size_t count)
{
    AUTO_FREE char *text = NULL;
    size_t length = 0;
    FILE *lines = open_memstream(&text, &length);
    if (!lines)
        return;
    for (const char *at = bytes, *end = bytes + count; at < end;) {
        const char *line_end = memchr(at, '\n', (size_t)(end - at)), *next = line_end ? line_end + 1 : end;
        if (at > bytes || !reader->is_midway)
            fprintf(lines, "%lld ", (long long)line_times_at(times, offset + (at - bytes), at, (size_t)(end - at)));
        fwrite(at, 1, (size_t)(next - at), lines);
        at = next;
    }
    if (!fclose(lines))
        send_bytes(reader, log, text, length);
}

static void send_text(struct reader *reader, const struct log *log, struct line_times *times, off_t offset,
                      const char *bytes, size_t count)
{
    size_t position = (size_t)(log - reader->logs);
    if (!count)
        return;
    if (reader->last != position) {
        send_header(reader, log);
        reader->is_midway = false;
    }
    if (reader->has_times)
        send_lines(reader, log, times, offset, bytes, count);
    else
        send_bytes(reader, log, bytes, count);
    reader->last = position;
    reader->is_midway = bytes[count - 1] != '\n';
}

/* Sends the text from `offset` to `end`. Returns the end of the sent text. */
static off_t send_rest(struct reader *reader, const struct log *log, struct line_times *times, int fd, off_t offset,
                       off_t end)
{
    AUTO_FREE char *chunk = malloc(CHUNK_BYTES);
    while (chunk && !reader->stopped && offset < end) {
        ssize_t got = pread(fd, chunk, end - offset < CHUNK_BYTES ? (size_t)(end - offset) : CHUNK_BYTES, offset);
        if (got < 0 && errno == EINTR)
            continue;
        if (got <= 0)
            break;
        send_text(reader, log, times, offset, chunk, (size_t)got);
        offset += got;
    }
    return offset;
}

/* ---- the last lines ---- */

/* times: opened too, unless NULL. */
static int open_log(const struct log *log, unsigned rotation, struct line_times *times)
{
    AUTO_FREE char *path = rotation ? local_format("%s/%s.%u", log->directory, log->file, rotation)
                                    : local_format("%s/%s", log->directory, log->file);
    /* The node's programs may have created any file here. Without O_NONBLOCK, opening a FIFO would wait for a
     * writer. */
    int fd = path ? open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK) : -1;
    struct stat info;
    if (fd >= 0 && (fstat(fd, &info) || !S_ISREG(info.st_mode))) {
        close(fd);
        return -1;
    }
    if (fd >= 0 && times)
        line_times_open(times, path, fd);
    return fd;
}

/* The wanted part of a file. */
struct span {
    off_t from, to;
};

static struct span find_span(const struct reader *reader, struct line_times *times, int fd)
{
    struct stat info;
    struct span span = { log_text_begin(fd), fstat(fd, &info) ? 0 : info.st_size };
    off_t since = reader->since_ms ? line_times_find(times, fd, reader->since_ms) : 0;
    if (since > span.from)
        span.from = since;
    if (reader->until_ms)
        span.to = line_times_find(times, fd, reader->until_ms);
    return span;
}

/* Finds the beginning of the last *lines lines before `behind`, from the end. *lines: how many are still missing. */
static off_t find_last_lines(int fd, off_t behind, size_t *lines)
{
    AUTO_FREE char *chunk = malloc(CHUNK_BYTES);
    if (!chunk)
        return 0;
    off_t end = behind;
    bool is_last_byte = true;
    while (end > 0) {
        size_t size = end < CHUNK_BYTES ? (size_t)end : CHUNK_BYTES;
        ssize_t got = pread(fd, chunk, size, end - (off_t)size);
        if (got <= 0)
            return 0;
        for (ssize_t i = got - 1; i >= 0; i--, is_last_byte = false) {
            /* The last line break ends a line. Each other one is before the beginning of a line. */
            if (chunk[i] != '\n' || is_last_byte)
                continue;
            if (--*lines == 0)
                return end - (off_t)size + i + 1;
        }
        end -= got;
    }
    if (behind)
        --*lines;
    return 0;
}

/* Finds the rotated file, and the place in it, at which the last lines begin. */
static unsigned find_beginning(const struct reader *reader, const struct log *log, size_t lines, off_t *offset)
{
    for (unsigned rotation = 0;; rotation++) {
        struct line_times times = { .fd = -1 };
        AUTO_FD int fd = open_log(log, rotation, reader->has_times ? &times : NULL);
        if (fd < 0) {
            *offset = 0;
            return rotation ? rotation - 1 : 0;
        }
        struct span span = find_span(reader, &times, fd);
        line_times_close(&times);
        *offset = find_last_lines(fd, span.to, &lines);
        if (*offset < span.from)
            *offset = span.from;
        if (!lines || span.from)
            return rotation;
    }
}

/* Goes back through the rotated files until there are enough lines, then sends them oldest first. */
static void send_last_lines(struct reader *reader, struct log *log, size_t lines)
{
    for (unsigned rotation = find_beginning(reader, log, lines, &log->offset); rotation > 0;
         rotation--, log->offset = 0) {
        struct line_times times = { .fd = -1 };
        AUTO_FD int fd = open_log(log, rotation, reader->has_times ? &times : NULL);
        if (fd >= 0)
            send_rest(reader, log, &times, fd, log->offset, find_span(reader, &times, fd).to);
        line_times_close(&times);
    }
    struct stat info;
    log->fd = open_log(log, 0, reader->has_times ? &log->times : NULL);
    if (log->fd < 0 || fstat(log->fd, &info))
        return;
    log->inode = info.st_ino;
    log->offset = send_rest(reader, log, &log->times, log->fd, log->offset,
                            reader->until_ms ? find_span(reader, &log->times, log->fd).to : INT64_MAX);
    if (reader->follows)
        return;
    close(log->fd);
    log->fd = -1;
    line_times_close(&log->times);
}

/* ---- which logs there are ---- */

static bool is_log(const char *name)
{
    size_t length = strlen(name);
    return length > strlen(SUFFIX) && !strcmp(name + length - strlen(SUFFIX), SUFFIX);
}

/* Whether the file is a log of the wanted service. */
static bool is_wanted(const struct reader *reader, const char *name)
{
    size_t length = reader->service ? strlen(reader->service) : 0;
    return is_log(name) && (!reader->service || (strlen(name) == length + strlen(SUFFIX) &&
                                                 !memcmp(name, reader->service, length)));
}

static bool is_known(const struct reader *reader, const char *node, const char *file)
{
    for (size_t i = 0; i < reader->count; i++)
        if (!strcmp(reader->logs[i].node, node) && !strcmp(reader->logs[i].file, file))
            return true;
    return false;
}

/* The texts are copied. */
static struct log *add_log(struct reader *reader, const char *node, const char *directory, const char *file)
{
    if (reader->count == reader->capacity) {
        size_t capacity = reader->capacity ? reader->capacity * 2 : 16;
        struct log *grown = realloc(reader->logs, capacity * sizeof *grown);
        if (!grown)
            return NULL;
        reader->logs = grown;
        reader->capacity = capacity;
    }
    struct log *log = &reader->logs[reader->count];
    *log = (struct log){ .node = strdup(node),
                         .directory = strdup(directory),
                         .file = strdup(file),
                         .fd = -1,
                         .times = { .fd = -1 } };
    if (!log->node || !log->directory || !log->file) {
        free(log->node);
        free(log->directory);
        free(log->file);
        return NULL;
    }
    reader->count++;
    return log;
}

static char *log_directory(const struct local *local, const char *node)
{
    AUTO_FREE char *parent =
        strcmp(node, BALANCER_NAME) ? local_node_directory(local, node) : balancer_directory(local);
    return parent ? local_format("%s/log", parent) : NULL;
}

/* A running node's supervisor does this itself. The balancer's does not: its logs are kept as long as the nodes'. */
static void expire(struct reader *reader, const char *node, const char *directory)
{
    struct problem ignored = { 0 };
    AUTO_JSON json_object *definition = strcmp(node, BALANCER_NAME) ? definition_read(reader->local, node, &ignored) : NULL;
    if (definition)
        reader->keep_ms = json_get_int(json_get(definition, "monitoring"), "log_keep_s", 0) * 1000;
    AUTO_FREE char *home = definition ? local_node_directory(reader->local, node) : NULL;
    if (reader->keep_ms > 0 && !(home && node_is_running(home)))
        log_expire(AT_FDCWD, directory, reader->keep_ms, node_now_ms());
}

static int32_t send_node(struct reader *reader, const char *node, size_t lines, struct problem *problem)
{
    AUTO_FREE char *directory = log_directory(reader->local, node);
    struct local_names names;
    if (!directory)
        return problem_no_memory(problem);
    expire(reader, node, directory);
    if (local_directory_list(directory, &names, problem))
        return problem->code;
    for (size_t i = 0; i < names.count && !reader->stopped; i++) {
        struct log *log = is_wanted(reader, names.names[i]) ? add_log(reader, node, directory, names.names[i]) : NULL;
        if (log)
            send_last_lines(reader, log, lines);
    }
    local_names_clear(&names);
    return 0;
}

/* ---- following ---- */

/* Sends new text. After a rotation this is the rest of the old file, and then the new one. In machines, logrotate
 * copies the file and then empties it. */
static void catch_up(struct reader *reader, struct log *log)
{
    struct stat info;
    if (log->fd >= 0 && !fstat(log->fd, &info) && info.st_size < log->offset)
        log->offset = 0;
    AUTO_FREE char *path = reader->has_times && log->fd >= 0 && log->times.fd < 0
                               ? local_format("%s/%s", log->directory, log->file)
                               : NULL;
    if (path) /* the file with the times may exist by now */
        line_times_open(&log->times, path, log->fd);
    if (log->fd >= 0)
        log->offset = send_rest(reader, log, &log->times, log->fd, log->offset, INT64_MAX);
    struct line_times times = { .fd = -1 };
    int fd = open_log(log, 0, reader->has_times ? &times : NULL);
    if (fd < 0)
        return;
    if (log->fd >= 0 && !fstat(fd, &info) && info.st_ino == log->inode) {
        close(fd);
        line_times_close(&times);
        return;
    }
    if (log->fd >= 0)
        close(log->fd);
    line_times_close(&log->times);
    log->fd = fd;
    log->times = times;
    log->inode = fstat(fd, &info) ? 0 : info.st_ino;
    log->offset = send_rest(reader, log, &log->times, fd, 0, INT64_MAX);
}

/* A node's log directory. */
struct watched {
    int watch; /* -1: the node was deleted, and may be created again */
    char *node;
    char *directory;
};

/* The directory of all nodes is watched, too, because nodes may be created later. */
struct watching {
    struct reader *reader;
    const char *wanted; /* the only node that is asked for; NULL: all */
    int inotify;
    int nodes; /* the watch of the directory of all nodes; -1: there is none yet */
    struct watched *items;
    size_t count, capacity;
    bool is_incomplete; /* a node has no log directory yet: each turn looks for it */
};

static void watching_clear(struct watching *watching)
{
    for (size_t i = 0; i < watching->count; i++) {
        free(watching->items[i].node);
        free(watching->items[i].directory);
    }
    free(watching->items);
    if (watching->inotify >= 0)
        close(watching->inotify);
}

static struct watched *find_watched(const struct watching *watching, int watch)
{
    for (size_t i = 0; i < watching->count; i++)
        if (watching->items[i].watch == watch)
            return &watching->items[i];
    return NULL;
}

static struct watched *find_node(const struct watching *watching, const char *node)
{
    for (size_t i = 0; i < watching->count; i++)
        if (!strcmp(watching->items[i].node, node))
            return &watching->items[i];
    return NULL;
}

static struct watched *add_node(struct watching *watching, const char *node)
{
    if (watching->count == watching->capacity) {
        size_t capacity = watching->capacity ? watching->capacity * 2 : 16;
        struct watched *grown = realloc(watching->items, capacity * sizeof *grown);
        if (!grown)
            return NULL;
        watching->items = grown;
        watching->capacity = capacity;
    }
    struct watched *one = &watching->items[watching->count];
    *one = (struct watched){ -1, strdup(node), log_directory(watching->reader->local, node) };
    if (!one->node || !one->directory) {
        free(one->node);
        free(one->directory);
        return NULL;
    }
    watching->count++;
    return one;
}

static void take_file(struct reader *reader, const struct watched *watched, const char *file)
{
    if (!is_wanted(reader, file))
        return;
    if (!is_known(reader, watched->node, file))
        add_log(reader, watched->node, watched->directory, file);
    for (size_t i = 0; i < reader->count; i++)
        if (!strcmp(reader->logs[i].node, watched->node) && !strcmp(reader->logs[i].file, file))
            catch_up(reader, &reader->logs[i]);
}

/* A node that was created again has another directory. The watch of the former one may still exist, because an open
 * file keeps the directory. Text that was written before the watch is read after it has begun. */
static int32_t watch_node(struct watching *watching, const char *node, struct problem *problem)
{
    struct watched *watched = find_node(watching, node);
    if (!watched)
        watched = add_node(watching, node);
    if (!watched)
        return problem_no_memory(problem);
    int before = watched->watch;
    watched->watch = inotify_add_watch(watching->inotify, watched->directory, IN_MODIFY | IN_CREATE | IN_MOVED_TO);
    if (watched->watch < 0 && errno == ENOENT)
        watching->is_incomplete = true;
    else if (watched->watch < 0)
        return problem_set_errno(problem, errno, "can't watch %s", watched->directory);
    if (watched->watch < 0 || watched->watch == before)
        return 0;
    struct local_names files;
    if (local_directory_list(watched->directory, &files, problem))
        return problem->code;
    for (size_t i = 0; i < files.count && !watching->reader->stopped; i++)
        take_file(watching->reader, watched, files.names[i]);
    local_names_clear(&files);
    return 0;
}

static int32_t look_for_nodes(struct watching *watching, struct problem *problem)
{
    AUTO_FREE char *directory = local_nodes_directory(watching->reader->local);
    struct local_names nodes;
    if (!directory)
        return problem_no_memory(problem);
    if (watching->nodes < 0)
        watching->nodes = inotify_add_watch(watching->inotify, directory, IN_CREATE | IN_MOVED_TO);
    if (watching->nodes < 0 && errno != ENOENT)
        return problem_set_errno(problem, errno, "can't watch %s", directory);
    watching->is_incomplete = watching->nodes < 0;
    if (local_directory_list(directory, &nodes, problem))
        return problem->code;
    for (size_t i = 0; i < nodes.count && !problem->code && !watching->reader->stopped; i++)
        if (!watching->wanted || !strcmp(nodes.names[i], watching->wanted))
            watch_node(watching, nodes.names[i], problem);
    local_names_clear(&nodes);
    if (!problem->code && !watching->wanted && balancer_exists(watching->reader->local))
        watch_node(watching, BALANCER_NAME, problem);
    return problem->code;
}

/* No watch tells when the balancer is created. */
static bool has_new_balancer(const struct watching *watching)
{
    const struct watched *watched = find_node(watching, BALANCER_NAME);
    return !watching->wanted && (!watched || watched->watch < 0) && balancer_exists(watching->reader->local);
}

static void handle_event(struct watching *watching, const struct inotify_event *event)
{
    struct reader *reader = watching->reader;
    struct watched *watched = find_watched(watching, event->wd);
    bool is_over = event->mask & IN_IGNORED; /* the directory is gone */
    if (event->wd == watching->nodes || is_over)
        watching->is_incomplete = true;
    if (is_over && event->wd == watching->nodes)
        watching->nodes = -1;
    if (is_over && watched)
        watched->watch = -1;
    else if (event->len && watched)
        take_file(reader, watched, event->name);
    /* There were too many events, and some were dropped. So all directories are read again. */
    watching->is_incomplete |= event->mask & IN_Q_OVERFLOW;
    for (size_t i = 0; event->mask & IN_Q_OVERFLOW && i < reader->count; i++)
        catch_up(reader, &reader->logs[i]);
}

static void handle_events(struct watching *watching)
{
    _Alignas(struct inotify_event) char buffer[16384];
    ssize_t got = read(watching->inotify, buffer, sizeof buffer);
    for (char *at = buffer; got > 0 && at < buffer + got && !watching->reader->stopped;) {
        const struct inotify_event *event = (const struct inotify_event *)at;
        handle_event(watching, event);
        at += sizeof *event + event->len;
    }
}

static int32_t follow(struct reader *reader, const char *wanted, struct problem *problem)
{
    struct watching watching = {
        .reader = reader, .wanted = wanted, .inotify = inotify_init1(IN_CLOEXEC | IN_NONBLOCK), .nodes = -1
    };
    if (watching.inotify < 0)
        return problem_set_errno(problem, errno, "can't watch the logs");
    look_for_nodes(&watching, problem);
    if (reader->has_times && !problem->code && !reader->stopped) /* the text from here on is new */
        reader->stopped = plugin_host->stream(reader->call, "", "", 0) != 0;
    while (!problem->code && !reader->stopped && !plugin_host->cancelled(reader->call)) {
        struct pollfd ready = { .fd = watching.inotify, .events = POLLIN };
        if (poll(&ready, 1, CANCEL_POLL_MS) > 0)
            handle_events(&watching);
        if (watching.is_incomplete || has_new_balancer(&watching))
            look_for_nodes(&watching, problem);
    }
    watching_clear(&watching);
    return problem->code;
}

/* ---- the slot ---- */

static void reader_clear(struct reader *reader)
{
    for (size_t i = 0; i < reader->count; i++) {
        if (reader->logs[i].fd >= 0)
            close(reader->logs[i].fd);
        line_times_close(&reader->logs[i].times);
        free(reader->logs[i].node);
        free(reader->logs[i].directory);
        free(reader->logs[i].file);
    }
    free(reader->logs);
}

static int32_t read_logs(struct reader *reader, json_object *document, struct problem *problem)
{
    json_object *resources = json_get_array(document, "resources");
    const char *wanted = json_get_string(document, "node");
    int64_t lines = json_get_int(document, "lines", LINES_DEFAULT);
    size_t count = 0;
    for (size_t i = 0; i < json_count(resources) && !problem->code && !reader->stopped; i++) {
        const char *key = json_get_string(json_at(resources, i), "key");
        const char *node = key ? local_node_of_key(key) : NULL;
        if (!node || (wanted && strcmp(node, wanted) != 0))
            continue;
        count++;
        send_node(reader, node, lines > 0 ? (size_t)lines : SIZE_MAX, problem);
    }
    if (!problem->code && !wanted)
        send_node(reader, BALANCER_NAME, lines > 0 ? (size_t)lines : SIZE_MAX, problem);
    if (!problem->code && wanted && !count)
        problem_set(problem, MEMORIES_NOT_FOUND, "there is no node %s", wanted);
    if (!problem->code && !reader->stopped && json_get_bool(document, "follow", false))
        follow(reader, wanted, problem);
    return problem->code;
}

int32_t local_logs(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of logs");
    if (!document)
        return MEMORIES_INTERNAL;
    struct reader reader = { .call = call, .local = instance, .last = NOBODY };
    reader.follows = json_get_bool(document, "follow", false);
    reader.has_times = json_get_bool(document, "timestamps", false);
    if (reader.has_times) {
        reader.service = json_get_string(document, "service");
        reader.since_ms = json_get_int(document, "since_ms", 0);
        reader.until_ms = json_get_int(document, "until_ms", 0);
    }
    struct problem problem = { 0 };
    int32_t failed = read_logs(&reader, document, &problem);
    reader_clear(&reader);
    return failed ? problem_fail(call, &problem) : MEMORIES_OK;
}
