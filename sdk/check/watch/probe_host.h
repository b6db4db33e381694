/* probe_host.h - the host table that a plugin gets during a check */
#ifndef SDK_CHECK_WATCH_PROBE_HOST_H
#define SDK_CHECK_WATCH_PROBE_HOST_H

#include <memories/plugin.h>

/* Call it once, before the other functions. */
void probe_host_init(void);

/* Wraps the core's table. With probe.old_core the result ends where that of `needed_minor` did. NULL: no memory. */
const struct memories_host *probe_host_table(const struct memories_host *real, uint32_t needed_minor);

/* Resets the counts that are per call. */
void probe_host_begin_call(void);

/* With probe.no_files, sets whether the process can open files. */
void probe_host_allow_files(bool allowed);

#endif
