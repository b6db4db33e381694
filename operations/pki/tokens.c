/* tokens.c - the secrets that the core generates for a spec, see tokens.h */
#include "operations/pki/tokens.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include "common/base/buffer.h"
#include "common/base/hex.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/base/secret.h"

#define RANDOM_BYTES 24
/* By this beginning people and secret scanners know what a token is for. */
#define PREFIX "mem_"
#define DIGEST_DIGITS (2 * SHA256_DIGEST_LENGTH)
#define FINGERPRINT_DIGITS 16
#define FINGERPRINT_SUFFIX ".id"
#define DIGESTS_BYTES_MAX (1 << 20)

json_object *tokens_of(json_object *spec)
{
    return json_get_array(spec, "tokens");
}

/* ---- The digests, in the form of sha256sum ---- */

/* {name: digest}, empty without the file. New reference; NULL with an error. */
static json_object *read_digests(const char *path, memories_error **error)
{
    AUTO_JSON json_object *digests = json_object_new_object();
    if (!path || !digests)
        return error_null(error);
    if (access(path, F_OK) && errno == ENOENT)
        return STEAL(digests);
    AUTO_FREE char *text = file_read(path, DIGESTS_BYTES_MAX, NULL, error);
    char *rest = text;
    for (char *line; (line = strsep(&rest, "\n"));) {
        const char *name = strlen(line) > DIGEST_DIGITS + 2 ? line + DIGEST_DIGITS + 2 : "";
        if (!secret_is_name(name))
            continue;
        line[DIGEST_DIGITS] = '\0';
        if (json_set_string(digests, name, line))
            return error_null(error);
    }
    return text ? STEAL(digests) : NULL;
}

static int write_digests(const char *path, json_object *digests, memories_error **error)
{
    struct buffer text = { 0 };
    json_each_member(digests, name, digest) {
        buffer_printf(&text, "%s  %s\n", json_object_get_string(digest), name);
    }
    AUTO_FREE char *content = buffer_take(&text);
    return content ? file_write(path, content, strlen(content), 0600, true, error) : error_no_memory(error);
}

json_object *tokens_read_digests(const char *directory, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/" DIGESTS_FILE, directory);
    return read_digests(path, error);
}

/* ---- The tokens ---- */

/* One that exists stays: `recover` has found it on a node. */
static int make_token(struct secrets *secrets, const char *name, json_object *digests, memories_error **error)
{
    char token[sizeof PREFIX + 2 * RANDOM_BYTES] = PREFIX, digits[DIGEST_DIGITS + 1];
    AUTO_FREE char *reference = text_format(SECRET_TOKEN "%s", name);
    if (!reference)
        return error_no_memory(error);
    int failed = FIRST_FAILURE(random_hex(token + strlen(PREFIX), sizeof token - strlen(PREFIX), error),
                               secrets_put(secrets, reference, token, error));
    OPENSSL_cleanse(token, sizeof token);
    secrets_forget(secrets); /* it may know a revoked one of this name */
    const char *kept = failed ? NULL : secrets_get(secrets, reference, NULL, error);
    if (!kept)
        return MEMORIES_FAILED;
    bool is_noted = sha256_hex(kept, strlen(kept), digits, sizeof digits) && !json_set_string(digests, name, digits);
    return is_noted ? 0 : error_no_memory(error);
}

int tokens_make(struct secrets *secrets, json_object *names, memories_error **error)
{
    const char *directory = secrets_directory(secrets);
    AUTO_FREE char *path = text_format("%s/" DIGESTS_FILE, directory);
    AUTO_JSON json_object *digests = read_digests(path, error);
    int failed = digests ? directory_make(directory, 0700, error) : MEMORIES_FAILED;
    bool is_changed = !failed && access(path, F_OK);
    json_each_string_while(names, name, !failed) {
        if (json_get(digests, name))
            continue;
        failed = make_token(secrets, name, digests, error);
        is_changed = true;
    }
    return failed || !is_changed ? failed : write_digests(path, digests, error);
}

int tokens_adopt(struct secrets *secrets, const char *name, const char *value, const char *digest,
                 memories_error **error)
{
    char digits[DIGEST_DIGITS + 1];
    bool is_digest = strlen(digest) == DIGEST_DIGITS && strspn(digest, "0123456789abcdef") == DIGEST_DIGITS;
    bool fits = !value || (sha256_hex(value, strlen(value), digits, sizeof digits) && !strcmp(digits, digest));
    if (!is_digest || !fits)
        return error_set(error, MEMORIES_INVALID,
                         "the token %s can't be transferred to this deployment, because its value or its checksum is "
                         "damaged",
                         name);

    AUTO_FREE char *path = text_format("%s/" DIGESTS_FILE, secrets_directory(secrets));
    AUTO_JSON json_object *digests = read_digests(path, error);
    if (!digests || json_get(digests, name))
        return digests ? 0 : MEMORIES_FAILED;

    AUTO_FREE char *reference = text_format(SECRET_TOKEN "%s", name);
    if (!reference || json_set_string(digests, name, digest))
        return error_no_memory(error);
    return FIRST_FAILURE(directory_make(secrets_directory(secrets), 0700, error),
                         value ? secrets_put(secrets, reference, value, error) : 0,
                         write_digests(path, digests, error));
}

