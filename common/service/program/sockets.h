/* sockets.h - the socket on which a program listens, and the request of --probe */
#ifndef COMMON_SERVICE_PROGRAM_SOCKETS_H
#define COMMON_SERVICE_PROGRAM_SOCKETS_H

#include "common/service/support/problem.h"

/* Whether this is an IP address. The others take only such. */
bool socket_is_address(const char *text);
/* Whether it is an IPv6 address of this machine, and not that of loopback. */
bool socket_is_own_ipv6(const char *text);

/* To socket_listen: IPv4 too, whatever net.ipv6.bindv6only says, and IPv4 alone on a kernel without IPv6. */
#define SOCKET_EVERYWHERE "::"

/* *port becomes the one that it really has. The caller closes *fd unless it is -1, also after a failure. */
int socket_listen(const char *address, long *port, int *fd, struct problem *problem);

/* A socket for UDP to this address, which does not block; -1 if it can't be reached. */
int socket_connect_datagrams(const char *address, long port);
/* The same for TCP. The connection may still be on its way. */
int socket_connect_stream(const char *address, long port);

#define HEALTH_HEADER_BYTES 512

struct health_answer {
    char head[4 * HEALTH_HEADER_BYTES];
    const char *failure; /* PROBE_… of common/product/gateway.h, or NULL */
};

/* Fails unless the server there answers /healthz with 200. */
int socket_check_health(const char *address, long port, struct health_answer *answer, struct problem *problem);

/* The same for --probe: also prints the code of a failure. */
int socket_probe_health(const char *address, long port, struct health_answer *answer, struct problem *problem);

/* Returns `value`, which gets the answer's header of this name, or "". */
const char *health_header(const struct health_answer *answer, const char *header, char value[HEALTH_HEADER_BYTES]);

#endif
