/*
 * ingress.h - the gateway of a node: stands between a load balancer and programs that come and go
 * (docs/internals/gateway.md)
 *
 * HAProxy carries the traffic and checks the targets. This process owns the listeners, follows the settings and DNS,
 * and controls HAProxy by its runtime API. No client's byte passes through it.
 */
#ifndef NODE_INGRESS_INGRESS_H
#define NODE_INGRESS_INGRESS_H

#include "common/service/support/problem.h"

/* ---- The node gateway's options, which memories-gateway and `memories-server --ingress` share ---- */

#define INGRESS_DRAIN_MAX_S 600

struct ingress_options {
    const char *file;
    const char *control;    /* the path of a socket, or NULL */
    const char *proxy_from; /* an IP address, or NULL */
    long drain_s;
    bool drains_on_stop;
};

/* Rows of a table of struct option_rule. */
/* clang-format off */
#define INGRESS_OPTION_RULES(options)                                                     \
    { "ingress", .text = &(options).file },                                               \
    { "control", .text = &(options).control },                                            \
    { "drain", .number = &(options).drain_s, .least = 0, .most = INGRESS_DRAIN_MAX_S },   \
    { "drain-on-stop", .flag = &(options).drains_on_stop },                               \
    { "proxy-from", .text = &(options).proxy_from }
/* clang-format on */

#define INGRESS_USAGE                                                                               \
    "  --ingress FILE       forward connections by the routes in FILE, without losing requests\n"   \
    "  --control SOCKET     accept the commands hold, drain and serve on this socket\n"             \
    "  --drain SECONDS      time that the load balancer needs to react to /healthz (default: 30)\n" \
    "  --drain-on-stop      drain after SIGTERM\n"                                                  \
    "  --proxy-from ADDRESS\n"                                                                      \
    "                       connections from these addresses begin with the PROXY protocol\n"

/* ---- ingress.c ---- */

/* Until SIGTERM or SIGINT. `port` is that of the health check. */
int ingress_run(const struct ingress_options *options, const char *address, long port, struct problem *problem);

#endif
