/* sockets.h - the socket on which the server listens, and the request of --check */
#ifndef SERVER_MAIN_SOCKETS_H
#define SERVER_MAIN_SOCKETS_H

#include <stdbool.h>

#include "server/base/problem.h"

/* Whether this is an IP address. The others take only such. */
bool socket_is_address(const char *text);

/* *port becomes the one that it really has. The caller closes *fd unless it is -1, also after a failure. */
int socket_listen(const char *address, long *port, int *fd, struct problem *problem);

/* Fails unless the server there answers /healthz with 200. */
int socket_check_health(const char *address, long port, struct problem *problem);

#endif
