/* line_times.c - the time of each line of one file of a log, see line_times.h */
#include "plugins/providers/local/line_times.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/digits.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/log_file.h"

/* The beginning of a line, in which a time is looked for. */
#define HEAD_BYTES 100

void line_times_open(struct line_times *times, const char *log, int fd)
{
    *times = (struct line_times){ .fd = -1 };
    AUTO_FREE char *path = text_format("%s" LOG_TIMES_SUFFIX, log);
    struct stat info;
    times->fd = path ? open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK) : -1;
    if (times->fd >= 0 && (fstat(times->fd, &info) || !S_ISREG(info.st_mode)))
        line_times_close(times);
    if (!fstat(fd, &info))
        times->changed_ms = (int64_t)info.st_mtim.tv_sec * 1000 + info.st_mtim.tv_nsec / 1000000;
    times->otherwise_ms = times->changed_ms;
}

void line_times_close(struct line_times *times)
{
    cleanup_fd(&times->fd);
}

/* ---- Times within lines ---- */

/* Reads a time such as "2026-02-25T12:34:56.789+01:00" at the beginning of the text; 0: there is none, or it has no
 * time zone. */
static int64_t read_time(const char *at)
{
    struct tm parts = { 0 };
    int hours = 0, minutes = 0;
    if (!digits_read(&at, 4, &parts.tm_year) || *at++ != '-' || !digits_read(&at, 2, &parts.tm_mon) || *at++ != '-' ||
        !digits_read(&at, 2, &parts.tm_mday) || (*at != 'T' && *at != ' '))
        return 0;
    at++;
    if (!digits_read(&at, 2, &parts.tm_hour) || *at++ != ':' || !digits_read(&at, 2, &parts.tm_min) || *at++ != ':' ||
        !digits_read(&at, 2, &parts.tm_sec))
        return 0;
    int64_t ms = *at == '.' || *at == ',' ? clock_read_fraction_us(&at) / 1000 : 0;
    char zone = *at++;
    if (zone != 'Z' && zone != '+' && zone != '-')
        return 0;
    if (zone != 'Z' && (!digits_read(&at, 2, &hours) || (*at == ':' && !*++at) || !digits_read(&at, 2, &minutes)))
        return 0;
    parts.tm_year -= 1900;
    parts.tm_mon -= 1;
    int64_t offset_s = (hours * 60 + minutes) * 60;
    return ((int64_t)timegm(&parts) - (zone == '-' ? -offset_s : offset_s)) * 1000 + ms;
}

int64_t line_times_read(const char *line, size_t count)
{
    char head[HEAD_BYTES + 1];
    const char *end = memchr(line, '\n', count);
    count = end ? (size_t)(end - line) : count;
    count = count < HEAD_BYTES ? count : HEAD_BYTES;
    memcpy(head, line, count);
    head[count] = '\0';
    for (const char *dash = memchr(head, '-', count); dash; dash = strchr(dash + 1, '-')) {
        int64_t time_ms = dash - head >= 4 ? read_time(dash - 4) : 0;
        if (time_ms > 0)
            return time_ms;
    }
    return 0;
}

/* ---- Notes ---- */

static bool read_note(const struct line_times *times, off_t position, struct log_time *note)
{
    return times->fd >= 0 && pread(times->fd, note, sizeof *note, position) == (ssize_t)sizeof *note;
}

/* The number of notes before the first one that has at least the wanted time, or (by_time false) the wanted offset. */
static off_t count_before(const struct line_times *times, bool by_time, struct log_time wanted)
{
    struct stat info;
    struct log_time note;
    off_t first = 0, behind = times->fd < 0 || fstat(times->fd, &info) ? 0 : info.st_size / (off_t)sizeof note;
    while (first < behind) {
        off_t middle = first + (behind - first) / 2;
        if (read_note(times, middle * (off_t)sizeof note, &note) &&
            (by_time ? note.time_ms < wanted.time_ms : note.offset < wanted.offset))
            first = middle + 1;
        else
            behind = middle;
    }
    return first;
}

/* Goes to the last note that is not after the offset. */
static void move_to(struct line_times *times, uint64_t offset)
{
    if (!times->position && !times->has_next && offset) {
        off_t before = count_before(times, false, (struct log_time){ .offset = offset });
        times->position = before ? (before - 1) * (off_t)sizeof times->next : 0;
    }
    for (;;) {
        if (!times->has_next)
            times->has_next = read_note(times, times->position, &times->next);
        if (!times->has_next || times->next.offset > offset)
            return;
        times->present = times->next;
        times->has_present = true;
        times->has_next = false;
        times->position += (off_t)sizeof times->next;
    }
}

int64_t line_times_at(struct line_times *times, off_t offset, const char *line, size_t count)
{
    move_to(times, (uint64_t)offset);
    if (times->has_present)
        return times->present.time_ms;
    int64_t time_ms = line_times_read(line, count);
    if (time_ms)
        times->otherwise_ms = time_ms;
    return times->otherwise_ms;
}

/* ---- Searching ---- */

/* The beginning of the next line, or the offset itself if a line begins there. */
static off_t end_of_line(int fd, off_t offset)
{
    char bytes[4096];
    off_t at = offset ? offset - 1 : 0;
    while (offset) {
        ssize_t got = pread(fd, bytes, sizeof bytes, at);
        const char *end = got > 0 ? memchr(bytes, '\n', (size_t)got) : NULL;
        if (end)
            return at + (end - bytes) + 1;
        if (got <= 0)
            return at;
        at += got;
    }
    return 0;
}

/* The first such line in front of `end`, by the times in the text itself; `end` or behind it: there is none. */
static off_t find_in_text(const struct line_times *times, int fd, off_t end, int64_t time_ms)
{
    struct line_times seen = { .fd = -1, .otherwise_ms = times->changed_ms };
    int copy = dup(fd);
    AUTO_FILE FILE *file = copy < 0 ? NULL : fdopen(copy, "r");
    AUTO_FREE char *line = NULL;
    size_t capacity = 0;
    ssize_t count = 0;
    off_t offset = log_text_begin(fd);
    if (!file && copy >= 0)
        close(copy);
    if (!file || fseeko(file, offset, SEEK_SET))
        end = 0;
    for (; offset < end && (count = getline(&line, &capacity, file)) > 0; offset += count)
        if (line_times_at(&seen, 0, line, (size_t)count) >= time_ms)
            break;
    return offset;
}

off_t line_times_find(struct line_times *times, int fd, int64_t time_ms)
{
    struct stat info;
    struct log_time note;
    if (fstat(fd, &info))
        return 0;
    if (!read_note(times, 0, &note))
        return find_in_text(times, fd, info.st_size, time_ms);
    if (note.offset && time_ms <= note.time_ms) {
        off_t found = find_in_text(times, fd, (off_t)note.offset, time_ms);
        if (found < (off_t)note.offset)
            return found;
    }
    off_t first = count_before(times, true, (struct log_time){ .time_ms = time_ms });
    if (!read_note(times, first * (off_t)sizeof note, &note) || note.offset > (uint64_t)info.st_size)
        return info.st_size;
    off_t begin = log_text_begin(fd);
    return (off_t)note.offset <= begin ? begin : end_of_line(fd, (off_t)note.offset);
}
