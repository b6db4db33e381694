/*
 * refuser.h - delivers the gateway's refusal to a client that is still sending its body
 *
 * HAProxy 2.6 closes the connection right behind a refusal of its own, and such a client often sees nothing but that.
 * It does keep forwarding a body to a server that has answered early. The refuser is that server: a thread that answers
 * `METHOD /DIGITS` with the bytes for which these hexadecimal digits stand, and then drops what comes, for a moment.
 */
#ifndef SERVER_GATEWAY_REFUSER_H
#define SERVER_GATEWAY_REFUSER_H

#include "server/base/problem.h"

#define REFUSER_SOCKET "refuser.sock"
#define REFUSER_CONNECTIONS_MAX 32

struct refuser;

/* Listens on REFUSER_SOCKET in the directory. */
int refuser_start(const char *directory, struct refuser **refuser, struct problem *problem);
/* Takes NULL. */
void refuser_stop(struct refuser *refuser);

#endif
