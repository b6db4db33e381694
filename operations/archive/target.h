/*
 * target.h - where a new backup goes
 *
 * It is written to a temporary file first, so that nobody gets half of one. That file then takes the place of the one
 * that the name leads to. If the name means an open descriptor ("-", /dev/stdout, /dev/fd/N), it is copied there.
 */
#ifndef OPERATIONS_ARCHIVE_TARGET_H
#define OPERATIONS_ARCHIVE_TARGET_H

#include <stdatomic.h>

#include <memories/memories.h>

struct backup_target {
    const char *name; /* for messages */
    int fd;           /* the temporary file, mode 0600 */
    char *temporary;  /* its name; NULL: it has none */
    char *path;       /* where the links lead; NULL: to a descriptor */
    int former;       /* the backup that is at `path`; -1: there is none */
    int output;       /* that descriptor, borrowed; or -1 */
};
#define BACKUP_TARGET_INIT                   \
    {                                        \
        .fd = -1, .former = -1, .output = -1 \
    }

/* Refuses a terminal, and a name that leads to anything but a backup, an empty file or nothing. spool: the directory
 * for the temporary file of a descriptor. `name` is borrowed. The caller has to call backup_target_close in any case.
 */
int backup_target_open(struct backup_target *target, const char *name, const char *spool, memories_error **error);
/* The same for a file of our own that stands in for `name`. */
int backup_target_open_as(struct backup_target *target, const char *path, const char *name, memories_error **error);
/* For a path: waits until the file is on disk, and then gives it its name. */
int backup_target_commit(struct backup_target *target, memories_error **error);
/* For a descriptor: copies the file to it, which takes as long as its reader likes. */
int backup_target_send(struct backup_target *target, const atomic_int *cancel, memories_error **error);
/* A file that was not committed is removed. */
void backup_target_close(struct backup_target *target);
#define AUTO_BACKUP_TARGET __attribute__((cleanup(backup_target_close)))

#endif
