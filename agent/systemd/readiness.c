/* readiness.c - tells systemd that the agent has started, see readiness.h */
#include "agent/systemd/readiness.h"

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "agent/base/log.h"
#include "common/base/cleanup.h"

/* name: a path, or with "@" a name in the abstract namespace. */
static bool connect_to(int fd, const char *name)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    size_t length = strlen(name);
    if (length >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return false;
    }
    memcpy(address.sun_path, name, length);
    if (*name == '@')
        address.sun_path[0] = '\0';
    return connect(fd, (struct sockaddr *)&address, (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length)) == 0;
}

int readiness_open(void)
{
    const char *name = secure_getenv("NOTIFY_SOCKET");
    if (!name || !*name)
        return -1;
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || !connect_to(fd, name)) {
        log_line(LOG_WARNING, NULL, "can't reach NOTIFY_SOCKET, %s: %s", name, strerror(errno));
        cleanup_fd(&fd);
        fd = -1;
    }
    unsetenv("NOTIFY_SOCKET");
    return fd;
}

void readiness_tell(int fd)
{
    static const char message[] = "READY=1";
    if (fd >= 0 && send(fd, message, strlen(message), MSG_NOSIGNAL) < 0)
        log_line(LOG_WARNING, NULL, "can't tell systemd that the agent has started: %s", strerror(errno));
}
