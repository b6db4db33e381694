/*
 * offer.h - what a gateway tells its peers of a record: a line with an HMAC, and then JSON
 *
 * Nothing in it is secret. The HMAC also covers the record's id and the asker's nonce, so no answer can be replayed.
 */
#ifndef NODE_ACME_OFFER_H
#define NODE_ACME_OFFER_H

#include "node/acme/record.h"

#define OFFER_PATH "/certificates/" /* and then ID/NONCE */

struct offer {
    int64_t sender; /* a random number for each run of a gateway */
    bool is_leader;
    int64_t claimed_ms;
    struct progress progress;
};

void offer_write(const struct record *record, int64_t sender, const char *peer_key, const char *nonce,
                 struct buffer *text);

/* False unless a holder of the key has written it for this record and nonce. The caller clears the progress anyway. */
bool offer_read(const struct buffer *text, const struct record *record, const char *peer_key, const char *nonce,
                struct offer *offer);

#endif
