/* walk.c - the tests that the features of a walk have to pass, see walk.h */
#include "server/worker/vector/walk.h"

#include <string.h>

#include "common/base/clock.h"

static bool holds(const struct condition *condition, const char *values)
{
    for (size_t i = 0; i < condition->field; i++)
        values = strchr(values, '\n') + 1;
    return !strncmp(values, condition->line, strlen(condition->line));
}

bool walk_admits_values(const struct walk *walk, const char *values)
{
    for (size_t i = 0; i < walk->condition_count; i++)
        if (!holds(&walk->conditions[i], values))
            return false;
    return true;
}

void walk_offer(struct walk *walk, const struct row *row)
{
    if (!walk->box || (*row->shape && place_meets(row->shape, walk->box)))
        walk->is_over = !walk->take(row, walk->context);
}

int walk_check_time(const struct walk *walk, struct problem *problem)
{
    if (clock_monotonic_ms() < walk->deadline_ms)
        return 0;
    return problem_set(problem, 504, "timeout",
                       "the search through the features has taken too long; narrow it with a small bbox");
}
