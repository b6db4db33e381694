/*
 * log.h - the encrypted log of one deployment: numbered entries, and a snapshot in place of the older ones
 *
 * Entry N is written with "create if absent", and has the hash of entry N - 1. Payloads are the caller's, and so is the
 * lease, which it keeps in them. These functions have no state: the caller stores its position with its replica.
 */
#ifndef OPERATIONS_LOG_LOG_H
#define OPERATIONS_LOG_LOG_H

#include "operations/log/objects.h"
#include "operations/log/team.h"

#define LOG_HASH_BYTES 32
#define LOG_PAYLOAD_MAX ((size_t)1 << 30)
/* With so many entries after the snapshot it is time for log_compact: a reader gets all in one round trip. */
#define LOG_COMPACT_AFTER 24

/* All zero: before the first entry. It has no padding and no pointer, and may be stored as it is. */
struct log_position {
    int64_t number;
    int64_t snapshot; /* the number of the newest snapshot that is known, or 0 */
    unsigned char hash[LOG_HASH_BYTES];
    char mark[TEAM_MARK_BYTES - 1]; /* of the log; a position in another one counts as all zero */
};

struct log_payload {
    const void *bytes;
    size_t count;
};

/* ---- Reading ---- */

struct log_entry {
    struct log_payload payload;
    /* It replaces all that the reader has: a snapshot, entry 1, or the end. Only the first of a read can be. */
    bool is_whole;
    struct log_position position; /* after it */
};

struct log_read {
    struct log log;
    struct log_position from;
    bool tests_lock; /* only for the first of several: the test of lock.c travels with the read */

    /* The answer, to be freed by log_reads_clear. */
    memories_error *error; /* of this log alone. MEMORIES_NOT_FOUND: it has ended, and nothing of it is left. */
    struct log_entry *entries;
    size_t entry_count;
    struct log_position head;
    enum log_end end;
    uint32_t oldest_key; /* of the objects that were read */
    int64_t now_ms;      /* the clock of the place */
    bool has_sound_lock; /* that test has passed */
};

/* Reads what has come after `from`, of all logs together in two round trips. preview: NULL, or from a team_refresh just
 * before, which saves one. It fails if the place does; otherwise look at the error of each read. */
int log_read(struct log_read *reads, size_t count, const struct place_request *preview, struct place_limits limits,
             memories_error **error);
/* The same by two GETs for each log, for at most one new entry. A read with an error tells nothing:
 * the log may merely have been compacted. `from` has to be a position in it. */
int log_poll(struct log_read *reads, size_t count, struct place_limits limits, memories_error **error);
/* How far a log goes that may be damaged; 0: it is empty. What a failed log_replace has left does not count. */
int log_last_number(const struct log *log, int64_t *number, struct place_limits limits, memories_error **error);
void log_reads_clear(struct log_read *reads, size_t count);

/* ---- Writing ---- */

/* Names a new log after a team_refresh, and sends no request. It can get files before it begins. name: may be NULL. */
int log_new(struct team *team, const char *id, const char *name, struct log *log, memories_error **error);
/* Writes entry 1, the whole state, and enters the log in the catalog: three round trips. Nobody sees it before that.
 * The first one has the test of lock.c, which may need a further one.
 * MEMORIES_CONFLICT: a live log has the id or the name; team_find tells which.
 * MEMORIES_BUSY: a rekey or a sweep has come between log_new and this. */
int log_begin(const struct log *log, struct log_position *position, struct log_payload whole,
              struct place_limits limits, memories_error **error);

/* Writes the entry after *position, and moves that on.
 * leased_until_ms: the time of CLOCK_BOOTTIME until which nobody can take over a lease that the caller has already; or
 * 0. An entry that is confirmed by then costs one round trip. Otherwise two more show that its name was not free
 * merely because of a compaction.
 * MEMORIES_CONFLICT: others have written; read on. If that read begins with a snapshot, this may contain the entry.
 * After other errors the entry may be there, or arrive later. It is then read like anybody's. */
int log_append(const struct log *log, struct log_position *position, struct log_payload changes,
               int64_t leased_until_ms, struct place_limits limits, memories_error **error);

/* Writes the state at *position as a snapshot, and removes what is before it: two round trips. At that position the
 * lease must have been the caller's or nobody's; what has happened since does not matter. A failure loses nothing. */
