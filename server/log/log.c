/* log.c - passes each call to the log's kind, and again while the log is away */
#include <inttypes.h>
#include <string.h>

#include "common/base/clock.h"
#include "server/log/kind.h"

#define BEHIND "behind"

void log_hold_requests(struct log *log, int64_t hold_ms)
{
    log->hold_ms = hold_ms;
}

/* 503 says that nothing has changed. */
static bool may_try_again(struct log *log, int status, int64_t began_ms)
{
    return status == 503 && log->kind->hold && log->kind->hold(log, began_ms);
}

int log_change(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem)
{
    int64_t began_ms = clock_monotonic_ms();
    int status;
    do
        status = log->kind->change(log, changes, count, revision, problem);
    while (may_try_again(log, status, began_ms));
    return status;
}

int log_change_each(struct log *log, const struct change_list *lists, size_t count, size_t *done, int64_t *revision,
                    struct problem *problem)
{
    int status = log->is_own ? store_change_all(log->store, lists, count, revision, problem) : 0;
    if (log->is_own && status != 507) {
        *done = status ? 0 : count;
        return status;
    }
    /* A disk that has no room for all may have it for some. */
    for (*done = 0; *done < count; ++*done)
        if ((status = log_change(log, lists[*done].changes, lists[*done].count, revision, problem)))
            return status;
    return 0;
}

size_t log_bulk_bytes(const struct log *log, size_t most_bytes)
{
    size_t bytes = log->kind->bulk_bytes;
    return bytes && bytes < most_bytes ? bytes : most_bytes;
}

int log_catch_up(struct log *log, int64_t revision, struct problem *problem)
{
    int64_t began_ms = clock_monotonic_ms();
    int status;
    do {
        status = log->kind->catch_up(log, revision, problem);
        if (status && revision > 0 && !strcmp(problem->code, BEHIND)) /* that revision may never come */
            return status;
    } while (may_try_again(log, status, began_ms));
    return status;
}

int log_take_turn(struct log *log, bool *is_mine, struct problem *problem)
{
    *is_mine = log->is_own;
    return log->kind->take_turn ? log->kind->take_turn(log, is_mine, problem) : 0;
}

void log_end_turn(struct log *log)
{
    if (log->kind->end_turn)
        log->kind->end_turn(log);
}

bool log_room(struct log *log, const char *directory, struct log_room *room)
{
    return log->kind->room && log->kind->room(log, directory, room);
}

struct log_figures log_figures(struct log *log)
{
    return log->kind->figures(log);
}

void log_interrupt(struct log *log)
{
    if (!log)
        return;
    log_end_turn(log);
    log->kind->interrupt(log);
}

void log_close(struct log *log)
{
    if (log)
        log->kind->close(log);
}

int log_is_behind(int64_t needed, int64_t reached, struct problem *problem)
{
    return problem_set(problem, 503, BEHIND,
                       "this read needs revision %" PRId64 ", and this server has only reached %" PRId64
                       "; try again. If the requested revision is from before a restore from a backup, the server "
                       "may never reach it",
                       needed, reached);
}

int log_outcome_is_unknown(struct problem *problem)
{
    return problem_set(problem, 504, "outcome_unknown",
                       "the change may or may not have been made; read the note to check, or write it again with "
                       "the same id: %s",
                       problem->message);
}
