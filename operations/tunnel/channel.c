/* channel.c - one connection through a link, see proxy.h */
#include "operations/tunnel/proxy.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"

/* A request of SOCKS4a: version, command, port, an address that is not used; then user and host, each with a NUL. */
#define SOCKS_CONNECT "\4\1"
#define SOCKS_HEAD_BYTES 8
#define SOCKS_BYTES_MAX 512
#define SOCKS_GRANTED 90
#define SOCKS_REJECTED 91

static void send_frame(const struct channel *channel, enum frame_kind kind, const char *data, size_t length)
{
    link_send(channel->link, &(struct frame){ kind, channel->number, data, length });
}

/* ---- Opening and closing ---- */

static void answer_request(struct channel *channel, char code)
{
    buffer_add_bytes(&channel->out, (char[SOCKS_HEAD_BYTES]){ 0, code }, SOCKS_HEAD_BYTES);
}

static void take_request(struct channel *channel, const char *bytes, size_t count)
{
    struct buffer *request = &channel->request;
    buffer_add_bytes(request, bytes, count);
    size_t texts = 0;
    for (size_t i = SOCKS_HEAD_BYTES; i < request->length; i++)
        texts += !request->data[i];
    if (request->failed || request->length > SOCKS_BYTES_MAX ||
        (texts && memcmp(request->data, SOCKS_CONNECT, strlen(SOCKS_CONNECT)))) {
        channel_close(channel);
    } else if (texts >= 2) {
        channel->port = (unsigned char)request->data[2] << 8 | (unsigned char)request->data[3];
        channel->state = CHANNEL_ASKING;
    }
}

const char *channel_user(const struct channel *channel)
{
    return channel->request.data + SOCKS_HEAD_BYTES;
}

void channel_open(struct channel *channel, struct link *link, enum http_manner manner, int port, const char *addresses)
{
    AUTO_FREE char *request = text_format("%s %d %s", manner == HTTP_PROBE ? "probe" : "stream", port, addresses);
    if (!request || link->state == LINK_DOWN) {
        channel_end(channel);
        return;
    }
    channel->link = link;
    channel->window = WINDOW_BYTES;
    channel->state = manner == HTTP_EAGER ? CHANNEL_OPEN : CHANNEL_OPENING;
    send_frame(channel, FRAME_OPEN, request, strlen(request));
    if (channel->state == CHANNEL_OPEN)
        answer_request(channel, SOCKS_GRANTED);
}

void channel_open_raw(struct channel *channel, struct link *link, int port, const char *addresses)
{
    channel_open(channel, link, HTTP_EAGER, port, addresses);
    buffer_clear(&channel->out); /* the SOCKS answer */
    channel->passed = SOCKS_HEAD_BYTES;
}

void channel_mute(struct channel *channel)
{
    channel->state = CHANNEL_ENDED;
    channel->link = NULL;
}

void channel_end(struct channel *channel)
{
    if (channel->state != CHANNEL_OPEN)
        answer_request(channel, SOCKS_REJECTED);
    channel->state = CHANNEL_ENDED;
    channel->link = NULL;
    if (!channel->out.length)
        shutdown(channel->fd, SHUT_WR);
}

void channel_close(struct channel *channel)
{
    if (channel->link)
        send_frame(channel, FRAME_CLOSE, NULL, 0);
    close(channel->fd);
    buffer_clear(&channel->request);
    buffer_clear(&channel->out);
    *channel = (struct channel){ .fd = -1, .state = CHANNEL_CLOSED };
}

/* ---- From the node to the client ---- */

bool channel_take(struct channel *channel, const struct frame *frame)
{
    switch (frame->kind) {
    case FRAME_OPENED:
        if (channel->state == CHANNEL_OPENING)
            answer_request(channel, SOCKS_GRANTED);
        channel->state = CHANNEL_OPEN;
        return true;
    case FRAME_DATA:
        buffer_add_bytes(&channel->out, frame->data, frame->length);
        return channel->state == CHANNEL_OPEN && !channel->out.failed &&
               channel->out.length <= WINDOW_BYTES + SOCKS_HEAD_BYTES;
    case FRAME_CREDIT:
        channel->window += CREDIT_BYTES;
        return channel->window <= WINDOW_BYTES;
    case FRAME_REFUSED:
    case FRAME_CLOSE:
        channel_end(channel);
        return true;
    default:
        return false;
    }
}

static void write_to_client(struct channel *channel)
{
    ssize_t count = send(channel->fd, channel->out.data, channel->out.length, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (count < 0) {
        if (errno != EAGAIN)
            channel_close(channel);
        return;
    }
    buffer_drop(&channel->out, (size_t)count);
    /* The answer to its request is not among the node's bytes. */
    for (channel->passed += (size_t)count; channel->link && channel->passed >= SOCKS_HEAD_BYTES + CREDIT_BYTES;
         channel->passed -= CREDIT_BYTES)
        send_frame(channel, FRAME_CREDIT, NULL, 0);
    if (channel->state == CHANNEL_ENDED && !channel->out.length)
        shutdown(channel->fd, SHUT_WR);
}

/* ---- From the client to the node ---- */

static size_t room_to_read(const struct channel *channel)
{
    if (channel->state != CHANNEL_OPEN)
        return FRAME_BYTES_MAX;
    if (channel->link->out.length > CREDIT_BYTES)
        return 0;
    return channel->window < FRAME_BYTES_MAX ? channel->window : FRAME_BYTES_MAX;
}

/* What comes after the node's end is dropped: closing now would reset the connection, with an answer unread. */
static void read_from_client(struct channel *channel, size_t room)
{
    char bytes[FRAME_BYTES_MAX];
    ssize_t count = recv(channel->fd, bytes, room, MSG_DONTWAIT);
    if (count <= 0) {
        if (!count || errno != EAGAIN)
            channel_close(channel);
    } else if (channel->state == CHANNEL_NEW) {
        take_request(channel, bytes, (size_t)count);
    } else if (channel->state == CHANNEL_OPEN) {
        channel->window -= (size_t)count;
        send_frame(channel, FRAME_DATA, bytes, (size_t)count);
    }
}

short channel_events(const struct channel *channel)
{
    return (short)((room_to_read(channel) ? POLLIN : POLLRDHUP) | (channel->out.length ? POLLOUT : 0));
}

void channel_work(struct channel *channel, short events)
{
    size_t room = room_to_read(channel);
    if (room && events & ~POLLOUT)
        read_from_client(channel, room);
    else if (events & (POLLRDHUP | POLLHUP | POLLERR))
        channel_close(channel);
    if (channel->out.length)
        write_to_client(channel);
}
