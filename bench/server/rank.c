/*
 * rank.c - searches a store without HTTP: rank DIRECTORY
 *
 * Each line of the input is the body of a search. Each line of the output has the CPU time in nanoseconds from the
 * parsed query to its first hit, and the ids of all hits. The ranking is complete by then, and one note has been read.
 */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "server/budget/budget.h"
#include "server/search/search.h"

struct answer {
    int64_t ranked_ns;
    struct buffer ids;
};

static int64_t thread_time_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
}

static int take_hit(const struct hit *hit, void *context, struct problem *problem)
{
    struct answer *answer = context;
    answer->ranked_ns = answer->ranked_ns ?: thread_time_ns();
    buffer_printf(&answer->ids, " %s", hit->note.id);
    return 0;
}

static int answer_line(struct search *search, const char *line, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct query query;
    if (query_parse(line, strlen(line), &arena, &query, problem))
        return problem->status;
    query.filter.space = "default";

    struct answer answer = { 0 };
    struct search_outcome outcome;
    int64_t began_ns = thread_time_ns();
    int status = search_run(search, &query, take_hit, &answer, &outcome, problem);
    printf("%" PRId64 "%s\n", (answer.ranked_ns ?: thread_time_ns()) - began_ns, answer.ids.data ?: "");
    fflush(stdout);
    buffer_clear(&answer.ids);
    return status;
}

int main(int argc, char **argv)
{
    struct store *store = NULL;
    struct search *search = NULL;
    struct problem problem;
    if (argc != 2) {
        fputs("usage: rank DIRECTORY\n", stderr);
        return 2;
    }
    limit_apply(0);
    int status =
        FIRST_FAILURE(store_open(argv[1], STORE_PRIMARY, &store, &problem), search_open(store, &search, &problem));

    AUTO_FREE char *line = NULL;
    for (size_t capacity = 0; !status && getline(&line, &capacity, stdin) > 0;) {
        status = answer_line(search, line, &problem);
        while (search_pending(search) || store_figures(store).is_checking) /* they would disturb the next search */
            poll(NULL, 0, 100);
    }

    if (status)
        fprintf(stderr, "rank: %s\n", problem.message);
    search_close(search);
    store_close(store);
    return status != 0;
}
