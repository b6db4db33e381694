/* crypto.c - random numbers, digests and authenticated encryption, see crypto.h */
#include "core/base/crypto.h"

#include <limits.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include "common/base/hex.h"

int random_fill(void *bytes, size_t count, memories_error **error)
{
    return RAND_bytes(bytes, (int)count) == 1
               ? 0
               : error_set(error, MEMORIES_FAILED, "OpenSSL can't generate random numbers");
}

int random_hex(char *text, size_t size, memories_error **error)
{
    unsigned char bytes[32];
    int failed = random_fill(bytes, sizeof bytes, error);
    hex_write(bytes, failed ? 0 : size / 2, text);
    OPENSSL_cleanse(bytes, sizeof bytes);
    return failed;
}

bool sha256_hex(const void *bytes, size_t count, char *text, size_t size)
{
    unsigned char digest[SHA256_DIGEST_LENGTH];
    bool is_done = SHA256(bytes, count, digest);
    hex_write(digest, is_done ? size / 2 : 0, text);
    return is_done;
}

bool gcm_apply(enum gcm_direction direction, const unsigned char *key, const unsigned char *nonce, unsigned char *to,
               const unsigned char *from, size_t count, unsigned char *tag)
{
    unsigned char rest[EVP_MAX_BLOCK_LENGTH]; /* GCM leaves none */
    int done;
    bool encrypts = direction == GCM_ENCRYPT;
    EVP_CIPHER_CTX *cipher = count <= INT_MAX ? EVP_CIPHER_CTX_new() : NULL;
    bool succeeded = cipher && EVP_CipherInit_ex2(cipher, EVP_aes_256_gcm(), key, nonce, encrypts, NULL) == 1 &&
                     (!count || EVP_CipherUpdate(cipher, to, &done, from, (int)count) == 1) &&
                     (encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_SET_TAG, GCM_TAG_BYTES, tag) == 1) &&
                     EVP_CipherFinal_ex(cipher, rest, &done) == 1 &&
                     (!encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_GET_TAG, GCM_TAG_BYTES, tag) == 1);
    EVP_CIPHER_CTX_free(cipher);
    return succeeded;
}
