/* resources.h - the resources local.balancer and local.member */
#ifndef LOCAL_BALANCER_RESOURCES_H
#define LOCAL_BALANCER_RESOURCES_H

#include "plugins/providers/local/local.h"
#include "plugins/providers/local/prepare.h"

int32_t balancer_batch(const struct batch *batch);
/* It is one change of the balancer, for any number of members. */
int32_t members_batch(const struct batch *batch);

/* "member/node1" -> "node1"; NULL for anything else. */
const char *member_of_key(const char *key);

/* Out of the balancer's record, and of what balancer_see gave. The caller's; NULL: no memory. */
json_object *balancer_outputs(json_object *record);
json_object *member_outputs(json_object *record, json_object *seen, bool is_late, const char *node);

/* ---- plan.c: the balancer's part of the slots `prepare` and `lower`; nothing is done for a spec without one ---- */

/* Before addresses are chosen: refuses sites whose ports can't be had on this machine, with or without a balancer. */
int32_t balancer_check_sites(struct preparation *preparation);

/* After all addresses are chosen: fills choices.load_balancer, and refuses a balancer that could not run. */
int32_t balancer_choose(struct preparation *preparation);

/* Adds a rule to the nodes' firewall, if they have one, that lets the balancer in. 0, or MEMORIES_NO_MEMORY. */
int balancer_admit(json_object *spec, json_object *choices, json_object *firewall);

/* Adds the balancer and its members to `resources`. 0, or MEMORIES_NO_MEMORY. */
int balancer_lower(json_object *spec, json_object *choices, json_object *resources);

#endif
