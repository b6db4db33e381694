/* forwarding.h - keeps a client from sending the headers that applications believe because they expect a proxy to */
#ifndef COMMON_SERVICE_GATEWAY_FORWARDING_H
#define COMMON_SERVICE_GATEWAY_FORWARDING_H

#include "common/base/buffer.h"

/* Rules for a backend of HAProxy: they remove all such headers, and set X-Forwarded-For. The caller's own follow. */
void forwarding_write_rules(struct buffer *text);

#endif
