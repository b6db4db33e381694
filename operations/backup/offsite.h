/* offsite.h - backups at a URL, which pass through a file in the state directory */
#ifndef OPERATIONS_BACKUP_OFFSITE_H
#define OPERATIONS_BACKUP_OFFSITE_H

#include "operations/context/context.h"

/* A backup on its way to a URL. */
struct offsite {
    char *url;
    char *path;       /* where it is to be written. What is at the URL now has been copied there. */
    char *passphrase; /* the caller's, or the team's */
};

/* Fails if the URL can't be written to, or nothing could encrypt the backup. */
struct offsite *offsite_begin(memories_context *context, const char *url, const struct memories_backup_options *options,
                              memories_error **error);
/* Changes `url` first, if the options have MEMORIES_BACKUP_NAME_BY_CONTENT. */
int offsite_upload(struct offsite *offsite, bool is_empty, int64_t losses, memories_error **error);
void offsite_free(struct offsite *offsite);

/* memories_backup_file_open for a URL. */
memories_backup_file *offsite_open(memories_context *context, const char *url, memories_error **error);
/* What encrypts the backups of a team with this passphrase. New string, for text_wipe. */
char *offsite_team_secret(const char *passphrase, memories_error **error);
/* Encrypts a text for a backup's header with that secret. offsite_team_open: NULL if no key of this context's team
 * fits. New strings. */
char *offsite_team_seal(memories_context *context, const char *text, memories_error **error);
char *offsite_team_open(memories_context *context, const char *sealed);

/* Refuses a configuration whose `backup.to` is a URL that the agent could not use. Sends no request. */
int offsite_check_config(memories_context *context, const struct plugin *topology, const struct plugin *provider,
                         json_object *config, memories_error **error);

/* ---- offsite_passphrase.c: encrypts backups for a team ----
 *
 * A machine that has joined does not know the team's passphrase. Its keys have a secret in place of it, which follows
 * from the passphrase alone, so a backup outlives the shared state. They also have those of the former passphrases. */

/* The present secret. New string, for text_wipe. */
char *backup_team_secret(memories_context *context, memories_error **error);
/* Tries each secret. It is no failure if there is no team, or none fits. */
int backup_team_unseal(memories_context *context, memories_backup_file *source, memories_error **error);

#endif
