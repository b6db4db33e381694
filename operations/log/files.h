/*
 * files.h - files that the entries of a log refer to, encrypted, of up to 64 GiB, with flat memory
 *
 * A name is any text that always means the same content, such as a digest. The place sees only its HMAC. Up to 64 files
 * travel in one round trip. Another thread may append to the log meanwhile.
 *
 * at: the number of an entry at which the caller has the lease; 0 before log_begin. It is a part of each object's name,
 * so that a late sweep by a former holder can't remove what a later one has put.
 * scratch: a directory of this machine for the encrypted copies on their way.
 */
#ifndef OPERATIONS_LOG_FILES_H
#define OPERATIONS_LOG_FILES_H

#include "operations/log/team.h"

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
