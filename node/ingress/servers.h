/*
 * servers.h - the addresses to which a route leads now, and what HAProxy calls them
 *
 * A route has a backend for each of its modes, such as "http-8080". In it a server is named after its role and a
 * number, such as "target-3". It can be given another address, but not another role.
 */
#ifndef NODE_INGRESS_SERVERS_H
#define NODE_INGRESS_SERVERS_H

#include "node/ingress/names.h"

#define ADDRESS_BYTES (INET6_ADDRSTRLEN + sizeof "[]:65535")
#define BACKEND_NAME "%s-%u" /* with the names of mode_name, and the route's id */
#define SERVER_NAME "%s-%zu" /* with the names of role_name */

/* The first two check their servers, and have a queue. For the third, see entry.h. */
enum mode { MODE_HTTP, MODE_TCP, MODE_ENTRY, MODE_COUNT };

const char *mode_name(enum mode mode);
bool route_has_mode(const struct ingress_route *route, enum mode mode);

/* Flags. A candidate serves while it is the primary, and has no other flag. */
enum role { ROLE_FALLBACK = 1, ROLE_PROXY_PROTOCOL = 2, ROLE_TLS = 4, ROLE_CANDIDATE = 8, ROLE_COUNT };
#define ROLE_RELAY ROLE_COUNT /* of the server that is no target (entry.h) */

const char *role_name(enum role role);

struct server {
    enum role role;
    char address[ADDRESS_BYTES]; /* as HAProxy prints it: "10.0.0.1:80", "[::1]:80" */
    /* A target at the node's own IPv6 address may listen on 0.0.0.0 instead. So it has two servers, that address and
     * 127.0.0.1, of which one is used. They have its port here, and all others 0. */
    unsigned twin_port;
};

/* In the order of server_compare, each once. */
struct servers {
    struct server *items;
    size_t count;
};

int server_compare(const void *left, const void *right);

/* False if memory runs out. */
bool servers_of_route(const struct ingress_route *route, const struct names *names, struct arena *arena,
                      struct servers *servers);

bool route_follows_name(const struct ingress_route *route);

/* That of the route's targets, as against its fallbacks. */
enum role route_role(const struct ingress_route *route);

size_t servers_count_role(const struct servers *servers, enum role role);

/* NULL if `servers` does not have it. */
const struct server *servers_find(const struct servers *servers, const struct server *server);

#endif
