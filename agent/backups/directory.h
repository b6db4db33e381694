/*
 * directory.h - whether a directory can take backups
 *
 * A disk that is not mounted leaves an empty directory, or none, on another disk. So a directory gets a marker when it
 * is first used, and has to show that later.
 */
#ifndef AGENT_BACKUPS_DIRECTORY_H
#define AGENT_BACKUPS_DIRECTORY_H

#include <stdint.h>

#include "agent/base/clock.h"

/* These return false with the reason in *why, a new string; that is NULL without memory. */

/* Creates the directory and its marker, unless they are there. */
bool directory_claim(const char *directory, char **why);
bool directory_is_marked(const char *directory, char **why);
bool directory_has_room(const char *directory, int64_t bytes, char **why);

/* Removes the temporary files of a backup for this path whose process was killed. */
void directory_remove_drafts(const char *path);

/* ---- stall.c: finds out whether the disk of a directory answers, without waiting for it ----
 *
 * A call to a share whose server is gone, or to a frozen file system, does not return, and may keep even a killed
 * process from ending. So a child process asks; one at a time for each directory. */

#define STALL_MS MINUTE_MS

enum disk_answer {
    DISK_ANSWERS, /* if only with an error */
    DISK_SILENT,  /* not yet: ask again */
    DISK_STALLED, /* not for STALL_MS */
};

/* directory: absolute; it need not exist. Takes a second at most. Safe from any thread. */
enum disk_answer stall_probe(const char *directory);

#endif
