/*
 * namespace.h - the namespaces of a node in namespace isolation
 *
 * A node has its own pid, mount, uts, ipc and cgroup namespaces, and the network namespace that the provider has
 * created. In them it has its own /proc, /sys (so that /sys/class/net shows its interfaces), /run, host name,
 * /etc/hosts and /etc/resolv.conf (empty: there is no name server). Each cgroup hierarchy is mounted with the node's
 * cgroup as its root. Without root, all namespaces are inside those of the deployment's holder (rootless/holder.h).
 */
#ifndef LOCAL_NODE_NAMESPACE_H
#define LOCAL_NODE_NAMESPACE_H

#include <json-c/json.h>

#include "plugins/providers/local/node/cgroup.h"
#include "plugins/providers/local/node/definition.h"

/* Enters the namespaces; the next child of this process will be process 1 of the node. */
int32_t namespaces_enter(const struct node_definition *definition, struct problem *error);

/* Creates a directory and its missing parents, 0755 without the umask's bits; -1 with errno. */
int namespace_make_directories(const char *path);

/* Mounts an empty /run. One directory below /run stays visible: `directory` is its descriptor, `path` its path. */
int32_t namespace_mount_run(int directory, const char *path, struct problem *error);

/* In process 1: mounts the node's file systems and sets its host name. `directory` is the node's, opened in the
 * namespaces, and `path` its path. If a part fails that the node can do without, `notes` gets the reason. */
int32_t namespaces_furnish(const struct node_definition *definition, const struct cgroups *groups, int directory,
                           const char *path, json_object *notes, struct problem *error);

/* ---- machine.c: the file system of a node that is a machine ----
 *
 * The node's only service is systemd-nspawn, which boots the machine from NODE_MACHINE_ROOT. That is the root file
 * system that node.json names, with a layer over it for the machine's own files. Three directories of the node are
 * mounted in it: data and log at their places on a cloud's machine, and config as the files for cloud-init. */

/* Mounts all this, in process 1 of the node. `directory` is the node's, `path` its path. */
int32_t machine_furnish(const struct node_definition *definition, int directory, const char *path,
                        struct problem *error);

#endif
