/* log_file.c - a file that only grows, kept in a few pieces of limited size: NAME, NAME.1, NAME.2 … */
#include "plugins/providers/local/node/log_file.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/clock.h"
#include "common/base/io.h"
#include "common/base/text.h"
#include "common/base/variadic.h"
#include "plugins/providers/local/node/base.h"

/* A service may have laid a link or a FIFO where a log is to be. */
#define SAFELY (O_NOFOLLOW | O_NOCTTY | O_NONBLOCK)

/* Writes all bytes or none, so that a full disk leaves no incomplete line before the next one. */
static void append(struct log_file *log, const char *bytes, size_t count)
{
    if (log->fd < 0)
        return;
    if (!write_all(log->fd, bytes, count))
        log->size += (int64_t)count;
    else if (ftruncate(log->fd, (off_t)log->size))
        log->size = lseek(log->fd, 0, SEEK_END);
}

/* ---- Times ---- */

static void open_times(struct log_file *log)
{
    char name[sizeof log->name + sizeof LOG_TIMES_SUFFIX];
    snprintf(name, sizeof name, "%s" LOG_TIMES_SUFFIX, log->name);
    log->times_fd = openat(log->directory, name, O_WRONLY | O_CREAT | O_CLOEXEC | SAFELY, 0600);
    struct stat info;
    off_t size = log->times_fd >= 0 && !fstat(log->times_fd, &info) ? info.st_size : 0;
    log->times_size = size - size % (off_t)sizeof(struct log_time);
    log->last = (struct log_time){ 0 };
    /* A new log needs new notes of times, so old ones are deleted. */
    if (log->times_fd >= 0 && !log->size && log->times_size && !ftruncate(log->times_fd, 0))
        log->times_size = 0;
}

/* The note is written before the text, so that a reader of the line finds its time. Text of the same millisecond has
 * one note; when the notes are longer than the text, it is one a second. On a full disk only notes are lost. */
static void note_time(struct log_file *log)
{
    struct log_time now = { (uint64_t)log->size, clock_now_ms() };
    int64_t least_ms = log->times_size > log->size + 65536 ? 1000 : 1;
    bool is_same = now.time_ms >= log->last.time_ms && now.time_ms - log->last.time_ms < least_ms;
    if (log->times_fd < 0 || is_same)
        return;
    if (pwrite(log->times_fd, &now, sizeof now, (off_t)log->times_size) != (ssize_t)sizeof now)
        return;
    log->times_size += (int64_t)sizeof now;
    log->last = now;
}

/* ---- Text ---- */

static void open_piece(struct log_file *log)
{
    log->fd = openat(log->directory, log->name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | SAFELY, 0600);
    struct stat info;
    log->size = log->fd >= 0 && !fstat(log->fd, &info) ? info.st_size : 0;
    if (!log->size && log->header)
        append(log, log->header, strlen(log->header));
    if (log->has_times && log->fd >= 0)
        open_times(log);
}

void log_file_open(struct log_file *log, int directory, const char *name, int64_t bytes_max, uint32_t files,
                   const char *header)
{
    *log = (struct log_file){
        .directory = directory, .fd = -1, .times_fd = -1, .bytes_max = bytes_max, .files = files, .header = header
    };
    snprintf(log->name, sizeof log->name, "%s", name);
    open_piece(log);
}

void log_file_keep_times(struct log_file *log)
{
    log->has_times = true;
    if (log->fd >= 0)
        open_times(log);
}

/* suffix: "" or that of the times. */
static void rename_piece(const struct log_file *log, uint32_t number, const char *suffix)
{
    const char *former = number > 1 ? SHORT_TEXT(16, ".%u", number - 1) : "";
    renameat(log->directory, SHORT_TEXT(sizeof log->name + 24, "%s%s%s", log->name, former, suffix), log->directory,
             SHORT_TEXT(sizeof log->name + 24, "%s.%u%s", log->name, number, suffix));
}

static void rotate(struct log_file *log)
{
    for (uint32_t number = log->files > 1 ? log->files - 1 : 0; number; number--) {
        rename_piece(log, number, "");
        if (log->has_times)
            rename_piece(log, number, LOG_TIMES_SUFFIX);
    }
    if (log->files <= 1)
        unlinkat(log->directory, log->name, 0);
    log_file_close(log);
    open_piece(log);
}

void log_file_write(struct log_file *log, const char *bytes, size_t count)
{
    if (log->fd < 0)
        open_piece(log);
    note_time(log);
    if (log->bytes_max && log->size + (int64_t)count > log->bytes_max) {
        const char *line_end = memchr(bytes, '\n', count);
        size_t rest_of_line = line_end ? (size_t)(line_end - bytes) + 1 : 0;
        append(log, bytes, rest_of_line);
        rotate(log);
        note_time(log);
        bytes += rest_of_line;
        count -= rest_of_line;
    }
    append(log, bytes, count);
}

void log_file_printf(struct log_file *log, const char *format, ...)
{
    char line[2048];
    clock_format(clock_now_ms(), true, line);
    size_t length = strlen(line);
    line[length++] = ' ';
    int text = VARIADIC_RESULT(format, vsnprintf, line + length, sizeof line - length - 1);
    length += text < 0 ? 0 : (size_t)text;
    if (length > sizeof line - 2)
        length = sizeof line - 2;
    line[length++] = '\n';
    log_file_write(log, line, length);
}

void log_file_close(struct log_file *log)
{
    cleanup_fd(&log->fd);
    if (log->has_times && log->times_fd >= 0)
        close(log->times_fd);
    log->fd = log->times_fd = -1;
}
