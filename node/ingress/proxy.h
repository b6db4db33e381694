/*
 * proxy.h - the routes at work: their listeners, their targets' addresses, and the generations of HAProxy
 *
 * The listeners belong to this process, so a client that comes between two generations waits and is not refused.
 */
#ifndef NODE_INGRESS_PROXY_H
#define NODE_INGRESS_PROXY_H

#include "common/service/gateway/haproxy.h"
#include "node/acme/acme.h"
#include "node/ingress/phase.h"
#include "node/ingress/settings.h"

#define GENERATIONS_MAX 16

struct proxy {
    char program[PATH_MAX];
    const char *address;
    struct settings settings; /* those in force; all zero before the first */
    struct haproxy_setup setup;
    uint64_t setup_digest; /* a digest of all that only a new generation can change */
    struct names names;
    struct messages request_log;
    struct generation *generations[GENERATIONS_MAX]; /* the newest is the last */
    size_t generation_count;
    unsigned short_lives;
    bool lacks_http2; /* the sites are to offer it, but HAProxy is too old */
    bool is_closed;   /* the listeners are closed */
};

/* `proxy_from` may be NULL. The caller clears the proxy, also after a failure. */
int proxy_init(struct proxy *proxy, const char *address, const char *proxy_from, struct problem *problem);
void proxy_clear(struct proxy *proxy);

/* Puts the settings in force and takes them over. After a failure they stay the caller's, and the former ones go on. */
int proxy_apply(struct proxy *proxy, struct settings *settings, struct problem *problem);

/* Loads the sites' pairs, after those of the settings in force were replaced. */
int proxy_renew(struct proxy *proxy, struct problem *problem);

/* To be called several times a second, and when names have changed. Fails only if HAProxy can't be kept running. */
int proxy_reconcile(struct proxy *proxy, bool are_targets_held, bool is_closing, struct traffic *traffic,
                    struct problem *problem);

/* That of the maintenance page if every generation serves one; otherwise NULL. */
const char *proxy_maintenance_id(const struct proxy *proxy);

/* From now on, new clients are refused. */
void proxy_close(struct proxy *proxy);

/* ---- routes.c: finds the route that has taken the place of one of other settings ----
 *
 * An older HAProxy goes on sorting its clients' requests by the routes that it was started with. Meanwhile sites may
 * have changed their order, gained and lost names, or been split and joined. */

/* The route of `settings` that takes the requests of `other`, or NULL. */
const struct ingress_route *route_find_counterpart(const struct settings *settings, const struct ingress_route *other);

bool routes_check_alike(const struct ingress_route *one, const struct ingress_route *other);

/* Copies as much as these two functions need. False if memory runs out. */
bool route_remember(const struct ingress_route *route, struct arena *arena, struct ingress_route *copy);

/* The route of a site's name, which may be a wildcard, with the longest path that `path` is or lies below; or NULL. */
const struct ingress_route *route_find_by_name(const struct settings *settings, const char *name, const char *path);

/* ---- watch.c: notices when the file of routes or a certificate changes, and has the proxy take it ---- */

/* At first all zero, but for the path. */
struct watch {
    const char *path;
    struct problem refusal; /* of what is in the files now; its message is empty if they are in force */
    uint64_t refused_digest;
    int64_t retry_ms, retry_pause_ms; /* what the proxy has refused may work later, as when a port was in use */
};

void watch_reload(struct watch *watch, struct proxy *proxy, struct acme *acme);

#endif
