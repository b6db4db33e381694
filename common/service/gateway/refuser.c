/* refuser.c - delivers the gateway's refusal to a client that is still sending, see configuration.h */
#include "common/service/gateway/configuration.h"

#include <errno.h>
#include <nettle/base16.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/support/endpoint.h"

#define PIECE_BYTES (16 << 10)
#define LINGER_MS 2000
#define TICK_MS 100

struct refuser {
    pthread_t thread;
    const struct buffer *only_answer;
    size_t count;
    struct pollfd polled[1 + REFUSER_CONNECTIONS_MAX]; /* the listener, and `count` connections */
    struct refused {
        int64_t end_ms;
        bool is_answered;
    } connections[REFUSER_CONNECTIONS_MAX];
};

/* HAProxy writes a head at once, so the first piece has its first line. The socket's buffer has room for the answer. */
static bool answer(int fd, const char *piece)
{
    uint8_t bytes[BASE16_DECODE_LENGTH(PIECE_BYTES)];
    size_t count = sizeof bytes;
    const char *path = strchr(piece, '/');
    struct base16_decode_ctx context;
    base16_decode_init(&context);
    return path && base16_decode_update(&context, &count, bytes, strcspn(path + 1, " "), path + 1) &&
           send(fd, bytes, count, MSG_NOSIGNAL) > 0;
}

/* HAProxy does not read this answer as HTTP, so the client learns of its end only from here. */
static bool answer_and_end(int fd, const struct buffer *text)
{
    return send(fd, text->data, text->length, MSG_NOSIGNAL) > 0 && !shutdown(fd, SHUT_WR);
}

/* Whether the connection goes on. */
static bool attend(const struct refuser *refuser, const struct pollfd *polled, struct refused *refused)
{
    char piece[PIECE_BYTES + 1];
    if (!polled->revents)
        return clock_monotonic_ms() < refused->end_ms;
    ssize_t count = recv(polled->fd, piece, PIECE_BYTES, 0);
    if (count <= 0)
        return false;
    if (refused->is_answered)
        return clock_monotonic_ms() < refused->end_ms;
    piece[count] = '\0';
    *refused = (struct refused){ .end_ms = clock_monotonic_ms() + LINGER_MS, .is_answered = true };
    return refuser->only_answer ? answer_and_end(polled->fd, refuser->only_answer) : answer(polled->fd, piece);
}

static void drop(struct refuser *refuser, size_t index)
{
    close(refuser->polled[1 + index].fd);
    refuser->count--;
    refuser->polled[1 + index] = refuser->polled[1 + refuser->count];
    refuser->connections[index] = refuser->connections[refuser->count];
}

static void admit(struct refuser *refuser)
{
    int fd = accept4(refuser->polled[0].fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0) {
        poll(NULL, 0, TICK_MS); /* until there is a descriptor again */
        return;
    }
    refuser->polled[1 + refuser->count] = (struct pollfd){ .fd = fd, .events = POLLIN };
    refuser->connections[refuser->count++] = (struct refused){ .end_ms = INT64_MAX };
}

/* Until the listener is shut down. */
static void *run(void *context)
{
    struct refuser *refuser = context;
    struct pollfd *listener = &refuser->polled[0];
    while (!(listener->revents & POLLHUP)) {
        listener->events = refuser->count < REFUSER_CONNECTIONS_MAX ? POLLIN : 0;
        if (poll(refuser->polled, 1 + refuser->count, refuser->count ? TICK_MS : -1) < 0)
            continue;
        for (size_t i = refuser->count; i--;)
            if (!attend(refuser, &refuser->polled[1 + i], &refuser->connections[i]))
                drop(refuser, i);
        if (listener->revents == POLLIN)
            admit(refuser);
    }
    while (refuser->count)
        drop(refuser, 0);
    return NULL;
}

int refuser_start(const char *directory, const char *name, const struct buffer *only_answer, struct refuser **started,
                  struct problem *problem)
{
    AUTO_FREE struct refuser *refuser = calloc(1, sizeof *refuser);
    if (!refuser)
        return problem_no_memory(problem);
    refuser->only_answer = only_answer;
    if (local_socket_listen(directory, name, &refuser->polled[0].fd, problem))
        return problem->status;
    if ((errno = pthread_create(&refuser->thread, NULL, run, refuser))) {
        close(refuser->polled[0].fd);
        return FAIL(problem, "can't start a thread: %m");
    }
    *started = STEAL(refuser);
    return 0;
}

void refuser_stop(struct refuser *refuser)
{
    if (!refuser)
        return;
    shutdown(refuser->polled[0].fd, SHUT_RDWR);
    pthread_join(refuser->thread, NULL);
    close(refuser->polled[0].fd);
    free(refuser);
}
