/* writer.h - writes a backup into an open file, plain or sealed (format.h) */
#ifndef OPERATIONS_ARCHIVE_WRITER_H
#define OPERATIONS_ARCHIVE_WRITER_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

#include "common/base/buffer.h"
#include "operations/archive/sealing.h"

struct backup_writer;

/* Begins a backup with this header. fd: an empty regular file; it and `name`, which is for errors, are borrowed.
 * passphrase: NULL for a plain file. cost: of its key (sealing.h). */
struct backup_writer *backup_writer_new(int fd, const char *name, json_object *header, const char *passphrase,
                                        unsigned cost, memories_error **error);
/* Adds the bundles that the header lists, and then the data. Non-zero after a failure, which backup_writer_check and
 * backup_writer_finish report. */
int backup_writer_add(struct backup_writer *writer, const char *bytes, size_t count);
/* Returns the error of a write that has failed: this may be why the data have ended early. */
int backup_writer_check(struct backup_writer *writer, memories_error **error);
/* Completes the file. */
int backup_writer_finish(struct backup_writer *writer, memories_error **error);
/* Those data, so that nobody has to read and decrypt the file for a glance; NULL if they are too long for one. */
const struct buffer *backup_writer_short_data(const struct backup_writer *writer);
void backup_writer_free(struct backup_writer *writer);

#endif
