/* refusal.h - makes a problem of the worker's answer that is not 200 */
#ifndef SERVER_RELAY_REFUSAL_H
#define SERVER_RELAY_REFUSAL_H

#include "common/service/http/reply.h"
#include "common/service/support/problem.h"

/* The worker does not take the server's token. That is not the client's fault, so it is 503. 0 for any other reply. */
int refusal_of_token(const struct reply *reply, struct problem *problem);

/* In the worker's words. */
int refusal_read(const struct reply *reply, struct problem *problem);

#endif