int log_compact(const struct log *log, struct log_position *position, struct log_payload whole,
                struct place_limits limits, memories_error **error);

/* Continues a log that is damaged or was set back with this state, as a snapshot behind *position and behind all that
 * the place has. Nobody may have the lease. If it fails, the log may be damaged until it is repeated. */
int log_replace(const struct log *log, struct log_position *position, struct log_payload whole,
                struct place_limits limits, memories_error **error);

/* log_append for the last entry, which has all that stays known. Then it removes the other entries and the files, and
 * frees the name. If that part is cut off or fails, log_tidy does it, and so does whoever wants the name. */
int log_end(const struct log *log, struct log_position *position, enum log_end end, struct log_payload whole,
            int64_t leased_until_ms, struct place_limits limits, memories_error **error);
/* For a log that a read shows as ended and the catalog as live. Anybody may call it; a live log stays as it is. */
int log_tidy(const struct log *log, struct place_limits limits, memories_error **error);
/* Takes a log out of the catalog, and removes its objects. It leaves no tombstone, at which machines would
 * remove their copies of its keys. */
int log_forget(const struct log *log, struct place_limits limits, memories_error **error);

/* ---- lock.c: tests whether the place still honours "create if absent", on which all locking rests ----
 *
 * A bucket can lose that at any time: by versioning, by an upgrade, or by being copied to another service. So whoever
 * is about to write without a lease tests it first. The test creates an object that is there already, which a sound
 * place refuses. It is one request, because some services throttle simultaneous writes to one name. Only if the object
 * was missing does the test need a second round trip. */

/* Adds the test to the end of a batch. */
void lock_add_test(struct object_batch *batch);
/* For that batch, when it is answered. If not, lock_test has the last word. */
bool lock_has_passed(const struct object_batch *batch);
/* Sends a batch of reads with the test, and returns their result. A place that refuses the test, as for a key that may
 * only read, is asked again without it. */
int lock_test_beside(struct place *place, struct object_batch *reads, bool *has_passed, struct place_limits limits,
                     memories_error **error);
/* The test in a round trip of its own. MEMORIES_UNSUPPORTED: it has failed. */
int lock_test(struct place *place, struct place_limits limits, memories_error **error);

/* ---- files.c: files that the entries of a log refer to, encrypted, of up to 64 GiB, with flat memory ----
 *
 * A name is any text that always means the same content, such as a digest. The place sees only its HMAC. Up to 64 files
 * travel in one round trip. Another thread may append to the log meanwhile.
 *
 * at: the number of an entry at which the caller has the lease; 0 before log_begin. It is a part of each object's name,
 * so that a late sweep by a former holder can't remove what a later one has put.
 * scratch: a directory of this machine for the encrypted copies on their way. */

struct log_file {
    const char *name;
    const char *path;
};

/* Uploads them all. Pass those that the state does not refer to yet, before the entry that does. */
int log_files_put(const struct log *log, int64_t at, const struct log_file *files, size_t count, const char *scratch,
                  struct place_limits limits, memories_error **error);
/* Needs no lease, and one round trip more. Each path gets its file whole and checked, with mode 0600, or not at all.
 * It does not wait for the disk. */
int log_files_get(const struct log *log, const struct log_file *files, size_t count, const char *scratch,
                  struct place_limits limits, memories_error **error);
/* Tells for each name whether the place has an object for it. */
int log_files_find(const struct log *log, const char *const *names, size_t count, bool *is_there,
                   struct place_limits limits, memories_error **error);
/* Removes what was put before entry `at`, except for `kept`: all that the state at that entry refers to. It may be the
 * entry that gave the lease back. */
int log_files_sweep(const struct log *log, int64_t at, const char *const *kept, size_t count,
                    struct place_limits limits, memories_error **error);
/* Encrypts those of `kept` again that have a former key, and sweeps. */
int log_files_rekey(const struct log *log, int64_t at, const char *const *kept, size_t count, const char *scratch,
                    struct place_limits limits, memories_error **error);

/* The oldest key that a file has; UINT32_MAX if there are no files. */
int log_files_oldest_key(const struct log *log, uint32_t *key, struct place_limits limits, memories_error **error);

#endif
