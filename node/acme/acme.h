/*
 * acme.h - gets and renews the certificates of a gateway's sites (docs/gateway-certificates.md)
 *
 * A thread does all that waits: for DNS, for peers, for the authority. The gateway's loop gives it the settings, and
 * takes the pairs of chain and key.
 */
#ifndef NODE_ACME_ACME_H
#define NODE_ACME_ACME_H

#include "node/acme/settings.h"

struct acme;

/* Adds the pairs that serve now to settings that were just read, and continues the digest with both. */
int acme_supply(struct acme *acme, struct acme_settings *settings, struct arena *arena, uint64_t *digest,
                struct problem *problem);

#endif
