/*
 * nspawn.h - isolation: machine: nodes that boot their own systemd and cloud-init, in systemd-nspawn(1)
 *
 * Such a node has namespaces, and its supervisor runs a single service: the machine. All machines share one root
 * file system, which memories-machine-root creates; the files that a node writes are in a layer over it
 * (node/machine.c). As on a cloud, user data for cloud-init tell the machine what to run. They are in the node's
 * config directory.
 */
#ifndef LOCAL_NSPAWN_H
#define LOCAL_NSPAWN_H

#include <json-c/json.h>

#include "plugins/providers/local/local.h"

/* The root file system for new machines, without symbolic links; the caller's (free). NULL: there is none, or this
 * version can't use it. */
char *nspawn_root(struct problem *problem);
/* Adds the hint how to create the root file system. `options`: for memories-machine-root. */
void nspawn_hint(struct problem *problem, const char *options);
/* Whether this machine can run such nodes, apart from their root file system. */
int32_t nspawn_check(struct problem *problem);
/* Whether machines with this root file system have the package, or can install it. */
bool nspawn_has_package(const char *root, const char *package);

/* Adds to node.json what a machine needs: its root file system, its user data, and the service for the supervisor.
 * `inputs`: the operation's; `space`: of the deployment. 0, or MEMORIES_NO_MEMORY. */
int nspawn_define(json_object *definition, json_object *inputs, const char *space);
/* Writes the files for cloud-init. *changed: they differ from the former ones. */
int32_t nspawn_write_seed(struct memories_call *call, json_object *definition, const char *node_directory,
                          bool *changed, struct problem *problem);
/* PENDING until the bootstrap of a running node is over; BROKEN, with the reason, when it has failed. */
uint32_t nspawn_state(const char *node_directory, struct problem *problem);

#endif
