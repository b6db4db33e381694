/*
 * offsite_passphrase.h - encrypts backups for a team
 *
 * A machine that has joined does not know the team's passphrase. Its keys have a secret in place of it, which follows
 * from the passphrase alone, so a backup outlives the shared state. They also have those of the former passphrases.
 */
#ifndef OPERATIONS_BACKUP_OFFSITE_PASSPHRASE_H
#define OPERATIONS_BACKUP_OFFSITE_PASSPHRASE_H

#include "operations/context/context.h"

/* The present secret. New string, for text_wipe. */
char *backup_team_secret(memories_context *context, memories_error **error);
/* Tries each secret. It is no failure if there is no team, or none fits. */
int backup_team_unseal(memories_context *context, memories_backup_file *source, memories_error **error);

#endif
