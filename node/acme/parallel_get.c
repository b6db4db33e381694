/* parallel_get.c - requests side by side, see parallel_get.h */
#include "node/acme/parallel_get.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/service/program/sockets.h"
#include "node/acme/lookup.h"

#define PIECE_BYTES (16 << 10)

static bool give_up(struct get_target *target, const char *failure)
{
    target->failure = failure;
    return false;
}

/* Returns whether more is to come. The request is so short that a new connection takes it whole. */
static bool advance(struct get_target *target, struct pollfd *polled, const char *request, size_t body_bytes_max)
{
    char piece[PIECE_BYTES];
    struct reply *reply = &target->reply;
    if (!target->is_connected) {
        polled->events = POLLIN;
        target->is_connected = send(polled->fd, request, strlen(request), MSG_NOSIGNAL) > 0;
        return target->is_connected || give_up(target, strerrordesc_np(errno));
    }
    ssize_t count = recv(polled->fd, piece, sizeof piece, 0);
    if (count < 0)
        return errno == EAGAIN || give_up(target, strerrordesc_np(errno));
    const char *flaw = count ? reply_take(reply, piece, (size_t)count) : reply_take_end(reply);
    target->is_malformed = count && (flaw || reply->body.length > body_bytes_max);
    if (flaw || target->is_malformed || !buffer_text(&reply->body))
        return give_up(target, flaw ? flaw : "the response is too long");
    target->is_answered = reply->part == REPLY_WHOLE;
    return count && !target->is_answered;
}

void parallel_get_run(struct parallel_get *get)
{
    struct pollfd polled[PARALLEL_GET_TARGETS_MAX];
    size_t open = 0;
    AUTO_FREE char *request = text_format("GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: memories-gateway\r\n"
                                          "Connection: close\r\n\r\n",
                                          get->path, get->host);
    if (!request)
        return;
    for (size_t i = 0; i < get->count; i++) {
        struct get_target *target = &get->targets[i];
        polled[i] = (struct pollfd){ .fd = socket_connect_stream(target->address, target->port), .events = POLLOUT };
        target->failure = polled[i].fd < 0 ? strerrordesc_np(errno) : "timed out";
        open += polled[i].fd >= 0;
    }
    int64_t deadline_ms = clock_monotonic_ms() + get->timeout_ms;
    while (open && await_ready(polled, get->count, deadline_ms, get->cancel)) {
        for (size_t i = 0; i < get->count; i++) {
            if (!polled[i].revents || advance(&get->targets[i], &polled[i], request, get->body_bytes_max))
                continue;
            cleanup_fd(&polled[i].fd);
            open--;
        }
    }
    for (size_t i = 0; i < get->count; i++)
        cleanup_fd(&polled[i].fd);
}

void parallel_get_clear(struct parallel_get *get)
{
    for (size_t i = 0; i < get->count; i++)
        buffer_clear(&get->targets[i].reply.body);
}
