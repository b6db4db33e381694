/*
 * named_addresses.h - an address that DNS names is kept until the record has moved
 *
 * A released address goes to a stranger, who then gets the site's clients. So a design that gives up a node's static
 * address or a load balancer is made again, with what keeps it (operations/blueprint/kept.h). Each update asks DNS.
 */
#ifndef OPERATIONS_CHANGE_NAMED_ADDRESSES_H
#define OPERATIONS_CHANGE_NAMED_ADDRESSES_H

#include <json-c/json.h>

#include "operations/blueprint/blueprint.h"
#include "operations/session/session.h"

/* Sets *kept to what the blueprint keeps already and has to keep in addition, as a new reference; or to NULL if there
 * is nothing more. MEMORIES_CONFLICT if such an address can't be kept. */
int named_addresses_judge(struct session *session, const struct blueprint *blueprint, json_object **kept,
                          memories_error **error);

/* Adds a note for each address that the blueprint keeps. */
int named_addresses_note(struct session *session, struct blueprint *blueprint, memories_error **error);

#endif
