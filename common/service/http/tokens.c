/* tokens.c - who may do what, see tokens.h */
#include "common/service/http/tokens.h"

#include <nettle/base16.h>
#include <nettle/memops.h>
#include <nettle/sha2.h>
#include <stdio.h>

#include "common/base/array.h"
#include "common/base/base64.h"
#include "common/base/cleanup.h"

#define WORDS_MAX 4
#define BASIC_BYTES_MAX 2048

static const char *const right_names[] = { "none", "read", "write", "replicate" };

const char *right_name(enum right right)
{
    return right_names[right];
}

void tokens_clear(struct tokens *tokens)
{
    free(tokens->items);
    *tokens = (struct tokens){ 0 };
}

static void hash(const void *bytes, size_t count, uint8_t digest[TOKEN_DIGEST_BYTES])
{
    struct sha256_ctx context;
    sha256_init(&context);
    sha256_update(&context, count, bytes);
    sha256_digest(&context, TOKEN_DIGEST_BYTES, digest);
}

static const struct token *find_secret(const struct tokens *tokens, const void *secret, size_t length)
{
    uint8_t digest[TOKEN_DIGEST_BYTES];
    const struct token *found = NULL;
    hash(secret, length, digest);
    for (size_t i = 0; i < tokens->count; i++)
        if (memeql_sec(digest, tokens->items[i].digest, sizeof digest))
            found = &tokens->items[i];
    return length ? found : NULL;
}

/* The token is the password; the user's name does not count. */
static const struct token *find_basic(const struct tokens *tokens, const char *encoded)
{
    uint8_t decoded[BASE64_COUNT_MAX(BASIC_BYTES_MAX)];
    size_t length;
    if (strlen(encoded) > BASIC_BYTES_MAX || !base64_decode(decoded, &length, encoded, strlen(encoded), BASE64_SPACES))
        return NULL;
    const uint8_t *colon = memchr(decoded, ':', length);
    return colon ? find_secret(tokens, colon + 1, length - (size_t)(colon + 1 - decoded)) : NULL;
}

const struct token *tokens_find(const struct tokens *tokens, const char *authorization)
{
    const char *value = authorization + strcspn(authorization, " ");
    value += strspn(value, " ");
    if (!strncasecmp(authorization, "Bearer ", strlen("Bearer ")))
        return find_secret(tokens, value, strcspn(value, " \t"));
    return strncasecmp(authorization, "Basic ", strlen("Basic ")) ? NULL : find_basic(tokens, value);
}

static struct token *find_name(const struct tokens *tokens, const char *name)
{
    return ARRAY_FIND(tokens->items, tokens->count, name, name);
}

static int append(struct tokens *tokens, const struct token *token, struct problem *problem)
{
    if (tokens->count == TOKENS_MAX)
        return problem_invalid(problem, NULL, "there are more than %d tokens", TOKENS_MAX);
    return ARRAY_APPEND(tokens->items, tokens->count, *token) ? 0 : problem_no_memory(problem);
}

/* No message here repeats a wrong word: it may be a token, written where its hash belongs. */
static int read_digest(const char *word, struct token *token, struct problem *problem)
{
    size_t digits = BASE16_ENCODE_LENGTH(TOKEN_DIGEST_BYTES), length = TOKEN_DIGEST_BYTES;
    struct base16_decode_ctx context;
    base16_decode_init(&context);
    token->has_digest = strlen(word) == digits &&
                        base16_decode_update(&context, &length, token->digest, digits, word) &&
                        length == TOKEN_DIGEST_BYTES;
    return token->has_digest ? 0 : problem_invalid(problem, NULL, "expected a SHA-256 hash: 64 hexadecimal digits");
}

