/* compact.h - a copy of etcd's database as a compaction of all revisions and a defragmentation would leave it */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_COMPACT_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_COMPACT_H

#include "plugins/topologies/consensus/snapshot/bolt.h"

/* A revision in the database: its number, '_', and the number of the change within it; both big-endian. */
#define REVISION_BYTES 17
/* In the bucket "meta". etcd goes on behind this revision, if no key has a later one. */
#define COMPACTED_KEY "finishedCompactRev"

/* Returns 0, or an errno: that of a callback, ENOMEM, EBADMSG for a damaged database, or ENOTSUP for one that was never
 * compacted or has buckets within buckets. The last two come before anything is written. */
int compact_database(struct bolt_reader *reader, int (*write)(void *sink, const void *bytes, size_t count), void *sink);

#endif
