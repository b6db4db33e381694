/*
 * postgres.h - PostgreSQL, Patroni and etcd on each node
 *
 * Patroni elects the primary, fails over, and clones standbys, all without this plugin. The plugin sets it up, reads
 * its REST API, and asks it to hand over before a node goes down.
 *
 * A step sets *waiting to what it waits for, and leaves it NULL when it is done.
 */
#ifndef POSTGRES_H
#define POSTGRES_H

#include <memories/kit/balancer.h>
#include <memories/kit/etcd.h>
#include <memories/kit/http.h>

#include "plugins/common/postgresql/postgresql.h"

#define NODES_MIN 3
#define NODES_MAX 7
#define PATRONI_SERVICE "patroni"
#define COMMON_DATABASE "app"

enum port { PORT_POSTGRES, PORT_PATRONI, PORT_ETCD_CLIENT, PORT_ETCD_PEER, PORT_COUNT };

/* What the checksums of a node's pages have shown. */
enum pages { PAGES_UNKNOWN, PAGES_SOUND, PAGES_DAMAGED };

struct node {
    const char *name;
    const char *state;    /* of its machine */
    const char *address;  /* as this machine reaches it; NULL if it has none */
    bool is_wanted;       /* the spec has it */
    bool is_unannounced;  /* an application lacks its address, and would not reach it as the primary */
    json_object *patroni; /* its answer to GET /patroni; NULL without one */
    const char *problem;  /* NULL if it is the primary, or a standby that streams from it */
    bool is_synchronous;  /* commits wait for it, and Patroni may promote it */
    bool is_mute;         /* its Patroni has taken no connection */
    enum pages pages;     /* after postgres_examine */
    bool needs_copy;      /* the same: it is a standby that can't follow with the data that it has */
    bool is_awaited;      /* see postgres_wait_on */
};

struct postgres {
    struct memories_call *call;
    json_object *request;
    json_object *settings; /* spec.postgres */
    const char *deployment;
    struct node *nodes;
    size_t count;
    bool has_accounts;     /* the spec is not that of an earlier release, whose nodes take no orders */
    json_object *accounts; /* {id: account} of its users, see accounts.c; or NULL */
    json_object *serials;  /* {role: the serial for its next holder}; or NULL */
    int64_t generation;    /* of the passwords */
    int64_t stand_ins;     /* during a rotation, the generation of theirs; else 0 */
    const char *upgrade;   /* after postgres_watch_upgrade: the order for one, or why it has failed; else NULL */
    /* After postgres_probe. */
    struct plugin_etcd *etcd;
    const struct node *primary; /* it runs, and holds the leader's lock; or NULL */
};

/* ---- The slots ---- */

int32_t postgres_plan(struct memories_call *call, const char *request);
int32_t postgres_converge(struct memories_call *call, const char *request);
int32_t postgres_status(struct memories_call *call, const char *request);
int32_t postgres_release(struct memories_call *call, const char *request);
int32_t postgres_act(struct memories_call *call, const char *request);

/* ---- cluster.c ---- */

/* Parses a slot's request. Call postgres_close afterwards, also after a failure. */
int32_t postgres_read(struct postgres *cluster, struct memories_call *call, const char *request);
void postgres_close(struct postgres *cluster);
#define AUTO_POSTGRES __attribute__((cleanup(postgres_close)))
/* Asks etcd and Patroni on all nodes. Those that are down are no failure. */
int32_t postgres_probe(struct postgres *cluster);
/* A request to a node's Patroni. body: JSON, or NULL. */
int32_t postgres_send(const struct postgres *cluster, const struct node *node, const char *method, const char *path,
                      const char *body, const struct memories_http_response **response);
/* A key in etcd. */
struct entry {
    const char *value; /* NULL if it is missing or empty */
    int64_t revision;
};
int32_t postgres_get(const struct postgres *cluster, const char *key, struct entry *entry);
int32_t postgres_put(const struct postgres *cluster, const char *key, const char *value);
/* As etcd takes keys and values. */
const char *postgres_encode(struct memories_call *call, const char *text);
/* For the steps of postgresql.h. node: may be NULL. */
#define POSTGRES_ON(cluster, node) \
    (&(struct postgresql_node){ (cluster)->call, (cluster)->request, postgres_name(node), NULL })
const char *postgres_name(const struct node *node);
/* Whether a rule of the defaults 1.1 applies (docs/operating/defaults.md). document: a spec, a request of plan, or a
 * `user`. */
bool postgres_has_rule(json_object *document, const char *rule);
/* Whether some nodes have not had their turn in an update. */
bool postgres_is_rolling(const struct postgres *cluster);
/* Whether a cluster that has worked is waited for so long that it is worth looking for a cause. */
bool postgres_is_stalled(const struct postgres *cluster);
/* Lists a node in "waiting_on" of the answer. Only `release` and `act` need that. */
void postgres_wait_on(const struct postgres *cluster, const struct node *node);
/* Fails with MEMORIES_CONFLICT, the message "WHAT WHY", and a hint to look at the status. */
int32_t postgres_refuse(const struct postgres *cluster, const char *what, const char *why);
int32_t postgres_refuse_without_primary(const struct postgres *cluster);
/* The answer of a slot that is polled; it is done if `waiting` is NULL. result: borrowed, or NULL. */
int32_t postgres_answer(const struct postgres *cluster, const char *waiting, json_object *result);

