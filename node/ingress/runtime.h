/* runtime.h - commands to a running HAProxy (its "Management Guide", section 9) */
#ifndef NODE_INGRESS_RUNTIME_H
#define NODE_INGRESS_RUNTIME_H

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

#define RUNTIME_SOCKET "runtime.sock"

/* Sends a line of commands to the HAProxy of this directory, and waits until it has run them. `answer` may be NULL. */
int runtime_run(const char *directory, struct buffer *answer, struct problem *problem, const char *format, ...)
    PRINTF_LIKE(4, 5);

#endif
