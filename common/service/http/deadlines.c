/* deadlines.c - ends the connection of a client that is too slow, see exchange.h */
#include "common/service/http/exchange.h"

#include <stdlib.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"

#define NEVER INT64_MAX

void deadlines_init(struct deadlines *deadlines)
{
    deadlines->lock = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
    deadlines->clients.previous = deadlines->clients.next = &deadlines->clients;
}

struct client *deadlines_add(struct deadlines *deadlines, int fd)
{
    struct client *client = malloc(sizeof *client);
    if (!client)
        return NULL;
    client->fd = fd;
    atomic_init(&client->deadline_ms, NEVER);
    LOCK_SCOPE(&deadlines->lock);
    client->previous = deadlines->clients.previous;
    client->next = &deadlines->clients;
    client->previous->next = client->next->previous = client;
    return client;
}

void deadlines_remove(struct deadlines *deadlines, struct client *client)
{
    pthread_mutex_lock(&deadlines->lock);
    client->previous->next = client->next;
    client->next->previous = client->previous;
    pthread_mutex_unlock(&deadlines->lock);
    free(client);
}

void client_allow(struct client *client, int64_t time_ms)
{
    client->deadline_ms = clock_monotonic_ms() + time_ms;
}

void client_excuse(struct client *client)
{
    client->deadline_ms = NEVER;
}

int64_t deadlines_enforce(struct deadlines *deadlines, int64_t pause_ms)
{
    int64_t now_ms = clock_monotonic_ms();
    LOCK_SCOPE(&deadlines->lock);
    for (struct client *client = deadlines->clients.next; client != &deadlines->clients; client = client->next) {
        int64_t left_ms = client->deadline_ms - now_ms;
        if (left_ms <= 0)
            shutdown(client->fd, SHUT_RDWR);
        else if (left_ms < pause_ms)
            pause_ms = left_ms;
    }
    return pause_ms;
}
