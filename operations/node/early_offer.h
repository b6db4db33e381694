/* early_offer.h - receiver_offer in a thread, so that a node gets its files while it is another one's turn */
#ifndef OPERATIONS_NODE_EARLY_OFFER_H
#define OPERATIONS_NODE_EARLY_OFFER_H

#include "operations/node/receiver.h"

struct early_offer;

/* Takes over settings, which no other thread may use. NULL: it could not begin, and the node waits for its turn. */
struct early_offer *early_offer_begin(const struct receiver *receiver, json_object *settings);
/* Waits for it, frees it, and returns as receiver_offer does. answer and error may be NULL. */
int early_offer_end(struct early_offer *offer, json_object **answer, memories_error **error);

#endif
