/*
 * action_order.h - the actions that a topology declares, and checked orders for them
 *
 * An order is {"action", "arguments", "token", "secrets": the texts to hide}. Results are new references.
 */
#ifndef OPERATIONS_REALIZE_ACTION_ORDER_H
#define OPERATIONS_REALIZE_ACTION_ORDER_H

#include "core/loader/loader.h"

/* {name: action}, with the defaults: an action changes something, and takes only the arguments that it names. */
json_object *action_list(const struct plugin *topology, memories_error **error);
/* action: of that list. The rest is as for memories_action. */
json_object *action_order_new(json_object *action, const char *name, const char *arguments, uint32_t flags,
                              memories_error **error);
/* Checks a recorded order again, and adds new defaults: the plugin may have been upgraded since. */
int action_order_renew(json_object *order, const struct plugin *topology, memories_error **error);

#endif
