/* courier.h - the ways of a notice. Both print the reason of a failure. */
#ifndef AGENT_COURIER_COURIER_H
#define AGENT_COURIER_COURIER_H

#include "agent/courier/order.h"

/* key and body: both NULL for a GET. */
enum outcome webhook_send(const char *url, const char *key, const char *body, int timeout_ms);
enum outcome sendmail_run(const char *address, const char *mail, int timeout_ms);

#endif
