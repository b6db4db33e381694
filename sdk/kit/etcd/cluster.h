/*
 * cluster.h - the members of an etcd cluster, behind memories/kit/etcd.h
 *
 * plan.c gives a node its member. members.c asks the running members, by requests.c. join.c adds members to a running
 * cluster, and release.c removes them. A topology that keeps its users' data in etcd needs these details.
 */
#ifndef SDK_KIT_ETCD_CLUSTER_H
#define SDK_KIT_ETCD_CLUSTER_H

#include <memories/kit/etcd.h>

#include "common/base/array.h"

/* etcd's own defaults. */
#define ETCD_QUOTA_MIB 2048
#define ETCD_HEARTBEAT_INTERVAL_MS 100
#define ETCD_ELECTION_TIMEOUT_MS 1000

/* A request about the key "\0memories", which no client has. */
#define ETCD_OWN_KEY "{\"key\":\"AG1lbW9yaWVz\"}"

/* How a member's keys compare with those of most others. */
enum verdict { VERDICT_NONE, VERDICT_AGREES, VERDICT_DIFFERS };

/* What is known about one member. Strings live until the slot returns. */
struct member {
    const char *name;
    const char *state;    /* of its node: "ready", "stopped", … */
    const char *address;  /* at which this machine reaches its node; or NULL */
    const char *url;      /* "https://address:port", for people; NULL when the node has no address */
    const char *base;     /* "https://name:port"; TLS checks the name */
    const char *connect;  /* "address:port" to connect to */
    const char *peer_url; /* "https://address:port" for the other members; NULL when the node has no address */
    bool is_mute;         /* it has neither answered nor refused the connection */
    bool answered;        /* it answered with its status; only then the fields below are set */
    bool is_current;      /* it has just served a linearizable read */
    bool is_stranger;     /* it belongs to a new cluster, while another member may have the recorded data */
    bool healthy;         /* it is current, and no stranger */
    bool learner;
    uint64_t cluster_id;
    uint64_t id;
    uint64_t leader; /* 0: it knows none */
    uint64_t term;   /* of the last entry that it has applied */
    uint64_t index;
    uint64_t applied;
    uint64_t db_size_bytes;
    uint64_t db_used_bytes; /* without free pages */
    const char *version;
    json_object *errors; /* that it reports; borrowed from `status` */
    const char *problem; /* why it is not healthy; NULL when it is */
    json_object *status; /* its answer; released by cluster_release */

    bool is_awaited; /* set by cluster_wait_on */

    bool peers_have_told; /* set by cluster_ask_peers, if it has not answered */
    bool is_seen_by_peers;
    const char *heard; /* changes as long as the leader gets messages from it; NULL: not known */

    /* Set by a topology that keeps its data in etcd. */
    const char *lineage; /* NULL: not known */
    enum verdict verdict;
};

struct cluster {
    struct memories_call *call;
    json_object *request; /* of the slot; owned */
    const char *deployment;
    struct member *members; /* in the order of the nodes */
    size_t count;
    size_t healthy;
    const struct member *leader; /* the member that leads now; NULL: none is known to */
    /* Gets the requests about the whole cluster: the leader, else one that reaches it; NULL: none. */
    const struct member *spokesman;
    bool agreed;          /* all healthy members name the same leader, in the same term */
    uint64_t quota_bytes; /* of each member's database, if the topology sets it */
    bool has_users;       /* etcd's authentication is enabled */
    bool is_denied;       /* it has refused a request, because of the client's role */
    bool out_of_memory;   /* set by cluster_keep */
};

/* Returns the text, or "" for NULL. NULL means that memory ran out: this is noted, and the slot fails at its end. */
const char *cluster_keep(struct cluster *cluster, const char *text);
/* plugin_format with the same rule. */
#define cluster_format(cluster, ...) cluster_keep(cluster, plugin_format((cluster)->call, __VA_ARGS__))

/* Members that start at the same moment find each other's listeners half open, and then wait a second. This gap between
 * their starts avoids that. */
#define ETCD_START_GAP_MS 75

/* members.c: finds the members in a slot's request, which is taken over. cluster_release must follow in any case. */
int32_t cluster_read(struct cluster *cluster, struct memories_call *call, json_object *request, int client_port,
                     int peer_port);
void cluster_release(struct cluster *cluster);
#define AUTO_CLUSTER __attribute__((cleanup(cluster_release)))
/* Asks all members at once. */
int32_t cluster_ask(struct cluster *cluster);
/* Asks a member that is current for its status once more. */
int32_t cluster_ask_again(struct cluster *cluster, struct member *member);
/* Once, after that: sets leader, spokesman, agreed and healthy. */
void cluster_find_leader(struct cluster *cluster);
/* NULL: there is none of this name. */
const struct member *cluster_find_member(const struct cluster *cluster, const char *name);

