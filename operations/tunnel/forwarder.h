/*
 * forwarder.h - background processes that each lead a loopback port to a port of a node, through a login
 *
 * A forwarder locks a file in forwarders/ID of the state directory. The file contains the local port, and its
 * modification time is that of the last use. The forwarder exits when the file is removed or too old.
 */
#ifndef OPERATIONS_TUNNEL_FORWARDER_H
#define OPERATIONS_TUNNEL_FORWARDER_H

#include <json-c/json.h>
#include <netinet/in.h>

#include <memories/memories.h>

#define FORWARDER_PROGRAM "memories-forwarder"
#define FORWARDER_IDLE_HOURS 8

struct forwarder {
    json_object *command;  /* runs the relay on the node */
    const char *addresses; /* of the node, as in FRAME_OPEN */
    int port;
    int fixed_port; /* the local port, at a loopback address of the forwarder's own; 0: any free port of 127.0.0.1 */

    /* Set by forwarder_ensure. */
    char local_address[INET_ADDRSTRLEN];
    int local_port;
};

/* Reuses the matching forwarder of the deployment, or starts one. MEMORIES_CONFLICT: the fixed port is unavailable. */
int forwarder_ensure(const char *state_dir, const char *id, struct forwarder *forwarder, memories_error **error);

/* Makes all forwarders of the deployment exit, and waits briefly for that. */
void forwarders_stop(const char *state_dir, const char *id);

#endif
