/* serve.h - puts the worker together, runs it, and takes it apart */
#ifndef SERVER_WORKER_MAIN_SERVE_H
#define SERVER_WORKER_MAIN_SERVE_H

#include "common/service/support/problem.h"

/* ---- options.c: the command line of memories-worker ---- */

/* Texts that were not given are NULL. */
struct options {
    const char *settings, *token, *cache;
    const char *address;
    long port;
    bool plain;
    long memory_mib; /* 0: no limit */
    bool gateway;
    const char *certificate, *key;
    bool check, probe;
};

/* Ends the program after --help and --version, and with status 2 for options that are wrong or don't fit together. */
void options_parse(int count, char **arguments, struct options *options);

/* ---- serve.c ---- */

/* Until SIGTERM or SIGINT. */
int serve(const struct options *options, struct problem *problem);

/* Goes as far as opening the sources, and reads those that are files. It sends nothing. */
int check_settings(const struct options *options, struct problem *problem);

/* ---- confinement.c: limits what the worker can do, should a file or an answer lead one of its libraries astray ----
 *
 * Each has to be called before the worker starts a thread. The limits hold for HAProxy too. */

/* Beyond so many MiB more than it has now, allocations fail. 0: no limit. */
int confine_memory(long memory_mib, struct problem *problem);

/* It gains no privileges. Where the kernel has Landlock it writes only below `cache` and below `scratch`, which is a
 * directory that it may also remove, or empty. */
int confine_writing(const char *cache, const char *scratch, bool *has_landlock, struct problem *problem);

#endif
