/* search_queue.c - shares the slots for searches among the spaces, see search_queue.h */
#include "server/api/search_queue.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/service/http/service.h"
#include "server/store/store.h"

static_assert(SEARCHES_RUNNING_MAX + SEARCHES_BUILDING_MAX < READERS_MAX,
              "concurrent searches must not use up all of the store's database connections for reading");
static_assert(READERS_MAX + 2 * SEARCHES_WAITING_MAX < SERVICE_REQUESTS_MAX, "and threads");

void search_queue_init(struct search_queue *queue, int running_max, int64_t burst_ms)
{
    *queue =
        (struct search_queue){ .running_max = running_max, .burst_ms = burst_ms, .lock = PTHREAD_MUTEX_INITIALIZER };
    TAILQ_INIT(&queue->running);
    TAILQ_INIT(&queue->waiting);
}

/* ---- With the lock ---- */

/* What is ahead of a search in a list; all of the list, if the search is not in it. */
struct ahead {
    int all, own;          /* the latter are of its space */
    int64_t own_oldest_ms; /* the first arrival among these and itself */
};

static struct ahead look_ahead(const struct queued_searches *list, const struct queued_search *search)
{
    struct ahead ahead = { .own_oldest_ms = search->arrived_ms };
    for (struct queued_search *other = TAILQ_FIRST(list); other && other != search; other = TAILQ_NEXT(other, link)) {
        ahead.all++;
        if (!strcmp(other->space, search->space) && !ahead.own++)
            ahead.own_oldest_ms = other->arrived_ms;
    }
    return ahead;
}

/* The first search of the spaces that run the fewest, if it may run. */
static struct queued_search *choose_next(const struct search_queue *queue)
{
    struct queued_search *chosen = NULL;
    int fewest = queue->running_max - queue->figures.running;
    for (struct queued_search *next = TAILQ_FIRST(&queue->waiting); next && fewest; next = TAILQ_NEXT(next, link)) {
        int running = look_ahead(&queue->running, next).own;
        if (running < fewest) {
            fewest = running;
            chosen = next;
        }
    }
    return chosen;
}

static void admit(struct search_queue *queue)
{
    for (struct queued_search *search; (search = choose_next(queue));) {
        TAILQ_REMOVE(&queue->waiting, search, link);
        TAILQ_INSERT_TAIL(&queue->running, search, link);
        queue->figures.waiting--;
        queue->figures.running++;
        search->is_running = true;
        pthread_cond_signal(&search->admitted);
    }
}

/* Beyond its share a search stays only while its space's queue moves fast. */
static bool await_admission(struct search_queue *queue, struct queued_search *search)
{
    while (!search->is_running) {
        struct ahead ahead = look_ahead(&queue->waiting, search);
        int64_t left_ms = ahead.own_oldest_ms + queue->burst_ms - clock_monotonic_ms();
        if (ahead.own < SEARCHES_WAITING_MAX - ahead.all) {
            pthread_cond_wait(&search->admitted, &queue->lock);
        } else if (left_ms > 0) {
            condition_wait(&search->admitted, &queue->lock, left_ms);
        } else {
            TAILQ_REMOVE(&queue->waiting, search, link);
            queue->figures.waiting--;
            queue->figures.refused++;
            return false;
        }
    }
    return true;
}

/* ---- Without it ---- */

int search_queue_enter(struct search_queue *queue, const char *space, struct queued_search *search,
                       struct problem *problem)
{
    *search = (struct queued_search){ .space = space, .arrived_ms = clock_monotonic_ms() };
    condition_init(&search->admitted);
    pthread_mutex_lock(&queue->lock);
    TAILQ_INSERT_TAIL(&queue->waiting, search, link);
    queue->figures.waiting++;
    admit(queue);
    bool is_admitted = await_admission(queue, search);
    pthread_mutex_unlock(&queue->lock);
    pthread_cond_destroy(&search->admitted);
    if (is_admitted)
        return 0;
    return problem_set(problem, 503, "busy",
                       "the search in the space \"%s\" was not started, because too many other searches are waiting; "
                       "try again, and send fewer at once",
                       space);
}

void search_queue_leave(struct search_queue *queue, struct queued_search *search)
{
    LOCK_SCOPE(&queue->lock);
    TAILQ_REMOVE(&queue->running, search, link);
    queue->figures.running--;
    admit(queue);
}

struct queue_figures search_queue_figures(struct search_queue *queue)
{
    LOCK_SCOPE(&queue->lock);
    return queue->figures;
}
