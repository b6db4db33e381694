/* definition.h - node.json as the supervisor uses it (docs/internals/local-node.md) */
#ifndef LOCAL_NODE_DEFINITION_H
#define LOCAL_NODE_DEFINITION_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include "plugins/providers/local/node/node_client.h"

enum restart_policy {
    RESTART_ALWAYS,
    RESTART_ON_FAILURE,
    RESTART_NEVER,
};

struct service_definition {
    const char *name;
    char **command;     /* ended by NULL */
    char **environment; /* "KEY=value", ended by NULL */
    const char *user;   /* NULL: the supervisor's */
    bool has_low_ports; /* it may listen below 1024, although it is apart */
    bool is_apart;      /* its account shares nothing with the others */
    bool manages_children;
    bool starts_as_root; /* its program becomes `user` itself */
    enum restart_policy restart;
    uint32_t start_delay_ms;
    uint32_t restart_delay_ms; /* before the first restart; doubles with each that follows soon */
    uint32_t stop_timeout_ms;
    int stop_signal;
    const struct service_definition *stops_before; /* an earlier one, which a stop leaves running till then; or NULL */
};

struct node_definition {
    json_object *document;  /* node.json, which holds the constant texts and the other objects */
    const char *deployment; /* NULL where node.json has none; so are key, token, holder, network_namespace, address,
                             * interface, cgroup, machine_root */
    const char *key;
    const char *name;
    const char *token;
    int64_t generation;
    bool namespaces;          /* a machine has them, too */
    const char *machine_root; /* the node is a machine with this root file system */
    const char *holder;
    const char *network_namespace;
    const char *hostname;
    json_object *hosts; /* {name: address}; or NULL */
    const char *address;
    const char *interface;
    uint32_t vcpus;
    const char *cgroup;
    char **private_directories; /* ended by NULL */
    char ***commands;           /* command_count of them, each ended by NULL */
    size_t command_count;
    json_object *command_list; /* the same, as node.json has them; NULL: none */
    json_object *files;        /* as node.json has them; NULL: none */
    struct service_definition *services;
    size_t service_count;
    bool has_users;    /* a service has one */
    bool has_low_port; /* one of the ports is below 1024 */
    uint32_t metrics_interval_ms;
    uint32_t log_files;
    int64_t log_bytes_max;
};

/* Reads node.json in `directory`, a descriptor; `path` names the directory in errors. */
int32_t definition_read(int directory, const char *path, struct node_definition *definition, struct problem *error);
void definition_free(struct node_definition *definition);

#endif
