/*
 * memories/backups.h - backups in a bucket, or on another machine
 *
 * Each function of memories/memories.h that takes the path of a backup also takes a URL, such as
 * s3://bucket/folder/one.backup. A backup at a URL is always encrypted: without a passphrase of its own, by that of the
 * context's shared state. memories_backup_file_open downloads it, and decrypts it if that state's keys do.
 *
 * A program includes this file itself. memories/memories.h describes the rules for all functions.
 * Everything here exists since 1.3, unless it says otherwise.
 */
#ifndef MEMORIES_BACKUPS_H
#define MEMORIES_BACKUPS_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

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

/* ---- Archives, which nodes write by themselves: the key backup.archive ---- */

/* A flag of memories_deploy and memories_update: the deployment becomes the writer of its archive, even if another one
 * still writes there. It must have been deployed from that archive, or have written it before. The archive keeps its
 * past. Releases up to 1.1.0 refuse this flag and the next. */
#define MEMORIES_TAKE_OVER_ARCHIVE 512u
/* A flag of memories_deploy: a deployment from an archive stays a copy, whatever its name, as with defaults "1.2". */
#define MEMORIES_LEAVE_ARCHIVE 1024u

/* A flag of struct memories_archive_options: if the archive has lost a part of the moment, the rest is restored.
 * Without it, that restore fails. Releases up to 1.1.0 refuse this flag. */
#define MEMORIES_ARCHIVE_PARTIAL 1u

/* Start from MEMORIES_ARCHIVE_OPTIONS_INIT. Since 1.4. */
struct memories_archive_options {
    uint32_t size;  /* sizeof(struct memories_archive_options) */
    uint32_t flags; /* MEMORIES_ARCHIVE_PARTIAL, or 0 */
    /* A deployment knows these two of its own archive. */
    const char *passphrase;
    const char *keys; /* the bucket's, as in the secret archive-keys; NULL: those of this process's environment */
};
/* The defaults. */
#define MEMORIES_ARCHIVE_OPTIONS_INIT                          \
    {                                                          \
        sizeof(struct memories_archive_options), 0, NULL, NULL \
    }

/* Opens a moment of an archive as a backup, for memories_restore_file and memories_config_load_backup_file. It has the
 * release that ran then; the nodes fetch the data. Its "created_at" is that moment, and "archive" the address.
 * source: an address, which has a slash, or else a deployment. at: RFC 3339; NULL: the last moment. options may be
 * NULL. MEMORIES_NOT_FOUND: there is no archive. MEMORIES_DENIED: the passphrase is missing or wrong.
 * MEMORIES_INVALID: the archive does not reach that moment. MEMORIES_UNSUPPORTED: pgBackRest or restic is not
 * installed. Since 1.4.
 * From the restore until the next restore, update, scale or heal, the deployment's JSON has what the data really are:
 * "restored": {"database_at", "last_commit_at", "files_at", "missing": [sentences]}. Each time may be absent. */
MEMORIES_API memories_backup_file *memories_archive_open(memories_context *context, const char *source, const char *at,
                                                         const struct memories_archive_options *options,
                                                         memories_error **error);

/* What an archive can restore: {"address", "deployment_id", "name", "topology", "spans": [{"from", "until"}],
 * "base_backups": [{"at", "type", "bytes"}], "releases": [{"at", "number"}], "data_bytes"}, the oldest first.
 * "data_bytes" is the size of the last moment's data. "damage", if present, has a sentence for each known fault.
 * Arguments and errors are those of memories_archive_open. The caller frees it with memories_free. Since 1.4. */
MEMORIES_API char *memories_archive_describe(memories_context *context, const char *source,
                                             const struct memories_archive_options *options, memories_error **error);

/* ---- Both kinds. Arguments and errors are those of memories_archive_open. ---- */

/* What can be restored of a deployment, or from an address: {"folder", "backups": [{"name", "path", "bytes", "at",
 * "deployment_id", "number", "empty", "losses", "tested_at"}], "archive", "warnings", "needs_passphrase"}, the oldest
 * first, and without what is not known. Only the agent's backups have a "number". "archive" is the document of
 * memories_archive_describe, with "tested_at". If one kind can't be read and there is something of the other, that is
 * a warning. The caller frees it with memories_free. Since 1.4. */
MEMORIES_API char *memories_backups_describe(memories_context *context, const char *source,
                                             const struct memories_archive_options *options, memories_error **error);

/* memories_archive_open. Where there is no archive, it opens the newest of the agent's backups that was not begun after
 * `at`, which may still be sealed. MEMORIES_CONFLICT: the folder has those of several deployments. Since 1.4. */
MEMORIES_API memories_backup_file *memories_backups_open(memories_context *context, const char *source, const char *at,
                                                         const struct memories_archive_options *options,
                                                         memories_error **error);

MEMORIES_END_DECLS

#endif
