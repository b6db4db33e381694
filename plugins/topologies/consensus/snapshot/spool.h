/*
 * spool.h - a temporary file that is written once and then read at any place
 *
 * It has no name, and is encrypted with a key that is only in memory: neither deleted notes nor the data of an
 * encrypted backup are left in the disk's free blocks. Functions return 0 or an errno.
 */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_SPOOL_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_SPOOL_H

#include <openssl/evp.h>
#include <stdint.h>

struct spool {
    int fd;
    EVP_CIPHER_CTX *cipher;
    uint64_t bytes;
};

const char *spool_directory(void);
/* ENOSPC if its disk has less than free_bytes. spool_close must follow in any case. */
int spool_open(struct spool *spool, uint64_t free_bytes);
void spool_close(struct spool *spool);
#define AUTO_SPOOL __attribute__((cleanup(spool_close)))

int spool_add(struct spool *spool, const void *bytes, size_t count);
int spool_read(struct spool *spool, void *into, size_t count, uint64_t at);

#endif
