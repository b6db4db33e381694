/* readiness.h - tells systemd that the agent has started, and that it still works, by the protocol of sd_notify(3) */
#ifndef AGENT_SYSTEMD_READINESS_H
#define AGENT_SYSTEMD_READINESS_H

#include <stdint.h>
#include <sys/socket.h>
#include <sys/un.h>

struct readiness {
    int fd; /* a socket; -1 if nobody waits */
    struct sockaddr_un address;
    socklen_t address_bytes;
    int64_t watchdog_ms; /* after which systemd kills an agent that is silent; 0: it does not */
    int64_t due_ms;      /* monotonic */
};

/* Before there are threads: takes systemd's variables out of the environment, because they are not meant for the
 * programs that the agent runs. */
struct readiness readiness_open(void);
void readiness_close(struct readiness *readiness);

void readiness_tell(const struct readiness *readiness);
/* Feeds the watchdog if that is due. Returns in how many milliseconds it is due again. */
int64_t readiness_feed_watchdog(struct readiness *readiness);

#endif
