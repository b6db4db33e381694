/* local_socket.h - sockets in a directory, between the server and its gateway */
#ifndef COMMON_SERVICE_SUPPORT_LOCAL_SOCKET_H
#define COMMON_SERVICE_SUPPORT_LOCAL_SOCKET_H

#include "common/service/support/problem.h"

/* Each gives a descriptor that does not block, or -1. A socket of this name that is there is replaced. */
int local_socket_listen(const char *directory, const char *name, int *fd, struct problem *problem);
int local_socket_connect(const char *directory, const char *name, int *fd, struct problem *problem);

#endif
