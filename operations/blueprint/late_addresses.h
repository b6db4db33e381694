/*
 * late_addresses.h - nodes whose addresses are known only after a resource is created
 *
 * Such a node's choice names that resource as its `address_resource`. Until the resource exists, the node has a
 * placeholder, so that the deployment can be planned and recorded. Afterwards its choice has the resource's outputs as
 * `assigned`, and the deployment is designed again (operations/realize/reservation.c).
 */
#ifndef OPERATIONS_BLUEPRINT_LATE_ADDRESSES_H
#define OPERATIONS_BLUEPRINT_LATE_ADDRESSES_H

#include <json-c/json.h>

#include <memories/memories.h>

#define ADDRESS_RESOURCE "address_resource"
#define ASSIGNED "assigned"

/* The earlier choices as `prepare` gets them: without placeholders, and without the assigned addresses of the nodes
 * in the array `replaced`. New reference; NULL: no memory. */
json_object *late_addresses_reopen(json_object *choices, json_object *replaced);

/* Completes the choices that `prepare` has made from `earlier`, which may be NULL. Non-zero: no memory. */
int late_addresses_fill(json_object *choices, json_object *earlier);

/* Records the outputs of a node's address resource in its choice. Non-zero: no memory. */
int late_addresses_assign(json_object *choice, json_object *outputs);
/* Whether the choice was made for these outputs. */
bool late_addresses_match(json_object *choice, json_object *outputs);

/* Whether a node has a placeholder. */
bool late_addresses_are_awaited(json_object *choices);
/* Adds a note for a plan that has placeholders. Non-zero: no memory. */
int late_addresses_note(json_object *choices, json_object *notes);

/* Adds cause and advice to the error of bootstrap_resolve, if a provider's unknown address is the only reason. */
void late_addresses_explain(const char *provider, json_object *spec, json_object *choices, memories_error **error);

#endif
