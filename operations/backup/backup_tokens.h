/*
 * backup_tokens.h - the tokens of the Memories Server's clients in a backup's header
 *
 *     "token_digests"   {name: SHA-256}, with which a server accepts them
 *     "sealed_tokens"   {name: token}, encrypted with the store's key
 *     "tokens"          the same in clear, in a file that is encrypted as a whole
 *
 * They are apart from the secrets (backup_secrets.h), because a backup is deployed also if they can't be read.
 */
#ifndef OPERATIONS_BACKUP_BACKUP_TOKENS_H
#define OPERATIONS_BACKUP_BACKUP_TOKENS_H

#include "operations/session/session.h"

/* The tokens that a server with this configuration accepts, as entries of server.gateway.tokens, with the first token.
 * New reference; NULL without memory. */
json_object *backup_tokens_granted(json_object *config);

/* Adds the tokens of the deployment `id` that are in this state directory, in clear. Those that the header has stay. */
int backup_tokens_put(memories_context *context, const char *id, json_object *config, json_object *header,
                      memories_error **error);
/* Replaces "tokens" by "sealed_tokens". */
int backup_tokens_seal(memories_context *context, json_object *header, memories_error **error);
/* The reverse. Tokens that can't be read with this store's key are dropped. */
int backup_tokens_unseal(memories_context *context, json_object *header, memories_error **error);

#endif
