/*
 * acme.h - gets and renews the certificates of a gateway's sites (docs/internals/gateway-certificates.md)
 *
 * Threads do all that waits: for DNS, for peers, for the authority. The gateway's loop gives the threads the settings,
 * and takes the pairs of chain and key. Only the last two functions may be called by other threads than the loop's.
 */
#ifndef NODE_ACME_ACME_H
#define NODE_ACME_ACME_H

#include "node/acme/settings.h"

struct acme;

/* NULL if memory runs out. */
struct acme *acme_new(void);
/* Ends the orders that are under way. `acme` may be NULL. */
void acme_free(struct acme *acme);

/* Adds the pairs that serve now to the settings, and continues the digest with both. */
int acme_supply(struct acme *acme, struct acme_settings *settings, struct arena *arena, uint64_t *digest,
                struct problem *problem);

/* Whether acme_supply would give these settings other pairs now. */
bool acme_has_new_pairs(struct acme *acme, const struct acme_settings *settings);

/* To be called in each round, with the settings that are in force. What fails is tried again by the next call. */
int acme_follow(struct acme *acme, const struct acme_settings *settings, struct problem *problem);

/* A gateway that drains begins no order, since its shutdown would cut the order off. */
void acme_set_draining(struct acme *acme, bool is_draining);

/* Whether there are settings, and each certificate that they want is valid here or was asked of the peers. */
bool acme_has_asked_peers(struct acme *acme);

/* Add items of "certificates" in /status, after a comma unless the text is empty. */
void acme_write_status(struct acme *acme, struct buffer *text);
void acme_write_own_status(const struct text_list *names, const char *pair, const char *fault, struct buffer *text);

/* Answers a peer's request for PEER_REPORT_PATH + question. False if that is malformed, or nothing is ordered here. */
bool acme_write_peer_report(struct acme *acme, const char *question, struct buffer *text);

/* Takes what follows GATEWAY_RENEW_PATH: the time at which the authority wants a certificate renewed. False if that is
 * malformed or not signed. */
bool acme_take_advice(struct acme *acme, const char *message);

#endif
