/*
 * directories.h - the notes, their copies, and an order about them, in the data directory
 *
 *     notes/            the store
 *     notes.snapshot/   a copy for a backup
 *     notes.rescued/    what a primary still had open when its files were removed or replaced
 *     notes.aside-N/    what was in the store's place when other notes took it
 *     notes.begin       the order of --begin, until the server has taken it
 */
#ifndef SERVER_MAIN_DIRECTORIES_H
#define SERVER_MAIN_DIRECTORIES_H

#include <limits.h>
#include <stdint.h>

#include "server/store/store.h"

struct finding {
    char store[PATH_MAX]; /* its directory */
    bool has_store;
    bool is_restored; /* it was a snapshot until now */
    bool is_ordered;  /* by --begin */
};

/* For a server that starts. Rescued notes become the store; so does a snapshot, which a restored backup has, if there
 * is nothing else. */
int data_find_store(const char *data, struct finding *finding, struct problem *problem);
/* Whether it would find a store, on which nobody has worked for a moment. */
bool data_has_store_at_rest(const char *data);

int data_give_order(const char *data, struct problem *problem);
bool data_has_order(const char *data);
/* Returns whether there was one. */
bool data_take_order(const char *data);

/* Saves what the store has open, unless that is done. *is_new: it was not. */
int data_rescue(const char *data, struct store *store, bool *is_new, struct problem *problem);

/* Counts the notes, while a server may be running. */
int data_count_notes(const char *data, int64_t *notes, struct problem *problem);
/* Makes the snapshot, or replaces it, while a server may be running. Where there is no store, there are 0 notes.
 * `output` is the directory for it, which is created; NULL: the data directory. */
int data_make_snapshot(const char *data, const char *output, int64_t *notes, struct problem *problem);
/* Removes it, unless it is the only copy. */
int data_drop_snapshot(const char *data, const char *output, struct problem *problem);

#endif
