/*
 * confinement.h - limits what the worker can do, should a file or an answer lead one of its libraries astray
 *
 * Each has to be called before the worker starts a thread. The limits hold for HAProxy too.
 */
#ifndef SERVER_WORKER_MAIN_CONFINEMENT_H
#define SERVER_WORKER_MAIN_CONFINEMENT_H

#include <stdbool.h>

#include "common/service/support/problem.h"

/* Beyond so many MiB more than it has now, allocations fail. 0: no limit. */
int confine_memory(long memory_mib, struct problem *problem);

/* It gains no privileges. Where the kernel has Landlock it writes only below `cache` and below `scratch`, which is a
 * directory that it may also remove, or empty. */
int confine_writing(const char *cache, const char *scratch, bool *has_landlock, struct problem *problem);

#endif
