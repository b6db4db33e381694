/* client.c - sends HTTP/1.1 requests to one server on this machine, see client.h */
#include "server/client/client.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/tcp.h"
#include "common/service/support/endpoint.h"

#define KEPT_MAX 16
/* Servers close idle connections later than this. A write that crossed such a close would have an unknown outcome. */
#define KEPT_FOR_MS 3000
#define READ_BYTES ((size_t)32 << 10)

union address {
    struct sockaddr any;
    struct sockaddr_un path;
    union ip_address ip;
};

struct client {
    const char *name;
    union address address;
    socklen_t address_bytes;
    struct buffer headers;
    int interrupt_fd;

    pthread_mutex_t mutex;
    struct {
        int fd;
        int64_t since_ms;
    } kept[KEPT_MAX]; /* the latest is last */
    size_t kept_count;
};

/* ---- The address ---- */

static bool take_path(struct client *client, const char *path)
{
    struct sockaddr_un *address = &client->address.path;
    address->sun_family = AF_UNIX;
    client->address_bytes = sizeof *address;
    return (size_t)snprintf(address->sun_path, sizeof address->sun_path, "%s", path) < sizeof address->sun_path;
}

static bool take_endpoint(struct client *client, const char *text)
{
    struct endpoint endpoint;
    if (!endpoint_parse(text, &endpoint))
        return false;
    const char *host = strcmp(endpoint.host, "localhost") ? endpoint.host : "127.0.0.1";
    client->address_bytes = ip_address_parse(host, endpoint.port, &client->address.ip);
    return client->address_bytes;
}

static int prepare(struct client *client, const char *address, const char *headers, struct problem *problem)
{
    bool is_path = strchr(address, '/');
    if (is_path && !take_path(client, address))
        return problem_invalid(problem, NULL, "the path of the socket for %s is too long: %s", client->name, address);
    if (!is_path && !take_endpoint(client, address))
        return problem_invalid(
            problem, NULL,
            "can't reach %s at \"%s\": expected ADDRESS:PORT, such as 127.0.0.1:8000; to reach another "
            "machine, use TLS with --gateway and --authority",
            client->name, address);
    buffer_printf(&client->headers, "Host: %s\r\n%s", is_path ? "localhost" : address, headers);
    if (client->headers.failed)
        return problem_no_memory(problem);
    client->interrupt_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (client->interrupt_fd < 0)
        return problem_set(problem, 503, "unavailable", "can't prepare requests to %s: %m", client->name);
    return 0;
}

int client_open(const char *name, const char *address, const char *headers, struct client **client,
                struct problem *problem)
{
    struct client *opened = malloc(sizeof *opened);
    if (!opened)
        return problem_no_memory(problem);
    *opened = (struct client){ .name = name, .interrupt_fd = -1, .mutex = PTHREAD_MUTEX_INITIALIZER };
    int status = prepare(opened, address, headers, problem);
    if (status)
        client_close(opened);
    else
        *client = opened;
    return status;
}

void client_interrupt(struct client *client)
{
    eventfd_write(client->interrupt_fd, 1);
}

bool client_pause(struct client *client, int time_ms)
{
    return poll(&(struct pollfd){ .fd = client->interrupt_fd, .events = POLLIN }, 1, time_ms) <= 0;
}

void client_close(struct client *client)
{
    if (!client)
        return;
    for (size_t i = 0; i < client->kept_count; i++)
        close(client->kept[i].fd);
    cleanup_fd(&client->interrupt_fd);
    buffer_clear(&client->headers);
    pthread_mutex_destroy(&client->mutex);
    free(client);
}

/* ---- Connections. Functions without a problem return 0 or a value of errno. ---- */

static int await(struct client *client, struct call *call, short events, int64_t until_ms)
{
    struct pollfd waits[] = {
        { .fd = client->interrupt_fd, .events = POLLIN },
        { .fd = call->watched_fd ? *call->watched_fd : -1, .events = POLLRDHUP },
        { .fd = call->fd, .events = events },
    };
    int ready;
    do {
        int64_t left_ms = until_ms - clock_monotonic_ms();
        ready = left_ms > 0 ? poll(waits, ARRAY_COUNT(waits), (int)left_ms) : 0;
    } while (ready < 0 && errno == EINTR);
    if (ready <= 0)
        return ready < 0 ? errno : ETIMEDOUT;
    call->is_abandoned = waits[1].revents;
    return waits[0].revents ? ECANCELED : call->is_abandoned ? EOWNERDEAD : 0;
}

