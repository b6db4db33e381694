/*
 * tcp.c - checks whether a program answers at a port
 *
 * The kernel accepts connections even for a program that hangs. So this side closes its half of the connection. A
 * program that works notices that, whatever its protocol is, and closes the connection too or sends something.
 */
#include "common/base/tcp.h"

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

socklen_t ip_address_parse(const char *text, long port, union ip_address *address)
{
    memset(address, 0, sizeof *address);
    if (inet_pton(AF_INET, text, &address->v4.sin_addr) == 1) {
        address->v4.sin_family = AF_INET;
        address->v4.sin_port = htons((uint16_t)port);
        return sizeof address->v4;
    }
    if (inet_pton(AF_INET6, text, &address->v6.sin6_addr) == 1) {
        address->v6.sin6_family = AF_INET6;
        address->v6.sin6_port = htons((uint16_t)port);
        return sizeof address->v6;
    }
    return 0;
}

static int connect_within(int fd, const union ip_address *address, socklen_t address_size, int timeout_ms)
{
    if (connect(fd, &address->any, address_size) == 0)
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

int tcp_probe(const char *address, int port, int timeout_ms)
{
    union ip_address parsed;
    socklen_t size = ip_address_parse(address, port, &parsed);
    if (!size)
        return TCP_BAD_ADDRESS;

    AUTO_FD int fd = socket(parsed.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int number = fd < 0 ? errno : connect_within(fd, &parsed, size, timeout_ms);
    if (number)
        return number;
    return await_answer(fd, timeout_ms) ? TCP_SILENT : TCP_ANSWERED;
}

const char *tcp_result_text(int result)
{
    switch (result) {
    case TCP_ANSWERED:
        return NULL;
    case TCP_SILENT:
        return "the port is open, but nothing responds";
    case TCP_BAD_ADDRESS:
        return "not an IP address";
    default:
        return strerrordesc_np(result);
    }
}

bool tcp_has_end(const char *const *headers)
{
    return text_find_header(headers, "Until") || text_find_header(headers, "Until-Bytes");
}

static bool has_just_come(const char *encoded, const struct buffer *answer, size_t fresh)
{
    unsigned char mark[256];
    size_t length = 0, known = answer->length - fresh;
    for (int used; *encoded && length < sizeof mark; encoded += used, length++) {
        if (*encoded != '%' || sscanf(encoded, "%%%2hhx%n", &mark[length], &used) != 1) {
            mark[length] = (unsigned char)*encoded;
            used = 1;
        }
    }
    size_t from = known > length ? known - length : 0;
    return memmem(answer->data + from, answer->length - from, mark, length);
}

bool tcp_is_complete(const char *const *headers, const struct buffer *answer, size_t fresh)
{
    if (!fresh)
        return !tcp_has_end(headers);
    const char *mark, *bytes = text_find_header(headers, "Until-Bytes");
    for (; (mark = text_find_header(headers, "Until")); headers++)
        if (has_just_come(mark, answer, fresh))
            return true;
    return bytes && answer->length >= strtoul(bytes, NULL, 10);
}
