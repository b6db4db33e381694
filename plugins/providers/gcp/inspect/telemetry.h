/*
 * telemetry.h - what nodes use and write, out of Cloud Monitoring and Cloud Logging
 *
 * A node is known there by the numeric id of its instance. Its logs are those that an agent on it has sent, each under
 * the name of its service (projects/PROJECT/logs/SERVICE, or NAME%2FSERVICE), into a log bucket of the deployment.
 */
#ifndef GCP_TELEMETRY_H
#define GCP_TELEMETRY_H

#include "plugins/common/cloud/inspect/console.h"
#include "plugins/providers/gcp/api/client.h"

/* The slot `metrics`. Of a node's outputs are read: "instance_id", "machine_type", and "project" of "home". */
int32_t gcp_metrics(struct gcp_client *client, struct memories_call *call, const char *request);

/* The slot `logs`. The bucket is the resource of this type; its output "path" is projects/P/locations/L/buckets/B. */
#define GCP_LOG_BUCKET "gcp.log_bucket"
int32_t gcp_logs(struct gcp_client *client, struct memories_call *call, const char *request);
/* console.c; its client is a struct gcp_client. */
console_reader gcp_read_console;

#endif
