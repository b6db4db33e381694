/*
 * named_addresses.h - an address that DNS names is kept until the record has moved
 *
 * A released address goes to a stranger, who then gets the site's clients. So a design that gives up a node's static
 * address or a load balancer is made again, with what keeps it (operations/blueprint/kept.h). Each update asks DNS.
 */
#ifndef OPERATIONS_CHANGE_NAMED_ADDRESSES_H
#define OPERATIONS_CHANGE_NAMED_ADDRESSES_H

#include <json-c/json.h>
#include <stdbool.h>

#include "operations/blueprint/blueprint.h"
#include "operations/session/session.h"

/* Sets *kept to what the blueprint keeps already and has to keep in addition, as a new reference; or to NULL if there
 * is nothing more. MEMORIES_CONFLICT if such an address can't be kept. */
int named_addresses_judge(struct session *session, const struct blueprint *blueprint, json_object **kept,
                          memories_error **error);

/* Adds a note for each address that the blueprint keeps. */
int named_addresses_note(struct session *session, struct blueprint *blueprint, memories_error **error);

/* ---- dns.c: where names point, by this machine's resolver ---- */

/* Begins as { 0 }. */
struct dns {
    json_object *known; /* {name: [address]}: each name is looked up once */
    bool is_silent;     /* a look-up has failed; it has taken long, so no further one is tried */
};
void dns_clear(struct dns *dns);

enum dns_verdict { DNS_ELSEWHERE, DNS_THERE, DNS_UNKNOWN };

/* Whether a name, which may be a wildcard, leads to a host: an address, or a name such as a balancer's. A name without
 * a record is elsewhere. others: addresses that are certainly not the host's. */
enum dns_verdict dns_points_at(struct dns *dns, const char *name, const char *host, json_object *others);

#endif
