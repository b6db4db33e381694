/* backup_output.h - the file of a backup while it is made: its header, what it may replace, and what is told of it */
#ifndef OPERATIONS_BACKUP_BACKUP_OUTPUT_H
#define OPERATIONS_BACKUP_BACKUP_OUTPUT_H

#include "core/base/error.h"
#include "operations/archive/glance.h"
#include "operations/archive/target.h"
#include "operations/archive/writer.h"
#include "operations/backup/offsite.h"
#include "operations/node/way_back.h"
#include "operations/session/session.h"

/* ---- backup_lineage.c: which data a backup has: those on record, or what came after their loss ---- */

struct backup_lineage {
    /* The status's "backup_warnings", or NULL. */
    json_object *warnings;
    json_object *data; /* {name: {"lineage", "revision"}}; the backup has at least this revision. NULL: unknown */
    int64_t losses;    /* how often data were lost before these, and not restored */
    char *loss;        /* if it lacks data that are on record: the status's words for that; else NULL */
    /* The data have a revision, and no current copy has told its own: an earlier backup may have more. */
    bool is_unconfirmed;
    json_object *gone;    /* what the data directory has lost, see marker_list_gone; NULL: nothing */
    bool follows_failure; /* a failed change has left the deployment unhealthy, and may have harmed its data */
    bool asks_when_held;  /* the topology has more to save after the command `before` */
    json_object *omitted; /* the items of the inventory that the backup does not include */
};

/* Looks at the nodes, before their data are read. The caller has to call backup_lineage_clear in any case. */
int backup_lineage_find(struct backup_lineage *lineage, struct session *session, memories_error **error);
/* After the command `before`: lets the topology save what that has written, and notes what it could not save. */
int backup_lineage_ask_held(struct backup_lineage *lineage, struct session *session, memories_error **error);
void backup_lineage_clear(struct backup_lineage *lineage);
/* Adds "data", "losses", "emptied" and "gone" to the backup's header or result. 0 or MEMORIES_NO_MEMORY. */
int backup_lineage_put(const struct backup_lineage *lineage, json_object *document);

/* ---- backup_output.c ---- */

struct backup_output {
    struct session *session;
    const struct memories_backup_options *options;
    const char *file; /* as the caller has named it */
    const char *passphrase;
    struct offsite *offsite; /* if `file` is a URL */
    struct backup_target target;
    char *spool_name; /* for messages, if the file passes through the state directory; or NULL */
    bool replaces;    /* a backup, of which `former` tells */
    struct glance former;
    struct backup_writer *writer; /* takes the data */
    json_object *told;            /* the result of the topology's slot `backup`; or NULL */
    struct backup_lineage lineage;
    json_object *warnings;
    bool needs_key;   /* the header has secrets that only the store's key opens */
    bool needs_team;  /* it has secrets that the team's passphrase opens */
    bool is_empty;    /* the deployment has no data */
    bool is_private;  /* the caller sets it for a file that it removes again, which protects no data */
    bool is_final;    /* the caller sets it if the deployment will not serve again: the topology then ends all writes */
    bool is_complete; /* the file is on disk under its name, or ready to be sent */
};

/* Adds to a header whose backup it is, with the configuration and its secrets in clear. */
int backup_output_put_header(struct session *session, json_object *header, memories_error **error);

/* Begins the file. The arguments are borrowed. The caller has to call backup_output_close in any case. */
int backup_output_open(struct backup_output *output, struct session *session, const char *file,
                       const struct memories_backup_options *options, memories_error **error);
void backup_output_close(struct backup_output *output);
#define AUTO_BACKUP_OUTPUT __attribute__((cleanup(backup_output_close)))

/* Sends a doubt about the backup as an event, and notes it for the result. */
void backup_output_warn(struct backup_output *output, const char *format, ...) PRINTF_LIKE(2, 3);
/* To be called when all data are added. Refuses to replace a backup with data by one that lacks them. */
int backup_output_complete(struct backup_output *output, memories_error **error);
/* To be called when nothing waits for the backup any more: hands a complete file to the reader of a descriptor or
 * uploads it, and records it. Returns the result of memories_backup. */
char *backup_output_deliver(struct backup_output *output, memories_error **error);

/* ---- backup_data.c: reads the data of a deployment's nodes into a backup, and completes its file ---- */

/* For data that stand still, or that the topology sends out of its running nodes (slot `backup`). way: that of what
 * was stopped for it, or NULL. */
int backup_data_read(struct session *session, struct way_back *way, struct backup_output *output,
                     memories_error **error);
/* The workload is not stopped: its own commands (hooks.h) make its data stand still, and release them afterwards. */
int backup_data_read_held(struct session *session, struct backup_output *output, memories_error **error);

/* ---- backup_room.c: whether the state directory can hold a backup that passes through it ---- */

/* For so many bytes of `what`. other_way: ends the hint "free some space there, or". */
int backup_room_require(const memories_context *context, const char *what, int64_t bytes, const char *other_way,
                        memories_error **error);
/* For a new backup, before services stop for it. It passes if none will, or if the size of the data is not known. */
int backup_room_for_data(struct session *session, memories_error **error);
/* For a file of so many bytes at `url`, and its decrypted copy. */
int backup_room_for_download(const memories_context *context, int64_t bytes, const char *url, memories_error **error);
/* For the decrypted copy of a file that was downloaded from `url`. */
int backup_room_for_copy(const memories_context *context, const char *file, const char *url, memories_error **error);

#endif
