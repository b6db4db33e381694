/*
 * team.h - the shared state at a place: its keys, and the catalog of its logs
 *
 * Both are one object, and each change creates its next version. So of two who want a name one gets it, and no log
 * begins unseen by a rekey. docs/internals/formats.md has the layout.
 *
 * Errors, here and in the other headers of this folder:
 *     MEMORIES_TRANSIENT     the place could not be reached
 *     MEMORIES_DENIED        the passphrase is wrong, or is needed and was not given
 *     MEMORIES_UNSUPPORTED   an object has a newer format
 *     MEMORIES_FAILED        an object was changed, swapped or removed; the message names it
 *
 * Several threads may use a team at the same time.
 */
#ifndef OPERATIONS_LOG_TEAM_H
#define OPERATIONS_LOG_TEAM_H

#include "operations/place/place.h"

#define TEAM_WORD_BYTES 128   /* an id or a name, with its NUL */
#define TEAM_MARK_BYTES 17    /* 16 hexadecimal digits and a NUL */
#define TEAM_SECRET_BYTES 65  /* 64 of them */
#define TEAM_ENDED_KEPT 100   /* how many logs that have ended stay in the catalog */
#define TEAM_DROPPED_KEPT 500 /* of how many more it keeps the marks */

struct team;

enum log_end { LOG_LIVE, LOG_DELETED, LOG_MOVED_OUT };

/* A row of the catalog. It is a plain value, which may be copied. */
struct log {
    struct team *team;
    char id[TEAM_WORD_BYTES];
    char name[TEAM_WORD_BYTES]; /* or "" */
    char mark[TEAM_MARK_BYTES]; /* a deployment that is moved out and in again has a new log, with another mark */
    enum log_end end;           /* may lag behind what log_read tells */
    int64_t epoch;              /* of the catalog at log_new */
};

/* Sends no request. The place is borrowed. saved: from team_save, or NULL; without it nothing is known before
 * team_refresh or team_create. passphrase: may be NULL while the saved keys serve. */
struct team *team_open(struct place *place, const char *saved, const char *passphrase, memories_error **error);
void team_close(struct team *team);
/* The catalog as last seen, with the keys in clear and the "address": one line of JSON, for a file that only its owner
 * reads. Free it with text_wipe. NULL without memory. */
char *team_save(struct team *team);
/* Grows with each change of the catalog; 0 while nothing is known. */
int64_t team_version(struct team *team);

/* Begins a shared state with the passphrase. The caller has probed the place. MEMORIES_CONFLICT: it has one. */
int team_create(struct team *team, struct place_limits limits, memories_error **error);
/* Reads the catalog: one round trip, or two if it has changed. MEMORIES_NOT_FOUND: the place has no shared state.
 * wanted, preview: both may be NULL. The log that `wanted` (a name, an id or its beginning) is likely to mean is listed
 * in the same round trip, for log_read. Free *preview with place_requests_clear, also after an error. */
int team_refresh(struct team *team, const char *wanted, struct place_request *preview, struct place_limits limits,
                 memories_error **error);
/* By one GET: whether the catalog as last seen is still there, which the next change deletes. false after an error. */
bool team_is_unchanged(struct team *team, struct place_limits limits);

/* Whether the last team_refresh has failed for the passphrase, and not for the place. */
bool team_needs_passphrase(struct team *team);

/* For a place whose catalog is missing, damaged or older than the one that this machine has seen.
 * team_put_back writes the latter there, with the logs that only the place's has. If that is sound, it is only read.
 * Without may_lose it fails with MEMORIES_CONFLICT if the place has a log that neither catalog has.
 * team_rewind lets the next team_refresh take it as it is. */
int team_put_back(struct team *team, bool may_lose, struct place_limits limits, memories_error **error);
void team_rewind(struct team *team);

/* These two go by the catalog as last seen. team_logs: a new array, in which each id occurs once; of logs that have
 * ended the later one comes later. team_find: by the whole id, or by the name of a live log. */
int team_logs(struct team *team, struct log **logs, size_t *count, memories_error **error);
bool team_find(struct team *team, const char *id_or_name, struct log *log);
/* Whether the log with this mark is known to have ended, though it may have no row any more. */
bool team_has_ended(struct team *team, const char *mark);

/* Keys are numbered from 1, and the last one is in use. With each one the catalog keeps a secret for backups, which
 * follows from the passphrase of that time alone: backups outlast a rekey, and the loss of the state.
 * false: there is no such key. */
uint32_t team_key_count(struct team *team);
bool team_backup_secret(struct team *team, uint32_t key, char secret[TEAM_SECRET_BYTES]);
int team_backup_secret_of(const char *passphrase, char secret[TEAM_SECRET_BYTES], memories_error **error);

/* A rekey has three steps. After a kill all can be read with the new passphrase, and steps 2 and 3 are done again.
 * 1. team_rekey_begin adds a key, which only `passphrase` gives. Who has a lease can finish with the former key.
 * 2. For each live log: take its lease, log_files_rekey, give the lease back, log_compact.
 * 3. team_rekey_end removes the logs that have ended. From then on objects with former keys are refused.
 *    MEMORIES_BUSY: a log has not had step 2. */
int team_rekey_begin(struct team *team, const char *passphrase, struct place_limits limits, memories_error **error);
int team_rekey_end(struct team *team, struct place_limits limits, memories_error **error);

#endif
