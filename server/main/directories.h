/* directories.h - the server's directories: the notes and their snapshot in the data directory, and a temporary one */
#ifndef SERVER_MAIN_DIRECTORIES_H
#define SERVER_MAIN_DIRECTORIES_H

#include <limits.h>
#include <stdint.h>

#include "server/base/problem.h"

/* Gives the store's directory. If only a snapshot is there, which a restored backup has, it becomes the store. */
int data_find_store(const char *data, char store[PATH_MAX], struct problem *problem);

/* Counts the notes, while a server may be running. */
int data_count_notes(const char *data, int64_t *notes, struct problem *problem);
/* Makes the snapshot, or replaces it, while a server may be running. Where there is no store, there are 0 notes. */
int data_make_snapshot(const char *data, int64_t *notes, struct problem *problem);
/* Removes it, unless it is the only copy. */
int data_drop_snapshot(const char *data, struct problem *problem);

/* Leaves room for the name of a socket in it. */
#define SCRATCH_PATH_BYTES 80

/* A temporary directory that only this user can enter. */
struct scratch {
    char path[SCRATCH_PATH_BYTES]; /* empty while there is none */
    int lock;
};

/* Creates it unless that has been done, and removes those that killed servers have left. */
int scratch_ensure(struct scratch *scratch, struct problem *problem);
void scratch_remove(struct scratch *scratch);

#endif
