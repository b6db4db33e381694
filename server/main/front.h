/* front.h - the gateway's settings, from the options */
#ifndef SERVER_MAIN_FRONT_H
#define SERVER_MAIN_FRONT_H

#include "common/service/gateway/gateway.h"
#include "server/main/options.h"

enum tunnel { TUNNEL_LOG, TUNNEL_WORKER };

/* Sets all that daemon_start_gateway does not. The settings' parts lie in the arena. */
int front_plan(const struct options *options, struct arena *arena, struct gateway_settings *settings,
               struct problem *problem);

#endif
