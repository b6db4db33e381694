/*
 * bundles.h - the bundles in a backup, between its header and its data
 *
 * The header lists them as "bundles": [{"digest", "manifest_bytes", "bytes"}]. Each takes "bytes" in the file: its
 * manifest, and then its objects in the order of the manifest, each once.
 */
#ifndef OPERATIONS_ARCHIVE_BUNDLES_H
#define OPERATIONS_ARCHIVE_BUNDLES_H

#include <stdatomic.h>

#include "operations/archive/backup_file.h"
#include "operations/archive/writer.h"
#include "operations/bundle/intake.h"

/* Lists a bundle of the state directory in the header. Fails if it is not whole, and then changes nothing. */
int backup_bundles_list(json_object *header, const char *state_dir, const char *digest, memories_error **error);
/* Writes the listed bundles, before any data. *is_damaged: an object does not have the content that its name says. */
int backup_bundles_write(struct backup_writer *writer, json_object *header, const char *state_dir,
                         const atomic_int *cancel, bool *is_damaged, memories_error **error);

/* Checks a bundle of a backup, fills its manifest, which the caller clears in any case, and adds it to the state
 * directory unless `intake` is NULL. MEMORIES_NOT_FOUND, without an error, if the backup does not list it. */
int backup_bundles_read(const struct backup_file *file, const char *digest, struct intake *intake,
                        const atomic_int *cancel, struct manifest *manifest, memories_error **error);

#endif