static int take_token(struct tokens *tokens, char **words, size_t count, struct problem *problem)
{
    struct token token = { 0 };
    if (count < 3 || count > 4)
        return problem_invalid(problem, NULL, "expected NAME RIGHT SPACE [SHA256]");
    if ((size_t)snprintf(token.name, sizeof token.name, "%s", words[0]) >= sizeof token.name)
        return problem_invalid(problem, NULL, "the token's name has more than %zu bytes", sizeof token.name - 1);
    if (find_name(tokens, token.name))
        return problem_invalid(problem, NULL, "a token named \"%s\" already exists", token.name);
    for (enum right right = RIGHT_READ; right <= RIGHT_REPLICATE; right++)
        if (!strcmp(words[1], right_name(right)))
            token.right = right;
    if (token.right == RIGHT_NONE)
        return problem_invalid(problem, NULL, "expected the access right \"read\", \"write\" or \"replicate\"");
    if (strcmp(words[2], "*")) {
        if (!space_is_name(words[2]))
            return problem_invalid(
                problem, NULL,
                "expected * (all spaces) or the name of one space (a collection of notes), which has 1 to 63 "
                "letters, digits and . _ @ -");
        if (token.right == RIGHT_REPLICATE)
            return problem_invalid(
                problem, NULL,
                "the access right \"replicate\" applies to all spaces (collections of notes): write * as the "
                "token's space");
        snprintf(token.space, sizeof token.space, "%s", words[2]);
    }
    if (count == 4 && read_digest(words[3], &token, problem))
        return problem->status;
    return append(tokens, &token, problem);
}

static int take_digest(struct tokens *tokens, char **words, size_t count, struct problem *problem)
{
    if (count != 2)
        return problem_invalid(problem, NULL, "expected SHA256 NAME");
    struct token unused, *token = find_name(tokens, words[1]);
    return read_digest(words[0], token && !token->has_digest ? token : &unused, problem);
}

/* `count` is one more than WORDS_MAX for a line with more words. */
typedef int line_taker(struct tokens *tokens, char **words, size_t count, struct problem *problem);

static int parse_lines(struct tokens *tokens, const char *text, line_taker *take, struct problem *problem)
{
    AUTO_FREE char *copy = strdup(text);
    if (!copy)
        return problem_no_memory(problem);
    size_t number = 1;
    for (char *rest = copy, *line; (line = strsep(&rest, "\n")); number++) {
        char *words[WORDS_MAX + 1], *place = NULL;
        size_t count = 0;
        line[strcspn(line, "#")] = '\0';
        while (count <= WORDS_MAX && (words[count] = strtok_r(count ? NULL : line, " \t\r", &place)))
            count++;
        if (count && take(tokens, words, count, problem))
            return problem_invalid(problem, NULL, "line %zu: %s", number, problem->message);
    }
    return 0;
}

int tokens_parse(struct tokens *tokens, const char *text, struct problem *problem)
{
    return parse_lines(tokens, text, take_token, problem);
}

int tokens_parse_digests(struct tokens *tokens, const char *text, struct problem *problem)
{
    return parse_lines(tokens, text, take_digest, problem);
}

int tokens_check(const struct tokens *tokens, struct problem *problem)
{
    array_each(tokens->items, tokens->count, token) {
        if (!token->has_digest)
            return problem_invalid(
                problem, NULL,
                "the token \"%s\" has no hash: provide the hash in the token's line of the tokens file, or "
                "with the option --digests",
                token->name);
        for (const struct token *other = tokens->items; other < token; other++)
            if (!memcmp(other->digest, token->digest, sizeof token->digest))
                return problem_invalid(problem, NULL, "the tokens \"%s\" and \"%s\" have the same hash", other->name,
                                       token->name);
    }
    return 0;
}

int tokens_add_secret(struct tokens *tokens, const char *name, const char *secret, struct problem *problem)
{
    struct token token = { .right = RIGHT_WRITE, .has_digest = true };
    for (const char *at = secret; *at; at++)
        if (*at <= ' ' || *at > '~')
            return problem_invalid(problem, NULL, "%s: a token must consist of visible ASCII characters", name);
    if (find_secret(tokens, secret, strlen(secret)))
        return 0;
    snprintf(token.name, sizeof token.name, "%s", name);
    hash(secret, strlen(secret), token.digest);
    return append(tokens, &token, problem);
}
