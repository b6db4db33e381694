/* directories.h - the notes and their snapshot in the data directory */
#ifndef SERVER_MAIN_DIRECTORIES_H
#define SERVER_MAIN_DIRECTORIES_H

#include <limits.h>
#include <stdint.h>

#include "common/service/support/problem.h"

/* Gives the store's directory. If only a snapshot is there, which a restored backup has, it becomes the store. */
int data_find_store(const char *data, char store[PATH_MAX], struct problem *problem);

/* Counts the notes, while a server may be running. */
int data_count_notes(const char *data, int64_t *notes, struct problem *problem);
/* Makes the snapshot, or replaces it, while a server may be running. Where there is no store, there are 0 notes. */
int data_make_snapshot(const char *data, int64_t *notes, struct problem *problem);
/* Removes it, unless it is the only copy. */
int data_drop_snapshot(const char *data, struct problem *problem);

#endif
