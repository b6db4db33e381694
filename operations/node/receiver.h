/* receiver.h - talks to the receiver of a node (docs/internals/shipping.md) */
#ifndef OPERATIONS_NODE_RECEIVER_H
#define OPERATIONS_NODE_RECEIVER_H

#include "operations/session/session.h"

/* A drain ends this long after the last "drain" or "renew-drain". */
#define RECEIVER_DRAIN_LEASE_S 30

struct receiver {
    struct session *session;
    const char *node;
    const char *address; /* at which this machine reaches it */
    int port;
    const struct shipper *shipper;
    bool may_have_updater; /* else it is sent without asking */
    bool only_builds;      /* the node builds the offered settings, but does not put them into force */
    bool is_quiet;         /* no events tell of its transfers */
    uint32_t timeout_ms;   /* for an answer; 0: as long as a shipment may need */

    const char *authority;    /* the CA's certificate; NULL: the session's */
    const atomic_int *cancel; /* NULL: the session's */
};

/* Offers the node this release's updater and its settings once, and sends the bundles that it asks for. *answer: as
 * that of a topology's `converge`, and when it is done with "restarted" and "needs_restart"; a new reference. A
 * receiver that can't be reached is an error that may pass. */
int receiver_offer(const struct receiver *receiver, json_object *settings, json_object **answer,
                   memories_error **error);

/* order: "drain", "renew-drain", "serve", "requests" or "hold/SERVICE", for the node's gateway; "jobs" or "overlap".
 * *answer: a new reference. */
int receiver_order(const struct receiver *receiver, const char *order, json_object **answer, memories_error **error);
/* The same with a body; details may be NULL. */
int receiver_ask(const struct receiver *receiver, const char *question, json_object *details, json_object **answer,
                 memories_error **error);

/* ---- early_offer.c: receiver_offer in a thread, so that a node gets its files while it is another one's turn ---- */

struct early_offer;

/* Takes over settings, which no other thread may use. NULL: it could not begin, and the node waits for its turn. */
struct early_offer *early_offer_begin(const struct receiver *receiver, json_object *settings);
/* Waits for it, frees it, and returns as receiver_offer does. answer and error may be NULL. */
int early_offer_end(struct early_offer *offer, json_object **answer, memories_error **error);

#endif
