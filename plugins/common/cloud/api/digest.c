/* digest.c - digests as clouds write them, see formats.h */
#include "plugins/common/cloud/api/formats.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <string.h>

#include "common/base/hex.h"

static bool hash_hex(const EVP_MD *type, const void *bytes, size_t count, char *hex)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned length = 0;
    if (!EVP_Digest(bytes, count, digest, &length, type, NULL))
        return false;
    hex_write(digest, length, hex);
    return true;
}

bool digest_sha256_hex(const void *bytes, size_t count, char hex[SHA256_HEX])
{
    return hash_hex(EVP_sha256(), bytes, count, hex);
}

bool digest_sha1_hex(const void *bytes, size_t count, char hex[SHA1_HEX])
{
    return hash_hex(EVP_sha1(), bytes, count, hex);
}

bool digest_hmac(const void *key, size_t key_bytes, const char *text, unsigned char digest[SHA256_BYTES])
{
    return HMAC(EVP_sha256(), key, (int)key_bytes, (const unsigned char *)text, strlen(text), digest, NULL) != NULL;
}
