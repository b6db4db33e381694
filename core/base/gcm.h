/* gcm.h - authenticated encryption with AES-256-GCM, for the store, backups and shared state */
#ifndef CORE_BASE_GCM_H
#define CORE_BASE_GCM_H

#include <stdbool.h>
#include <stddef.h>

#define GCM_KEY_BYTES 32
#define GCM_NONCE_BYTES 12
#define GCM_TAG_BYTES 16

enum gcm_direction { GCM_DECRYPT, GCM_ENCRYPT };

/* Whether it has succeeded. Encrypting writes the tag; decrypting checks it. `to` may be `from`. */
bool gcm_apply(enum gcm_direction direction, const unsigned char *key, const unsigned char *nonce, unsigned char *to,
               const unsigned char *from, size_t count, unsigned char *tag);

#endif
