/* log_file.h - a file that only grows, kept in a few pieces of limited size: NAME, NAME.1, NAME.2 … */
#ifndef LOCAL_NODE_LOG_FILE_H
#define LOCAL_NODE_LOG_FILE_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "plugins/providers/local/line_times.h"

struct log_file {
    int directory;  /* borrowed */
    char name[160]; /* within the directory; "" until log_file_open */
    int fd;         /* -1 while it can't be opened: each write tries again */
    int64_t size;
    int64_t bytes_max;  /* 0: no limit */
    uint32_t files;     /* pieces kept, the present one among them */
    const char *header; /* the first line of each piece, or NULL; borrowed */
    bool has_times;     /* notes when its text was written, see ../log_times.h */
    int times_fd;
    int64_t times_size;
    struct log_time last;
};

/* Continues the file if it exists. Neither this nor writing reports an error: on a full disk only lines are lost. */
void log_file_open(struct log_file *log, int directory, const char *name, int64_t bytes_max, uint32_t files,
                   const char *header);
/* From now on the times of the text are noted. */
void log_file_keep_times(struct log_file *log);
/* Pieces end with whole lines, unless a line is longer than `count` bytes. */
void log_file_write(struct log_file *log, const char *bytes, size_t count);
/* One line, behind the time: "2026-02-25T12:34:56.789Z text". */
void log_file_printf(struct log_file *log, const char *format, ...) __attribute__((format(printf, 2, 3)));
void log_file_close(struct log_file *log);

/* ---- log_expiry.c: deletes the text of logs that is older than some time ----
 *
 * A rotated file goes when all of it is that old. Of others the old beginning becomes a hole, which reads as NULs. So
 * no offset changes, and whoever appends to the file meanwhile loses nothing. */

/* path: a directory of logs, below `parent` (or AT_FDCWD). Any process may call this at any time. Of logs without times
 * (line_times.h) it notes how long they are, so these expire as exactly as it is called often. */
void log_expire(int parent, const char *path, int64_t keep_ms, int64_t now_ms);

/* Where the text of a log begins, behind what has expired. */
off_t log_text_begin(int fd);

#endif
