/*
 * operators.h - who reaches the ports by which memories manages a cloud's nodes
 *
 * The spec names the firewall's rules for these ports (spec.operators). Whom they let in is a choice that stays until
 * an update: the addresses that the configuration names; or private ones, where no node has a public address; or the
 * one under which this machine is seen in the internet, which a service is asked for.
 */
#ifndef PLUGINS_COMMON_CLOUD_OPERATORS_H
#define PLUGINS_COMMON_CLOUD_OPERATORS_H

#include "plugins/common/cloud/prepare/preparation.h"
#include "sdk/kit/block.h"

/* Steps of the preflight. The first one has the service asked along with the cloud's next questions, so that it costs
 * no time of its own. The second one chooses, and notes what everybody reaches; it comes before the rules are judged.
 */
int32_t operators_ask(struct preparation *preparation);
int32_t operators_choose(struct preparation *preparation);

/* Lets those in who were chosen, and nobody else, by the rules that `spec` has for them. Without a choice they stay as
 * they are. 0, or MEMORIES_NO_MEMORY. */
int operators_admit(json_object *spec, json_object *choices);

#endif
