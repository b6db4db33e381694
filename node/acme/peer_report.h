/*
 * peer_report.h - what a gateway tells its peers of a record: a line with an HMAC, and then JSON
 *
 * Nothing in it is secret. The HMAC also covers the record's id and the asker's nonce, so no answer can be replayed.
 */
#ifndef NODE_ACME_PEER_REPORT_H
#define NODE_ACME_PEER_REPORT_H

#include "node/acme/record.h"

#define PEER_REPORT_PATH "/certificates/" /* and then ID/NONCE */

struct peer_report {
    int64_t sender; /* a random number for each run of a gateway */
    bool is_leader;
    int64_t claimed_ms;
    struct order_state orders;
};

void peer_report_write(const struct record *record, int64_t sender, const char *peer_key, const char *nonce,
                       struct buffer *text);

/* False unless a holder of the key has written the text for this record and nonce. The caller always clears `orders`.
 */
bool peer_report_read(const struct buffer *text, const struct record *record, const char *peer_key, const char *nonce,
                      struct peer_report *report);

/* Whether a message "HMAC/TEXT" for GATEWAY_RENEW_PATH is by a holder of the key. Returns its TEXT, or NULL. */
const char *peer_report_open_advice(const char *message, const char *peer_key);

#endif
