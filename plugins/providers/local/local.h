/*
 * local.h - the local provider: nodes on this machine
 *
 * All state is in files below STATE_DIR/local, which every call reads again; an instance only has their place. So any
 * number of calls may run at once, in one process or in several:
 *
 *     claims/127.84.12.0_24 -> DEPLOYMENT   who holds which addresses (block.h)
 *     DEPLOYMENT/network.json               the network's inputs; "ready" once it is whole
 *     DEPLOYMENT/firewall.nft               what each node's namespace loads
 *     DEPLOYMENT/joined.json                the names of the nodes that its own ones reach in other deployments
 *     DEPLOYMENT/nodes/NODE/                a node (node/node_client.h)
 *     DEPLOYMENT/balancer/                  the load balancer, if there is one (balancer/balancer.h)
 *
 * The types of resources are local.network (key "network"), local.node ("node/NAME"), local.balancer ("balancer") and
 * local.member ("member/NAME").
 */
#ifndef LOCAL_LOCAL_H
#define LOCAL_LOCAL_H

#include <json-c/json.h>

#include <memories/plugin.h>

#include "plugins/providers/local/claims.h"
#include "plugins/providers/local/files.h"

#define LOCAL_NETWORK_KEY "network"
#define LOCAL_NETWORK_TYPE "local.network"
#define LOCAL_NODE_PREFIX "node/"
#define LOCAL_NODE_TYPE "local.node"
#define LOCAL_BALANCER_KEY "balancer"
#define LOCAL_BALANCER_TYPE "local.balancer"
#define LOCAL_MEMBER_PREFIX "member/"
#define LOCAL_MEMBER_TYPE "local.member"

/* In each /24 network of addresses, .1 and .2 are the two ends of the connection between this machine and the
 * deployment's network, .3 is the balancer, and the nodes begin at .11. */
#define LOCAL_BLOCK_PREFIX 24
#define LOCAL_BALANCER_HOST 3
#define LOCAL_FIRST_HOST 11
#define LOCAL_LAST_HOST 254
/* 100.64.0.0/10, for access addresses: meant for networks behind address translation (RFC 6598). */
#define LOCAL_ACCESS_POOL ((struct block){ 0x64400000, 10 })

struct local {
    char *state;      /* STATE_DIR/local, without symbolic links; names of network devices follow from it */
    char *deployment; /* id, or NULL: opened for all */
    char *name;       /* of the deployment, or NULL */
    json_object *config;
    json_object *joined;  /* the core's records of the deployments in network.join, or NULL */
    bool imports_replace; /* the deployment lacks the rule import_keeps_both */
};

/* Slots, each in the file of its name. */
int32_t local_prepare(void *instance, struct memories_call *call, const char *request);
int32_t local_lower(void *instance, struct memories_call *call, const char *request);
int32_t local_discover(void *instance, struct memories_call *call, const char *request);
int32_t local_metrics(void *instance, struct memories_call *call, const char *request);
int32_t local_logs(void *instance, struct memories_call *call, const char *request);
int32_t local_enter(void *instance, struct memories_call *call, const char *request);
int32_t local_programs(void *instance, struct memories_call *call, const char *request);
int32_t local_doctor(void *instance, struct memories_call *call, const char *request);

/* Whether nodes of this isolation have namespaces, and a network of their own. */
bool local_has_namespaces(const char *isolation);
/* Whether services can run under other accounts: that needs root, and a mount namespace (node/accounts.h). */
bool local_can_use_accounts(void);
bool local_is_machine(const char *isolation);

/* Batches of one type. */
enum verb { VERB_CREATE, VERB_READ, VERB_UPDATE, VERB_DESTROY, VERB_POWER };
struct batch {
    struct local *local;
    struct memories_call *call;
    enum verb verb;
    const struct memories_operation *const *operations;
    size_t count;
};
int32_t network_batch(const struct batch *batch);
int32_t nodes_batch(const struct batch *batch);

/* Paths; the caller's (free), NULL: no memory. */
char *local_claims_directory(const struct local *local);
char *local_deployment_directory(const struct local *local);
char *local_nodes_directory(const struct local *local);
char *local_node_directory(const struct local *local, const char *node);
/* The names of the nodes that have a directory. */
int32_t local_nodes_list(const struct local *local, struct local_names *nodes, struct problem *problem);

/* Longest name of a node: that of a host. */
#define LOCAL_NODE_NAME_MAX 63
#define LOCAL_NODE_NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
bool local_node_name_allowed(const char *name);
/* "node/node1" -> "node1"; NULL for anything else. */
const char *local_node_of_key(const char *key);

/* network.json of a deployment in the same state directory. New reference. */
json_object *network_record(const struct local *local, const char *deployment, struct problem *problem);
/* The states of network and nodes, out of their records. */
uint32_t network_state(const struct local *local, json_object **network);
json_object *network_outputs(json_object *network);
uint32_t node_state(const struct local *local, const char *node, json_object **definition);
json_object *node_outputs(const struct local *local, json_object *definition);

/* Deletes nodes with their processes, namespaces and files. problems[i].code is the result for each. */
void nodes_remove(const struct local *local, const char *const *names, size_t count, struct problem *problems);

#endif
