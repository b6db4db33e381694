/* readiness.c - tells systemd that the agent has started, and that it still works, see readiness.h */
#include "agent/systemd/readiness.h"

#include <errno.h>
#include <stddef.h>
#include <string.h>

#include "agent/base/log.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"

/* So often within the watchdog's time; sd_watchdog_enabled(3) asks for twice at least. */
#define FEEDS 4

/* NOTIFY_SOCKET is a path, or with "@" a name in the abstract namespace. The socket is not connected, because systemd
 * binds a new one when it is upgraded. */
static void open_socket(struct readiness *readiness)
{
    const char *name = secure_getenv("NOTIFY_SOCKET");
    size_t length = name ? strlen(name) : 0;
    if (!length)
        return;
    errno = ENAMETOOLONG;
    if (length < sizeof readiness->address.sun_path) {
        readiness->address.sun_family = AF_UNIX;
        memcpy(readiness->address.sun_path, name, length);
        if (*name == '@')
            readiness->address.sun_path[0] = '\0';
        readiness->address_bytes = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
        readiness->fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    }
    if (readiness->fd < 0)
        log_line(LOG_WARNING, NULL, "can't reach NOTIFY_SOCKET, %s: %s", name, strerror(errno));
    unsetenv("NOTIFY_SOCKET");
}

static bool say(const struct readiness *readiness, const char *message, int flags)
{
    return sendto(readiness->fd, message, strlen(message), MSG_NOSIGNAL | flags,
                  (const struct sockaddr *)&readiness->address, readiness->address_bytes) >= 0;
}

static int64_t take_number(const char *variable, int64_t otherwise)
{
    const char *text = secure_getenv(variable);
    int64_t number = text ? strtoll(text, NULL, 10) : otherwise;
    unsetenv(variable);
    return number;
}

struct readiness readiness_open(void)
{
    int64_t watchdog_us = take_number("WATCHDOG_USEC", 0);
    bool is_watched = take_number("WATCHDOG_PID", getpid()) == getpid() && watchdog_us > 0;
    struct readiness readiness = { .fd = -1, .watchdog_ms = is_watched ? watchdog_us / 1000 + 1 : 0 };
    open_socket(&readiness);
    return readiness;
}

void readiness_close(struct readiness *readiness)
{
    cleanup_fd(&readiness->fd);
}

void readiness_tell(const struct readiness *readiness)
{
    if (readiness->fd >= 0 && !say(readiness, "READY=1", 0))
        log_line(LOG_WARNING, NULL, "can't notify systemd that the agent has started: %s", strerror(errno));
}

int64_t readiness_feed_watchdog(struct readiness *readiness)
{
    if (readiness->fd < 0 || !readiness->watchdog_ms)
        return INT64_MAX;
    int64_t now_ms = clock_monotonic_ms();
    if (now_ms >= readiness->due_ms) {
        say(readiness, "WATCHDOG=1", MSG_DONTWAIT);
        readiness->due_ms = now_ms + readiness->watchdog_ms / FEEDS + 1;
    }
    return readiness->due_ms - now_ms;
}
