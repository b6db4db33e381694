/* main.c - memories-server: keeps notes with text, place and time, and finds them again, over HTTP */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/product/notes.h"
#include "common/product/wrap.h"
#include "common/service/program/sockets.h"
#include "common/service/support/problem.h"
#include "server/main/directories.h"
#include "server/main/serve.h"

static int probe(const struct options *options, struct problem *problem)
{
    char notes[HEALTH_HEADER_BYTES], worker[HEALTH_HEADER_BYTES], lineage[HEALTH_HEADER_BYTES];
    struct health_answer answer;
    if (!options->probe)
        return socket_check_health(options->address, options->port, &answer, problem);
    if (socket_probe_health(options->address, options->port, &answer, problem))
        return problem->status;

    health_header(&answer, "Memories-Notes", notes);
    health_header(&answer, "Memories-Worker", worker);
    health_header(&answer, SERVER_LINEAGE_HEADER, lineage);
    int printed = options->lineage ? printf("%s\t%s\t%s\n", notes, worker, lineage)
                                   : printf("%s%s%s\n", notes, *worker ? "\t" : "", worker);
    return printed >= 0 && !fflush(stdout) ? 0 : FAIL(problem, "can't write to standard output: %m");
}

static int count_or_copy(const struct options *options, struct problem *problem)
{
    int64_t notes;
    if (options->snapshot ? data_make_snapshot(options->data, options->output, &notes, problem)
                          : data_count_notes(options->data, &notes, problem))
        return problem->status;
    return printf("%" PRId64 "\n", notes) < 0 || fflush(stdout) ? FAIL(problem, "can't write to standard output: %m")
                                                                : 0;
}

static int act(const struct options *options, struct problem *problem)
{
    if (options->check || options->probe)
        return probe(options, problem);
    if (options->count || options->snapshot)
        return count_or_copy(options, problem);
    if (options->drop_snapshot)
        return data_drop_snapshot(options->data, options->output, problem);
    if (options->begin)
        return data_give_order(options->data, problem);
    if (options->ingress.file)
        return ingress_run(&options->ingress, options->address, options->port, problem);
    return serve(options, problem);
}

int main(int count, char **arguments)
{
    struct options options;
    struct problem problem;
    options_parse(count, arguments, &options);
    if (!act(&options, &problem))
        return EXIT_SUCCESS;
    wrap_printf(stderr, "memories-server: %s\n", problem.message);
    return EXIT_FAILURE;
}
