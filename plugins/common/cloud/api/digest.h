/* digest.h - digests as clouds write them: lower-case hexadecimal */
#ifndef PLUGINS_COMMON_CLOUD_DIGEST_H
#define PLUGINS_COMMON_CLOUD_DIGEST_H

#include <stdbool.h>
#include <stddef.h>

#define SHA256_BYTES 32
#define SHA256_HEX (2 * SHA256_BYTES + 1)
#define SHA1_HEX (2 * 20 + 1)

/* false: libcrypto has no memory. */
bool digest_sha256_hex(const void *bytes, size_t count, char hex[SHA256_HEX]);
bool digest_sha1_hex(const void *bytes, size_t count, char hex[SHA1_HEX]);
bool digest_hmac(const void *key, size_t key_bytes, const char *text, unsigned char digest[SHA256_BYTES]);

#endif
