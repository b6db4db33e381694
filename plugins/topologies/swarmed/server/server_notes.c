/*
 * server_notes.c - the notes in the volume of memories-db, which is asked in its container while it goes on serving
 */
#include <errno.h>
#include <stdlib.h>

#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

#define COUNT_TIMEOUT_MS 10000
/* The program prints nothing until it has copied all notes. */
#define SNAPSHOT_TIMEOUT_MS 3600000

int32_t notes_find_database(struct swarm *swarm, struct container *container)
{
    struct container *list = NULL;
    size_t count = 0;
    int32_t code =
        server_is_planned(swarm->spec) ? containers_find(swarm, SERVER_DATABASE, &list, &count) : MEMORIES_OK;
    *container = count ? list[0] : (struct container){ 0 };
    return code;
}

static int32_t ask(struct swarm *swarm, const char *option, uint32_t timeout_ms, struct container_run *run)
{
    const char *const words[] = { SERVER_PROGRAM, "--data", SERVER_DATA, option, NULL };
    struct container container;
    int32_t code = notes_find_database(swarm, &container);
    *run = (struct container_run){ .problem = "the service's task is not running" };
    return code || !container.node ? code : containers_run(swarm, &container, 1, words, timeout_ms, run);
}

/* The number that the program has printed; -1: none. */
static int64_t number_of(const struct container_run *run)
{
    char *end;
    errno = 0;
    long long number = run->output ? strtoll(run->output, &end, 10) : -1;
    return number < 0 || errno || end == run->output || *end ? -1 : number;
}

int32_t notes_count(struct swarm *swarm, int64_t *count)
{
    struct container_run run;
    int32_t code = ask(swarm, "--count", COUNT_TIMEOUT_MS, &run);
    *count = number_of(&run);
    return code;
}

int32_t notes_take_snapshot(struct swarm *swarm, int64_t *count)
{
    struct container_run run;
    int32_t code = ask(swarm, "--snapshot", SNAPSHOT_TIMEOUT_MS, &run);
    *count = number_of(&run);
    if (code || *count >= 0)
        return code;
    return plugin_fail(
        swarm->call, MEMORIES_FAILED, SERVER_DATABASE,
        swarm_format(swarm, "make sure that %s has disk space for a copy of the notes, and run the command again",
                     server_database_node(swarm->spec)),
        SERVER_DATABASE " can't copy its notes: %s",
        run.problem ? run.problem : "the number of notes was not reported");
}

int32_t notes_drop_snapshot(struct swarm *swarm)
{
    struct container_run run;
    struct container database;
    int32_t code = notes_find_database(swarm, &database);
    if (code || !database.node)
        return code;
    code = ask(swarm, "--drop-snapshot", VOLUME_TIMEOUT_MS, &run);
    if (!code && run.problem)
        plugin_log(swarm->call, MEMORIES_LOG_WARNING,
                   "a copy of the notes may stay in the volume " SERVER_DATABASE " until the next backup: %s",
                   run.problem);
    return code;
}

int32_t notes_give_order(struct swarm *swarm, const char **problem)
{
    struct container_run run;
    int32_t code = ask(swarm, "--begin", COUNT_TIMEOUT_MS, &run);
    *problem = run.problem;
    return code;
}

/* ---- The copy of a task of memories-api ---- */

const char *notes_copy_directory(struct swarm *swarm)
{
    return swarm_format(swarm, "/tmp/%s", server_database_node(swarm->spec));
}

static int32_t ask_copy(struct swarm *swarm, const struct container *task, const char *option,
                        struct container_run *run)
{
    const char *output = swarm_format(swarm, "%s/" SERVER_DATABASE, notes_copy_directory(swarm));
    const char *const words[] = { SERVER_PROGRAM, "--data", SERVER_DATA, "--output", output, option, NULL };
    return containers_run(swarm, task, 1, words, SNAPSHOT_TIMEOUT_MS, run);
}

int32_t notes_take_copy(struct swarm *swarm, const struct container *task, int64_t *count)
{
    struct container_run run = { 0 };
    int32_t code = ask_copy(swarm, task, "--snapshot", &run);
    *count = number_of(&run);
    if (code || *count >= 0)
        return code;
    return plugin_fail(swarm->call, MEMORIES_FAILED, task->node->name,
                       "export the notes from the server's task on that node, or free some disk space on the node "
                       "and run the command again",
                       SERVER_API " on %s can't copy its notes: %s", task->node->name,
                       run.problem ? run.problem : "the number of notes was not reported");
}

/* What stays goes with the next one, or with the task. */
int32_t notes_drop_copy(struct swarm *swarm, const struct container *task)
{
    return ask_copy(swarm, task, "--drop-snapshot", &(struct container_run){ 0 });
}
