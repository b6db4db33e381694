/* processes.h - the processes of a node: this one and all that descend from it */
#ifndef LOCAL_NODE_PROCESSES_H
#define LOCAL_NODE_PROCESSES_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct process_list {
    pid_t *pids; /* this process first */
    size_t count;
    size_t capacity;
};

/* Fills the list; 0, or -1: no memory. The supervisor adopts orphans, so that only processes can be missing that start
 * at this moment. */
int processes_list(struct process_list *list);
void processes_free(struct process_list *list);

/* The direct children of this process. */
int processes_list_children(struct process_list *list);

/* Whether a signal has stopped a descendant of `leader` in its process group. The jobs of a shell have their own. */
bool processes_have_halted(pid_t leader);

/* Whether any process of the node was killed, and has not ended yet. */
bool processes_are_dying(void);

/* Sums over the processes of `list`. They include ended processes, because the kernel adds their times and transfers to
 * the process that waited for them. */
int64_t processes_cpu_ns(const struct process_list *list);
int64_t processes_memory_bytes(const struct process_list *list);
void processes_disk_bytes(const struct process_list *list, int64_t *read_bytes, int64_t *write_bytes);

#endif
