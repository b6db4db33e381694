/*
 * cgroup.h - a node's cgroup in every hierarchy that is mounted, v1 and v2 alike
 *
 * Machines have v1 hierarchies (one for each controller or a few), one v2 hierarchy, or both ("hybrid": v1 has the
 * controllers, and v2 only groups processes).
 *
 * The scheduler divides CPU time among siblings, so all that lies below one cgroup weighs as much as one sibling of it.
 * Where the top of the CPU hierarchy has only groups, such as systemd's slices, that is fair. Where programs run in the
 * root cgroup, all nodes together would weigh as one program. There a node's cgroup is *flat*: it lies at the top, as
 * "a.b.c" for the path "a/b/c". Everywhere else it lies at its path.
 */
#ifndef LOCAL_NODE_CGROUP_H
#define LOCAL_NODE_CGROUP_H

#include <stddef.h>
#include <stdint.h>

#include "plugins/providers/local/node/node_client.h"

struct cgroup_hierarchy {
    char *mount;  /* where it is mounted: /sys/fs/cgroup/memory */
    bool unified; /* v2 */
    char
        *controllers; /* v1: "cpu,cpuacct" or "name=systemd"; v2: "" or as in cgroup.controllers, separated by blanks */
    bool joined;      /* this process was moved into the node's cgroup here */
    bool is_flat;     /* and that cgroup lies at the top */
};

struct cgroups {
    struct cgroup_hierarchy *items;
    size_t count;
};

/* Lists the hierarchies that this process sees. There may be none. */
int cgroups_read(struct cgroups *groups);
void cgroups_free(struct cgroups *groups);

/* What a node gets of the machine's CPU time. */
struct cgroup_share {
    uint32_t vcpus;    /* at most so many CPUs; 0: no limit */
    uint32_t programs; /* on a busy machine it weighs as much as so many programs; at least 1 */
};

/* Creates the cgroup `path` in each hierarchy and moves this process there. If that fails in one, `note` has the first
 * reason, and the others are still tried. */
void cgroups_join(struct cgroups *groups, const char *path, struct cgroup_share share, struct problem *note);
/* In a v2 hierarchy, a cgroup that contains processes can't give controllers to cgroups below it. So this moves the
 * process one level down, and a container engine in the node can create cgroups beside it. It is called after the
 * cgroup namespace was created, whose root is the present cgroup. */
void cgroups_step_down(const struct cgroups *groups, const char *path);

/* The directories of a node's cgroup in which the kernel counts the node's use; -1: there is none. */
struct cgroup_meters {
    int cpu;
    int memory;
    bool cpu_unified; /* v2 */
    bool memory_unified;
};

/* `path` may be NULL. Open them before other file systems are mounted over the hierarchies: they stay usable. */
void cgroup_meters_open(const struct cgroups *groups, const char *path, struct cgroup_meters *meters);
void cgroup_meters_close(struct cgroup_meters *meters);

/* Thaws the cgroup `path` and those below it. What the freezer of v1 holds, such as a paused container, does not end
 * even by SIGKILL. */
void cgroups_thaw(const struct cgroups *groups, const char *path);

/* Kills all processes in the cgroup `path`, and deletes it with the cgroups below it and with parents that are then
 * empty. Both of its places are cleared, flat and nested. */
int32_t cgroups_remove(const struct cgroups *groups, const char *path, int64_t deadline_ms, struct problem *error);

/* A cgroup path as node.json may name it: relative, printable, without "." and "..". */
bool cgroup_path_valid(const char *path);

/* ---- sweep.c: removes the processes and cgroups that remain after a supervisor was killed ---- */

/*
 * Kills every process that carries the mark of one of `directories` (absolute, without symbolic links; sorted by this
 * function), and waits for their ends. One pass over the machine's processes serves all directories.
 */
int32_t sweep_processes(const char **directories, size_t count, int64_t deadline_ms, struct problem *error);

/*
 * Sweeps the node whose lock file is `lock`: waits for the end of a supervisor that is still dying, kills what carries
 * the mark of `directory`, removes the cgroup. The caller holds NODE_LOCK_CHANGE and has found NODE_LOCK_ALIVE free.
 */
int32_t sweep_node(int lock, const char *directory, int64_t deadline_ms, struct problem *error);

/* The parts of sweep_node, for sweeping many nodes. */
int32_t sweep_supervisor(int lock, const char *directory, int64_t deadline_ms, struct problem *error);
int32_t sweep_cgroup(int lock, int64_t deadline_ms, struct problem *error);

/* Lets the frozen processes of the node run again, so that they can end. */
void sweep_thaw(int lock);

#endif
