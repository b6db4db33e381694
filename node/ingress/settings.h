/* settings.h - the file that tells a node's gateway its routes (docs/internals/gateway.md) */
#ifndef NODE_INGRESS_SETTINGS_H
#define NODE_INGRESS_SETTINGS_H

#include <stdint.h>

#include "common/base/arena.h"
#include "common/product/gateway.h"
#include "common/service/support/endpoint.h"
#include "common/service/support/problem.h"
#include "node/acme/settings.h"

#define INGRESS_ROUTES_MAX (GATEWAY_ROUTES_MAX + GATEWAY_SITES_MAX)
#define INGRESS_PORTS_MAX (GATEWAY_ROUTES_MAX + 2)
#define SITES_PUBLIC_PORT 443
#define MAINTENANCE_ID_BYTES_MAX 32

enum protocol { PROTOCOL_AUTO, PROTOCOL_HTTP, PROTOCOL_TCP };

enum log_detail { LOG_FULL, LOG_SHORT, LOG_OFF };

struct target {
    struct endpoint endpoint;
    bool is_fallback;
};

/* A route takes all clients of a port, or the requests for a site. */
struct ingress_route {
    unsigned id; /* its port; for a site a number beyond the ports, which other settings may give to another site */
    unsigned public_port;
    enum protocol protocol;
    const char *certificate; /* of a port: the text of its file, or NULL */

    const char *const *names; /* only a site has some, and the other members of this group */
    size_t name_count;
    const char *path;                         /* without a slash at its end, so it may be empty */
    const char *redirect_to;                  /* the name to which its other names lead, or NULL */
    unsigned hsts_s, max_requests_per_minute; /* each 0 if there is none */
    int64_t max_body_bytes;                   /* likewise */
    bool compresses;

    const struct target *targets;
    size_t target_count;
    const char *check; /* a path, or with has_steps their rules for HAProxy; or NULL */
    bool has_steps;
    const char *check_host;
    unsigned primary_check_port; /* where the check asks whether a target is the primary; or 0 */
    bool sends_proxy_protocol, sends_tls;
    bool verifies_targets;  /* like its fallbacks */
    bool leads_to_database; /* its sessions may be silent for long, and its names are not those of containers */
};

static inline bool route_is_site(const struct ingress_route *route)
{
    return route->name_count;
}

/* A pair is the text of a chain and its key. */
struct site_name {
    const char *name;   /* may begin with "*." */
    bool is_own;        /* its pair is the user's, and none is ordered */
    const char *wanted; /* the pair that the name should have, or NULL */
    const char *fault;  /* why that pair can't be used, or NULL */
    const char *pair;   /* the one in force (pairs.h); NULL: the default */
};

/* All zero without sites. */
struct sites {
    unsigned http_port, https_port;
    bool accepts_proxy_protocol;
    const char *default_pair;
    struct site_name names[GATEWAY_NAMES_MAX];
    size_t name_count;
};

/* The workload's health check, which the gateway makes on request. It decides nothing about the traffic. */
struct health_check {
    struct endpoint target;                /* its port is 0 if there is no check */
    char path[GATEWAY_PATH_BYTES_MAX + 1]; /* empty: a connection is enough */
};

/* All zero unless HTTP routes respond with a maintenance page. */
struct maintenance {
    const char *id; /* for /status */
    const char *page;
};

/* At first all zero. */
struct settings {
    struct arena arena;
    uint64_t digest; /* of the file and the certificates, as far as they could be read */
    unsigned hold_s;
    struct endpoint resolver;       /* its port is 0 if there is none */
    const char *fallback_authority; /* the text of its file, or NULL */
    const char *trusted_proxies;    /* a line for each address or block, or NULL */
    const char **hidden_files;      /* names that no request's path may contain */
    size_t hidden_file_count;
    enum log_detail log_detail;
    bool reuses_connections, retries_reads, offers_http2;
    struct ingress_route routes[INGRESS_ROUTES_MAX];
    size_t route_count;
    unsigned ports[INGRESS_PORTS_MAX]; /* on which the gateway listens */
    size_t port_count;
    struct sites sites;
    struct health_check health;
    struct maintenance maintenance;
    struct acme_settings acme;
};

/* The caller clears the settings, also after a failure. The problem quotes nothing from the file, since anybody may see
 * it. */
int settings_read(const char *path, struct settings *settings, struct problem *problem);
void settings_clear(struct settings *settings);

/* Each gives NULL if there is none. */
const unsigned *settings_find_port(const struct settings *settings, unsigned port);
const struct site_name *sites_find_name(const struct sites *sites, const char *name);

#endif
