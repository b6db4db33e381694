/* restore_record.h - what all methods of restoring share: the phase on record (restore.h), and the files */
#ifndef OPERATIONS_BACKUP_RESTORE_RECORD_H
#define OPERATIONS_BACKUP_RESTORE_RECORD_H

#include "operations/archive/backup_file.h"
#include "operations/session/session.h"

/* {"phase", "file", "token", "origin"}. The token is different for each restore, so that two clusters made from the
 * same backup can be told apart. The origin is `source` (or NULL) as a set's "backup" (operations/record/lineage.h).
 * New reference. */
json_object *restore_new_state(const struct session *session, const char *phase, const char *file,
                               const memories_backup_file *source);
/* A member of that state: the generation of passwords for the restored data, if the spec has none. */
#define RESTORE_PASSWORDS "password_generation"
/* Another member: what a node has fetched from an archive, as "restored" in memories/backups.h. */
#define RESTORE_REPORT "report"
/* That of the pending restore, or else of the last one; or NULL. Borrowed. */
json_object *restore_report(json_object *record);
/* Records the next phase. The spec gets that generation with the phase "check", and loses it with "undo". */
int restore_enter(struct session *session, const char *phase, memories_error **error);
/* Records that the restore has ended, and removes its files. */
int restore_finish(struct session *session, memories_error **error);

/* STATE_DIR/restores, which has the files below; it is created. New string. */
char *restore_directory(const memories_context *context, memories_error **error);
/* The backup's data as a separate file. It exists from the beginning of a restore to its end, so it also shows that
 * a process ended before it could record the restore. */
#define RESTORE_STAGED ""
/* A file for the old data, for topologies that have no better place for them. */
#define RESTORE_FORMER ".former"
/* A directory for data that are on their way to nodes on other machines; node_data.sh on this machine locks it. */
#define RESTORE_NODES ".nodes"
/* A directory for the backup of a new deployment, if that is only a copy (operations/archive/source.h). */
#define RESTORE_KEPT ".from"
/* The path with one of these endings. New string. */
char *restore_path(const struct session *session, const char *ending);

/* Opens the backup that a new deployment has on record. */
int restore_open_wanted(const struct session *session, struct backup_file *file, memories_error **error);
/* Copies the data out of a backup to `staged`, and checks them. */
int restore_stage(struct session *session, const struct backup_file *file, const char *staged, memories_error **error);

/* Removes the restore's files, also those of a deployment that is deleted. */
void restore_forget(struct session *session);

/* Whether a backup is a moment of the deployment's own archive at which another workload ran, which comes back with
 * the data. whole: as of backup_secrets_read. */
bool restore_changes_release(const struct session *session, json_object *whole);

/* Whether the data of this topology are files, which are copied while the nodes are off. */
bool restore_has_files(const struct plugin *topology);

/* MEMORIES_CONFLICT if a restore is pending: it has to end before anything else is changed. */
int restore_refuse_pending(const struct session *session, memories_error **error);
/* Adds to the record of a new deployment that its data come from this backup. */
int restore_put_wanted(struct session *session, json_object *record, const memories_backup_file *source,
                       memories_error **error);
/* Takes that back, for a record that did not get into the store. */
void restore_drop_wanted(struct session *session, json_object *record, const memories_backup_file *source);

#endif
