/*
 * consensus.h - the parts of the consensus topology
 *
 * The members run etcd, and sdk/kit/etcd starts, asks, adds and removes them. plan.c turns a configuration into a spec,
 * and change.c judges another one for a cluster that exists. converge.c and status.c judge the members' answers.
 * space.c knows the quota, and defragment.c makes room. backup.c and restore.c work with etcd's snapshots, and data.h
 * knows whether the members have their data.
 * docs/topologies/consensus.md describes the topology.
 */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_H

#include "sdk/kit/balancer.h"
#include "sdk/kit/etcd/cluster.h"
#include "sdk/kit/spec.h"

/* The defaults of the keys of these names. */
#define CONSENSUS_CLIENT_PORT 2379
#define CONSENSUS_PEER_PORT 2380
#define CONSENSUS_COMPACT_AFTER_S 3600

/* From this revision of the spec on, members have the guard of sdk/kit/etcd/guard.h, and --pre-vote. */
#define CONSENSUS_REVISION_GUARDED 1

/* A compaction that removes nothing, because the first key has revision 2. etcd refuses it after any other. */
#define CONSENSUS_FIRST_COMPACTION "{\"revision\":\"1\",\"physical\":true}"

/* plan.c, with the ports of a spec that it has made */
int32_t consensus_plan(struct memories_call *call, const char *request);
int consensus_client_port(json_object *spec);
int consensus_peer_port(json_object *spec);

/* converge.c and status.c */
int32_t consensus_converge(struct memories_call *call, const char *request);
int32_t consensus_status(struct memories_call *call, const char *request);

/* release.c */
int32_t consensus_release(struct memories_call *call, const char *request);

/* backup.c and restore.c */
int32_t consensus_backup(struct memories_call *call, const char *request);
int32_t consensus_restore(struct memories_call *call, const char *request);

/* revision.c: raises the revision of a restored database above all that clients may have seen. now_ms: the same for all
 * members. *is_raised is false when the file has no number to raise. */
int32_t revision_raise(struct memories_call *call, const char *file, int64_t now_ms, bool *is_raised);

/* probe.c: consensus_read parses a slot's request; cluster_release must follow in any case. consensus_ask asks all
 * members at once, and compares them with the data on record. */
int32_t consensus_read(struct cluster *cluster, struct memories_call *call, const char *request);
int32_t consensus_ask(struct cluster *cluster);

struct server_findings {
    bool has_server;   /* a Memories Server has answered, not its stand-in */
    bool has_stand_in; /* a node has only that */
};

/* servers.c. Both do nothing without config.server. *waiting, *problem: set if a server does not work yet, or any more.
 * servers_report also adds warnings and variables to the document of `status`. */
int32_t servers_await(struct cluster *cluster, struct server_findings *findings, const char **waiting);
int32_t servers_report(struct cluster *cluster, json_object *document, const char **problem);
/* *text: how many more notes fit; NULL if no server tells. */
int32_t servers_describe_room(struct cluster *cluster, const char **text);

/* empty.c: whether nothing was ever written to the cluster, not even by cluster_write_mark. */
bool cluster_is_empty(const struct cluster *cluster);
/* Writes a key and deletes it, which makes a new revision: *revision, unless that is NULL. */
int32_t cluster_write_mark(struct cluster *cluster, int64_t *revision);

/* backup.c: makes sure that a later restore can raise the revision. */
int32_t cluster_note_compaction(struct cluster *cluster);

/* leader.c: takes the next step of the action move-leader, and answers the call. */
int32_t leader_move(struct cluster *cluster);

/* change.c: the slot `converge` with "check". */
int32_t change_check(struct cluster *cluster);

/* space.c */
uint64_t space_quota_bytes(json_object *spec);
const char *space_text(struct cluster *cluster, uint64_t bytes); /* "1.5 MiB" */
const struct member *space_largest(const struct cluster *cluster);
/* Whether the largest write fits into each database. */
bool space_has_room(const struct cluster *cluster);
/* Whether it does not, or the alarm says so. */
bool space_is_full(const struct cluster *cluster);
bool space_has_notes(const struct cluster *cluster); /* the cluster has a server */
/* The most that is in use of any database, and how much may be before writes end: with a server, those of notes. */
uint64_t space_used_bytes(const struct cluster *cluster);
uint64_t space_limit_bytes(const struct cluster *cluster);
/* Why etcd or a server would refuse a write for lack of space; NULL: neither would. */
const char *space_shortage(struct cluster *cluster);
/* Whether defragmentation alone would make room. */
bool space_is_mostly_free(const struct cluster *cluster);
/* What to do about a database that is nearly full; NULL: none is. */
const char *space_warning(struct cluster *cluster);
/* What to do if the keys themselves fill it. */
const char *space_growth_hint(struct cluster *cluster);
/* Disarms NOSPACE if all members are within their storage quota again. *takes_writes: afterwards. */
int32_t space_settle_alarm(struct cluster *cluster, bool *takes_writes);
/* etcd ends if its disk fills. Sets *problem if less is free there; not if the node can't be entered. */
int32_t space_check_disk(struct cluster *cluster, const struct member *member, uint64_t needed_bytes,
                         const char **problem);

/* What an alarm means and what to do; NULL: it is not raised. */
const char *alarm_text(struct cluster *cluster, enum alarm alarm);

/* defragment.c: takes the next step. All members have to be healthy, and to agree on the leader. may_compact:
 * a cluster that is full, or has a server and does not keep them for ever, loses its old revisions. */
struct defragmentation {
    json_object *progress; /* for the answer; borrowed from the request */
    const char *message;   /* what this step has done; NULL: nothing was left to do, or it has failed */
    const char *problem;   /* why it has failed */
    int64_t pause_ms;      /* before the next step */
};
bool defragment_has_begun(const struct cluster *cluster);
int32_t defragment_step(struct cluster *cluster, bool may_compact, struct defragmentation *state);
/* In place of the first step: removes the revisions before this one, or with 0 before the latest. */
int32_t defragment_begin_at(struct cluster *cluster, int64_t revision, struct defragmentation *state);
/* Has etcd remove the old revisions that a backup has brought, which no client can read. It does not wait. */
int32_t defragment_drop_restored_revisions(struct cluster *cluster);

/* ---- plan_balancer.c: config.network.load_balancer in a cluster: one address for its Memories Servers ---- */

/* After spec_network. */
int32_t plan_balancer(struct balancer_setup *plan, struct spec *spec, int client_port, int peer_port);

/* Gives the member names[index] a gateway. That prefers the server on its own node, and falls back on the others. */
void plan_gateway(struct balancer_setup *plan, struct spec *spec, json_object *bootstrap, const char *const *names,
                  int count, int index);

/* ---- plan_storage.c: how much the members keep: the storage quota, old revisions, and Raft's log ---- */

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

/* ---- purge.c: the action purge, which takes deleted and replaced values out of the members' files ---- */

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
