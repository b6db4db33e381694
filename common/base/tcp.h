/* tcp.h - checks whether a program answers at a port */
#ifndef COMMON_BASE_TCP_H
#define COMMON_BASE_TCP_H

#include <netinet/in.h>

#include "common/base/buffer.h"

/* Large enough for either family. */
union ip_address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/* Returns its size; 0 if the text is not an IP address. */
socklen_t ip_address_parse(const char *text, long port, union ip_address *address);

/* The results of tcp_probe that are not errno values. */
enum {
    TCP_ANSWERED = 0,
    TCP_SILENT = -1, /* the connection was accepted, but no program reacts */
    TCP_BAD_ADDRESS = -2,
};

/* Checks whether a program answers at this IP address. Returns one of the above, or the errno value of connect(). */
int tcp_probe(const char *address, int port, int timeout_ms);
/* The message for such a result; NULL for TCP_ANSWERED. */
const char *tcp_result_text(int result);

/* The response to a probe or a tunnelled request has this header if its connection was refused (memories-host(3)). */
#define TCP_REFUSED_HEADER "memories-connection: refused"

/* Whether the headers of a request with tcp:// say where its answer ends (memories-host(3)). */
bool tcp_has_end(const char *const *headers);
/* Whether that is reached, now that `fresh` more bytes have come. 0 of them: the connection is closed. */
bool tcp_is_complete(const char *const *headers, const struct buffer *answer, size_t fresh);

#endif
