/* main.c - memories-worker: reads maps and satellite data and asks models, for a memories-server */
#include <stdio.h>
#include <stdlib.h>

#include "common/product/wrap.h"
#include "common/service/http/relayed.h"
#include "common/service/program/sockets.h"
#include "common/service/support/problem.h"
#include "server/worker/main/serve.h"

static int probe(const struct options *options, struct problem *problem)
{
    char state[HEALTH_HEADER_BYTES];
    struct health_answer answer;
    if (socket_probe_health(options->address, options->port, &answer, problem))
        return problem->status;
    return puts(health_header(&answer, WORKER_HEALTH_HEADER, state)) < 0 || fflush(stdout)
               ? FAIL(problem, "can't write to standard output: %m")
               : 0;
}

int main(int count, char **arguments)
{
    struct options options;
    struct problem problem;
    options_parse(count, arguments, &options);
    if (!(options.probe ? probe : options.check ? check_settings : serve)(&options, &problem))
        return EXIT_SUCCESS;
    wrap_printf(stderr, "memories-worker: %s\n", problem.message);
    return EXIT_FAILURE;
}
