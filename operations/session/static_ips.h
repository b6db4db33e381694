/*
 * static_ips.h - public addresses that are reserved before their nodes are created (network.static_ips)
 *
 * A cloud tells such an address only when it has reserved it, and yet the node's certificate has to contain it. So the
 * provider names the resource that holds the address ("access_resource" in the node's choices, docs/documents.md).
 * These resources are created first, then the certificates are made, and then everything else is created.
 */
#ifndef OPERATIONS_SESSION_STATIC_IPS_H
#define OPERATIONS_SESSION_STATIC_IPS_H

#include "operations/session/session.h"

/* {node: key of the resource that holds its address}. New reference; NULL without memory. */
json_object *static_ips_holders(json_object *choices);
/* The choices with the addresses that are reserved by now, as "access_address" and in "addresses" of their nodes. New
 * reference; NULL with an error. */
json_object *static_ips_choices(struct session *session, json_object *choices, memories_error **error);
/* MEMORIES_INTERNAL if one of the resources in `holders` is ready, and does not tell its address. */
int static_ips_check(struct session *session, json_object *holders, memories_error **error);

/* Whether a node has another reserved address now than in `before`, an earlier result of static_ips_choices. */
bool static_ips_have_changed(struct session *session, json_object *before);

#endif
