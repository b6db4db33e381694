/*
 * data.h - where the data begin, how their loss is noticed, and their backups
 *
 * Patroni never creates a database cluster. The launcher does, and only out of a seed, which it uses up: an empty file
 * for new data, or a backup's dump. So nodes that have lost their data wait, and don't begin others.
 */
#ifndef POSTGRES_DATA_H
#define POSTGRES_DATA_H

#include "postgres.h"

#define SEED "seed"                 /* in %d/postgres */
#define ETCD_FLAGS "restored.flags" /* in %d/etcd: they override the member's own */

int32_t postgres_backup(struct memories_call *call, const char *request);
int32_t postgres_restore(struct memories_call *call, const char *request);

/* After spec_add_etcd: gives the first node of a new deployment its seed, and lets etcd read ETCD_FLAGS. */
void postgres_plan_data(struct spec *spec, json_object *bootstrap, const char *node, bool is_first);

/* Adds `data` to a status. */
int postgres_tell_data(const struct postgres *cluster, json_object *status);
/* What the core has on record of the data; NULL if nothing. */
json_object *postgres_data_record(const struct postgres *cluster);
/* The node with the most of the recorded data; or NULL. probed: {node: what the step "identify" has printed}. */
const struct node *postgres_find_furthest(const struct postgres *cluster, json_object *probed);
/* Whether waiting for a primary is in vain, because too many nodes have lost their data. */
bool postgres_lacks_data(const struct postgres *cluster);
/* A step: if lost data are given up, lets the cluster go on with what it has, or with new data. */
int32_t postgres_begin_again(const struct postgres *cluster, const char **waiting);
/* Answers that converge waits. In a restore or an upgrade, it goes on as long as the data grow, and fails if they can't
 * be loaded. */
int32_t postgres_await_data(const struct postgres *cluster, const char *waiting);

#endif