/* NULL if there is none. */
const struct node *postgres_find(const struct postgres *cluster, const char *name);
/* Why PostgreSQL or etcd is not healthy there; NULL if both are. */
const char *postgres_problem(const struct postgres *cluster, const struct node *node);
/* "node2: why", of the first such node; NULL if there is none. */
const char *postgres_first_problem(const struct postgres *cluster);
/* Why `primary` is NULL. A running node that does not respond may be the primary, so the text names all of those. */
const char *postgres_explain_missing_primary(const struct postgres *cluster);
size_t postgres_count_synchronous(const struct postgres *cluster);
/* What its launcher tells by way of Patroni; NULL if nothing. */
json_object *postgres_tag(const struct node *node, const char *name);
/* 0 if it is unknown. */
int64_t postgres_timeline(const struct node *node);
/* How far its write-ahead log goes, in bytes; -1 if that is unknown. */
int64_t postgres_position(const struct node *node);
/* 0 if it is unknown. */
int postgres_major_version(const struct node *node);
/* "address:port" of its PostgreSQL, or NULL. */
const char *postgres_endpoint(const struct postgres *cluster, const struct node *node);

/* ---- accounts.c ---- */

/* Adds the `account` of the request's `user` to a status, and maybe a `note`. */
int32_t postgres_choose_account(const struct postgres *cluster, json_object *user, json_object *status);
/* The id of a deployment that uses this database, other than `but`; or NULL. */
const char *postgres_find_user(const struct postgres *cluster, const char *database, const char *but);

/* ---- balancer.c ---- */

/* Adds the balancer, and a gateway to each of the spec's nodes. */
int32_t postgres_plan_balancer(struct spec *spec);
/* Sets *port too. NULL if the provider runs no balancer for the cluster. */
const char *postgres_balancer_address(const struct postgres *cluster, int *port);

/* ---- launcher.c ---- */

/* Adds the script to the spec, and its fingerprint to spec.postgres. */
void postgres_plan_launcher_in_etcd(struct spec *spec, const char *script);
/* A step: etcd has that script if a node may be waiting for it. */
int32_t postgres_publish_launcher(const struct postgres *cluster, const char **waiting);

/* ---- orders.c ---- */

#define POSTGRES_ORDERS_KEY "/memories/orders"
#define POSTGRES_LATER_PASSWORDS                                                      \
    "the nodes have newer passwords than the stored deployment state; run: memories " \
    "rotate %s --passwords"

/* The role by which a role's users log in during a rotation, and the reference to either's password. NULL: no memory.
 */
const char *postgres_stand_in(const struct postgres *cluster, const char *role);
const char *postgres_password(const struct postgres *cluster, const char *role, json_object *account);
/* Sets *serial to that of the role's current password, if the orders in etcd have one. It needs a quorum. */
int32_t postgres_find_serial(const struct postgres *cluster, const char *role, int64_t *serial);
/* A step, with a primary: it has the spec's accounts, passwords and extensions. */
int32_t postgres_give_orders(const struct postgres *cluster, const char **waiting);
int32_t postgres_watch_upgrade(struct postgres *cluster);
/* A step, with a healthy cluster: its data have the spec's version. */
int32_t postgres_upgrade(const struct postgres *cluster, const char **waiting);

/* ---- users.c ---- */

/* Adds `environment` to a status; for the request's `user` also its account and its route. */
int32_t postgres_tell_clients(const struct postgres *cluster, json_object *status);

/* ---- settings.c ---- */

/* settings: config.postgres or spec.postgres. */
int postgres_port(json_object *settings, enum port port);
int64_t postgres_synchronous_standbys(json_object *settings);
/* Checks config.postgres, and sets spec.postgres. */
int32_t postgres_plan_settings(struct spec *spec, size_t node_count, bool keeps_alive);
/* Answers the check of an update: refuses the request's `wanted` spec if the cluster can't get there node by node. */
int32_t postgres_check_update(const struct postgres *cluster);
/* A step, with a primary: brings the settings that Patroni keeps in etcd to those of the spec. */
int32_t postgres_share_settings(const struct postgres *cluster, int64_t synchronous_standbys, const char **waiting);

/* ---- slots.c ---- */

/* Completes spec.postgres.shared. */
void postgres_plan_slots(struct spec *spec, json_object *shared);
bool postgres_adopts_slots(json_object *settings);
/* Whether the primary still has the launcher of release 1.0, so that an updated standby has to adopt its slots. */
bool postgres_standbys_adopt_slots(const struct postgres *cluster);
bool postgres_lacks_slots(const struct postgres *cluster, const struct node *standby);
/* Copies them from one dynamic configuration of Patroni to another. 0 or MEMORIES_NO_MEMORY. */
int postgres_keep_adopted_slots(json_object *present, json_object *wanted);
/* Refuses settings that would drop the slots of a cluster of release 1.0. */
int32_t postgres_check_slots(const struct postgres *cluster, json_object *wanted);

#endif
