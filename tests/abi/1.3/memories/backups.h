/*
 * memories/backups.h - backups in a bucket, or on another machine
 *
 * Each function of memories/memories.h that takes the path of a backup also takes a URL, such as
 * s3://bucket/folder/one.backup. A backup at a URL is always encrypted: without a passphrase of its own, by that of the
 * context's shared state. memories_backup_file_open downloads it, and decrypts it if that state's keys do.
 *
 * A program includes this file itself. memories/memories.h describes the rules for all functions.
 * Everything here exists since 1.3.
 */
#ifndef MEMORIES_BACKUPS_H
#define MEMORIES_BACKUPS_H

#include <memories/memories.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A flag of memories_backup for a URL that ends in ".backup", since objects can't be renamed later: before that ending
 * the name gets ".empty" if the result has "empty", or else ".after-loss-N" if it has "losses". The result's "file" has
 * the URL. An object of that name is replaced. */
#define MEMORIES_BACKUP_NAME_BY_CONTENT 64u

/* The objects directly in a folder, by name: [{"name", "url", "bytes"}]. It does not look whether they are backups. The
 * caller frees it with memories_free. */
MEMORIES_API char *memories_backups_list(memories_context *context, const char *url, memories_error **error);

/* Copies a backup as it is into a file, which is created with mode 0600 or emptied. MEMORIES_NOT_FOUND: there is none.
 */
MEMORIES_API int memories_backups_download(memories_context *context, const char *url, const char *file,
                                           memories_error **error);

/* Deletes one. If there is none, it succeeds. */
MEMORIES_API int memories_backups_remove(memories_context *context, const char *url, memories_error **error);

#ifdef __cplusplus
}
#endif

#endif
