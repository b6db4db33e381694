/* team_private.h - what the files of this folder know of a team */
#ifndef OPERATIONS_LOG_TEAM_PRIVATE_H
#define OPERATIONS_LOG_TEAM_PRIVATE_H

#include <json-c/json.h>
#include <pthread.h>

#include "operations/log/envelope.h"
#include "operations/log/team.h"

/* ---- catalog.c: one version of the catalog, in memory and as an object ----
 *
 * The object is a line "memories-state 1 LOCK", and an envelope with the catalog as JSON. The lock is the newest key,
 * encrypted with the passphrase. */

struct catalog_lock {
    unsigned char salt[16];
    unsigned char wrapped[KEY_BYTES + ENVELOPE_EXTRA_BYTES];
    unsigned char sum[4]; /* tells a damaged lock from a wrong passphrase */
};

struct catalog_key {
    struct key key;
    unsigned char for_backups[KEY_BYTES];
};

/* All zero is the catalog before the first. */
struct catalog {
    int64_t version;
    int64_t epoch; /* a log that was named in an earlier one can't begin any more */
    struct catalog_lock lock;
    struct catalog_key *keys;
    uint32_t key_count;
    uint32_t oldest_key; /* that objects may have */
    struct log *logs;    /* without their team */
    size_t log_count;
    /* The marks of the last logs that have ended and lost their rows, each with a space behind it. */
    char dropped[TEAM_DROPPED_KEPT * TEAM_MARK_BYTES + 1];
};
void catalog_clear(struct catalog *catalog);
#define AUTO_CATALOG __attribute__((cleanup(catalog_clear)))

/* false: no memory. */
bool catalog_copy(const struct catalog *catalog, struct catalog *copy);
bool catalog_add_key(struct catalog *catalog, const struct catalog_key *key);
bool catalog_add_log(struct catalog *catalog, const struct log *log);
void catalog_remove_log(struct catalog *catalog, struct log *row);
/* As team_find; and by the mark. */
struct log *catalog_find(const struct catalog *catalog, const char *id_or_name);
struct log *catalog_find_mark(const struct catalog *catalog, const char *mark);

/* Makes the first catalog: a random key, and its lock. */
int catalog_new(const char *passphrase, struct catalog *catalog, memories_error **error);
bool catalog_same_lock(const struct catalog_lock *one, const struct catalog_lock *other);
/* MEMORIES_DENIED, without an error: the passphrase is wrong. */
int catalog_unlock(const struct catalog_lock *lock, const char *passphrase, struct key *key, memories_error **error);

json_object *catalog_to_json(const struct catalog *catalog);
bool catalog_from_json(json_object *json, struct catalog *catalog);

/* These return 0 or an errno value, as those of envelope.h. */
int catalog_seal(const struct catalog *catalog, const char *name, struct buffer *object);
int catalog_read_lock(const struct place_request *object, struct catalog_lock *lock);
int catalog_open(const struct place_request *object, const struct key *key, struct catalog *catalog);

/* ---- The open state ---- */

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
