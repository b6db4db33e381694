/*
 * node_data.h - runs the steps of node/scripts/node_data.sh on the data of nodes
 *
 * With "local_data" in the provider's description the script runs on this machine. With "service_units", which says how
 * the systemd units of the nodes' services are called, the slot `enter` gives the command that runs it on the node.
 */
#ifndef OPERATIONS_BACKUP_NODE_DATA_H
#define OPERATIONS_BACKUP_NODE_DATA_H

#include "operations/node/way_back.h"

/* Whether the provider's nodes hold their data on this machine; whether the script can reach them at all. */
bool node_data_are_here(const struct plugin *provider);
bool node_data_can(const struct plugin *provider);

/* For data on this machine: {"node1": {"%d/etcd": "/…/etcdSUFFIX"}}. New reference. */
json_object *node_data_paths(struct session *session, const char *suffix, memories_error **error);
/* The one directory with a deployment's files, for a command on this machine or, as ".", on the node. New string. */
char *node_data_directory(struct session *session, memories_error **error);
/* Waits until what was written into the nodes' directories on this machine is on disk. */
int node_data_sync(struct session *session, memories_error **error);

/* Runs one step of the script on every node that holds data. */
int node_data_step(struct session *session, const char *step, memories_error **error);
/* Whether the only node has booted, and serves with the restored data; or may do so, since it can't be asked. */
bool node_data_may_go_on_alone(struct session *session);
/* The same as node_data_step for a step that must succeed: after a lost connection it is repeated for some
 * minutes. left_out: {node: true}, or NULL. */
int node_data_insist(struct session *session, const char *step, json_object *left_out, memories_error **error);
/* Repeats the step "await" until new machines are ready to be used as nodes. */
int node_data_await(struct session *session, memories_error **error);
/* Runs the step "receive" on one node, which reads the archive from `file`. */
int node_data_receive(struct session *session, json_object *node, int file, memories_error **error);
/* Has the first node add an archive's data to those that it has received: node/archiver/steps.py.
 * state: that of the restore, which gets RESTORE_REPORT. */
int node_data_fetch(struct session *session, json_object *recipe, json_object *state, memories_error **error);
/* Stops the services of the one node that holds data, until the way back is taken. */
int node_data_pause(struct session *session, struct way_back **way, memories_error **error);

#endif
