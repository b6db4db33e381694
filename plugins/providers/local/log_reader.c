/* log_reader.c - sends the text of logs, see log_reader.h */
#include "plugins/providers/local/log_reader.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/definition.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/log_file.h"
#include "sdk/kit/plugin.h"

#define CHUNK_BYTES 65536
#define SUFFIX ".log"

/* ---- output ---- */

static void send_bytes(struct log_reader *reader, const struct log *log, const char *bytes, size_t count)
{
    if (!reader->stopped)
        reader->stopped = plugin_host->stream(reader->call, log->node, bytes, count) != 0;
}

static void send_header(struct log_reader *reader, const struct log *log)
{
    char header[512];
    int length =
        snprintf(header, sizeof header, "==> %.*s <==\n", (int)(strlen(log->file) - strlen(SUFFIX)), log->file);
    if (reader->last != LOG_NONE && reader->is_midway)
        send_bytes(reader, &reader->logs[reader->last], "\n", 1);
    send_bytes(reader, log, header, (size_t)length);
}

/* Sends each line after its time, "1772022898123 serving". */
static void send_lines(struct log_reader *reader, const struct log *log, struct line_times *times, off_t offset,
                       const char *bytes, size_t count)
{
    AUTO_BUFFER struct buffer lines = { 0 };
    for (const char *at = bytes, *end = bytes + count; at < end;) {
        const char *line_end = memchr(at, '\n', (size_t)(end - at)), *next = line_end ? line_end + 1 : end;
        if (at > bytes || !reader->is_midway)
            buffer_printf(&lines, "%lld ",
                          (long long)line_times_at(times, offset + (at - bytes), at, (size_t)(end - at)));
        buffer_add_bytes(&lines, at, (size_t)(next - at));
        at = next;
    }
    if (!lines.failed)
        send_bytes(reader, log, lines.data, lines.length);
}

