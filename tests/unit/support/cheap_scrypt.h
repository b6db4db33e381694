/* cheap_scrypt.h - replaces OpenSSL's scrypt in the program that includes this, by one with a thousandth of the cost
 *
 * Each parameter still changes the key. The end-to-end tests and test_log derive keys at the full cost.
 */
#ifndef TESTS_UNIT_SUPPORT_CHEAP_SCRYPT_H
#define TESTS_UNIT_SUPPORT_CHEAP_SCRYPT_H

#include <dlfcn.h>
#include <openssl/evp.h>

int EVP_PBE_scrypt(const char *passphrase, size_t length, const unsigned char *salt, size_t salt_bytes, uint64_t n,
                   uint64_t r, uint64_t p, uint64_t bytes_max, unsigned char *key, size_t key_bytes)
{
    typeof(EVP_PBE_scrypt) *real = dlsym(RTLD_NEXT, "EVP_PBE_scrypt");
    return real(passphrase, length, salt, salt_bytes, n / 1024, r, p, bytes_max, key, key_bytes);
}

#endif
