/* download.h - streams a member's snapshot into a backup */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_DOWNLOAD_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_DOWNLOAD_H

#include <openssl/evp.h>
#include <stdint.h>

#include "common/base/bolt.h"
#include "sdk/kit/etcd/cluster.h"

/* As etcd gives it: with old revisions and free pages. */
int32_t snapshot_send(struct cluster *cluster, const struct member *member);
/* Without these. A backup with them is better than none: if it has to be that, *why_whole is set. */
int32_t snapshot_send_compacted(struct cluster *cluster, const struct member *member, const char **why_whole);

/* ---- compact.c: a copy of etcd's database as a compaction of all revisions and a defragmentation would leave
 * it ---- */

/* A revision in the database: its number, '_', and the number of the change within it; both big-endian. */
#define REVISION_BYTES 17
/* In the bucket "meta". etcd goes on behind this revision, if no key has a later one. */
#define COMPACTED_KEY "finishedCompactRev"

/* Returns 0, or an errno: that of a callback, ENOMEM, EBADMSG for a damaged database, or ENOTSUP for one that was never
 * compacted or has buckets within buckets. The last two come before anything is written. */
int compact_database(struct bolt_reader *reader, int (*write)(void *sink, const void *bytes, size_t count), void *sink);

/* ---- spool.c: a temporary file that is written once and then read at any place ----
 *
 * It has no name, and is encrypted with a key that is only in memory: neither deleted notes nor the data of an
 * encrypted backup are left in the disk's free blocks. Functions return 0 or an errno. */

struct spool {
    int fd;
    EVP_CIPHER_CTX *cipher;
    uint64_t bytes;
};

/* ENOSPC if its disk has less than free_bytes. spool_close must follow in any case. */
int spool_open(struct spool *spool, uint64_t free_bytes);
void spool_close(struct spool *spool);
#define AUTO_SPOOL __attribute__((cleanup(spool_close)))

int spool_add(struct spool *spool, const void *bytes, size_t count);
int spool_read(struct spool *spool, void *into, size_t count, uint64_t at);

#endif