/* A number in an answer of etcd, which writes them as strings and leaves zeros out. */
uint64_t cluster_number(json_object *object, const char *key);
int64_t member_revision(const struct member *member);
/* How long a slow machine may take to copy, load or rewrite the largest database. */
uint32_t cluster_transfer_ms(const struct cluster *cluster);
/* Whether the request has this reason. */
bool cluster_is_for(const struct cluster *cluster, const char *reason);
bool cluster_is_stopped(const struct cluster *cluster);
/* The first member that is not healthy; NULL: none. */
const struct member *cluster_find_sick(const struct cluster *cluster);
/* The leader; without one, the voting member with the latest entry in its log. NULL: none answers. */
const struct member *cluster_find_best_informed(const struct cluster *cluster);
/* Whether so many machines or disks are gone that the others can never be a majority. */
bool cluster_has_lost_majority(const struct cluster *cluster);
/* Whether so many refuse connections, or are gone, that the others are no majority. */
bool cluster_has_majority_down(const struct cluster *cluster);
/* The commands that lead from a cluster without a majority to one that works. */
const char *cluster_way_out(struct cluster *cluster);

/* requests.c: a request to a member, in the words of etcd's JSON gateway. */
struct question {
    const struct member *member;
    const char *path;
    const char *body; /* NULL: GET */
    bool needs_grpc;  /* also in a cluster without users */
    /* As in struct memories_http_request; 0: as for other requests to nodes. With cluster->has_users, on_body gets the
     * frames of gRPC. */
    uint32_t timeout_ms;
    uint32_t max_response_bytes;
    int32_t (*on_body)(void *user_data, const char *bytes, size_t count);
    void *user_data;
};
/* Sends all at once. */
int32_t cluster_send(struct cluster *cluster, const struct question *questions, size_t count,
                     const struct memories_http_response **responses);
/* One request to a member. `body` may be NULL after a failed allocation. */
int32_t cluster_post(struct cluster *cluster, const struct member *member, const char *path, const char *body,
                     const struct memories_http_response **response);
/* Sets is_denied if the cluster has users, and the client lacks the role root. cluster_require_root fails then. */
int32_t cluster_ask_role(struct cluster *cluster);
int32_t cluster_require_root(struct cluster *cluster);
/* Both say how the role is granted. */
const char *cluster_denial_warning(struct cluster *cluster);
int32_t cluster_fail_denied(struct cluster *cluster);

/* What the spokesman tells about the cluster as a whole. */
struct cluster_check {
    bool writable;
    const char *problem;    /* why it is not writable */
    const char *difference; /* a member that is not a node; NULL: there is none, or it is not known */
    json_object *answer;    /* to /v3/cluster/member/list; owned; NULL: none */
    json_object *list;      /* the members in it, borrowed */
    json_object *unclaimed; /* in the list: a learner that has never started, at no node's address; or NULL */
};
int32_t cluster_check(struct cluster *cluster, struct cluster_check *check);

/* The member's entry in the cluster's list, by its name or, while it has not started, its address; NULL: none. */
json_object *cluster_find_listed(json_object *list, const struct member *member);
/* A learner that is not healthy although its node runs; NULL: none. */
const struct member *cluster_find_late(const struct cluster *cluster, json_object *list);
/* The first member that has served before, and is not healthy now although its node runs; NULL: none. */
const struct member *cluster_find_fallen(const struct cluster *cluster, json_object *list);
/* Sends a request that adds or removes the member `concerned`. If the spokesman calls the cluster unhealthy, the other
 * healthy members get it. */
int32_t cluster_reconfigure(struct cluster *cluster, const struct member *concerned, const char *path, const char *body,
                            const struct memories_http_response **response);
/* Adds a member to the cluster as a learner, which has no vote yet. */
int32_t cluster_add_learner(struct cluster *cluster, const struct member *member,
                            const struct memories_http_response **response);

/* peers.c: asks the healthy members about those that do not answer although their nodes run. */
int32_t cluster_ask_peers(struct cluster *cluster);
/* Adds what they have told, and whether the member votes, to its entry in a status. 0 or non-zero. */
int cluster_report_member(const struct member *member, json_object *entry);

/* alarms.c */
enum alarm { ALARM_NOSPACE = 1, ALARM_CORRUPT = 2 }; /* AlarmType of rpc.proto */
/* *raised_by: a member's id; may be NULL. */
bool alarm_is_known_to(const struct member *member, enum alarm alarm, uint64_t *raised_by);
bool alarm_find(const struct cluster *cluster, enum alarm alarm, uint64_t *raised_by);
int32_t alarm_disarm(struct cluster *cluster, enum alarm alarm, bool *is_disarmed);
const char *alarm_name(enum alarm alarm);

/* join.c: as plugin_etcd_converge and plugin_etcd_tell_listed. */
int32_t cluster_gather(struct cluster *cluster, bool may_join, const char **waiting);
int32_t cluster_tell_listed(struct cluster *cluster);

/* members.c: notes that this step waits for a member, which may be NULL. */
void cluster_wait_on(struct cluster *cluster, const struct member *member);
/* Lists those members as "waiting_on" in an answer "not yet". 0 or non-zero. */
int cluster_set_waiting_on(const struct cluster *cluster, json_object *answer);

/* release.c: as plugin_etcd_release and plugin_etcd_hand_over. */
int32_t cluster_answer_release(struct cluster *cluster);
int32_t cluster_hand_over(struct cluster *cluster, json_object *nodes, const char **waiting);
/* Needs cluster->leader. */
int32_t cluster_move_leader(struct cluster *cluster, const struct member *successor,
                            const struct memories_http_response **response);

#endif
