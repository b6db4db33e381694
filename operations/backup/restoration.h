/*
 * restoration.h - restores a backup's data into a deployment's nodes
 *
 * The record says what is to be done, as PENDING_RESTORING. So if the process ends, the next command that works on
 * the deployment goes on with it, or takes it back.
 *
 *     {"phase": "wanted", "file", "token"}   a new deployment: its nodes are created, and stay off
 *     {"phase": "put", "token"}              the new data are beside the old ones; all nodes are switched off, and the
 *                                            new data take the old ones' place
 *     {"phase": "check"}                     the nodes are started, and have to work as a whole
 *     {"phase": "end"}                       they do: the old data are removed
 *     {"phase": "undo"}                      they do not: the old data come back
 */
#ifndef OPERATIONS_BACKUP_RESTORATION_H
#define OPERATIONS_BACKUP_RESTORATION_H

#include <stdbool.h>

#include "operations/backup/restore_method.h"

/* Whether the topology moves the data itself, while its nodes run. */
bool restore_is_live(const struct plugin *topology);
const struct restore_method *restore_method_of(const struct session *session);

/* Opens the backup, if it is one for this topology on this provider. The caller closes *file in any case. */
int restore_open(const struct plugin *topology, const struct plugin *provider, const memories_backup_file *source,
                 struct backup_file *file, memories_error **error);
/* MEMORIES_UNSUPPORTED if memories has no access to the data on the provider's nodes. */
int restore_check_provider(const struct plugin *provider, memories_error **error);

/* Whether this can work: the file is complete and belongs to this topology, and memories has access to the nodes' data.
 */
int restore_check(const struct plugin *topology, const struct plugin *provider, const memories_backup_file *source,
                  memories_error **error);

/* The method's `check`. */
int restore_check_nodes(struct session *session, json_object *spec, const memories_backup_file *source,
                        memories_error **error);

/* Whether a shared deployment's pending restoration needs files that another machine has, or that are lost. */
bool restore_lacks_files(const struct session *session);

/* To be called before the nodes are started: does the recorded phases that come before their start. */
int restore_begin(struct session *session, memories_error **error);
/* To be called when the nodes run, but do not work as a whole yet: does the rest for nodes that get their data while
 * they run. */
int restore_fill(struct session *session, memories_error **error);
/* To be called when they work as a whole. */
int restore_end(struct session *session, memories_error **error);
/* To be called after the error `failed`. Returns whether the old data are in place again, so that the nodes can be
 * started. */
bool restore_undo(struct session *session, int failed, memories_error **error);

/* The error of a restoration whose deployment works again with its former data. `problem` is taken over, and becomes
 * the cause. was_tried: the programs were started with the restored data. */
memories_error *restore_blame(const struct session *session, bool was_tried, memories_error *problem);

#endif
