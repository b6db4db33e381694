/* plan_storage.h - how much the members keep: the storage quota, old revisions, and Raft's log */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_PLAN_STORAGE_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_PLAN_STORAGE_H

#include "sdk/kit/spec.h"

/* etcd maps its database. Only the index of the keys and the end of Raft's log have to be in memory. */
#define STORAGE_QUOTA_PER_MEMORY 2

/* The keys of these names below config.consensus. */
struct storage_settings {
    int64_t compact_after_s;
    int64_t purge_after_s; /* or PURGE_UNABLE */
    int64_t quota_mib;
    int64_t snapshot_count; /* 0: etcd's own */
};

struct storage_settings storage_read(const struct spec *spec);
/* Adds to the spec what later calls have to know: space.c, and the next plan. */
void storage_add_to_spec(struct spec *spec);

#endif
