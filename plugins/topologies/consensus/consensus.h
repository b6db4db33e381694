/*
 * consensus.h - the parts of the consensus topology
 *
 * The members run etcd. plan.c turns a configuration into a spec; members.c asks the running members over etcd's
 * JSON gateway; status.c judges their answers for `converge` and `status`; join.c adds members to a running cluster,
 * and release.c removes them; backup.c and restore.c work with etcd's snapshots. docs/topologies/consensus.md
 * describes the topology.
 */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/plugin.h>

/* plan.c */
int32_t consensus_plan(struct memories_call *call, const char *request);

/* status.c */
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

/* What is known about one member. Strings live until the slot returns. */
struct member {
    const char *name;
    const char *state;   /* of its node: "ready", "stopped", … */
    const char *url;     /* "https://address:port", for people; NULL when the node has no address */
    const char *base;    /* "https://name:port"; TLS checks the name */
    const char *connect; /* "address:port" to connect to */
    const char *peer_url; /* "https://address:port" for the other members; NULL when the node has no address */
    bool answered;       /* it answered with its status; only then the fields below are set */
    bool healthy;        /* it has just served a linearizable read and has no alarm */
    bool learner;
    uint64_t id;
    uint64_t leader; /* 0: it knows none */
    uint64_t term;
    uint64_t index;
    uint64_t applied;
    uint64_t db_size_bytes;
    const char *version;
    json_object *errors; /* that it reports; borrowed from `status` */
    const char *problem; /* why it is not healthy; NULL when it is */
    json_object *status; /* its answer; released by cluster_release */
};

struct cluster {
    struct memories_call *call;
    json_object *request; /* of converge or status; owned */
    const char *deployment;
    struct member *members; /* in the order of the nodes */
    size_t count;
    size_t healthy;
    const struct member *leader; /* the member that leads now; NULL: none is known to */
    const struct member *spokesman; /* gets the requests about the whole cluster: the leader, else one that reaches it; NULL: none */
    bool agreed;                 /* all healthy members name the same leader, in the same term */
    bool out_of_memory;          /* set by cluster_keep */
};

/* Returns the text, or "" for NULL. NULL means that memory ran out: this is noted, and the slot fails at its end. */
const char *cluster_keep(struct cluster *cluster, const char *text);

/* Members that start at the same moment find each other's listeners half open, and then wait a second. This gap between
 * their starts avoids that. */
#define CONSENSUS_START_GAP_MS 75

/* members.c: cluster_read parses a request of converge, release or status; cluster_release must follow in any case.
 * cluster_ask asks all members at once. */
int32_t cluster_read(struct cluster *cluster, struct memories_call *call, const char *request);
int32_t cluster_ask(struct cluster *cluster);
void cluster_release(struct cluster *cluster);
#define AUTO_CLUSTER __attribute__((cleanup(cluster_release)))

/* What the spokesman tells about the cluster as a whole. */
struct cluster_check {
    bool writable;
    const char *problem;    /* why it is not writable */
    const char *difference; /* a member that is not a node; NULL: there is none, or it is not known */
    json_object *answer;    /* to /v3/cluster/member/list; owned; NULL: none */
    json_object *list;      /* the members in it, borrowed */
};
int32_t cluster_check(struct cluster *cluster, struct cluster_check *check);

/* One request to a member. `body` may be NULL after a failed allocation. */
int32_t cluster_post(struct cluster *cluster, const struct member *member, const char *path, const char *body,
                     const struct memories_http_response **response);

/* The member's entry in the cluster's list, by its name or, while it has not started, its address; NULL: none. */
json_object *cluster_find_listed(json_object *list, const struct member *member);
/* A learner that is not healthy although its node runs; NULL: none. */
const struct member *cluster_find_late(const struct cluster *cluster, json_object *list);
bool cluster_has_learner(json_object *list);
/* The first member that has served before, and is not healthy now although its node runs; alarms don't count. NULL:
 * none. */
const struct member *cluster_find_fallen(const struct cluster *cluster, json_object *list);
/* Sends a request that adds or removes the member `concerned`. If the spokesman calls the cluster unhealthy, the other
 * healthy members get it. */
int32_t cluster_reconfigure(struct cluster *cluster, const struct member *concerned, const char *path, const char *body,
                            const struct memories_http_response **response);
/* Adds a member to the cluster as a learner, which has no vote yet. */
int32_t cluster_add_learner(struct cluster *cluster, const struct member *member,
                            const struct memories_http_response **response);

/* empty.c: whether nothing was ever written to the cluster, not even by cluster_mark. Then its members have lost their
 * data, and have formed a new cluster. */
bool cluster_is_empty(const struct cluster *cluster);
/* Writes a key to a cluster that has just been formed, and deletes it, so that cluster_is_empty is false from then on.
 * */
int32_t cluster_mark(struct cluster *cluster);

/* join.c: adds the nodes that are not members yet, one at a time. *waiting: what to wait for; NULL: nothing. */
int32_t cluster_join(struct cluster *cluster, const struct cluster_check *check, const char **waiting);

#endif
