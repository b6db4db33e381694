/* lookout.h - a thread that asks the worker each second whether it is there, so that nobody else waits to know */
#ifndef SERVER_RELAY_LOOKOUT_H
#define SERVER_RELAY_LOOKOUT_H

#include "common/service/http/reply.h"
#include "common/service/support/problem.h"
#include "server/client/client.h"

struct lookout;

int lookout_start(struct client *client, struct lookout **lookout, struct problem *problem);
/* After client_interrupt. Takes NULL. */
void lookout_stop(struct lookout *lookout);

/* 0 if the worker has answered the last time. */
int lookout_report(struct lookout *lookout, struct problem *problem);
/* 0 if it also does not refuse now. That takes a moment at most. */
int lookout_glance(struct lookout *lookout, struct problem *problem);

/* ---- refusal.c: makes a problem of the worker's answer that is not 200 ---- */

/* The worker does not take the server's token. That is not the client's fault, so it is 503. 0 for any other reply. */
int refusal_of_token(const struct reply *reply, struct problem *problem);

/* In the worker's words. */
int refusal_read(const struct reply *reply, struct problem *problem);

#endif
