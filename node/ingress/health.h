/* health.h - makes the workload's health check on its node, at the port that serves; the caller judges the result */
#ifndef NODE_INGRESS_HEALTH_H
#define NODE_INGRESS_HEALTH_H

#include "common/base/buffer.h"
#include "node/ingress/settings.h"

/* Checks once, and writes the JSON object of docs/gateway.md. `host` is for the header of that name. */
void health_check_run(const struct health_check *check, const char *host, struct buffer *result);

#endif
