/* closing.h - lets the gateway's clients leave before a stop, so that none is cut off */
#ifndef COMMON_SERVICE_GATEWAY_CLOSING_H
#define COMMON_SERVICE_GATEWAY_CLOSING_H

#include <stdbool.h>

/* HAProxy's own soft stop would not do: it also closes the sockets between its frontends, and the tunnels. */
#define CLOSING_SOCKET "closing.sock"

/* From the first call on, each answer of the gateway in this directory ends its connection. Returns whether it still
 * has clients. A gateway that does not answer has none. */
bool closing_has_clients(const char *directory);

/* Makes the listener refuse connections, in HAProxy too. Those that wait in it get a moment to be accepted. Takes -1.
 */
void closing_refuse_clients(int listener);

#endif
