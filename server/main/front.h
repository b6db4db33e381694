/* front.h - the gateway's settings, from the options and the routes */
#ifndef SERVER_MAIN_FRONT_H
#define SERVER_MAIN_FRONT_H

#include "server/gateway/gateway.h"
#include "server/main/options.h"

/* Sets all but program, directory, listener and tokens. `tables` are the routes of this server, and don't count with
 * --gateway-for. The settings' parts lie in the arena. */
int front_plan(const struct options *options, const struct route *const *tables, struct arena *arena,
               struct gateway_settings *settings, struct problem *problem);

#endif
