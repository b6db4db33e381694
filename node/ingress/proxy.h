/*
 * proxy.h - the routes at work: their listeners, their targets' addresses, and the generations of HAProxy
 *
 * The listeners belong to this process, so a client that comes between two generations waits and is not refused.
 */
#ifndef NODE_INGRESS_PROXY_H
#define NODE_INGRESS_PROXY_H

#include "common/service/gateway/messages.h"
#include "node/ingress/traffic.h"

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
    bool is_closed; /* the listeners are closed */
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

/* From now on, new clients are refused. */
void proxy_close(struct proxy *proxy);

#endif
