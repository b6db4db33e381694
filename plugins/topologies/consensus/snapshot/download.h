/* download.h - streams a member's snapshot into a backup */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_DOWNLOAD_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_SNAPSHOT_DOWNLOAD_H

#include "sdk/kit/etcd/cluster.h"

/* As etcd gives it: with old revisions and free pages. */
int32_t snapshot_send(struct cluster *cluster, const struct member *member);
/* Without these. A backup with them is better than none: if it has to be that, *why_whole is set. */
int32_t snapshot_send_compacted(struct cluster *cluster, const struct member *member, const char **why_whole);

#endif
