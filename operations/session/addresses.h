/* report.h - where clients reach a deployment */
#ifndef OPERATIONS_SESSION_ADDRESSES_H
#define OPERATIONS_SESSION_ADDRESSES_H

#include "operations/session/session.h"

/* ---- balancer.c: what a deployment's record and resources say of its load balancer (docs/sdk/documents.md) ---- */

/* `load_balancer` of the record's spec, borrowed; NULL if the nodes have no gateways. */
json_object *balancer_of(json_object *record);

/* Whether the provider puts a balancer before the gateways. */
bool balancer_is_provided(const struct session *session);

/* How long the balancer needs to follow a gateway's health check. */
int64_t balancer_drain_s(json_object *record);

/* Borrowed from `resources`; NULL if there is no balancer now. */
const char *balancer_address(const struct session *session, json_object *resources);

/* Clients are given the balancer's address, or those of the gateways if the provider has none. New reference. */
json_object *balancer_entrances(const struct session *session, json_object *resources);
/* The port that they are given for an entry of the spec's balanced ports. */
int balancer_entrance_port(const struct session *session, json_object *port);
/* A URL, or "host:port" if scheme is NULL. A new string. */
char *balancer_endpoint(const char *scheme, const char *host, int port);
/* One for each name of each site, but for wildcards. New reference. */
json_object *balancer_site_urls(json_object *record);

/* Adds "load_balancer" to a topology's request, if the record has one. 0 or non-zero. */
int balancer_tell(const struct session *session, json_object *record, json_object *resources, json_object *request);

/* Adds the gateways' public addresses of the other family to an array. 0 or non-zero. */
int balancer_add_second_addresses(json_object *record, json_object *hosts);

/* ---- static_ips.c: public addresses that are reserved before their nodes are created (network.static_ips) ----
 *
 * A cloud tells such an address only when it has reserved it, and yet the node's certificate has to contain it. So the
 * provider names the resource that holds the address ("access_resource" in the node's choices, docs/sdk/documents.md).
 * These resources are created first, then the certificates are made, and then everything else is created. */

/* {node: key of the resource that holds its address}. New reference; NULL without memory. */
json_object *static_ips_holders(json_object *choices);
/* The choices with the addresses that are reserved by now, as "access_address" and in "addresses" of their nodes. New
 * reference; NULL with an error. */
json_object *static_ips_choices(struct session *session, json_object *choices, memories_error **error);
/* MEMORIES_INTERNAL if one of the resources in `holders` is ready, and does not tell its address. */
int static_ips_check(struct session *session, json_object *holders, memories_error **error);

/* Whether a node has another reserved address now than in `before`, an earlier result of static_ips_choices. */
bool static_ips_have_changed(struct session *session, json_object *before);

/* ---- kept_advice.c: says which DNS records have to move where, for the addresses of
 * operations/blueprint/kept.h ---- */

/* The address or host name that a recorded resource holds, or NULL. resource: may be NULL. Borrowed. */
const char *kept_address_of(const struct session *session, json_object *resource);

/* Where the sites' records belong: the addresses that are known so far, and are not merely kept. resources: the
 * recorded ones. New reference; NULL without memory. */
json_object *kept_targets(const struct session *session, json_object *spec, json_object *choices,
                          json_object *resources);

/* A sentence for each address that a design keeps. New reference; NULL without memory. */
json_object *kept_advice(const struct session *session, json_object *spec, json_object *choices,
                         json_object *resources);

/* Adds those of the recorded design to the warnings of a status. Non-zero: no memory. */
int kept_report(const struct session *session, json_object *resources, json_object *status);
/* A step that says them when the addresses are known. */
int kept_warn(struct session *session, memories_error **error);

/* ---- environment.c: the environment variables that programs need to connect to a deployment ---- */

struct environment_user {
    const char *authority; /* the path at which its programs find the authority's certificate */
    bool has_specifiers;   /* in its texts a per cent sign is written twice */
    json_object *secrets;  /* gets {name: value} of the tokens, which the texts have as %{secret:NAME} */
    const char *prefix;    /* of these names */
    json_object *told;     /* what the topology gets as "user" */
};

/* The document of memories_environment, whose "variables" are {name: text or null}. New reference. user: another
 * deployment, or NULL for this machine. For a user it has the topology's "account", "route" and "note".
 * MEMORIES_INVALID: that user would need a client's key. */
json_object *environment_describe(struct session *session, const struct environment_user *user, memories_error **error);

#endif
