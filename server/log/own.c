/* own.c - the log of a primary: its own store */
#include <stdio.h>
#include <stdlib.h>

#include "server/log/kind.h"

/* A transaction has a few megabytes at most. */
#define STALL_MS 20000

static int change(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem)
{
    return store_change(log->store, changes, count, revision, problem);
}

static int catch_up(struct log *log, int64_t revision, struct problem *problem)
{
    if (revision > 0 && !store_await(log->store, revision, CATCH_UP_TIMEOUT_MS))
        return log_is_behind(revision, store_checkpoint(log->store).revision, problem);
    return 0;
}

static struct log_figures figures(struct log *log)
{
    struct problem problem = { 0 };
    bool is_well = !store_check_files(log->store, &problem) && !store_check_progress(log->store, STALL_MS, &problem);
    struct log_figures figures = { .is_in_touch = is_well, .can_read = true };
    snprintf(figures.why, sizeof figures.why, "%s", problem.message);
    return figures;
}

static void interrupt(struct log *log)
{
    store_interrupt(log->store);
}

static void close_own(struct log *log)
{
    free(log);
}

int log_open_own(struct store *store, struct log **log, struct problem *problem)
{
    static const struct log_kind kind = { change, catch_up, figures, interrupt, .close = close_own };
    *log = malloc(sizeof **log);
    if (!*log)
        return problem_no_memory(problem);
    **log = (struct log){ &kind, store, .is_own = true };
    return 0;
}
