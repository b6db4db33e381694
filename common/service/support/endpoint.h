/* endpoint.h - HOST:PORT, checked so that it can stand in HAProxy's file as it is */
#ifndef COMMON_SERVICE_SUPPORT_ENDPOINT_H
#define COMMON_SERVICE_SUPPORT_ENDPOINT_H

#include "common/service/support/problem.h"

struct endpoint {
    char host[256]; /* a name or an IP address, without brackets */
    int family;     /* AF_INET, AF_INET6, or AF_UNSPEC for a name */
    unsigned port;
};

/* NAME:PORT, IPV4:PORT or [IPV6]:PORT. */
bool endpoint_parse(const char *text, struct endpoint *endpoint);

bool endpoint_is_loopback(const struct endpoint *endpoint);

/* Whether this is a name of DNS, or an address of IP version 4. */
bool endpoint_is_host(const char *text);

/* ---- local_socket.c: sockets in a directory, between the server and its gateway ---- */

/* Each gives a descriptor that does not block, or -1. A socket of this name that is there is replaced. */
int local_socket_listen(const char *directory, const char *name, int *fd, struct problem *problem);
int local_socket_connect(const char *directory, const char *name, int *fd, struct problem *problem);

#endif
