/*
 * backup_secrets.h - the configuration and the secrets in a backup's header
 *
 * Data know passwords: a database keeps the one that it was set up with. So the values of `secret:NAME` travel with
 * them. A header has these members for that:
 *
 *     "config"         the configuration without its secrets
 *     "secret_names"   the names of the secrets that have values
 *     "sealed"         {"config", "secrets"} with all of them, encrypted with the store's key (core/store/seal.h)
 *     "team_sealed"    for a shared deployment, the same once more, encrypted for its team
 *     "whole"          the same in clear, in a file that is encrypted as a whole
 */
#ifndef OPERATIONS_BACKUP_BACKUP_SECRETS_H
#define OPERATIONS_BACKUP_BACKUP_SECRETS_H

#include "operations/archive/backup_file.h"
#include "operations/session/session.h"

/* Adds the deployment's configuration, with "whole" if it has secrets. */
int backup_secrets_put(struct session *session, json_object *header, memories_error **error);
/* Replaces "whole" by "sealed", for a plain file. */
int backup_secrets_seal(struct session *session, json_object *header, memories_error **error);
/* The same for this machine alone. */
int backup_secrets_seal_here(memories_context *context, json_object *header, memories_error **error);
/* "whole"; NULL: it can't be read with this store's key or the team's. New reference. */
json_object *backup_secrets_read(memories_context *context, const struct backup_file *file);
/* Decrypts a backup. The plain copy is what this state directory would have written: no secret is in clear in it. */
int backup_secrets_unseal(memories_context *context, memories_backup_file *file, const char *passphrase,
                          memories_error **error);

/* The whole configuration of a backup. MEMORIES_DENIED: the store has another key. New reference. */
json_object *backup_secrets_config(memories_context *context, const struct backup_file *file, memories_error **error);

/* For the new deployment `id`: puts the values of config->backup_file in place of the random ones in `values` (may be
 * NULL). Fails if they can't be read or are another environment's, and warns where data and values may not fit. */
int backup_secrets_adopt(memories_context *context, const char *id, const memories_config *config, json_object *values,
                         memories_error **error);
/* For a deployment that keeps its own values: warns of those that the backup's data may not know. */
void backup_secrets_compare(struct session *session, const struct backup_file *file);

#endif
