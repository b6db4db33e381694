/*
 * envelope.h - the encryption of one object: AES-256-GCM (NIST SP 800-38D), bound to the object's name
 *
 *     "memories-state 1 KEY\n"  nonce  ciphertext  tag        KEY: the key's number in 8 hexadecimal digits
 */
#ifndef OPERATIONS_LOG_ENVELOPE_H
#define OPERATIONS_LOG_ENVELOPE_H

#include <stdint.h>

#include <memories/memories.h>

#include "common/base/buffer.h"
#include "core/base/crypto.h"

#define ENVELOPE_FORMAT 1
#define ENVELOPE_MAGIC "memories-state "
#define ENVELOPE_BEGIN ENVELOPE_MAGIC "1 "
#define ENVELOPE_LINE_BYTES (sizeof ENVELOPE_BEGIN - 1 + 9)
#define ENVELOPE_NONCE_BYTES GCM_NONCE_BYTES
#define ENVELOPE_TAG_BYTES GCM_TAG_BYTES
#define ENVELOPE_EXTRA_BYTES (ENVELOPE_LINE_BYTES + ENVELOPE_NONCE_BYTES + ENVELOPE_TAG_BYTES)

#define KEY_BYTES 32
#define KEY_MAC_BYTES 33 /* 32 hexadecimal digits and a NUL */

struct key {
    uint32_t number;
    unsigned char bytes[KEY_BYTES];
};
void key_wipe(struct key *key);
#define AUTO_KEY __attribute__((cleanup(key_wipe)))

/* A buffer with plain text. */
void plain_wipe(struct buffer *plain);
#define AUTO_PLAIN __attribute__((cleanup(plain_wipe)))

/* scrypt (RFC 7914) with 64 MiB, `passes` times. */
int key_of_passphrase(const char *passphrase, const void *salt, size_t salt_bytes, unsigned passes, struct key *key,
                      memories_error **error);
/* An HMAC of the text, with a key that is derived for this purpose. false: no memory. */
bool key_mac(const struct key *key, const char *purpose, const char *text, char mac[KEY_MAC_BYTES]);

/* What the first line says, which nothing has proved yet; 0 if it is not such a line. */
uint32_t envelope_format(const void *bytes, size_t count);
uint32_t envelope_key(const void *bytes, size_t count);

/* These add to `to`, and return 0 or an errno value. EBADMSG: the object is not one of this key and name; what was
 * added must not be used then. */
int envelope_seal(const struct key *key, const char *name, const void *bytes, size_t count, struct buffer *to);
int envelope_open(const struct key *key, const char *name, const void *bytes, size_t count, struct buffer *to);
/* from: a regular file, which is read from its beginning. */
int envelope_seal_file(const struct key *key, const char *name, int from, int to);
int envelope_open_file(const struct key *key, const char *name, int from, int to);

#endif
