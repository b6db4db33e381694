/* team_private.h - what the files of this folder know of a team */
#ifndef OPERATIONS_LOG_TEAM_PRIVATE_H
#define OPERATIONS_LOG_TEAM_PRIVATE_H

#include <pthread.h>

#include "operations/log/catalog.h"

struct team {
    struct place *place;
    atomic_bool needs_passphrase;

    pthread_mutex_t mutex; /* for what follows; never held during a request */
    struct catalog catalog;
    char *passphrase;
    char accepted[KEY_MAC_BYTES]; /* of the passphrase that has opened the lock, to spare scrypt the next time */
    /* Of our own rekey. It becomes the passphrase when a catalog shows this lock, which may be after a lost answer. */
    char *next_passphrase;
    struct catalog_lock next_lock;
};

/* ---- team.c ---- */

/* A copy of the catalog as last seen. */
int team_catalog(struct team *team, struct catalog *copy, memories_error **error);
/* false: objects may not have this key. */
bool team_key(struct team *team, uint32_t number, struct key *key);
int team_newest_key(struct team *team, struct key *key, memories_error **error);
int team_expect_lock(struct team *team, const struct catalog_lock *lock, const char *passphrase,
                     memories_error **error);
int team_open_catalog(struct team *team, const struct place_request *object, struct catalog *catalog,
                      memories_error **error);
/* Takes a catalog over, unless a later one is known. was_read: by team_open_catalog, which has checked the passphrase.
 */
void team_adopt(struct team *team, struct catalog *catalog, bool was_read);

/* ---- versions.c ---- */

/* Returns 0 if it has changed the catalog, EDIT_NEEDLESS if that is as wanted, or an error. */
#define EDIT_NEEDLESS 1
typedef int catalog_edit_fn(struct catalog *catalog, const void *wish, memories_error **error);
/* Edits the newest catalog until an edit counts or is needless. Logs that the edit has dropped lose their objects. */
int team_change(struct team *team, catalog_edit_fn *edit, const void *wish, struct place_limits limits,
                memories_error **error);
/* MEMORIES_NOT_FOUND unless the newest catalog has the log. One round trip, if that catalog is known. */
int team_require_log(const struct log *log, struct place_limits limits, memories_error **error);

/* ---- sweep.c ---- */

/* Removes objects of logs that the catalog lacks, which kills leave: all, or some of those that are a day old. */
int team_sweep(struct team *team, bool all, struct place_limits limits, memories_error **error);

#endif
