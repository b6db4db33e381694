/* report.h - keeps what programs have printed when they failed: it may contain secrets, so no incident can have it */
#ifndef AGENT_BACKUPS_REPORT_H
#define AGENT_BACKUPS_REPORT_H

#include "agent/visit/visit.h"

/* act_fail, with the name of a file that gets `output` if there is any. why: NULL if memory has run out. */
void report_failure(struct visit *visit, const char *why, const char *output);
/* act_forget, and that file goes. */
void report_forget(struct visit *visit);

#endif
