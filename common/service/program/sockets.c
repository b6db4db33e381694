/* sockets.c - the socket on which a program listens, and the request of --probe; see sockets.h */
#include "common/service/program/sockets.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/tcp.h"
#include "common/product/gateway.h"

#define CHECK_TIMEOUT_S 3
/* Otherwise the kernel keeps megabytes for each client that does not read. Connections inherit it from the listener. */
#define UNSENT_BYTES_MAX (128 << 10)

bool socket_is_address(const char *text)
{
    union ip_address address;
    return ip_address_parse(text, 0, &address);
}

bool socket_is_own_ipv6(const char *text)
{
    union ip_address address;
    if (ip_address_parse(text, 0, &address) != sizeof address.v6 || IN6_IS_ADDR_LOOPBACK(&address.v6.sin6_addr))
        return false;
    AUTO_FD int fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    return fd >= 0 && !bind(fd, &address.any, sizeof address.v6);
}

int socket_listen(const char *text, long *port, int *fd, struct problem *problem)
{
    union ip_address address;
    socklen_t size = ip_address_parse(text, *port, &address);
    int yes = 1, unsent_bytes = UNSENT_BYTES_MAX;
    *fd = socket(address.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (!strcmp(text, SOCKET_EVERYWHERE)) {
        if (*fd < 0 && errno == EAFNOSUPPORT)
            return socket_listen("0.0.0.0", port, fd, problem);
        setsockopt(*fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int){ 0 }, sizeof(int));
    }
    if (*fd < 0 || setsockopt(*fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) || bind(*fd, &address.any, size) ||
        listen(*fd, SOMAXCONN) || getsockname(*fd, &address.any, &size))
        return FAIL(problem, "can't listen on %s port %ld: %m", text, *port);
    setsockopt(*fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_bytes, sizeof unsent_bytes);
    *port = ntohs(address.any.sa_family == AF_INET ? address.v4.sin_port : address.v6.sin6_port);
    return 0;
}

static int begin_connection(const char *text, long port, int type)
{
    union ip_address address;
    socklen_t size = ip_address_parse(text, port, &address);
    AUTO_FD int fd = socket(address.any.sa_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    return fd >= 0 && (!connect(fd, &address.any, size) || errno == EINPROGRESS) ? steal_fd(&fd) : -1;
}

int socket_connect_datagrams(const char *text, long port)
{
    return begin_connection(text, port, SOCK_DGRAM);
}

int socket_connect_stream(const char *text, long port)
{
    return begin_connection(text, port, SOCK_STREAM);
}

int socket_check_health(const char *text, long port, struct health_answer *answer, struct problem *problem)
{
    static const char request[] = "GET /healthz HTTP/1.0\r\n\r\n";
    static const struct timeval patience = { .tv_sec = CHECK_TIMEOUT_S };
    union ip_address address;
    *answer = (struct health_answer){ .head = "" };
    socklen_t size = ip_address_parse(text, port, &address);
    AUTO_FD int fd = socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience) ||
        connect(fd, &address.any, size) || send(fd, request, strlen(request), MSG_NOSIGNAL) < 0 ||
        recv(fd, answer->head, sizeof answer->head - 1, MSG_WAITALL) < 0) {
        answer->failure = errno == ECONNREFUSED ? PROBE_REFUSED : PROBE_NO_ANSWER;
        return FAIL(problem, "no answer from %s port %ld: %m", text, port);
    }

    int status = 0;
    if (sscanf(answer->head, "HTTP/%*d.%*d %d", &status) == 1 && status == 200)
        return 0;
    if (strcasestr(answer->head, "\r\nMemories-Unsent:")) {
        answer->failure = PROBE_NO_ANSWER;
        return FAIL(problem, "no answer from the program behind the gateway at %s port %ld", text, port);
    }
    answer->failure = PROBE_UNHEALTHY;
    return FAIL(problem, "the server at %s port %ld is unhealthy: %.*s", text, port, (int)strcspn(answer->head, "\r\n"),
                answer->head);
}

int socket_probe_health(const char *text, long port, struct health_answer *answer, struct problem *problem)
{
    int status = socket_check_health(text, port, answer, problem);
    if (status)
        puts(answer->failure);
    return status;
}

const char *health_header(const struct health_answer *answer, const char *header, char value[HEALTH_HEADER_BYTES])
{
    char name[HEALTH_HEADER_BYTES];
    snprintf(name, sizeof name, "\r\n%s: ", header);
    const char *line = strcasestr(answer->head, name), *found = line ? line + strlen(name) : "";
    snprintf(value, HEALTH_HEADER_BYTES, "%.*s", (int)strcspn(found, "\r\n"), found);
    return value;
}
