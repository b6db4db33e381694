/* crypto.h - random numbers, digests, and authenticated encryption with AES-256-GCM */
#ifndef CORE_BASE_CRYPTO_H
#define CORE_BASE_CRYPTO_H

#include <stddef.h>

#include "core/base/error.h"

int random_fill(void *bytes, size_t count, memories_error **error);
/* Both fill a text of `size` bytes with hexadecimal digits and a NUL. After a failure the text is empty.
 * size: odd, and at most 65. */
int random_hex(char *text, size_t size, memories_error **error);
bool sha256_hex(const void *bytes, size_t count, char *text, size_t size);

#define GCM_KEY_BYTES 32
#define GCM_NONCE_BYTES 12
#define GCM_TAG_BYTES 16

enum gcm_direction { GCM_DECRYPT, GCM_ENCRYPT };

/* Whether it has succeeded. Encrypting writes the tag; decrypting checks it. `to` may be `from`. */
bool gcm_apply(enum gcm_direction direction, const unsigned char *key, const unsigned char *nonce, unsigned char *to,
               const unsigned char *from, size_t count, unsigned char *tag);

#endif
