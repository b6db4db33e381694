/*
 * tcp.c - checks whether a program answers at a port
 *
 * The kernel accepts connections even for a program that hangs. So this side closes its half of the connection. A
 * program that works notices that, whatever its protocol is, and closes the connection too or sends something.
 */
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "plugins/topologies/standalone/standalone.h"

static int connect_within(int fd, const struct addrinfo *address, int timeout_ms)
{
    if (connect(fd, address->ai_addr, address->ai_addrlen) == 0)
        return 0;
    if (errno != EINPROGRESS)
        return errno;
    struct pollfd wait = { .fd = fd, .events = POLLOUT };
    int ready = poll(&wait, 1, timeout_ms);
    if (ready <= 0)
        return ready ? errno : ETIMEDOUT;
    int number = 0;
    socklen_t size = sizeof number;
    return getsockopt(fd, SOL_SOCKET, SO_ERROR, &number, &size) ? errno : number;
}

/* 0: the other side has sent data, or has ended or reset the connection. */
static int await_answer(int fd, int timeout_ms)
{
    struct pollfd wait = { .fd = fd, .events = POLLIN };
    if (shutdown(fd, SHUT_WR))
        return 0; /* the other side has ended it already */
    int ready = poll(&wait, 1, timeout_ms);
    return ready > 0 ? 0 : ready ? errno : ETIMEDOUT;
}

const char *tcp_problem(const char *address, int port, int timeout_ms)
{
    const struct addrinfo wanted = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM };
    struct addrinfo *found = NULL;
    char service[16];
    snprintf(service, sizeof service, "%d", port);
    if (getaddrinfo(address, service, &wanted, &found))
        return "not an IP address";
    AUTO_FD int fd = socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int number = fd < 0 ? errno : connect_within(fd, found, timeout_ms);
    freeaddrinfo(found);
    if (number)
        return strerrordesc_np(number);
    return await_answer(fd, timeout_ms) ? "the port is open, and nothing answers" : NULL;
}
