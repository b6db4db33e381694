/*
 * source.h - a backup that is to be restored: memories_backup_file of memories.h
 *
 * A restore reads its backup more than once. So what comes from a pipe or is sealed becomes a plain file in a
 * private directory first. That is locked while it is in use; one whose process was killed is removed by the next.
 */
#ifndef OPERATIONS_ARCHIVE_SOURCE_H
#define OPERATIONS_ARCHIVE_SOURCE_H

#include <stdatomic.h>

#include "common/base/cleanup.h"
#include "operations/archive/backup_file.h"
#include "operations/archive/stream.h"

/* It has no JSON objects, because several threads may use it. */
struct memories_backup_file {
    atomic_int references;
    char *name;        /* for messages */
    char *path;        /* a plain backup; NULL while it is sealed */
    char *description; /* memories_backup_file_json; NULL while it is sealed */
    char *passphrase;  /* that has opened it, by which packing knows its file; or NULL */
    char *parent;      /* where the private directory is made */
    char *directory;   /* that directory, if `path` is a copy; otherwise NULL */
    int lock;          /* on that directory; or -1 */
    int input;
    struct backup_stream *stream; /* reads `input`; NULL when it is used up */
};

/* path: "-" is standard input. parent: an existing directory. A file that is not sealed is checked as by
 * backup_file_open. silence_ms: see backup_stream_new. */
memories_backup_file *backup_source_open(const char *path, const char *parent, int64_t silence_ms,
                                         memories_error **error);
memories_backup_file *backup_source_open_as(const char *path, const char *name, const char *parent,
                                            memories_error **error);
/* For a caller who writes the plain file: a source without one; that file's descriptor, or a negative code, and its
 * *path as a new string; and when it is complete. */
memories_backup_file *backup_source_new(const char *name, const char *parent, memories_error **error);
int backup_source_begin_copy(memories_backup_file *source, char **path, memories_error **error);
int backup_source_settle(memories_backup_file *source, const char *path, memories_error **error);
/* Makes such a private directory, which counts as in use while *lock is open. New string. */
char *backup_private_directory(const char *parent, int *lock, memories_error **error);
/* Another reference, for memories_backup_file_free. NULL for NULL. */
memories_backup_file *backup_source_ref(memories_backup_file *source);
DEFINE_CLEANUP(cleanup_backup_source, memories_backup_file, memories_backup_file_free)
#define AUTO_BACKUP_SOURCE __attribute__((cleanup(cleanup_backup_source)))

/* Changes the header of a sealed backup before it is written to the plain copy. */
typedef int backup_header_fn(json_object *header, void *user_data, memories_error **error);
int backup_source_unseal(memories_backup_file *source, const char *passphrase, backup_header_fn *on_header,
                         void *user_data, memories_error **error);

/* backup_file_open. MEMORIES_DENIED while it is sealed. */
int backup_source_read(const memories_backup_file *source, struct backup_file *file, memories_error **error);
/* An absolute path by which later processes find the backup. A copy gets a name in `directory` for that, which is
 * created. New string. */
char *backup_source_keep(const memories_backup_file *source, const char *directory, memories_error **error);

#endif
