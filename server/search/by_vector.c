/* by_vector.c - the notes of a view that are nearest to a vector, see by_vector.h */
#include "server/search/by_vector.h"

#include "common/base/cleanup.h"
#include "server/search/shortlist.h"

struct nearest {
    struct collector collector;
    struct shortlist shortlist;
};

static void take(struct collector *collector, const struct sample *samples, size_t count)
{
    struct shortlist *shortlist = &((struct nearest *)collector)->shortlist;
    for (size_t i = 0; i < count; i++)
        shortlist_offer(shortlist, &samples[i], (struct formula){ .weight = 1 });
    collector->floor = collector->aim = shortlist_threshold(shortlist);
}

int rank_by_vector(struct comparison *comparison, struct best *best, struct problem *problem)
{
    struct nearest nearest = {
        .collector = { .floor = -INFINITY, .aim = -INFINITY, .take = take },
        .shortlist.certain.limit = probe_limit(comparison, best->limit),
    };
    int status = FIRST_FAILURE(probe_view(comparison, &nearest.collector, problem),
                               database_problem(&comparison->reader->database, problem),
                               shortlist_check(&nearest.shortlist, comparison, best, problem));
    shortlist_clear(&nearest.shortlist);
    return status;
}
