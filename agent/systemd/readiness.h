/* readiness.h - tells systemd that the agent has started, by the protocol of sd_notify(3) */
#ifndef AGENT_SYSTEMD_READINESS_H
#define AGENT_SYSTEMD_READINESS_H

/* Before there are threads: takes NOTIFY_SOCKET out of the environment, because it is not meant for the programs that
 * the agent runs. Returns a socket; -1 if nobody waits. */
int readiness_open(void);
void readiness_tell(int fd);

#endif