static void disconnect(struct call *call)
{
    if (call->is_connected)
        close(call->fd);
    call->is_connected = false;
}

static bool take_kept(struct client *client, struct call *call)
{
    pthread_mutex_lock(&client->mutex);
    while (client->kept_count && !call->is_connected) {
        size_t last = --client->kept_count;
        call->fd = client->kept[last].fd;
        call->is_connected = true;
        /* If there is something to read, it is the end, or a reply that nobody has asked for. */
        if (clock_monotonic_ms() - client->kept[last].since_ms > KEPT_FOR_MS ||
            poll(&(struct pollfd){ .fd = call->fd, .events = POLLIN }, 1, 0))
            disconnect(call);
    }
    pthread_mutex_unlock(&client->mutex);
    return call->is_connected;
}

static void keep(struct client *client, struct call *call)
{
    pthread_mutex_lock(&client->mutex);
    if (!call->is_alone && !call->reply.is_last && client->kept_count < KEPT_MAX) {
        client->kept[client->kept_count].fd = call->fd;
        client->kept[client->kept_count++].since_ms = clock_monotonic_ms();
        call->is_connected = false;
    }
    pthread_mutex_unlock(&client->mutex);
    disconnect(call);
}

static int connect_to(struct client *client, struct call *call)
{
    call->fd = socket(client->address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (call->fd < 0)
        return errno;
    call->is_connected = true;
    if (client->address.any.sa_family != AF_UNIX)
        setsockopt(call->fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
    if (!connect(call->fd, &client->address.any, client->address_bytes))
        return 0;
    int error = errno == EINPROGRESS ? await(client, call, POLLOUT, call->deadline_ms) : errno;
    if (!error && getsockopt(call->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof error }))
        return errno;
    return error;
}

static int send_all(struct client *client, struct call *call, const struct buffer *bytes, int flags)
{
    for (size_t at = 0; at < bytes->length;) {
        int error = await(client, call, POLLOUT, call->deadline_ms);
        if (error)
            return error;
        ssize_t sent = send(call->fd, bytes->data + at, bytes->length - at, flags | MSG_NOSIGNAL);
        if (sent < 0 && errno != EAGAIN && errno != EINTR)
            return errno;
        at += sent > 0 ? (size_t)sent : 0;
    }
    return 0;
}

static int send_request(struct client *client, struct call *call)
{
    AUTO_BUFFER struct buffer head = { 0 };
    buffer_printf(&head, "%s %s HTTP/1.1\r\n%s%s", call->body ? "POST" : "GET", call->path, client->headers.data,
                  call->headers ? call->headers : "");
    if (call->body)
        buffer_printf(&head, "Content-Type: %s\r\nContent-Length: %zu\r\n",
                      call->content_type ? call->content_type : "application/json", call->body->length);
    buffer_add(&head, "\r\n");
    if (head.failed || (call->body && call->body->failed))
        return ENOMEM;
    bool has_body = call->body && call->body->length;
    int error = send_all(client, call, &head, has_body ? MSG_MORE : 0);
    return error || !has_body ? error : send_all(client, call, call->body, 0);
}

/* ---- Calls ---- */

static const char *describe(int error)
{
    if (error == EOWNERDEAD)
        return "the client has disconnected";
    return error == ECANCELED ? "this server is stopping" : strerror(error);
}

static int unsent(struct client *client, const char *why, struct problem *problem)
{
    return problem_set(problem, 503, "unavailable", "can't reach %s: %s", client->name, why);
}

static int unanswered(struct client *client, const char *why, struct problem *problem)
{
    return problem_set(problem, 504, "outcome_unknown", "got no reply from %s: %s", client->name, why);
}

/* Takes what has come. */
static int receive(struct client *client, struct call *call, struct problem *problem)
{
    char bytes[READ_BYTES];
    ssize_t count = recv(call->fd, bytes, sizeof bytes, 0);
    if (count < 0)
        return errno == EAGAIN || errno == EINTR ? 0 : unanswered(client, describe(errno), problem);
    const char *flaw = count ? reply_take(&call->reply, bytes, (size_t)count) : reply_take_end(&call->reply);
    if (flaw)
        return unanswered(client, flaw, problem);
    call->is_too_large = call->reply.body.length > call->reply_bytes_max;
    return call->is_too_large ? unanswered(client, "the response is too large", problem) : 0;
}

static int await_and_receive(struct client *client, struct call *call, struct problem *problem)
{
    int error = await(client, call, POLLIN, call->deadline_ms);
    return error ? unanswered(client, describe(error), problem) : receive(client, call, problem);
}

static int receive_reply(struct client *client, struct call *call, bool is_stream, struct problem *problem)
{
    const struct reply *reply = &call->reply;
    while (reply->part < (is_stream && reply->status == 200 ? REPLY_BODY : REPLY_WHOLE)) {
        int status = await_and_receive(client, call, problem);
        if (status)
            return status;
    }
    if (reply->is_unsent)
        return unsent(client,
                      "the gateway can't connect to the upstream server, or does not trust that server's "
                      "certificate",
                      problem);
    return 0;
}

static int exchange(struct client *client, struct call *call, bool is_stream, struct problem *problem)
{
    int error = send_request(client, call);
    if (!error)
        return receive_reply(client, call, is_stream, problem);
    /* A request without its end is not carried out. The server may have said why it did not want the rest. */
    if ((error != EPIPE && error != ECONNRESET) || receive_reply(client, call, false, problem))
        return unsent(client, describe(error), problem);
    call->reply.is_last = true;
    return 0;
}

static int begin(struct client *client, struct call *call, bool is_stream, struct problem *problem)
{
    if (!call->is_alone && take_kept(client, call)) {
        int status = exchange(client, call, is_stream, problem);
        bool may_repeat = call->is_repeatable || status == 503;
        if (!status || call->reply.status || !may_repeat || call->is_abandoned ||
            clock_monotonic_ms() >= call->deadline_ms)
            return status;
        call_clear(call);
    }
    int error = connect_to(client, call);
    return error ? unsent(client, describe(error), problem) : exchange(client, call, is_stream, problem);
}

void call_clear(struct call *call)
{
    disconnect(call);
    buffer_clear(&call->reply.body);
    call->reply = (struct reply){ 0 };
}

int client_call(struct client *client, struct call *call, struct problem *problem)
{
    int status = begin(client, call, false, problem);
    if (!status)
        keep(client, call);
    return status;
}

int client_begin_stream(struct client *client, struct call *call, struct problem *problem)
{
    return begin(client, call, true, problem);
}

static const char *take_line(struct call *call, size_t *length)
{
    struct buffer *body = &call->reply.body;
    if (!body->length)
        return NULL;
    const char *line = body->data + call->taken_bytes;
    const char *end = memchr(body->data + call->searched_bytes, '\n', body->length - call->searched_bytes);
    if (end) {
        *length = (size_t)(end - line);
        call->searched_bytes = call->taken_bytes += *length + 1;
        return line;
    }
    body->length -= call->taken_bytes;
    if (call->taken_bytes)
        memmove(body->data, line, body->length + 1);
    call->taken_bytes = 0;
    call->searched_bytes = body->length;
    return NULL;
}

int client_read_line(struct client *client, struct call *call, int64_t until_ms, const char **line, size_t *length,
                     struct problem *problem)
{
    while (!(*line = take_line(call, length))) {
        if (call->reply.part == REPLY_WHOLE)
            return unanswered(client, "the response stream has ended", problem);
        int error = await(client, call, POLLIN, until_ms);
        if (error == ETIMEDOUT)
            return 0;
        int status = error ? unanswered(client, describe(error), problem) : receive(client, call, problem);
        if (status)
            return status;
    }
    return 0;
}

static int read_on(struct client *client, struct call *call, bool to_the_end, struct problem *problem)
{
    while (call->reply.part != REPLY_WHOLE && (to_the_end || !call->reply.body.length))
        if (await_and_receive(client, call, problem))
            return problem->status;
    if (call->reply.part == REPLY_WHOLE && call->is_connected)
        keep(client, call);
    return 0;
}

int client_read_piece(struct client *client, struct call *call, struct problem *problem)
{
    return read_on(client, call, false, problem);
}

int client_read_rest(struct client *client, struct call *call, struct problem *problem)
{
    return read_on(client, call, true, problem);
}
