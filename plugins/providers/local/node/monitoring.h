/* monitoring.h - what is watched on a node: alerts, and how old its logs become (docs/internals/local-node.md) */
#ifndef LOCAL_NODE_MONITORING_H
#define LOCAL_NODE_MONITORING_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "plugins/providers/local/node/cgroup.h"
#include "plugins/providers/local/node/definition.h"
#include "plugins/providers/local/node/log_file.h"
#include "plugins/providers/local/node/processes.h"

enum alert_type { ALERT_CPU, ALERT_MEMORY, ALERT_DISK, ALERT_NETWORK };

/* Raised when the mean has been above the threshold for its duration, and over when it has not been for as long. */
struct alert {
    enum alert_type type;
    double threshold; /* per cent, or bytes a second */
    int64_t duration_ms;
    bool is_raised;
    double value;             /* the mean that raised it */
    int64_t since_ms;         /* when it went above the threshold */
    struct node_sample first; /* from here on the value has been on the other side; run_ms 0: it has not */
    double memory_sum;        /* of the samples behind `first` */
    uint32_t memory_count;
};

struct monitoring {
    bool is_off;         /* nothing is measured */
    int64_t log_keep_ms; /* 0: no limit */
    struct alert *alerts;
    size_t alert_count;
    struct stat seen;     /* node.json when it was read last */
    double processors;    /* the node's */
    double machine_bytes; /* memory */
};

void monitoring_open(struct monitoring *monitoring, const struct node_definition *definition);
void monitoring_close(struct monitoring *monitoring);
/* Reads `monitoring` of node.json if the file has changed: it applies while the node runs. Alerts that stay keep what
 * is known of them. `directory`: the node's. */
void monitoring_refresh(struct monitoring *monitoring, int directory, struct log_file *log);
/* Compares a new sample, and writes into `log` what begins and what ends. */
void monitoring_judge(struct monitoring *monitoring, const struct node_sample *sample, struct log_file *log);
/* The raised alerts, for the supervisor's status. NULL: no memory. */
json_object *monitoring_describe(const struct monitoring *monitoring);

/* ---- metrics.c: measures a node and writes the samples (docs/internals/local-node.md) ---- */

/* ---- connections.c: network traffic of a node that shares the machine's network ----
 *
 * Nodes in process isolation use the loopback interface, whose counters are the same for all nodes. But the kernel
 * counts the traffic of each TCP connection, and tells it without special rights (NETLINK_SOCK_DIAG, sock_diag(7)).
 * A connection belongs to the node if one of its processes has it open, or if its local address is the node's. The
 * kernel also announces closed connections. So connections to the node's address are counted completely, even short
 * ones. For the node's own outgoing connections, the traffic after the last sample is missed. */

struct connections;

/* NULL: the kernel can't do this. `address`: the node's IPv4 address, or NULL. */
struct connections *connections_open(const char *address);
void connections_free(struct connections *connections);

/* The descriptor that becomes readable when connections have closed, for connections_closed; -1: none. */
int connections_descriptor(const struct connections *connections);
void connections_closed(struct connections *connections);

/* Updates the sums, and returns them. */
void connections_sample(struct connections *connections, const struct process_list *processes, int64_t *received_bytes,
                        int64_t *sent_bytes);

/* ---- metrics.c ---- */

struct metrics {
    struct log_file file;
    const struct node_definition *definition; /* borrowed */
    int64_t run_ms;
    int64_t next_ms;                    /* monotonic: when the next sample is due; INT64_MAX: never */
    const struct cgroup_meters *meters; /* borrowed */
    struct connections *connections;    /* when the node shares the machine's network */
    struct process_list processes;
    struct node_sample last;
};

/* `directory`: the node's. */
void metrics_open(struct metrics *metrics, const struct node_definition *definition, const struct cgroup_meters *meters,
                  int directory, int64_t run_ms);
void metrics_close(struct metrics *metrics);

/* Takes a sample and writes it. False: there was no memory for that. */
bool metrics_sample(struct metrics *metrics);
/* Leaves one sample out. */
void metrics_skip(struct metrics *metrics);
/* How many of the node's processes the kernel has killed for lack of memory; -1 without a cgroup that counts them. */
int64_t metrics_memory_kills(const struct metrics *metrics);
/* Takes the last sample, while the node's processes still run. */
void metrics_finish(struct metrics *metrics);

#endif
