/* control.c - the supervisor's control socket */
#include "plugins/providers/local/node/control.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "plugins/providers/local/node/base.h"

int32_t control_open(struct control *control, int directory, const char *path, struct problem *error)
{
    for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++)
        control->clients[i].fd = -1;
    struct sockaddr_un address = node_socket_address(directory, NODE_SOCKET_FILE);
    unlinkat(directory, NODE_SOCKET_FILE, 0);
    control->listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    mode_t mask = umask(0177);
    int failed = control->listener < 0 || bind(control->listener, (struct sockaddr *)&address, sizeof address) ||
                 listen(control->listener, 64);
    umask(mask);
    return failed ? problem_set_errno(error, errno, "can't create the control socket %s/" NODE_SOCKET_FILE, path)
                  : MEMORIES_OK;
}

static void drop(struct control_client *client)
{
    cleanup_fd(&client->fd);
    buffer_clear(&client->answer);
}

void control_close(struct control *control, int directory)
{
    for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++)
        drop(&control->clients[i]);
    cleanup_fd(&control->listener);
    unlinkat(directory, NODE_SOCKET_FILE, 0);
}

size_t control_poll(const struct control *control, struct pollfd *polled)
{
    size_t count = 0;
    polled[count++] = (struct pollfd){ .fd = control->listener, .events = POLLIN };
    for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (control->clients[i].fd >= 0)
            polled[count++] = (struct pollfd){ .fd = control->clients[i].fd,
                                               .events = control->clients[i].answer.length ? POLLOUT : POLLIN };
    return count;
}

static bool may_command(int fd)
{
    struct ucred peer;
    socklen_t size = sizeof peer;
    return !getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) && (peer.uid == geteuid() || !peer.uid);
}

/* A free place, or that of the oldest client. */
static struct control_client *make_room(struct control *control)
{
    struct control_client *oldest = &control->clients[0];
    array_each(control->clients, CONTROL_CLIENTS_MAX, client) {
        if (client->fd < 0)
            return client;
        if (client->since_ms < oldest->since_ms)
            oldest = client;
    }
    drop(oldest);
    return oldest;
}

static void accept_clients(struct control *control)
{
    for (int fd; (fd = accept4(control->listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK)) >= 0;) {
        if (!may_command(fd)) {
            close(fd);
            continue;
        }
        struct control_client *client = make_room(control);
        *client = (struct control_client){ .fd = fd, .since_ms = clock_monotonic_ms() };
    }
}

static void send_answer(struct control_client *client)
{
    while (client->answer.length) {
        ssize_t sent = send(client->fd, client->answer.data, client->answer.length, MSG_NOSIGNAL);
        if (sent >= 0)
            buffer_drop(&client->answer, (size_t)sent);
        else if (errno == EAGAIN)
            return;
        else
            drop(client);
    }
}

/* True when more of a line has arrived. */
static bool receive(struct control_client *client)
{
    size_t room = sizeof client->line - 1 - client->length;
    ssize_t got = room ? recv(client->fd, client->line + client->length, room, 0) : 0;
    if (got < 0 && errno == EAGAIN)
        return false;
    if (got <= 0) {
        drop(client);
        return false;
    }
    client->length += (size_t)got;
    return true;
}

static void answer_first_line(struct control_client *client, char *end, control_fn *answer, void *context)
{
    *end = '\0';
    AUTO_JSON json_object *request = json_tokener_parse(client->line);
    AUTO_FREE char *text = answer(context, request);
    if (text)
        buffer_printf(&client->answer, "%s\n", text);
    client->length -= (size_t)(end + 1 - client->line);
    memmove(client->line, end + 1, client->length);
    if (!text || client->answer.failed)
        drop(client);
}

/* The next line is read after the answer to this one was sent. */
static void serve(struct control_client *client, control_fn *answer, void *context)
{
    for (;;) {
        send_answer(client);
        if (client->fd < 0 || client->answer.length)
            return;
        char *end = memchr(client->line, '\n', client->length);
        if (end)
            answer_first_line(client, end, answer, context);
        else if (!receive(client))
            return;
    }
}

void control_run(struct control *control, control_fn *answer, void *context)
{
    for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (control->clients[i].fd >= 0)
            serve(&control->clients[i], answer, context);
    accept_clients(control);
}
