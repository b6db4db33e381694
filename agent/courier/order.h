/*
 * order.h - what the agent and its courier say to each other
 *
 * memories-courier hands one notice to a webhook or to sendmail. It is a process of its own, so that it ends its work
 * and leaves a receipt even if the agent is killed meanwhile, and so that the agent need not load libcurl. Its order is
 * a JSON object on standard input, because a webhook's URL is a secret:
 *
 *     "url" and "key", or "address"   where it goes; "key" is the request's Idempotency-Key
 *     "body"                          the request's body, or the mail with its header; a heartbeat, which is a GET,
 *                                     has neither "body" nor "key"
 *     "timeout_ms"
 *     "receipt", "receipt_offset"     optional: what it writes where in RECEIPTS_FD, once the notice is delivered
 *
 * It exits with an outcome. After a failure its standard output has one line that says why, without the URL.
 */
#ifndef AGENT_COURIER_ORDER_H
#define AGENT_COURIER_ORDER_H

#include <sysexits.h>

#define COURIER_PROGRAM "memories-courier"
#define RECEIPTS_FD 3
#define REASON_BYTES_MAX 500

enum outcome {
    OUTCOME_DELIVERED = 0,
    OUTCOME_REFUSED = EX_DATAERR, /* this notice will never be taken */
    OUTCOME_FAILED = EX_TEMPFAIL, /* it may be, later */
};

#endif
