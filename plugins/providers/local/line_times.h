/*
 * line_times.h - the time of each line of one file of a log
 *
 * The supervisor notes the times (line_times.h). Text that it has not written has no notes, such as the logs of a
 * machine's own services. Then a line has the time that is in its text, or that of the line before; the first lines
 * have the time of the file's last change.
 */
#ifndef LOCAL_LINE_TIMES_H
#define LOCAL_LINE_TIMES_H

#include <stdint.h>
#include <sys/types.h>

/* ---- The format of the times of a log ----
 *
 * Most programs write their output without times. So the supervisor writes FILE.times beside each file of a log. It
 * notes there at which time the text after a certain byte was written. The provider reads these files. */

#define LOG_TIMES_SUFFIX ".times"

/* One note: the time of the text from this byte to that of the next note. Both numbers ascend, unless the clock was set
 * back. */
struct log_time {
    uint64_t offset;
    int64_t time_ms; /* since 1970 */
};

/* ---- line_times.c ---- */

struct line_times {
    int fd;         /* the file with the notes; -1: there is none */
    off_t position; /* of the next note */
    struct log_time present, next;
    bool has_present, has_next;
    int64_t changed_ms;   /* the file, when it was opened */
    int64_t otherwise_ms; /* for a line without any time */
};

/* log: the file's path; fd: the file itself. */
void line_times_open(struct line_times *times, const char *log, int fd);
void line_times_close(struct line_times *times);

/* The time of the line that begins at this offset. The offsets of several calls must ascend. */
int64_t line_times_at(struct line_times *times, off_t offset, const char *line, size_t count);

/* Where the first line begins that was written at that time or later; the end of the file when none was. */
off_t line_times_find(struct line_times *times, int fd, int64_t time_ms);

/* The time within the first hundred bytes of a line: "2026-02-25T12:34:56.789Z", also with an offset; 0: none. */
int64_t line_times_read(const char *line, size_t count);

#endif
