/*
 * memories/kit/etcd.h - an etcd cluster with one member on each node of a topology
 *
 * Members and clients prove themselves with the deployment's certificates. A member that has lost its data does not
 * start again, and a new one joins as a learner.
 */
#ifndef MEMORIES_KIT_ETCD_H
#define MEMORIES_KIT_ETCD_H

#include <memories/kit/names.h>
#include <memories/kit/spec.h>

MEMORIES_BEGIN_DECLS

/* ---- Planning ---- */

/* Files of each member. All services of the node can read the two certificates. */
#define MEMORIES_KIT_SPEC_ETCD_AUTHORITY "%c/tls/ca.crt"
#define MEMORIES_KIT_SPEC_ETCD_CERTIFICATE "%c/tls/node.crt"
#define MEMORIES_KIT_SPEC_ETCD_KEY "%c/tls/node.key"
/* A member without data starts only if %d/etcd has this directory, which that start uses up. */
#define MEMORIES_KIT_SPEC_ETCD_PERMIT "member/wal/first-start"

/* The same for all members. */
struct memories_kit_spec_etcd {
    const char *const *names; /* of all nodes */
    size_t count;
    int client_port, peer_port;
    int heartbeat_interval_ms, election_timeout_ms; /* 0: 100 and 1000 */
    int64_t compact_after_s;                        /* 0: old revisions stay */
    int64_t quota_mib;                              /* 0: 2048 */
    json_object *account;                           /* as `from` of memories_kit_spec_set_user */
    const char *key_service; /* which alone may read MEMORIES_KIT_SPEC_ETCD_KEY, while etcd has a copy; NULL: all may */
    bool is_unguarded;       /* private: the nodes were created before members refused to start without data */
};

/* Makes the node added last the member names[index]: appends to the packages, files, commands, services and ports of
 * its bootstrap. The topology opens both ports to the network, and the clients' to MEMORIES_KIT_SPEC_OPERATORS. */
void memories_kit_spec_add_etcd(struct memories_kit_spec *spec, json_object *bootstrap,
                                const struct memories_kit_spec_etcd *etcd, size_t index);
/* Sets spec.rollout, so that one member at a time restarts or joins. Returns it, borrowed. */
json_object *memories_kit_spec_set_etcd_rollout(struct memories_kit_spec *spec);

/* ---- A cluster that exists. Texts live until the slot returns. ---- */

/* What the members have answered. */
struct memories_kit_plugin_etcd;

/* Asks all nodes of a slot's request at once. Members that are down are no failure. Call memories_kit_plugin_etcd_close
 * afterwards, also after a failure. */
int32_t memories_kit_plugin_etcd_probe(struct memories_kit_plugin_etcd **etcd, struct memories_call *call,
                                       json_object *request, int client_port, int peer_port);
/* *etcd may be NULL. */
void memories_kit_plugin_etcd_close(struct memories_kit_plugin_etcd **etcd);
#define MEMORIES_KIT_AUTO_ETCD __attribute__((cleanup(memories_kit_plugin_etcd_close)))

/* Whether a member has just been in touch with a majority. */
bool memories_kit_plugin_etcd_has_quorum(const struct memories_kit_plugin_etcd *etcd);
/* Why the node's member is not healthy; NULL if it is. */
const char *memories_kit_plugin_etcd_problem(const struct memories_kit_plugin_etcd *etcd, const char *node);
/* A request to etcd's JSON gateway, such as "/v3/kv/range". Without a quorum it fails as MEMORIES_TRANSIENT. */
int32_t memories_kit_plugin_etcd_post(struct memories_kit_plugin_etcd *etcd, const char *path, const char *body,
                                      const struct memories_http_response **response);

/* A step of `converge`: lets nodes join, one at a time. *waiting: what to wait for; NULL when all are healthy voters
 * and a write succeeds. Fails if a member has not come up for minutes, or is not a node. */
int32_t memories_kit_plugin_etcd_converge(struct memories_kit_plugin_etcd *etcd, const char **waiting);
/* A step before the nodes of this array of names restart: if one of them leads, it hands over. *waiting is NULL when
 * none does, or no other could. */
int32_t memories_kit_plugin_etcd_hand_over(struct memories_kit_plugin_etcd *etcd, json_object *nodes,
                                           const char **waiting);
/* Answers `release` for nodes that leave for good. With "check", refuses unless a majority is there and would stay. */
int32_t memories_kit_plugin_etcd_release(struct memories_kit_plugin_etcd *etcd);
/* Answers `status` with the reason "join". */
int32_t memories_kit_plugin_etcd_tell_listed(struct memories_kit_plugin_etcd *etcd);
/* For `status`: adds "voting" to the entries of its array "members", and for silent ones "seen_by_peers" and "heard".
 */
int32_t memories_kit_plugin_etcd_report(struct memories_kit_plugin_etcd *etcd, json_object *members);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(spec_add_etcd);
MEMORIES_KIT_SHORT_NAME(spec_set_etcd_rollout);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_probe);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_close);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_has_quorum);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_problem);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_post);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_converge);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_hand_over);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_release);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_tell_listed);
MEMORIES_KIT_SHORT_NAME(plugin_etcd_report);
#define SPEC_ETCD_AUTHORITY MEMORIES_KIT_SPEC_ETCD_AUTHORITY
#define SPEC_ETCD_CERTIFICATE MEMORIES_KIT_SPEC_ETCD_CERTIFICATE
#define SPEC_ETCD_KEY MEMORIES_KIT_SPEC_ETCD_KEY
#define SPEC_ETCD_PERMIT MEMORIES_KIT_SPEC_ETCD_PERMIT
#define AUTO_ETCD MEMORIES_KIT_AUTO_ETCD
#endif

MEMORIES_END_DECLS

#endif
