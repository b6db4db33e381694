/* bundle.c - references to bundles, and their place in the state directory, see bundle.h */
#include "operations/bundle/bundle.h"

#include <string.h>

#include "common/base/hex.h"
#include "common/base/json_walk.h"
#include "common/base/text.h"

bool bundle_is_digest(const char *text)
{
    size_t digits = strspn(text, "0123456789abcdef");
    return digits == BUNDLE_DIGEST_BYTES - 1 && !text[digits];
}

const char *bundle_digest(const char *text)
{
    size_t length = strlen(BUNDLE_PREFIX);
    return text && !strncmp(text, BUNDLE_PREFIX, length) && bundle_is_digest(text + length) ? text + length : NULL;
}

static int add_digest(json_object *text, void *digests)
{
    const char *digest = bundle_digest(json_object_get_string(text));
    return digest ? json_set(digests, digest, NULL) : 0;
}

int bundle_collect(json_object *document, json_object *digests)
{
    return json_each_text(document, NULL, add_digest, digests);
}

char *bundle_directory(const char *state_dir)
{
    return text_format("%s/bundles", state_dir);
}

char *bundle_manifest_path(const char *state_dir, const char *digest)
{
    return text_format("%s/bundles/manifests/%s", state_dir, digest);
}

char *bundle_objects_directory(const char *state_dir)
{
    return text_format("%s/bundles/objects", state_dir);
}

char *bundle_object_path(const char *state_dir, const char *sha256)
{
    return text_format("%s/bundles/objects/%s", state_dir, sha256);
}

EVP_MD_CTX *bundle_hash_new(void)
{
    EVP_MD_CTX *hash = EVP_MD_CTX_new();
    if (hash && EVP_DigestInit_ex(hash, EVP_sha256(), NULL) == 1)
        return hash;
    EVP_MD_CTX_free(hash);
    return NULL;
}

int bundle_hash_end(EVP_MD_CTX *hash, char digest[BUNDLE_DIGEST_BYTES])
{
    unsigned char bytes[EVP_MAX_MD_SIZE];
    if (EVP_DigestFinal_ex(hash, bytes, NULL) != 1)
        return MEMORIES_NO_MEMORY;
    hex_write(bytes, BUNDLE_DIGEST_BYTES / 2, digest);
    return 0;
}
