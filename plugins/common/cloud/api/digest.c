/* digest.c - digests as clouds write them, see digest.h */
#include "plugins/common/cloud/api/digest.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <string.h>

#include "common/base/hex.h"
#include "plugins/common/plugin.h"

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

char *digest_base64(struct memories_call *call, const void *bytes, size_t count)
{
    char *text = plugin_allocate(call, (count + 2) / 3 * 4 + 1);
    if (text)
        EVP_EncodeBlock((unsigned char *)text, bytes, (int)count);
    return text;
}

char *digest_base64url(struct memories_call *call, const void *bytes, size_t count)
{
    char *text = digest_base64(call, bytes, count);
    for (char *at = text; at && *at; at++)
        *at = *at == '+' ? '-' : *at == '/' ? '_' : *at;
    if (text)
        text[strcspn(text, "=")] = '\0';
    return text;
}

unsigned char *digest_base64_decode(struct memories_call *call, const char *text, size_t *count)
{
    size_t length = strlen(text);
    unsigned char *bytes = plugin_allocate(call, length / 4 * 3 + 1);
    int decoded = bytes ? EVP_DecodeBlock(bytes, (const unsigned char *)text, (int)length) : -1;
    if (decoded < 0)
        return NULL;
    /* OpenSSL counts the padding as decoded bytes. */
    while (length && text[--length] == '=' && decoded > 0)
        decoded--;
    bytes[decoded] = '\0';
    *count = (size_t)decoded;
    return bytes;
}

unsigned char *digest_base64url_decode(struct memories_call *call, const char *text, size_t length, size_t *count)
{
    const char *padding = &"==="[(length + 3) % 4]; /* up to a multiple of four */
    char *standard = length ? plugin_format(call, "%.*s%s", (int)length, text, padding) : NULL;
    for (char *at = standard; at && *at; at++)
        *at = *at == '-' ? '+' : *at == '_' ? '/' : *at;
    return standard ? digest_base64_decode(call, standard, count) : NULL;
}
