/* closing.c - lets the gateway's clients leave before a stop, see haproxy.h */
#include "common/service/gateway/haproxy.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/support/endpoint.h"

#define PATIENCE_MS 3000
#define BACKLOG_POLL_MS 1

/* The answer's status is 200 while there are clients: see write_closing in configuration.c. */
bool closing_has_clients(const char *directory)
{
    static const char request[] = "GET / HTTP/1.0\r\n\r\n";
    char answer[256] = "";
    AUTO_FD int fd = -1;
    if (local_socket_connect(directory, CLOSING_SOCKET, &fd, &(struct problem){ 0 }) ||
        send(fd, request, strlen(request), MSG_NOSIGNAL) <= 0)
        return false;
    if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, PATIENCE_MS) <= 0)
        return true; /* it is busy */
    return recv(fd, answer, sizeof answer - 1, 0) > 0 && strstr(answer, " 200 ");
}

void closing_refuse_clients(int listener)
{
    if (listener < 0)
        return;
    struct pollfd backlog = { .fd = listener, .events = POLLIN };
    for (int64_t end_ms = clock_monotonic_ms() + PATIENCE_MS;
         poll(&backlog, 1, 0) > 0 && clock_monotonic_ms() < end_ms;)
        poll(NULL, 0, BACKLOG_POLL_MS);
    shutdown(listener, SHUT_RDWR);
}
