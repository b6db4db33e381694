/* placeholder.c - keeps a server of each backend busy, see generation.h */
#include "node/ingress/generation.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/support/endpoint.h"
#include "common/service/support/problem.h"

#define SERVER_SOCKET "placeholder.sock"
#define STARTING_SOCKET "starting.sock"
#define CLIENT_SOCKET BACKEND_NAME ".sock"
#define ARRIVAL_TIMEOUT_MS 30000
#define FEED_EVERY_MS 10000

/* The placeholder has no weight until it is busy, so that it never gets a client's request. One that finds no server in
 * these first milliseconds goes to "starting", where the handshake fails: HAProxy then tries again after a second. */
void placeholder_write_rules(struct buffer *text)
{
    buffer_add(text, "    use-server placeholder if { fe_name -m beg placeholder- }\n"
                     "    server placeholder unix@" SERVER_SOCKET " backup maxconn 1 weight 0\n"
                     "    server starting unix@" STARTING_SOCKET " backup ssl verify none\n");
}

void placeholder_write_common(struct buffer *text)
{
    buffer_add(text, "\nfrontend starting\n"
                     "    bind unix@" STARTING_SOCKET "\n"
                     "    tcp-request connection reject\n");
}

void placeholder_write_frontend(struct buffer *text, enum mode mode, unsigned id)
{
    const char *name = mode_name(mode);
    buffer_printf(text,
                  "\nfrontend placeholder-" BACKEND_NAME "\n"
                  "    mode %s\n"
                  "    bind unix@" CLIENT_SOCKET "\n"
                  "    timeout client 1h\n"
                  "    default_backend " BACKEND_NAME "\n",
                  name, id, name, name, id, name, id);
}

static int occupy(struct placeholder *placeholder, const char *directory, int listener, enum mode mode, unsigned id,
                  struct problem *problem)
{
    static const char head[] = "POST / HTTP/1.1\r\nHost: placeholder\r\nContent-Length: 2000000000\r\n\r\n";
    char name[sizeof "http-4294967295.sock"];
    *placeholder = (struct placeholder){ -1, -1 };
    snprintf(name, sizeof name, CLIENT_SOCKET, mode_name(mode), id);
    if (local_socket_connect(directory, name, &placeholder->client, problem))
        return problem->status;
    if (send(placeholder->client, head, strlen(head), MSG_NOSIGNAL) < 0 ||
        TEMP_FAILURE_RETRY(poll(&(struct pollfd){ .fd = listener, .events = POLLIN }, 1, ARRIVAL_TIMEOUT_MS)) < 0 ||
        (placeholder->server = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC)) < 0)
        return FAIL(problem, "can't make HAProxy hold requests: %m");
    return runtime_run(directory, NULL, problem,
                       "set weight " BACKEND_NAME "/placeholder 1;set server " BACKEND_NAME "/starting state maint",
                       mode_name(mode), id, mode_name(mode), id);
}

int placeholders_occupy(struct placeholders *placeholders, const char *directory, const struct settings *settings,
                        struct problem *problem)
{
    AUTO_FD int listener = -1;
    if (local_socket_listen(directory, SERVER_SOCKET, &listener, problem))
        return problem->status;
    placeholders->fed_ms = clock_monotonic_ms();
    array_each(settings->routes, settings->route_count, route)
        for (enum mode mode = 0; mode < MODE_ENTRY; mode++)
            if (route_has_mode(route, mode) &&
                occupy(&placeholders->items[placeholders->count++], directory, listener, mode, route->id, problem))
                return problem->status;
    return 0;
}

int placeholders_feed(struct placeholders *placeholders, struct problem *problem)
{
    char dropped[1024];
    if (clock_monotonic_ms() - placeholders->fed_ms < FEED_EVERY_MS)
        return 0;
    placeholders->fed_ms = clock_monotonic_ms();
    array_each(placeholders->items, placeholders->count, placeholder)
        if (!recv(placeholder->server, dropped, sizeof dropped, 0) ||
            (send(placeholder->client, ".", 1, MSG_NOSIGNAL) < 0 && errno != EAGAIN))
            return FAIL(problem, "HAProxy has unexpectedly stopped holding requests in its queue");
    return 0;
}

void placeholders_clear(struct placeholders *placeholders)
{
    for (size_t i = 0; i < placeholders->count; i++) {
        cleanup_fd(&placeholders->items[i].client);
        cleanup_fd(&placeholders->items[i].server);
    }
    placeholders->count = 0;
}
