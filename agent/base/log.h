/* log.h - the agent's log: lines on standard error, with their times, or with their levels for systemd's journal */
#ifndef AGENT_BASE_LOG_H
#define AGENT_BASE_LOG_H

#include <syslog.h>

#include "agent/base/text.h"

/* level: LOG_INFO, LOG_WARNING or LOG_ERR. deployment may be NULL. Safe from any thread. */
void log_line(int level, const char *deployment, const char *format, ...) PRINTF_LIKE(3, 4);
void log_error(const char *deployment, const memories_error *error);

#endif
