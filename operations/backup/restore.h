/*
 * restore.h - restores a backup's data into a deployment's nodes
 *
 * The record says what is to be done, as PENDING_RESTORING. So if the process ends, the next command that works on
 * the deployment goes on with it, or takes it back. The file of each method lists its phases.
 */
#ifndef OPERATIONS_BACKUP_RESTORE_H
#define OPERATIONS_BACKUP_RESTORE_H

#include "operations/archive/backup_file.h"
#include "operations/node/way_back.h"

/* How data get into nodes and out of them. Each step does the recorded phases that are due at its time, and nothing if
 * there are none. */
struct restore_method {
    const char *first_phase; /* of a restore into a deployment that exists */
    /* Whether this can work. Changes nothing. spec: the design of a new deployment; NULL: its nodes exist. */
    int (*check)(struct session *session, json_object *spec, const memories_backup_file *source,
                 memories_error **error);
    /* Before the restore is recorded: makes the new data ready while the nodes go on working. state: from
     * restore_new_state; it may get RESTORE_REPORT. */
    int (*prepare)(struct session *session, const struct backup_file *file, json_object *state, memories_error **error);
    session_step *begin; /* before the nodes are started */
    session_step *fill;  /* when they run, but do not work as a whole yet */
    session_step *end;   /* when they do: removes the old data; may be NULL */
    session_step *undo;  /* when they do not: with the nodes' next start the old data are back */
    /* For a backup: */
    session_step *check_halt; /* before anything is recorded */
    /* Stops all that uses the data, until the main path runs again. Before that it opens a way back. */
    int (*halt)(struct session *session, struct way_back **way, memories_error **error);
};

extern const struct restore_method restore_live;  /* the topology moves them over the network */
extern const struct restore_method restore_files; /* they are files, which are replaced while nothing uses them */

/* Whether the topology moves the data itself, while its nodes run. */
bool restore_is_live(const struct plugin *topology);
const struct restore_method *restore_method_of(const struct session *session);
/* The result of `converge` with "way_back", which changes nothing. *answer stays NULL if the topology has none. */
int restore_live_ask_way_back(struct session *session, json_object **answer, memories_error **error);

/* Opens the backup, if it is one for this topology on this provider. The caller closes *file in any case. */
int restore_open(const struct plugin *topology, const struct plugin *provider, const memories_backup_file *source,
                 struct backup_file *file, memories_error **error);
/* MEMORIES_UNSUPPORTED if this topology can't restore backups on this provider. */
int restore_check_able(const struct plugin *topology, const struct plugin *provider, memories_error **error);
/* MEMORIES_UNSUPPORTED if memories has no access to the data on the provider's nodes. */
int restore_check_provider(const struct plugin *provider, memories_error **error);

/* Whether this can work: the file is complete and belongs to this topology, and memories has access to the nodes' data.
 */
int restore_check(const struct plugin *topology, const struct plugin *provider, const memories_backup_file *source,
                  memories_error **error);

/* Whether a shared deployment's pending restore needs files that another machine has, or that are lost. */
bool restore_lacks_files(const struct session *session);

/* Whether this machine has all the data that the nodes are to end with, and has yet to send them. */
bool restore_can_fill_new_nodes(const struct session *session);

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

/* The error of a restore whose deployment works again with its former data. `problem` is taken over, and becomes
 * the cause. was_tried: the programs were started with the restored data. */
memories_error *restore_blame(const struct session *session, bool was_tried, memories_error *problem);

/* ---- A restore that was rolled back after its command had ended ---- */

/* The cause, if this session's user has yet to learn of it; `true` if it was an update; otherwise NULL. Borrowed. */
json_object *restore_find_undone(const struct session *session);
/* At the end of a user's change: warns of it, and removes it from the record. */
int restore_report_undone(struct session *session, memories_error **error);
/* The error of a memories_resume that was meant to finish it. */
int restore_fail_undone(const struct session *session, json_object *cause, memories_error **error);

#endif
