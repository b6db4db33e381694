/*
 * port.c - free ports, see port.h
 *
 * A port is free if a socket can be bound to it. /proc/net/tcp is only read to explain a failure. Its fields
 * (proc(5)) are: local address, remote address, state (0A: listening), …, the 8th is the uid, the 10th the inode.
 */
#include "plugins/providers/local/port.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "plugins/providers/local/node/process.h"

#define LISTENING 0x0a

struct listener {
    unsigned uid;
    unsigned long inode;
};

int port_bind(int fd, uint32_t address, uint16_t port)
{
    struct sockaddr_in name = { .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(address) };
    /* Servers set this option too, so that closing connections of an earlier server don't block the port. */
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
    return bind(fd, (struct sockaddr *)&name, sizeof name);
}

/* The socket that listens on `port` of every address, if there is one. */
static bool find_listener_everywhere(const char *table, uint16_t port, struct listener *listener)
{
    AUTO_FILE FILE *lines = fopen(table, "re");
    char line[512], address[40];
    bool found = false;
    while (lines && !found && fgets(line, sizeof line, lines)) {
        unsigned line_port, state;
        if (sscanf(line, " %*d: %39[0-9A-F]:%x %*s %x %*s %*s %*s %u %*d %lu", address, &line_port, &state,
                   &listener->uid, &listener->inode) == 5)
            found = state == LISTENING && line_port == port && !address[strspn(address, "0")];
    }
    return found;
}

static bool listener_everywhere(uint16_t port, struct listener *listener)
{
    return find_listener_everywhere("/proc/net/tcp", port, listener) ||
           find_listener_everywhere("/proc/net/tcp6", port, listener);
}

enum port_state port_state(uint32_t address, uint16_t port)
{
    struct listener listener;
    AUTO_FD int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    switch (fd < 0 || port_bind(fd, address, port) ? errno : 0) {
    case 0:
        return PORT_FREE;
    case EACCES:
        return PORT_DENIED;
    default:
        return listener_everywhere(port, &listener) ? PORT_TAKEN_EVERYWHERE : PORT_TAKEN;
    }
}

/* Sets the wanted inode to 0 when it comes. */
static void clear_if_equal(void *wanted, uint64_t inode)
{
    if (*(uint64_t *)wanted == inode)
        *(uint64_t *)wanted = 0;
}

/* "sshd (process 812)". The sockets of other users' processes can't be read, so there it is the user. */
static void describe_holder(const struct listener *listener, char *text, size_t size)
{
    snprintf(text, size, "a process of the user with id %u", listener->uid);
    AUTO_DIR DIR *processes = opendir("/proc");
    for (struct dirent *entry; (entry = entries_next(processes));) {
        pid_t pid = atoi(entry->d_name);
        uint64_t wanted = listener->inode;
        process_each_socket(pid, clear_if_equal, &wanted);
        AUTO_FREE char *name = wanted ? NULL : process_read(pid, "comm", NULL);
        if (!name)
            continue;
        snprintf(text, size, "%.*s (process %d)", (int)strcspn(name, "\n"), name, pid);
        break;
    }
}

int32_t port_problem(struct problem *problem, enum port_state state, uint16_t port)
{
    if (state == PORT_DENIED) {
        problem_set(problem, MEMORIES_DENIED, "only root can listen on port %u", port);
        return problem_hint(problem, "use a port above 1023, or run as root");
    }
    problem_set(problem, MEMORIES_CONFLICT, "port %u is already in use on every address of this machine", port);
    struct listener listener;
    char holder[256];
    if (listener_everywhere(port, &listener)) {
        describe_holder(&listener, holder, sizeof holder);
        problem_cause(problem, "%s listens on that port", holder);
    }
    return problem_hint(problem,
                        "stop the program that uses the port, or make that program listen on 127.0.0.1 only; or run "
                        "as root with `isolation: namespace`");
}
