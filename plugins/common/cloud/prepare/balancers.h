/* balancers.h - what every cloud has to choose for a load balancer */
#ifndef PLUGINS_COMMON_CLOUD_PREPARE_BALANCERS_H
#define PLUGINS_COMMON_CLOUD_PREPARE_BALANCERS_H

#include "plugins/common/cloud/prepare/preparation.h"

/* "load_balancer" of the spec, and of the earlier choices; NULL: there is none. Borrowed, like all objects here. */
json_object *balancers_asked(const struct preparation *preparation);
json_object *balancers_earlier(const struct preparation *preparation);
bool balancers_is_internal(const struct preparation *preparation);
/* The choice for a node that is a member; NULL after the last one. */
json_object *balancers_member(const struct preparation *preparation, size_t index);

/* If the spec has a balancer, makes the choice "load_balancer" and returns it; else NULL. drain_s: how long the
 * cloud's balancer takes at most to follow a node's health check. */
json_object *balancers_choose(struct preparation *preparation, int64_t drain_s);

/* Gives the choice of an internal balancer a "subnet", and an address in the member `name`: the earlier one while a
 * subnet holds it, else the last free one in the first member's subnet, since clouds give out theirs from the start.
 * taken: of addresses_taken (ranges.h). Failures are reported. */
int32_t balancers_choose_address(struct preparation *preparation, json_object *taken, const char *name,
                                 json_object *choice);

#endif
