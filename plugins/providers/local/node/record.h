/*
 * record.h - a node's lock file: which process runs or changes the node, and what has to be swept
 *
 * The locks are open file description locks on single bytes of DIRECTORY/lock. They are inherited by fork, end with
 * the descriptor's last copy, and can be tested without being taken. The content is one line, "PID START_TIME
 * CGROUP": the supervisor's process id on the host, and its cgroup ("-": none). After a normal end it is "0 0
 * CGROUP": no process can be left, only the cgroup. An empty file means that nothing is left.
 */
#ifndef LOCAL_NODE_RECORD_H
#define LOCAL_NODE_RECORD_H

#include <stdint.h>
#include <sys/types.h>

#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/process.h"

#define NODE_CGROUP_LENGTH_MAX 1000

enum node_lock_byte {
    NODE_LOCK_ALIVE = 0,    /* held by the supervisor as long as it lives */
    NODE_LOCK_CHANGE = 1,   /* held by the process that starts, stops or sweeps the node, until that is done */
    NODE_LOCK_STOPPING = 2, /* held by the supervisor from when it is told to stop */
};

struct node_record {
    pid_t pid;
    uint64_t start_time; /* of /proc/PID/stat: a later process with the same id has another one */
    char cgroup[NODE_CGROUP_LENGTH_MAX + 1];
};

/* Opens the lock file of the node in `directory`, and creates it when it is missing; -1 with errno. */
int node_lock_open(int directory);
/* 0, or -1 with errno: EAGAIN when another holds it. */
int node_lock_take(int fd, enum node_lock_byte byte);
/* Waits for NODE_LOCK_CHANGE. MEMORIES_BUSY after the timeout. fd: -1 after a failed open. */
int32_t node_lock_change(int fd, const char *directory, int timeout_s, struct problem *problem);
bool node_lock_held(int fd, enum node_lock_byte byte);

/* True when there is a record. */
bool node_record_read(int fd, struct node_record *record);
int node_record_write(int fd, const struct node_record *record);

/* Holds the record's process; false when it has ended. */
bool node_record_hold(const struct node_record *record, struct process *process);

#endif
