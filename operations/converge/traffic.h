/*
 * traffic.h - leads a load balancer's requests away from nodes, and waits until they reach the programs
 *
 * Nothing of this is on record: a drain ends with the node's restart, before that of another node, with the next
 * traffic_await, or soon after the caller has cleared `renewer`. Without a balancer in the spec these functions do
 * nothing, except for traffic_hand_over and traffic_await_addresses.
 */
#ifndef OPERATIONS_CONVERGE_TRAFFIC_H
#define OPERATIONS_CONVERGE_TRAFFIC_H

#include "operations/node/drain_renewer.h"
#include "operations/session/session.h"

/* Before these nodes ({name: …}) leave: waits until another member gets requests, and drains their shipped gateways.
 * What does not succeed is a warning, since the change may be what repairs the deployment. */
int traffic_drain(struct session *session, json_object *nodes, struct drain_renewer **renewer, memories_error **error);
/* Before they or their programs restart: a topology with `rests` moves their work to others, until its next converge.
 */
bool traffic_can_hand_over(const struct session *session);
int traffic_hand_over(struct session *session, json_object *nodes, memories_error **error);
/* Before all nodes are switched off: lets the topology end its services that have a time to stop. */
int traffic_wind_down(struct session *session, memories_error **error);
/* Before they restart: both. It may be called while the engine runs. */
int traffic_rest(struct session *session, json_object *nodes, struct drain_renewer **renewer, memories_error **error);

/* Before one service of this node is restarted: its shipped gateway holds the requests until the service has started
 * again. If the service is the gateway, the node is drained. */
int traffic_hold(struct session *session, const char *node, const char *service, struct drain_renewer **renewer,
                 memories_error **error);

/* Restarts a service whose versions overlap beside its old process. *is_done stays false if it needs a usual restart.
 */
int traffic_overlap(struct session *session, const char *node, const char *service, bool *is_done,
                    memories_error **error);

/* After the topology has converged: waits until the balancer has a member. An update fails if a port has no program
 * that passes its check. */
int traffic_await(struct session *session, memories_error **error);

/* At the end of the work: waits until the addresses for clients take connections, and returns the last answer of
 * addresses_check. One that stays dead is a warning, also when the caller's time is over: what has to be looked at must
 * not be removed. New reference. */
json_object *traffic_await_addresses(struct session *session, memories_error **error);

#endif
