/* gateways.h - what the gateways of nodes say of themselves, and what the balancer says of them */
#ifndef OPERATIONS_STATUS_GATEWAYS_H
#define OPERATIONS_STATUS_GATEWAYS_H

#include "operations/session/session.h"

/*
 * Asks the gateways of these nodes (array of names) at the same time. Returns for each of them
 *
 *     {"node", "address", "health", "reason", "gateway", "since_ms", "message", "routes"}
 *
 * `address` is null unless the node runs. `health` and `reason` are the balancer's, as `resources` have them, and null
 * if the node is not its member. The others are the gateway's /status (docs/gateway.md), whose state is `gateway`; that
 * is "down" without an answer, and then "check_port" is "open", "closed" or "filtered". New reference.
 */
json_object *gateways_ask(struct session *session, json_object *names, json_object *resources, memories_error **error);

/* Why a gateway that answers can't serve all of its ports: a new string; NULL if it can. */
char *gateway_fault(json_object *entry);

/* Whether a gateway that does not answer is known not to work, wherever one asks from. */
bool gateway_is_down(const struct session *session, json_object *entry);

/* Adds "load_balancer" to a status, if the deployment has one. Lowers the status if the balancer or any gateway does
 * not work. */
int gateways_report(struct session *session, json_object *resources, json_object *status, memories_error **error);

#endif
