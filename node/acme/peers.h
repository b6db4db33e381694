/* peers.h - asks the deployment's other gateways what they know of a certificate */
#ifndef NODE_ACME_PEERS_H
#define NODE_ACME_PEERS_H

#include <stdatomic.h>

#include "node/acme/record.h"

struct peer_query {
    const struct acme_settings *settings;
    const struct record *record;
    int64_t sender_id; /* the sender of this gateway's own reports */
    bool asks_all;     /* otherwise only the first SCHEDULE_LEADERS */
    const atomic_int *cancel;
};

struct peer_reports {
    struct order_state orders; /* of all peers, merged; the caller clears it */
    struct rank rank;
    bool is_claimed; /* another gateway is ordering, and has begun before this one */
};

void peers_ask(const struct peer_query *query, struct peer_reports *reports);

/* ---- peer_report.c: what a gateway tells its peers of a record: a line with an HMAC, and then JSON ----
 *
 * Nothing in it is secret. The HMAC also covers the record's id and the asker's nonce, so no answer can be replayed. */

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
