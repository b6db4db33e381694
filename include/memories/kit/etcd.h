/*
 * memories/kit/etcd.h - an etcd cluster with one member on each node of a topology
 *
 * Members and clients prove themselves with the deployment's certificates. A member that has lost its data does not
 * start again, and a new one joins as a learner.
 */
#ifndef MEMORIES_KIT_ETCD_H
#define MEMORIES_KIT_ETCD_H

#include <memories/kit/spec.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Planning ---- */

/* Files of each member. All services of the node can read the two certificates. */
#define SPEC_ETCD_AUTHORITY "%c/tls/ca.crt"
#define SPEC_ETCD_CERTIFICATE "%c/tls/node.crt"
#define SPEC_ETCD_KEY "%c/tls/node.key"
/* A member without data starts only if %d/etcd has this directory, which that start uses up. */
#define SPEC_ETCD_PERMIT "member/wal/first-start"

/* The same for all members. */
struct spec_etcd {
    const char *const *names; /* of all nodes */
    size_t count;
    int client_port, peer_port;
    int heartbeat_interval_ms, election_timeout_ms; /* 0: 100 and 1000 */
    int64_t compact_after_s;                        /* 0: old revisions stay */
    int64_t quota_mib;                              /* 0: 2048 */
    json_object *account;                           /* as `from` of spec_set_user */
    const char *key_service; /* which alone may read SPEC_ETCD_KEY, while etcd has a copy; NULL: all may */
    bool is_unguarded;       /* private: the nodes were created before members refused to start without data */
};

/* Makes the node added last the member names[index]: appends to the packages, files, commands, services and ports of
 * its bootstrap. The topology opens both ports to the network, and the clients' to SPEC_OPERATORS. */
void spec_add_etcd(struct spec *spec, json_object *bootstrap, const struct spec_etcd *etcd, size_t index);
/* Sets spec.rollout, so that one member at a time restarts or joins. Returns it, borrowed. */
json_object *spec_set_etcd_rollout(struct spec *spec);

/* ---- A cluster that exists. Texts live until the slot returns. ---- */

/* What the members have answered. */
struct plugin_etcd;

/* Asks all nodes of a slot's request at once. Members that are down are no failure. Call plugin_etcd_close afterwards,
 * also after a failure. */
int32_t plugin_etcd_probe(struct plugin_etcd **etcd, struct memories_call *call, json_object *request, int client_port,
                          int peer_port);
/* *etcd may be NULL. */
void plugin_etcd_close(struct plugin_etcd **etcd);
#define AUTO_ETCD __attribute__((cleanup(plugin_etcd_close)))

/* Whether a member has just been in touch with a majority. */
bool plugin_etcd_has_quorum(const struct plugin_etcd *etcd);
/* Why the node's member is not healthy; NULL if it is. */
const char *plugin_etcd_problem(const struct plugin_etcd *etcd, const char *node);
/* A request to etcd's JSON gateway, such as "/v3/kv/range". Without a quorum it fails as MEMORIES_TRANSIENT. */
int32_t plugin_etcd_post(struct plugin_etcd *etcd, const char *path, const char *body,
                         const struct memories_http_response **response);

/* A step of `converge`: lets nodes join, one at a time. *waiting: what to wait for; NULL when all are healthy voters
 * and a write succeeds. Fails if a member has not come up for minutes, or is not a node. */
int32_t plugin_etcd_converge(struct plugin_etcd *etcd, const char **waiting);
/* A step before the nodes of this array of names restart: if one of them leads, it hands over. *waiting is NULL when
 * none does, or no other could. */
int32_t plugin_etcd_hand_over(struct plugin_etcd *etcd, json_object *nodes, const char **waiting);
/* Answers `release` for nodes that leave for good. With "check", refuses unless a majority is there and would stay. */
int32_t plugin_etcd_release(struct plugin_etcd *etcd);
/* Answers `status` with the reason "join". */
int32_t plugin_etcd_tell_listed(struct plugin_etcd *etcd);
/* For `status`: adds "voting" to the entries of its array "members", and for silent ones "seen_by_peers" and "heard".
 */
int32_t plugin_etcd_report(struct plugin_etcd *etcd, json_object *members);

#ifdef __cplusplus
}
#endif

#endif
