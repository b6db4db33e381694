/*
 * log_expiry.h - deletes the text of logs that is older than some time
 *
 * A rotated file goes when all of it is that old. Of others the old beginning becomes a hole, which reads as NULs. So
 * no offset changes, and whoever appends to the file meanwhile loses nothing.
 */
#ifndef LOCAL_NODE_LOG_EXPIRY_H
#define LOCAL_NODE_LOG_EXPIRY_H

#include <stdint.h>
#include <sys/types.h>

/* path: a directory of logs, below `parent` (or AT_FDCWD). Any process may call this at any time. Of logs without times
 * (log_times.h) it notes how long they are, so these expire as exactly as it is called often. */
void log_expire(int parent, const char *path, int64_t keep_ms, int64_t now_ms);

/* Where the text of a log begins, behind what has expired. */
off_t log_text_begin(int fd);

#endif
