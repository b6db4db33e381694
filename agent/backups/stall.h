/*
 * stall.h - finds out whether the disk of a directory answers, without waiting for it
 *
 * A call to a share whose server is gone, or to a frozen file system, does not return, and may keep even a killed
 * process from ending. So a child process asks; one at a time for each directory.
 */
#ifndef AGENT_BACKUPS_STALL_H
#define AGENT_BACKUPS_STALL_H

#include "agent/base/clock.h"

#define STALL_MS MINUTE_MS

enum disk_answer {
    DISK_ANSWERS, /* if only with an error */
    DISK_SILENT,  /* not yet: ask again */
    DISK_STALLED, /* not for STALL_MS */
};

/* directory: absolute; it need not exist. Takes a second at most. Safe from any thread. */
enum disk_answer stall_probe(const char *directory);

#endif
