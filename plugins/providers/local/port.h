/* port.h - whether a TCP port is free on a loopback address, and which process uses it */
#ifndef LOCAL_PORT_H
#define LOCAL_PORT_H

#include <stddef.h>
#include <stdint.h>

#include "plugins/providers/local/problem.h"

enum port_state {
    PORT_FREE,
    PORT_TAKEN,            /* by a socket on this very address: another address will do */
    PORT_TAKEN_EVERYWHERE, /* by a socket on 0.0.0.0 or ::, so on every address */
    PORT_DENIED,           /* below ip_unprivileged_port_start */
};

enum port_state port_state(uint32_t address, uint16_t port);

/* Fills `problem` with the reason why TCP `port` can't be used, and the process that uses it. */
int32_t port_problem(struct problem *problem, enum port_state state, uint16_t port);

/* Binds a TCP socket as a server does. 0, or -1 with errno. */
int port_bind(int fd, uint32_t address, uint16_t port);

#endif
