/* serve.h - puts the worker together, runs it, and takes it apart */
#ifndef SERVER_WORKER_MAIN_SERVE_H
#define SERVER_WORKER_MAIN_SERVE_H

#include "common/service/support/problem.h"
#include "server/worker/main/options.h"

/* Until SIGTERM or SIGINT. */
int serve(const struct options *options, struct problem *problem);

/* Goes as far as opening the sources, and reads those that are files. It sends nothing. */
int check_settings(const struct options *options, struct problem *problem);

#endif
