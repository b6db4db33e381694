/* plan.h - the balancer's part of the slots `prepare` and `lower`; nothing is done for a spec without one */
#ifndef LOCAL_BALANCER_PLAN_H
#define LOCAL_BALANCER_PLAN_H

#include "plugins/providers/local/prepare.h"

/* Before addresses are chosen: refuses sites whose ports can't be had on this machine, with or without a balancer. */
int32_t balancer_check_sites(struct preparation *preparation);

/* After all addresses are chosen: fills choices.load_balancer, and refuses a balancer that could not run. */
int32_t balancer_choose(struct preparation *preparation);

/* Adds a rule to the nodes' firewall, if they have one, that lets the balancer in. 0, or MEMORIES_NO_MEMORY. */
int balancer_admit(json_object *spec, json_object *choices, json_object *firewall);

/* Adds the balancer and its members to `resources`. 0, or MEMORIES_NO_MEMORY. */
int balancer_lower(json_object *spec, json_object *choices, json_object *resources);

#endif
