/* tokens.h - who may do what. Only the hashes of tokens are kept. */
#ifndef COMMON_SERVICE_HTTP_TOKENS_H
#define COMMON_SERVICE_HTTP_TOKENS_H

#include <string.h>

#include "common/service/http/request.h"

#define TOKEN_DIGEST_BYTES 32 /* SHA-256 */
#define TOKEN_NAME_BYTES 128
#define TOKENS_MAX 4096

struct token {
    char name[TOKEN_NAME_BYTES];
    enum right right;
    char space[64]; /* empty: all spaces */
    bool has_digest;
    uint8_t digest[TOKEN_DIGEST_BYTES];
};

/* All zero is an empty list. */
struct tokens {
    struct token *items;
    size_t count;
};

void tokens_clear(struct tokens *tokens);

/* Adds the lines `NAME RIGHT SPACE [SHA256]` of a text. The problem names the line. */
int tokens_parse(struct tokens *tokens, const char *text, struct problem *problem);
/* Takes the hashes that are missing from lines `SHA256 NAME`. Lines for other names are ignored. */
int tokens_parse_digests(struct tokens *tokens, const char *text, struct problem *problem);
/* Fails unless each token has a hash, and no two have the same. */
int tokens_check(const struct tokens *tokens, struct problem *problem);
/* Adds a token that writes in all spaces, unless the list has it already. */
int tokens_add_secret(struct tokens *tokens, const char *name, const char *secret, struct problem *problem);

/* The token in the value of a header Authorization, Bearer or Basic; or NULL. The time does not depend on the hashes.
 */
const struct token *tokens_find(const struct tokens *tokens, const char *authorization);

const char *right_name(enum right right);

/* ---- The names of spaces: the parts of a service's data to which a token can be bound ---- */

#define DEFAULT_SPACE "default"
#define SPACE_BYTES_MAX 63

/* Whether a space may have this name: 1 to 63 of a-z, A-Z, 0-9, ".", "_", "@" and "-". */
static inline bool space_is_name(const char *name)
{
    size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._@-");
    return length && length <= SPACE_BYTES_MAX && !name[length];
}

#endif
