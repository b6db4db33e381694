/*
 * rootless.h - namespace isolation without root
 *
 * The deployment's namespaces are in a user namespace in which the user is root. A process, the holder, keeps them
 * (rootless/holder.h). The machine's own network is not changed, and no interface connects it with the nodes.
 * Instead, ports of the nodes that are open to everybody are relayed from loopback addresses (rootless/relay.c).
 */
#ifndef LOCAL_ROOTLESS_H
#define LOCAL_ROOTLESS_H

#include <json-c/json.h>

#include "plugins/providers/local/local.h"

/* True when this process is not root. */
bool rootless(void);

/* DEPLOYMENT/rootless, the caller's (free). */
char *rootless_directory(const struct local *local);

/* Checks what is known without a trial: programs, ranges of ids, and limits of the kernel. `root` is "" except in
 * tests; `name` is the user's; `isolated`: the hints must not suggest isolation: process. */
int32_t rootless_check(const char *root, const char *name, uid_t uid, bool isolated, struct problem *problem);
/* Adds a hint with all remedies to a problem. `first`: the best one, or NULL. */
void rootless_hint(struct problem *problem, const char *first, bool isolated);
/* The best remedy when namespaces can't be created although rootless_check found no problem; NULL: not known. */
const char *rootless_remedy(const char *root);

/* Starts the holder of the deployment's namespaces, unless it runs. */
int32_t rootless_hold(const char *directory, struct problem *problem);
/* Ends the holder, the namespaces, and all processes in them. */
int32_t rootless_release(const char *directory, struct problem *problem);

/* As local_directory_remove, also for files whose owners only exist in the user namespace. */
int32_t rootless_directory_remove(const char *path, struct problem *problem);

/* ---- relays.c ---- */

/* The TCP ports of a node that are relayed: those of `ports` (the bootstrap's) and of the firewall's rules that are
 * open to everybody. Without a firewall, all of `ports`. NULL: no memory. */
json_object *relay_ports(json_object *firewall, json_object *ports);

/* A node whose ports are relayed. */
struct relayed_node {
    const char *name;
    uint32_t address; /* its own */
    uint32_t access;  /* the loopback address of this machine that leads to it */
};

/* Makes the holder of `directory` relay exactly these ports of the node. */
int32_t relays_set(const char *directory, const struct relayed_node *node, json_object *ports, struct problem *problem);

#endif
