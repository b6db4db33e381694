/*
 * holder.h - the process that keeps a deployment's namespaces without root
 *
 * An ordinary user may create namespaces only in a user namespace. One process for each deployment, memories-rootless,
 * creates that user namespace with a network and a mount namespace in it, and stays there as long as the network
 * exists. Programs that change the network, and the nodes' supervisors, enter these namespaces.
 *
 *     DEPLOYMENT/rootless/lock        locked while the holder runs; has its process id (node/record.h)
 *     DEPLOYMENT/rootless/relay.sock  its socket (relay.c)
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

/* ---- relay.c: connects this machine with the nodes of a network that was created without root ----
 *
 * No interface can connect the machine with such a network. But a socket stays in the network namespace in which it was
 * created. So the provider listens on the machine's loopback addresses and hands these sockets to the holder, which
 * accepts connections there and forwards them to the node.
 *
 * Messages on the holder's socket (SOCK_SEQPACKET), one JSON document each:
 *
 *     {"node": "node1", "address": "10.88.0.11", "ports": [2379, 2380]}
 *     -> {"missing": [2380]}
 *
 * The message has all ports of the node; others are closed. The answer has those that are not relayed yet. A second
 * message of the same form, with a listening socket for each of them in the same order, adds these. */

/* The most sockets in one message, and so the most ports of a node. The kernel's limit is 253. */
#define RELAY_PORTS_MAX 128
#define RELAY_MESSAGE_BYTES 4096

/* The relay's own address in the network namespace. It can't be in a user's network (RFC 7600). So a firewall rule for
 * the network's own addresses does not let in relayed connections. */
#define RELAY_ADDRESS "192.0.0.8"

/* Serves `server`, the holder's listening socket. Returns only after an error, -1 with errno. */
int relay_run(int server);

#endif
