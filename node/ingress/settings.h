/* settings.h - the file that tells a node's gateway its routes (docs/gateway.md) */
#ifndef NODE_INGRESS_SETTINGS_H
#define NODE_INGRESS_SETTINGS_H

#include <stdint.h>

#include "common/base/arena.h"
#include "common/product/gateway.h"
#include "common/service/support/endpoint.h"
#include "common/service/support/problem.h"

enum protocol { PROTOCOL_AUTO, PROTOCOL_HTTP, PROTOCOL_TCP };

struct target {
    struct endpoint endpoint;
    bool is_fallback;
};

struct port_route {
    unsigned port, public_port;
    enum protocol protocol;
    const struct target *targets;
    size_t target_count;
    const char *check;       /* a path, or NULL */
    const char *certificate; /* the text of its file, or NULL */
    bool sends_proxy_protocol;
};

/* At first all zero. */
struct settings {
    struct arena arena;
    uint64_t digest; /* of the file and the certificates, as far as they could be read */
    unsigned hold_s;
    struct endpoint resolver; /* its port is 0 if there is none */
    struct port_route routes[GATEWAY_ROUTES_MAX];
    size_t route_count;
};

/* The caller clears them, also after a failure. The problem quotes nothing from the file, since anybody may see it. */
int settings_read(const char *path, struct settings *settings, struct problem *problem);
void settings_clear(struct settings *settings);

/* NULL if no route has this port. */
const struct port_route *settings_find_route(const struct settings *settings, unsigned port);

#endif
