/* backup_output.h - the file of a backup while it is made: its header, what it may replace, and what is told of it */
#ifndef OPERATIONS_BACKUP_BACKUP_OUTPUT_H
#define OPERATIONS_BACKUP_BACKUP_OUTPUT_H

#include "core/base/error.h"
#include "operations/archive/glance.h"
#include "operations/archive/target.h"
#include "operations/archive/writer.h"
#include "operations/backup/backup_lineage.h"
#include "operations/backup/offsite.h"
#include "operations/session/session.h"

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
    bool is_empty;    /* the deployment has no data */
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

#endif
