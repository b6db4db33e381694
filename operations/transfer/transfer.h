/*
 * transfer.h - takes a backup into another topology
 *
 * The backup is converted into a private one of the target's topology, before anything changes. That is restored like
 * any other, so the restore can be resumed and rolled back. Its description, and the restore's state, have "transfer":
 * the counts that the target has to end with.
 */
#ifndef OPERATIONS_TRANSFER_TRANSFER_H
#define OPERATIONS_TRANSFER_TRANSFER_H

#include "operations/archive/backup_file.h"
#include "operations/session/session.h"

struct transfer_side {
    const char *topology;
    json_object *config;
    bool has_server;
    json_object *used;         /* "used" of operations/blueprint/used.h; or NULL */
    json_object *surroundings; /* of a source: see operations/backup/surroundings.h */
};

struct transfer_target {
    json_object *config, *spec;
    bool is_new; /* it gets the backup's tokens */
    /* Of a migration, which has told all beforehand: an array with the only kinds of loss that pass. Otherwise NULL. */
    json_object *announced;
};

/* ---- compatibility.c: what can pass between two sides ---- */

enum transfer_content { TRANSFER_NOTHING, TRANSFER_NOTES, TRANSFER_FILES };

struct transfer_side transfer_side_of_spec(const char *topology, json_object *config, json_object *spec);
struct transfer_side transfer_side_of_backup(json_object *header);
/* What both sides have: the Memories Server, or a workload. */
enum transfer_content transfer_content_of(struct transfer_side from, struct transfer_side to);

/* ---- losses.c: what stays behind, or changes ---- */

/* {kind: text}. A kind stays the same while the data grow. report: the converter's. is_new: as in transfer_target. New
 * reference; NULL without memory. */
json_object *transfer_list_losses(struct transfer_side from, struct transfer_side to, bool is_new, json_object *report);
/* Their texts. New array; NULL without memory. */
json_object *transfer_name_losses(json_object *losses);
/* MEMORIES_CONFLICT if one of their kinds is not in the array `announced`. */
int transfer_refuse_unannounced(json_object *losses, json_object *announced, memories_error **error);
/* Adds warnings to `notes` (operations/bootstrap/notes.h) of what arrives, but works differently. 0 or non-zero. */
int transfer_note_changes(struct transfer_side from, struct transfer_side to, bool is_new, json_object *notes);

/* ---- convert.c ---- */

/* As restore_check, but a backup of another topology passes if it may have something for this configuration. */
int transfer_check(const struct plugin *topology, const struct plugin *provider, json_object *config,
                   const memories_backup_file *source, memories_error **error);
/* A backup with the data of `source` for the session's topology; that itself if it is one. It changes nothing.
 * MEMORIES_CONFLICT if something would stay behind, unless `flags` has MEMORIES_ALLOW_DATA_LOSS. New reference. */
memories_backup_file *transfer_convert(struct session *session, const struct transfer_target *target,
                                       memories_backup_file *source, uint32_t flags, memories_error **error);

/* ---- tokens.c ---- */

/* Leaves in the header of a converted backup all that this machine knows of the tokens, and warns of the rest. */
int transfer_gather_tokens(struct session *session, json_object *config, json_object *header, memories_error **error);
/* Before a new deployment's secrets are made: it gets these tokens, in place of random ones. */
int transfer_adopt_tokens(struct session *session, memories_error **error);

/* ---- recount.c ---- */

/* A step: compares the notes of each space on the running server with those of the backup. */
int transfer_recount(struct session *session, memories_error **error);
/* Replaces the endpoints in a record's result, which are those of etcd or Docker, by the server's. Nothing is stored.
 * 0 or non-zero. */
int transfer_name_server(struct session *session, json_object *record);

#endif
