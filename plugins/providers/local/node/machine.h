/*
 * machine.h - the file system of a node that is a machine
 *
 * The node's only service is systemd-nspawn, which boots the machine from NODE_MACHINE_ROOT. That is the root file
 * system that node.json names, with a layer over it for the machine's own files. Three directories of the node are
 * mounted in it: data and log at their places on a cloud's machine, and config as the files for cloud-init.
 */
#ifndef LOCAL_NODE_MACHINE_H
#define LOCAL_NODE_MACHINE_H

#include "plugins/providers/local/node/definition.h"

/* Mounts all this, in process 1 of the node. `directory` is the node's, `path` its path. */
int32_t machine_furnish(const struct node_definition *definition, int directory, const char *path,
                        struct problem *error);

#endif
