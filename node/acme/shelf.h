/*
 * shelf.h - a gateway's records, in memory and in its state directory
 *
 * What serves is what is in memory, so a full disk loses no certificate. The caller does the locking.
 */
#ifndef NODE_ACME_SHELF_H
#define NODE_ACME_SHELF_H

#include "node/acme/record.h"

/* At first all zero. */
struct shelf {
    char *path; /* of the directory that was loaded last */
    struct record *first;
};

/* Adds the records of this directory, unless it is the one that was loaded last. False: no memory. */
bool shelf_load(struct shelf *shelf, const char *path);
void shelf_clear(struct shelf *shelf);

/* Returns when the record is on the disk: 0, or a value of errno. */
int shelf_save(const char *path, const struct record *record);

/* Each gives NULL if there is none. */
struct record *shelf_find_id(const struct shelf *shelf, const char *id);
struct record *shelf_find(const struct shelf *shelf, const char *directory, const struct wanted_certificate *wanted);

/* Finds or adds it. A record for a new key begins with the attempts for the former keys. NULL: no memory. */
struct record *shelf_ensure(struct shelf *shelf, const char *directory, const struct wanted_certificate *wanted);

/* The record whose chain serves a name: its own, which may be NULL, or else a former one, if possible from this
 * directory, since clients may trust no other. NULL if none has a chain. */
const struct record *shelf_find_serving(const struct shelf *shelf, const char *directory, const struct record *own,
                                        const char *name, int64_t now);

/* Deletes the records that are not wanted, and of no use to a rollback. */
void shelf_sweep(struct shelf *shelf, int64_t now);

#endif
