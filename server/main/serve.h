/* serve.h - puts the server together, runs it until SIGTERM or SIGINT, and takes it apart */
#ifndef SERVER_MAIN_SERVE_H
#define SERVER_MAIN_SERVE_H

#include "common/service/support/problem.h"
#include "server/main/options.h"

int serve(const struct options *options, struct problem *problem);

#endif
