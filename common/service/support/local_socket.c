/* local_socket.c - sockets in a directory, see endpoint.h */
#include "common/service/support/endpoint.h"

#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "common/base/cleanup.h"

static int open_socket(const char *directory, const char *name, struct sockaddr_un *address, int *fd,
                       struct problem *problem)
{
    *fd = -1;
    *address = (struct sockaddr_un){ .sun_family = AF_UNIX };
    if (snprintf(address->sun_path, sizeof address->sun_path, "%s/%s", directory, name) >=
        (int)sizeof address->sun_path)
        return FAIL(problem, "the path %s/%s is too long for a socket", directory, name);
    *fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    return *fd < 0 ? FAIL(problem, "can't open a socket: %m") : 0;
}

static int give_up(const char *attempt, const struct sockaddr_un *address, int *fd, struct problem *problem)
{
    FAIL(problem, "can't %s %s: %m", attempt, address->sun_path);
    cleanup_fd(fd);
    return problem->status;
}

int local_socket_listen(const char *directory, const char *name, int *fd, struct problem *problem)
{
    struct sockaddr_un address;
    if (open_socket(directory, name, &address, fd, problem))
        return problem->status;
    unlink(address.sun_path);
    if (bind(*fd, (struct sockaddr *)&address, sizeof address) || listen(*fd, SOMAXCONN))
        return give_up("listen on", &address, fd, problem);
    return 0;
}

int local_socket_connect(const char *directory, const char *name, int *fd, struct problem *problem)
{
    struct sockaddr_un address;
    if (open_socket(directory, name, &address, fd, problem))
        return problem->status;
    return connect(*fd, (struct sockaddr *)&address, sizeof address) ? give_up("connect to", &address, fd, problem) : 0;
}
