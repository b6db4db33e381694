/*
 * client.h - sends HTTP/1.1 requests to one server on this machine, and keeps the connections
 *
 * It has no TLS: other machines are reached through the gateway's tunnel. Many threads may use one client at once.
 * A call that gets no reply fails with 503 if the request has surely not been carried out, and with 504 otherwise.
 */
#ifndef SERVER_CLIENT_CLIENT_H
#define SERVER_CLIENT_CLIENT_H

#include "common/service/http/reply.h"
#include "common/service/support/problem.h"

struct client;

/* `name` is a literal for messages: "etcd". `address` is the path of a socket, or ADDRESS:PORT. `headers` are
 * lines, each with its CR LF, for all requests. */
int client_open(const char *name, const char *address, const char *headers, struct client **client,
                struct problem *problem);
/* Ends all calls, and those to come. */
void client_interrupt(struct client *client);
/* Waits that long, and returns false as soon as the client is interrupted. */
bool client_pause(struct client *client, int time_ms);
void client_close(struct client *client);

struct call {
    const char *path;
    const struct buffer *body; /* NULL for GET */
    const char *content_type;  /* NULL: JSON */
    const char *headers;       /* further ones, as for client_open; or NULL */
    const int *watched_fd;     /* a socket: the call ends when its peer has gone; or NULL */
    int64_t deadline_ms;       /* of the monotonic clock */
    size_t reply_bytes_max;    /* of the body, or of one line of a stream */
    bool is_repeatable;        /* it changes nothing, so it is sent again if a kept connection turns out to be closed */
    bool is_alone;             /* it takes no kept connection, and its own is not kept */

    /* The results */
    struct reply reply;
    bool is_too_large;
    bool is_abandoned; /* by the peer of `watched_fd` */

    bool is_connected;
    int fd;
    size_t taken_bytes, searched_bytes; /* of a stream's body */
};

void call_clear(struct call *call);
#define AUTO_CALL __attribute__((cleanup(call_clear)))

/* Gets the whole reply, whatever its status. */
int client_call(struct client *client, struct call *call, struct problem *problem);

/* As client_call, but returns after the head if the status is 200. */
int client_begin_stream(struct client *client, struct call *call, struct problem *problem);
/* The stream's next line, which lasts until the next call; NULL if none has come by then. The stream's end is a
 * failure. */
int client_read_line(struct client *client, struct call *call, int64_t until_ms, const char **line, size_t *length,
                     struct problem *problem);
/* Waits for more of a stream's body, unless there is some, or its end. The caller takes it out of `reply.body`. */
int client_read_piece(struct client *client, struct call *call, struct problem *problem);
/* Waits for all of it. */
int client_read_rest(struct client *client, struct call *call, struct problem *problem);

#endif
