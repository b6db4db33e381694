/*
 * forwarder_main.c - memories-forwarder PORT ADDRESSES COMMAND…, see forwarder.h
 *
 * Standard input is the locked file, and descriptor 3 the listening socket. Unlike `ssh -L`, the relay works where sshd
 * forbids forwarding, and the local port outlives a lost login.
 */
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "operations/tunnel/forwarder.h"
#include "operations/tunnel/proxy.h"

#define LOCKED_FILE STDIN_FILENO
#define LISTENER 3
#define CLIENTS_MAX 512
#define TICK_MS 500
#define KEEP_ALIVE_MS 60000
#define LOGIN_TIMEOUT_MS 60000
#define CONNECT_TIMEOUT_MS 30000

enum { WATCH_LISTENER, WATCH_LINK, WATCH_ERRORS, WATCH_CLIENTS };

struct client {
    struct channel channel;
    bool is_connected; /* the node's program has accepted the connection */
    int64_t accepted_ms;
};

struct server {
    int port;
    const char *addresses;
    const char *const *command;
    struct link link;
    struct client clients[CLIENTS_MAX];
    size_t count;
    uint32_t last_number;
    int64_t kept_alive_ms;
};

/* A client that has not reached the node is left to time out: libpq tries its next host after a timeout, but not after
 * a connection that was accepted and closed. */
static void disconnect(struct client *client)
{
    if (client->is_connected)
        channel_end(&client->channel);
    else
        channel_mute(&client->channel);
}

static bool deliver(const struct frame *frame, void *user_data)
{
    struct server *server = user_data;
    array_each(server->clients, server->count, client) {
        if (!client->channel.link || client->channel.number != frame->channel)
            continue;
        client->is_connected |= frame->kind == FRAME_OPENED;
        if (frame->kind != FRAME_REFUSED)
            return channel_take(&client->channel, frame);
        disconnect(client);
    }
    return true;
}

static void accept_client(struct server *server)
{
    int fd = accept4(LISTENER, NULL, NULL, SOCK_CLOEXEC);
    if (fd < 0) {
        poll(NULL, 0, TICK_MS); /* at the limit of open files the listener stays readable */
        return;
    }
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
    futimens(LOCKED_FILE, NULL);

    if (link_may_start(&server->link))
        link_start(&server->link, server->command);
    struct client *client = &server->clients[server->count++];
    *client = (struct client){ .channel = { .fd = fd, .number = ++server->last_number },
                               .accepted_ms = clock_monotonic_ms() };
    channel_open_raw(&client->channel, &server->link, server->port, server->addresses);
}

/* The relay exits after a long silence. It ignores this frame, since no channel has the number 0. */
static void keep_alive(struct server *server)
{
    if (clock_monotonic_ms() - server->kept_alive_ms < KEEP_ALIVE_MS)
        return;
    server->kept_alive_ms = clock_monotonic_ms();
    link_send(&server->link, &(struct frame){ .kind = FRAME_CLOSE });
    futimens(LOCKED_FILE, NULL);
}

static void tidy_clients(struct server *server)
{
    size_t kept = 0;
    array_each(server->clients, server->count, client) {
        struct channel *channel = &client->channel;
        if (channel->link && server->link.state == LINK_DOWN)
            disconnect(client);
        if (channel->link)
            keep_alive(server);
        if (!client->is_connected && clock_monotonic_ms() - client->accepted_ms > CONNECT_TIMEOUT_MS)
            channel_close(channel);
        if (channel->state != CHANNEL_CLOSED)
            server->clients[kept++] = *client;
    }
    server->count = kept;
}

static void list_watches(const struct server *server, struct pollfd *watches)
{
    const struct link *link = &server->link;
    short link_events = link->out.length ? POLLIN | POLLOUT : POLLIN;
    watches[WATCH_LISTENER] = (struct pollfd){ server->count < CLIENTS_MAX ? LISTENER : -1, POLLIN, 0 };
    watches[WATCH_LINK] = (struct pollfd){ link->state == LINK_DOWN ? -1 : link->fd, link_events, 0 };
    watches[WATCH_ERRORS] = (struct pollfd){ link->state == LINK_STARTING ? link->errors_fd : -1, POLLIN, 0 };
    for (size_t i = 0; i < server->count; i++) {
        const struct channel *channel = &server->clients[i].channel;
        watches[WATCH_CLIENTS + i] = (struct pollfd){ channel->fd, channel_events(channel), 0 };
    }
}

static void serve_once(struct server *server)
{
    struct link *link = &server->link;
    struct pollfd watches[WATCH_CLIENTS + CLIENTS_MAX];
    list_watches(server, watches);
    poll(watches, WATCH_CLIENTS + server->count, TICK_MS);

    for (size_t i = 0; i < server->count; i++)
        if (watches[WATCH_CLIENTS + i].revents)
            channel_work(&server->clients[i].channel, watches[WATCH_CLIENTS + i].revents);
    if (watches[WATCH_LINK].revents || watches[WATCH_ERRORS].revents)
        link_receive(link, deliver, server);
    if (link->state == LINK_STARTING && clock_monotonic_ms() - link->since_ms > LOGIN_TIMEOUT_MS)
        link_stop(link, STILL_STARTING);
    link_flush(link);

    tidy_clients(server);
    if (watches[WATCH_LISTENER].revents)
        accept_client(server);
}

static bool is_wanted(void)
{
    struct stat file;
    return !fstat(LOCKED_FILE, &file) && file.st_nlink && time(NULL) - file.st_mtime < FORWARDER_IDLE_HOURS * 3600;
}

/* Keeps none of the caller's pipes, locks or directories. */
static bool detach(void)
{
    int null = open("/dev/null", O_WRONLY);
    if (null < 0 || fcntl(LISTENER, F_SETFD, FD_CLOEXEC) || daemon(0, 1))
        return false;
    dup2(null, STDOUT_FILENO);
    dup2(null, STDERR_FILENO);
    closefrom(LISTENER + 1);
    return true;
}

int main(int argc, char **argv)
{
    if (argc < 4) {
        fputs(FORWARDER_PROGRAM ": this program is started by `memories env`\n", stderr);
        return EXIT_FAILURE;
    }
    if (!detach()) {
        perror("can't run in the background");
        return EXIT_FAILURE;
    }

    struct server server = { .port = atoi(argv[1]), .addresses = argv[2], .command = (const char *const *)argv + 3 };
    link_start(&server.link, server.command);
    while (is_wanted())
        serve_once(&server);

    close(LISTENER);
    array_each(server.clients, server.count, client)
        channel_close(&client->channel);
    link_stop(&server.link, NULL);
    return EXIT_SUCCESS;
}
