/*
 * refuser.h - delivers the gateway's refusal to a client that is still sending its body
 *
 * HAProxy 2.6 closes the connection right behind a refusal of its own, and such a client often sees nothing but that.
 * It does keep forwarding a body to a server that has answered early. The refuser is that server: a thread that answers
 * `METHOD /DIGITS` with the bytes for which these hexadecimal digits stand, and then drops what comes, for a moment.
 *
 * To a head that it can't parse, HAProxy answers with a page of HTML, whatever `errorfile` says. So such a connection
 * is passed on as it is to a second refuser, which has one answer for everything.
 */
#ifndef COMMON_SERVICE_GATEWAY_REFUSER_H
#define COMMON_SERVICE_GATEWAY_REFUSER_H

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

#define REFUSER_SOCKET "refuser.sock"
#define HEAD_REFUSER_SOCKET "head-refuser.sock"
#define REFUSER_CONNECTIONS_MAX 32

struct refuser;

/* Listens on a socket of this name in the directory. `only_answer` may be NULL; it has to outlast the refuser. */
int refuser_start(const char *directory, const char *name, const struct buffer *only_answer, struct refuser **refuser,
                  struct problem *problem);
/* Takes NULL. */
void refuser_stop(struct refuser *refuser);

#endif
