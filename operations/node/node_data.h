/*
 * node_data.h - the data of nodes that are other machines
 *
 * A provider whose description has "service_units" says how the systemd units of its nodes' services are called. Its
 * slot `enter` gives the command that runs the script node/scripts/node_data.sh on the node.
 */
#ifndef OPERATIONS_NODE_NODE_DATA_H
#define OPERATIONS_NODE_NODE_DATA_H

#include "operations/node/way_back.h"

/* Whether this works with the nodes of the provider. */
bool node_data_can(const struct plugin *provider);

/* Runs one step of the script on every node that holds data. */
int node_data_step(struct session *session, const char *step, memories_error **error);
/* The same for a step that must succeed: after a lost connection it is repeated for some minutes. */
int node_data_insist(struct session *session, const char *step, memories_error **error);
/* Repeats the step "await" until new machines are ready to be used as nodes. */
int node_data_await(struct session *session, memories_error **error);
/* Runs the step "receive" on one node, which reads the archive from `file`. */
int node_data_receive(struct session *session, json_object *node, int file, memories_error **error);
/* Stops the services of the one node that holds data, until the way back is taken. */
int node_data_pause(struct session *session, struct way_back **way, memories_error **error);

#endif
