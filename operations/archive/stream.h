/*
 * stream.h - reads a backup once, from its beginning to its end
 *
 * This is all that a pipe or a sealed file allows. The digest of a plain file is not checked here, but by
 * backup_file.h.
 */
#ifndef OPERATIONS_ARCHIVE_STREAM_H
#define OPERATIONS_ARCHIVE_STREAM_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"

struct backup_stream;

/* Reads the first line, and refuses what is not a backup. fd and `name`, which is for errors, are borrowed.
 * silence_ms: a read that gets nothing for so long fails with MEMORIES_TIMEOUT; 0: no limit. */
struct backup_stream *backup_stream_new(int fd, const char *name, int64_t silence_ms, memories_error **error);
void backup_stream_free(struct backup_stream *stream);
DEFINE_CLEANUP(cleanup_backup_stream, struct backup_stream, backup_stream_free)
#define AUTO_BACKUP_STREAM __attribute__((cleanup(cleanup_backup_stream)))

/* The first line, with its line end. Borrowed. */
const char *backup_stream_line(const struct backup_stream *stream);
bool backup_stream_is_sealed(const struct backup_stream *stream);
/* Has to succeed before more of a sealed file is read. After MEMORIES_DENIED another passphrase may be tried. */
int backup_stream_unseal(struct backup_stream *stream, const char *passphrase, memories_error **error);

/* Reads the header. New reference. */
json_object *backup_stream_header(struct backup_stream *stream, memories_error **error);
/* Reads on. The bytes are valid until the next call; *count is 0 at the end. */
int backup_stream_next(struct backup_stream *stream, const char **bytes, size_t *count, memories_error **error);
/* Passes over so many bytes of a regular file, without reading most of them. false: it does not have them. */
bool backup_stream_skip(struct backup_stream *stream, uint64_t count);

#endif
