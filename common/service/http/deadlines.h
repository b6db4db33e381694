/*
 * deadlines.h - ends the connection of a client that is too slow, however often it sends a byte
 *
 * libmicrohttpd limits silence only. The connections' threads set deadlines here, and another thread enforces them.
 */
#ifndef COMMON_SERVICE_HTTP_DEADLINES_H
#define COMMON_SERVICE_HTTP_DEADLINES_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

struct client {
    int fd;
    _Atomic int64_t deadline_ms;
    struct client *previous, *next;
};

struct deadlines {
    pthread_mutex_t lock;
    struct client clients; /* the head of a ring */
};

void deadlines_init(struct deadlines *deadlines);

/* A client without a deadline; NULL if memory runs out. It has to be removed before its descriptor is closed. */
struct client *deadlines_add(struct deadlines *deadlines, int fd);
void deadlines_remove(struct deadlines *deadlines, struct client *client);

/* Gives the client so much time from now on. */
void client_allow(struct client *client, int64_t time_ms);
/* Takes its deadline away: it is the server's turn. */
void client_excuse(struct client *client);

/* Shuts the connections that are overdue. Returns the time until the next deadline, and at most `pause_ms`, which must
 * not be longer than any time that is allowed. */
int64_t deadlines_enforce(struct deadlines *deadlines, int64_t pause_ms);

#endif
