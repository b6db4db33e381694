/* inspect.h - the slots that only read: doctor, metrics and logs */
#ifndef AZURE_INSPECT_H
#define AZURE_INSPECT_H

#include "plugins/common/cloud/inspect/follow.h"
#include "plugins/providers/azure/azure.h"
#include "sdk/kit/doctor.h"

/* ---- doctor.c: whether the provider can work from this machine: its identity, and its rights in the
 * subscription ---- */

/* The slot `doctor`. */
int32_t azure_doctor(void *instance, struct memories_call *call, const char *request);

/* access.c: the subscription's state, which resource providers are not registered in it, and which actions are missing
 * of those that a role for memories has (docs/providers/azure-role.json). group: the resource group in which they are
 * to be allowed, or NULL; identity: to whom. */
int32_t azure_check_access(struct doctor *doctor, struct azure_client *client, const char *subscription,
                           const char *group, const struct access_token *identity);

/* The same file: the path of the list of what each role of the caller allows and excludes in a scope (NULL: no memory),
 * and whether such a list allows an action. */
const char *azure_permissions_path(struct memories_call *call, const char *scope);
bool azure_permissions_allow(json_object *granted, const char *action);

/* ---- telemetry.c: the nodes' metrics from Azure Monitor, and their logs from Log Analytics ----
 *
 * Both know a node by the id of its virtual machine. The Azure Monitor Agent on the node sends the logs to the table
 * Syslog of the deployment's workspace, with the facility AZURE_LOG_FACILITY and the name of the service. */

/* The slot `metrics`. It uses these outputs of a node: "id", "vm_size", and "subscription" and "region" of "home". */
int32_t azure_metrics(void *instance, struct memories_call *call, const char *request);

/* The slot `logs`. The workspace is the resource of this type; queries need its output "customer_id". */
#define AZURE_WORKSPACE "azure.workspace"
#define AZURE_LOG_FACILITY "local6"
int32_t azure_logs(void *instance, struct memories_call *call, const char *request);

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