static void send_text(struct log_reader *reader, const struct log *log, struct line_times *times, off_t offset,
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
static off_t send_rest(struct log_reader *reader, const struct log *log, struct line_times *times, int fd, off_t offset,
                       off_t end)
{
    AUTO_FREE char *chunk = malloc(CHUNK_BYTES);
    while (chunk && !reader->stopped && offset < end) {
        ssize_t got = TEMP_FAILURE_RETRY(
            pread(fd, chunk, end - offset < CHUNK_BYTES ? (size_t)(end - offset) : CHUNK_BYTES, offset));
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
    AUTO_FREE char *path = rotation ? text_format("%s/%s.%u", log->directory, log->file, rotation)
                                    : text_format("%s/%s", log->directory, log->file);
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

static struct span find_span(const struct log_reader *reader, struct line_times *times, int fd)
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
static unsigned find_beginning(const struct log_reader *reader, const struct log *log, size_t lines, off_t *offset)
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
static void send_last_lines(struct log_reader *reader, struct log *log, size_t lines)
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
    cleanup_fd(&log->fd);
    line_times_close(&log->times);
}

/* ---- which logs there are ---- */

static bool is_log(const char *name)
{
    size_t length = strlen(name);
    return length > strlen(SUFFIX) && !strcmp(name + length - strlen(SUFFIX), SUFFIX);
}

/* Whether the file is a log of the wanted service. */
static bool is_wanted(const struct log_reader *reader, const char *name)
{
    size_t length = reader->service ? strlen(reader->service) : 0;
    return is_log(name) &&
           (!reader->service || (strlen(name) == length + strlen(SUFFIX) && !memcmp(name, reader->service, length)));
}

static struct log *find_log(const struct log_reader *reader, const char *node, const char *file)
{
    for (size_t i = 0; i < reader->count; i++)
        if (!strcmp(reader->logs[i].node, node) && !strcmp(reader->logs[i].file, file))
            return &reader->logs[i];
    return NULL;
}

/* The texts are copied. */
static struct log *add_log(struct log_reader *reader, const char *node, const char *directory, const char *file)
{
    if (!ARRAY_RESERVE(reader->logs, reader->capacity, reader->count + 1))
        return NULL;
    struct log *log = &reader->logs[reader->count];
    *log = (struct log){
        .node = strdup(node), .directory = strdup(directory), .file = strdup(file), .fd = -1, .times = { .fd = -1 }
    };
    if (!log->node || !log->directory || !log->file) {
        free(log->node);
        free(log->directory);
        free(log->file);
        return NULL;
    }
    reader->count++;
    return log;
}

char *log_directory(const struct local *local, const char *node)
{
    AUTO_FREE char *parent =
        strcmp(node, LOG_BALANCER_NAME) ? local_node_directory(local, node) : balancer_directory(local);
    return parent ? text_format("%s/log", parent) : NULL;
}

/* A running node's supervisor does this itself. The balancer's does not: its logs are kept as long as the nodes'. */
static void expire(struct log_reader *reader, const char *node, const char *directory)
{
    struct problem ignored = { 0 };
    AUTO_JSON json_object *definition =
        strcmp(node, LOG_BALANCER_NAME) ? definition_read(reader->local, node, &ignored) : NULL;
    if (definition)
        reader->keep_ms = json_get_int(json_get(definition, "monitoring"), "log_keep_s", 0) * 1000;
    AUTO_FREE char *home = definition ? local_node_directory(reader->local, node) : NULL;
    if (reader->keep_ms > 0 && !(home && node_is_running(home)))
        log_expire(AT_FDCWD, directory, reader->keep_ms, clock_now_ms());
}

int32_t log_reader_send_node(struct log_reader *reader, const char *node, size_t lines, struct problem *problem)
{
    AUTO_FREE char *directory = log_directory(reader->local, node);
    AUTO_LOCAL_NAMES struct local_names names = { 0 };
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
    return 0;
}

/* ---- new text ---- */

/* Sends new text. After a rotation this is the rest of the old file, and then the new one. In machines, logrotate
 * copies the file and then empties it. */
static void catch_up(struct log_reader *reader, struct log *log)
{
    struct stat info;
    if (log->fd >= 0 && !fstat(log->fd, &info) && info.st_size < log->offset)
        log->offset = 0;
    AUTO_FREE char *path =
        reader->has_times && log->fd >= 0 && log->times.fd < 0 ? text_format("%s/%s", log->directory, log->file) : NULL;
    if (path) /* the file with the times may exist by now */
        line_times_open(&log->times, path, log->fd);
    struct line_times times = { .fd = -1 };
    int fd = open_log(log, 0, reader->has_times ? &times : NULL);
    if (log->fd >= 0) /* after the open: the old file may grow until there is a new one */
        log->offset = send_rest(reader, log, &log->times, log->fd, log->offset, INT64_MAX);
    if (fd < 0)
        return;
    if (log->fd >= 0 && !fstat(fd, &info) && info.st_ino == log->inode) {
        close(fd);
        line_times_close(&times);
        return;
    }
    cleanup_fd(&log->fd);
    line_times_close(&log->times);
    log->fd = fd;
    log->times = times;
    log->inode = fstat(fd, &info) ? 0 : info.st_ino;
    log->offset = send_rest(reader, log, &log->times, fd, 0, INT64_MAX);
}

void log_reader_send_new(struct log_reader *reader, const char *node, const char *directory, const char *file)
{
    if (!is_wanted(reader, file))
        return;
    struct log *log = find_log(reader, node, file);
    if (log || (log = add_log(reader, node, directory, file)))
        catch_up(reader, log);
}

void log_reader_send_all_new(struct log_reader *reader)
{
    for (size_t i = 0; i < reader->count; i++)
        catch_up(reader, &reader->logs[i]);
}

void log_reader_clear(struct log_reader *reader)
{
    for (size_t i = 0; i < reader->count; i++) {
        cleanup_fd(&reader->logs[i].fd);
        line_times_close(&reader->logs[i].times);
        free(reader->logs[i].node);
        free(reader->logs[i].directory);
        free(reader->logs[i].file);
    }
    free(reader->logs);
}
