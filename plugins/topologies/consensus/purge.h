/* purge.h - the action purge, which takes deleted and replaced values out of the members' files */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_PURGE_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_PURGE_H

#include "sdk/kit/etcd/cluster.h"

/* The default of consensus.purge_after_s in a new cluster with a server. */
#define PURGE_AFTER_S 86400
/* In place of it: the members lack the options that a purge needs. */
#define PURGE_UNABLE (-1)

/* Whether the backups of this cluster are to be without deleted and replaced values. */
bool purge_covers_backups(const struct cluster *cluster);
/* Adds "purge" to a status, if the agent is to purge this cluster. 0 or non-zero. */
int purge_report(const struct cluster *cluster, json_object *document);
/* Takes the action's next step, and answers the call. */
int32_t purge_step(struct cluster *cluster);

#endif
