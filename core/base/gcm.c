/* gcm.c - authenticated encryption, see gcm.h */
#include "core/base/gcm.h"

#include <limits.h>
#include <openssl/evp.h>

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
