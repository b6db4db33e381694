/*
 * sealing.h - encrypts a backup with a passphrase
 *
 * scrypt (RFC 7914) makes a key of the passphrase and a random salt. The content is cut into chunks, and each is
 * encrypted with AES-256-GCM. A chunk's nonce is its number, and only the last chunk is shorter than the others. So
 * chunks can't be changed, moved, dropped or added without notice.
 */
#ifndef OPERATIONS_ARCHIVE_SEALING_H
#define OPERATIONS_ARCHIVE_SEALING_H

#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

#include "core/base/crypto.h"

#define SEALING_CHUNK_BYTES (1u << 16)
#define SEALING_TAG_BYTES GCM_TAG_BYTES
/* Room for the first line of a file, with its NUL. */
#define SEALING_LINE_BYTES 128
/* scrypt's N is 2 to the power of the cost, and it needs N KiB. A backup to a URL is to fit into 100 MB. */
#define SEALING_COST 17
#define SEALING_COST_OFFSITE 16

struct sealing;

/* A key for a new file. format: its digit (format.h). line: gets the file's first line, with its line end. */
struct sealing *sealing_new(const char *passphrase, unsigned cost, char format, char line[SEALING_LINE_BYTES],
                            memories_error **error);
/* Refuses a first line that is damaged, or asks for more memory than a key may take. name: the file's, for errors. */
int sealing_check_line(const char *line, const char *name, memories_error **error);
/* The key of the file that has this first line. MEMORIES_DENIED: the passphrase is wrong. */
int sealing_open(struct sealing **sealing, const char *line, const char *passphrase, const char *name,
                 memories_error **error);
void sealing_free(struct sealing *sealing);

/* Encrypts or decrypts the next chunk in place; its tag is behind the `count` bytes. Decrypting fails if the chunk is
 * not the one that was written there. */
bool sealing_apply(struct sealing *sealing, enum gcm_direction direction, unsigned char *chunk, size_t count);
/* Passes over chunks that are not read. */
void sealing_skip(struct sealing *sealing, uint64_t chunks);

#endif
