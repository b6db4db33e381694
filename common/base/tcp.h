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

#define TCP_SILENT "the port is open, and nothing answers"

/* NULL if a program answers at this IP address; otherwise what is wrong. */
const char *tcp_problem(const char *address, int port, int timeout_ms);

/* Whether the headers of a request with tcp:// say where its answer ends (memories-host(3)). */
bool tcp_has_end(const char *const *headers);
/* Whether that is reached, now that `fresh` more bytes have come. 0 of them: the connection is closed. */
bool tcp_is_complete(const char *const *headers, const struct buffer *answer, size_t fresh);

#endif
