/* process.h - ends a child process without waiting for a disk that has stalled */
#ifndef AGENT_BASE_PROCESS_H
#define AGENT_BASE_PROCESS_H

#include <sys/types.h>

/* Sends SIGKILL, and reaps it. One that is inside a frozen file system ends only when that thaws, and is reaped then.
 */
void process_kill(pid_t pid);

#endif
