/*
 * tokens.h - the secrets that the core generates for a spec: passwords and tokens
 *
 * They lie beside the certificates: tokens/NAME, and their digests in tokens.sha256. A node may get either.
 */
#ifndef OPERATIONS_PKI_TOKENS_H
#define OPERATIONS_PKI_TOKENS_H

#include "operations/pki/pki.h"

#define SECRET_TOKEN "secret:token/"
/* The core's copy of a spec's "rotation". Before ABI 1.4 a topology could mean anything by that name. */
#define SPEC_ROTATION "memories_rotation"
#define SECRET_DIGESTS "secret:tokens/digests"
#define TOKENS_DIRECTORY "tokens"
#define DIGESTS_FILE "tokens.sha256"
#define TOKEN_LENGTH 52

/* The names of the tokens that a spec asks for; NULL: none. Borrowed. */
json_object *tokens_of(json_object *spec);

/* Makes those of these tokens that have no digest yet. One whose digest `recover` has found on a node stays, although
 * its value is unknown: clients have it. */
int tokens_make(struct secrets *secrets, json_object *names, memories_error **error);

/* {name: SHA-256} of the tokens below a directory of secrets, which may be missing. New reference. */
json_object *tokens_read_digests(const char *directory, memories_error **error);
/* Takes over a token of another deployment, unless there is one of this name. value: NULL if only its clients have it.
 */
int tokens_adopt(struct secrets *secrets, const char *name, const char *value, const char *digest,
                 memories_error **error);

/* Gives the tokens in a spec's `rotation` the values of the round that it has reached (operations/change/passwords.h).
 * It can be repeated, wherever it was cut off. */
int tokens_follow_rotation(struct secrets *secrets, json_object *spec, memories_error **error);
/* A text that changes with a token's value, and is no secret. NULL until that is rotated. */
const char *tokens_fingerprint(struct secrets *secrets, const char *reference);

/* Replaces a token by the one that is derived from it for a label, as in secret:token/NAME/LABEL. 0 or non-zero. */
int tokens_derive(char *token, const char *label);

/* The first text before `end` that has the form of a token, or NULL. *end must be a NUL. */
const char *tokens_find(const char *text, const char *end);

/* Removes all others, so that a name which comes back gets a new token. names: may be NULL. */
int tokens_keep_only(const char *directory, json_object *names, memories_error **error);

#endif
