/*
 * tokens.h - the tokens of a deployment's Memories Server
 *
 * They lie beside the certificates: tokens/NAME, and their digests in tokens.sha256. Nodes get the digests.
 */
#ifndef CORE_PKI_TOKENS_H
#define CORE_PKI_TOKENS_H

#include <json-c/json.h>

#include <memories/memories.h>

#define SECRET_TOKEN "secret:token/"
#define SECRET_DIGESTS "secret:tokens/digests"
#define TOKENS_DIRECTORY "tokens"
#define DIGESTS_FILE "tokens.sha256"

/* The names of the tokens that a spec asks for; NULL: it has no server. Borrowed. */
json_object *tokens_of(json_object *spec);

/* Makes those of these tokens that have no digest yet. One whose digest `recover` has found on a node stays, although
 * its value is unknown: clients have it. */
int tokens_make(const char *directory, json_object *names, memories_error **error);

/* Removes all others, so that a name which comes back gets a new token. names: may be NULL. */
int tokens_keep_only(const char *directory, json_object *names, memories_error **error);

#endif
