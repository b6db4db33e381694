/* bridge.h - passes the lines of standard input on to a server, and its answers to standard output */
#ifndef SERVER_BRIDGE_BRIDGE_H
#define SERVER_BRIDGE_BRIDGE_H

#include "server/bridge/target.h"

/* Returns when the input has ended and all of it is answered. A request that fails gets an error, and is no problem. */
int bridge_run(const struct target_options *options, struct problem *problem);

#endif
