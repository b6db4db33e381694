/* nodes.h - nodes join the swarm, rest, and leave */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_NODES_H
#define PLUGINS_TOPOLOGIES_SWARMED_NODES_H

#include "plugins/topologies/swarmed/swarmed.h"

/* form.c: steps of converge, in their order. Each does what is missing, and sets swarm->waiting until it is done. */
int32_t form_await_engines(struct swarm *swarm);
int32_t form_swarm(struct swarm *swarm);
int32_t form_join(struct swarm *swarm);
/* Gives a request that begins or joins a swarm the addresses of its node. 0 or non-zero. */
int form_set_addresses(struct swarm *swarm, const struct swarm_node *node, json_object *body);
int32_t form_read_lists(struct swarm *swarm);
/* Removes lost nodes from the managers' list, corrects roles and labels, and waits until all nodes are ready. */
int32_t form_tidy(struct swarm *swarm);
int32_t form_set_heartbeat(struct swarm *swarm);

/* release_check.c: fails if the nodes can't leave. leaving: by position in swarm->nodes. *losses: [{"node", "reason"}],
 * the data that go with them; to be put. */
int32_t release_check(struct swarm *swarm, const bool *leaving, json_object **losses);
/* Only the losses, if no manager stays that could be asked. */
int32_t release_check_without_managers(struct swarm *swarm, const bool *leaving, json_object **losses);

/* wind_down.c: whether a service of the spec needs longer to end than an engine that stops would give it. */
bool wind_down_is_needed(const struct swarm *swarm);
/* Before all engines stop: ends the tasks of such services, or the slot waits. The next converge starts them again. */
int32_t wind_down(struct swarm *swarm);

/* credentials.c: replaces both join tokens. If *rotated stays false, swarm->waiting says why. */
int32_t credentials_rotate_tokens(struct swarm *swarm, bool *rotated);
/* A step of converge: replaces the swarm's own certificate authority when the deployment has got a new one. */
int32_t credentials_rotate_authority(struct swarm *swarm);

#endif
