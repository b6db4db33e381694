/*
 * holder.h - the process that keeps a deployment's namespaces without root
 *
 * An ordinary user may create namespaces only in a user namespace. One process for each deployment, memories-rootless,
 * creates that user namespace with a network and a mount namespace in it, and stays there as long as the network
 * exists. Programs that change the network, and the nodes' supervisors, enter these namespaces.
 *
 *     DEPLOYMENT/rootless/lock        locked while the holder runs; has its process id (node/record.h)
 *     DEPLOYMENT/rootless/relay.sock  its socket (relay.h)
 */
#ifndef LOCAL_ROOTLESS_HOLDER_H
#define LOCAL_ROOTLESS_HOLDER_H

#include <sys/types.h>

#include "plugins/providers/local/node/node_client.h"

#define HOLDER_SOCKET_FILE "relay.sock"

/* The process id of the holder of `directory` (DEPLOYMENT/rootless); 0: there is none. */
pid_t holder_pid(const char *directory);

/* A connection to the holder's socket, which ends when the holder does; -1 with errno. */
int holder_connect(const char *directory);

/* Moves this process, which must have one thread only, into the holder's user, mount and network namespaces, where it
 * is root. The working directory stays. */
int32_t holder_enter(const char *directory, struct problem *error);

#endif
