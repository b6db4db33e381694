/*
 * gateway.h - HAProxy before an HTTP service, as a child of this process
 *
 * It has TLS and plain HTTP on one port, checks tokens, sizes and rates, and ends slow clients. It can also carry this
 * process's own requests to other machines by TLS. It knows nothing of the service but the rules that it is given.
 */
#ifndef COMMON_SERVICE_GATEWAY_GATEWAY_H
#define COMMON_SERVICE_GATEWAY_GATEWAY_H

#include "common/service/gateway/haproxy.h"
#include "common/service/http/tokens.h"
#include "common/service/support/endpoint.h"

/* Sockets in the gateway's directory. A service in this process listens on the first; the gateway on the second. */
#define GATEWAY_SERVICE_SOCKET "service.sock"
#define GATEWAY_TUNNEL_SOCKET "tunnel-%zu.sock" /* with the tunnel's index */

#define GATEWAY_TUNNELS_MAX 2

#define GATEWAY_RATE_PERIOD_S 10

/* The first rule that fits a request counts. One that none fits goes to the service unchecked. */
struct gateway_rule {
    const char *method; /* GET is HEAD too; NULL: any */
    const char *path;   /* see gateway_is_path; it may end in "*", as a route's; NULL: any */
    enum right right;
    int64_t body_bytes_max;
    bool is_abortable; /* as a route's; only for this process's own service */
};

/* Paths of PEM files. */
struct gateway_identity {
    const char *certificate; /* or NULL */
    const char *key;         /* NULL if it is in the certificate's file */
};

struct gateway_tunnel {
    struct endpoint upstream;
    const char *name;      /* that its certificate must have */
    const char *authority; /* NULL: there is no tunnel */
    struct gateway_identity client;
};

/* What it points to has to last as long as the gateway. */
struct gateway_settings {
    const char *program;   /* of haproxy_find_program */
    const char *directory; /* that nobody else can enter */
    int listener;          /* stays the caller's */
    int proxy_listener;    /* likewise, for connections that begin with the PROXY protocol; or -1 */
    struct gateway_identity identity;
    struct gateway_identity site; /* for clients that ask for one of its names */

    const struct tokens *tokens; /* without any, rights are not checked, and rates are those of an address */
    bool takes_plain_tokens;     /* from other addresses than loopback too */
    const struct gateway_rule *rules;
    size_t rule_count;
    long rate, write_rate; /* requests of one token in a period; not for the right to replicate */
    long timeout_s;        /* for a request's head, and for the beginning of its body */

    const struct endpoint *servers; /* of the service; none: GATEWAY_SERVICE_SOCKET */
    size_t server_count;
    const char *health_path; /* NULL: servers are well if they take connections. Never NULL for this process's own */
    unsigned requests_max;   /* that one server gets at a time; others wait */

    struct gateway_tunnel tunnels[GATEWAY_TUNNELS_MAX];
};

/* Whether this may be the path of a rule or of the health check: "/", letters, digits and "-._~". */
bool gateway_is_path(const char *text);

struct gateway;

/* Returns when HAProxy takes requests. It writes to this process's standard error, and is killed when the calling
 * thread ends. */
int gateway_start(const struct gateway_settings *settings, struct gateway **gateway, struct problem *problem);

/* For SIGCHLD, in the same thread: starts HAProxy again if it has ended or is halted. Fails if that goes on. */
int gateway_supervise(struct gateway *gateway, struct problem *problem);

/* Gives it a moment to deliver its answers. Takes NULL. */
void gateway_stop(struct gateway *gateway);

#endif
