/* monitoring.h - what is watched on a node: alerts, and how old its logs become (docs/providers/local-node.md) */
#ifndef LOCAL_NODE_MONITORING_H
#define LOCAL_NODE_MONITORING_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "plugins/providers/local/node/definition.h"
#include "plugins/providers/local/node/log_file.h"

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

#endif
