/* member.c - what stands behind the balancer in its tests, see member.h */
#include "tests/unit/plugins/providers/local/member.h"

#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Version 2 of the PROXY protocol, for TCP over IPv4 and without extensions. */
[[gnu::nonstring]] static const char proxy_beginning[16] = "\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c";
#define PROXY_HEADER_BYTES 28

static const char *name;

static void answer_check(int fd)
{
    static const char wanted[] = "GET /healthz ";
    char request[256] = "";
    if (read(fd, request, sizeof request) > 0 && !strncmp(request, wanted, strlen(wanted)))
        dprintf(fd, "HTTP/1.0 %s\r\n\r\n", access("unwell", F_OK) ? "200 OK" : "503 Unwell");
}

static void greet_and_echo(int fd, int port)
{
    char bytes[PROXY_HEADER_BYTES], peer[INET_ADDRSTRLEN], client[INET_ADDRSTRLEN];
    struct sockaddr_in other;
    if (recv(fd, bytes, sizeof bytes, MSG_WAITALL) != sizeof bytes ||
        memcmp(bytes, proxy_beginning, sizeof proxy_beginning) ||
        getpeername(fd, (struct sockaddr *)&other, &(socklen_t){ sizeof other }))
        return;
    inet_ntop(AF_INET, &other.sin_addr, peer, sizeof peer);
    inet_ntop(AF_INET, bytes + sizeof proxy_beginning, client, sizeof client);
    dprintf(fd, "%s %d %s %s\n", name, port, peer, client);
    while (read(fd, bytes, 1) == 1 && write(fd, bytes, 1) == 1)
        continue;
}

static void *serve(void *connection)
{
    int fd = (int)(intptr_t)connection;
    struct sockaddr_in own = { 0 };
    getsockname(fd, (struct sockaddr *)&own, &(socklen_t){ sizeof own });
    if (ntohs(own.sin_port) == MEMBER_CHECK_PORT)
        answer_check(fd);
    else
        greet_and_echo(fd, ntohs(own.sin_port));
    close(fd);
    return NULL;
}

static struct pollfd listen_on(const char *address, uint16_t port)
{
    const struct sockaddr_in own = { .sin_family = AF_INET,
                                     .sin_port = htons(port),
                                     .sin_addr = { inet_addr(address) } };
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
    if (bind(fd, (const struct sockaddr *)&own, sizeof own) || listen(fd, SOMAXCONN)) {
        perror("can't listen");
        _exit(1);
    }
    return (struct pollfd){ .fd = fd, .events = POLLIN };
}

void member_run(int argc, char **argv)
{
    if (argc != 4 || strcmp(argv[1], "member"))
        return;
    name = argv[2];
    signal(SIGPIPE, SIG_IGN);
    /* The check's port is the last one, so that a member that passes has the others too. */
    struct pollfd listeners[3];
    listeners[0] = listen_on(argv[3], MEMBER_FIRST_PORT);
    listeners[1] = listen_on(argv[3], MEMBER_SECOND_PORT);
    listeners[2] = listen_on(argv[3], MEMBER_CHECK_PORT);
    for (;;) {
        poll(listeners, 3, -1);
        for (size_t i = 0; i < 3; i++) {
            pthread_t thread;
            int fd = accept(listeners[i].fd, NULL, NULL);
            if (fd >= 0 && !pthread_create(&thread, NULL, serve, (void *)(intptr_t)fd))
                pthread_detach(thread);
        }
    }
}