int tokens_derive(char *token, const char *label)
{
    unsigned char digest[SHA256_DIGEST_LENGTH];
    if (strlen(token) != strlen(PREFIX) + 2 * RANDOM_BYTES ||
        !HMAC(EVP_sha256(), token, (int)strlen(token), (const unsigned char *)label, strlen(label), digest, NULL))
        return MEMORIES_FAILED;
    hex_write(digest, RANDOM_BYTES, token + strlen(PREFIX));
    OPENSSL_cleanse(digest, sizeof digest);
    return 0;
}

const char *tokens_find(const char *text, const char *end)
{
    static_assert(TOKEN_LENGTH == sizeof PREFIX - 1 + 2 * RANDOM_BYTES, "a token is its prefix and its digits");

    for (; (text = memmem(text, (size_t)(end - text), PREFIX, strlen(PREFIX))); text++)
        if (strspn(text + strlen(PREFIX), "0123456789abcdef") == 2 * RANDOM_BYTES)
            return text;
    return NULL;
}

int tokens_keep_only(const char *directory, json_object *names, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/" DIGESTS_FILE, directory);
    AUTO_JSON json_object *digests = read_digests(path, error), *kept = json_object_new_object();
    if (!digests)
        return MEMORIES_FAILED;
    bool is_changed = false;
    json_each_member(digests, name, digest) {
        AUTO_FREE char *file = text_format("%s/" TOKENS_DIRECTORY "/%s", directory, name);
        bool stays = json_has_string(names, name);
        if (!file || (stays && json_set(kept, name, json_ref(digest))))
            return error_no_memory(error);
        if (!stays && unlink(file) && errno != ENOENT)
            return error_set_errno(error, errno, "can't remove the revoked token %s", file);
        is_changed |= !stays;
    }
    return is_changed ? write_digests(path, kept, error) : 0;
}

/* ---- Rotation ---- */

/* The value is written last, so that it tells whether all is done. */
static int set_token(struct secrets *secrets, const char *name, const char *value, memories_error **error)
{
    char digits[DIGEST_DIGITS + 1];
    AUTO_FREE char *list = text_format("%s/" DIGESTS_FILE, secrets_directory(secrets));
    AUTO_FREE char *path = text_format("%s/" TOKENS_DIRECTORY "/%s", secrets_directory(secrets), name);
    AUTO_FREE char *beside = path ? text_format("%s" FINGERPRINT_SUFFIX, path) : NULL;
    AUTO_JSON json_object *digests = read_digests(list, error);
    if (!beside || !sha256_hex(value, strlen(value), digits, sizeof digits) || json_set_string(digests, name, digits))
        return digests ? error_no_memory(error) : MEMORIES_FAILED;
    return FIRST_FAILURE(write_digests(list, digests, error),
                         file_write(beside, digits, FINGERPRINT_DIGITS, 0600, true, error),
                         file_write(path, value, strlen(value), 0600, true, error));
}

/* Gives a token the value that a generation has for `label`. heir: the token that keeps its former one, or NULL. */
static int renew_token(struct secrets *secrets, const char *name, int generation, const char *label, const char *heir,
                       memories_error **error)
{
    AUTO_FREE char *own = text_format(SECRET_TOKEN "%s", name);
    AUTO_FREE char *source = text_format(SECRET_TOKEN "passwords-%d/token:%s", generation, label);
    if (!own || !source)
        return error_no_memory(error);
    const char *former = secrets_get(secrets, own, NULL, NULL), *value = secrets_get(secrets, source, NULL, error);
    if (!value || text_equals(former, value))
        return !value;
    int failed = (heir && former && set_token(secrets, heir, former, error)) || set_token(secrets, name, value, error);
    secrets_forget(secrets);
    return failed;
}

int tokens_follow_rotation(struct secrets *secrets, json_object *spec, memories_error **error)
{
    json_object *round = json_get(json_get(spec, "memories_uses"), "passwords");
    int generation = (int)json_get_int(round, "generation", 0), next = (int)json_get_int(round, "stand_ins", 0);
    int failed = 0;
    json_each_member(round ? json_get(spec, SPEC_ROTATION) : NULL, name, value) {
        const char *spare = json_object_get_string(value);
        if (next == generation)
            failed = failed || renew_token(secrets, name, generation, name, spare, error);
        else if (spare)
            failed = failed || renew_token(secrets, spare, next ? next : generation, next ? name : spare, NULL, error);
    }
    return failed ? MEMORIES_FAILED : 0;
}

const char *tokens_fingerprint(struct secrets *secrets, const char *reference)
{
    AUTO_FREE char *beside = text_format("%s" FINGERPRINT_SUFFIX, reference);
    return beside ? secrets_get(secrets, beside, NULL, NULL) : NULL;
}
