/* base.c - shared by the supervisor and its client, see base.h */
#include "plugins/providers/local/node/base.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/base/io.h"

int node_write_file(int directory, const char *path, const char *content)
{
    AUTO_FD int fd = openat(directory, path, O_WRONLY | O_CLOEXEC | O_NOCTTY);
    return fd < 0 ? -1 : write_all(fd, content, strlen(content));
}

struct sockaddr_un node_socket_address(int directory, const char *name)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    snprintf(address.sun_path, sizeof address.sun_path, "/proc/self/fd/%d/%s", directory, name);
    return address;
}

size_t node_jobs_failed(const struct node_job *nodes, size_t count)
{
    size_t failed = 0;
    for (size_t i = 0; i < count; i++)
        failed += nodes[i].result != MEMORIES_OK;
    return failed;
}

void node_detach(void)
{
    if (chdir("/") || setsid() < 0)
        _exit(1);
    int null = open("/dev/null", O_RDWR | O_CLOEXEC);
    for (int fd = STDIN_FILENO; null >= 0 && fd <= STDERR_FILENO; fd++)
        dup2(null, fd);
    if (null >= 0)
        close(null);
}
