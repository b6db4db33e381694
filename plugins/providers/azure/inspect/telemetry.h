/*
 * telemetry.h - the nodes' metrics from Azure Monitor, and their logs from Log Analytics
 *
 * Both know a node by the id of its virtual machine. The Azure Monitor Agent on the node sends the logs to the table
 * Syslog of the deployment's workspace, with the facility AZURE_LOG_FACILITY and the name of the service.
 */
#ifndef AZURE_TELEMETRY_H
#define AZURE_TELEMETRY_H

#include "plugins/common/cloud/inspect/console.h"
#include "plugins/providers/azure/api/client.h"

/* The slot `metrics`. It uses these outputs of a node: "id", "vm_size", and "subscription" and "region" of "home". */
int32_t azure_metrics(struct azure_client *client, struct memories_call *call, const char *request);

/* The slot `logs`. The workspace is the resource of this type; queries need its output "customer_id". */
#define AZURE_WORKSPACE "azure.workspace"
#define AZURE_LOG_FACILITY "local6"
int32_t azure_logs(struct azure_client *client, struct memories_call *call, const char *request);
/* console.c; its client is a struct azure_client. */
console_reader azure_read_console;

/* The configuration of rsyslog on a node, for /etc/rsyslog.d. With it rsyslog reads the logs of the services
 * ([{"name"}], of the bootstrap) and hands them to the agent, but does not write them to the system's log. NULL: no
 * memory. */
const char *azure_syslog_configuration(struct memories_call *call, json_object *services);
#define AZURE_SYSLOG_FILE "/etc/rsyslog.d/49-memories.conf"

/* Nodes by their machines: {id in lower case: resource}. New; NULL: no memory. */
json_object *azure_nodes(struct memories_call *call, json_object *resources);
/* The resource of a machine, without regard to the case of its id; borrowed. NULL: there is none. id may be NULL. */
json_object *azure_node(struct memories_call *call, json_object *nodes, const char *id);

#endif
