/*
 * search_queue.h - bounds how many searches run and wait at once, and shares both among the spaces
 *
 * A search holds a reader of the store while it runs, and a thread of the service also while it waits. For both, a
 * space gets another slot only while it has fewer than are free. So one space takes half at most, a second one half of
 * the rest, and so on. A slot that becomes free goes to the space that has the fewest.
 */
#ifndef SERVER_API_SEARCH_QUEUE_H
#define SERVER_API_SEARCH_QUEUE_H

#include <pthread.h>
#include <stdint.h>
#include <sys/queue.h>

#include "common/service/support/problem.h"

#define SEARCHES_RUNNING_MAX 16
#define SEARCHES_BUILDING_MAX 4 /* of a second queue, for spaces whose index is being built */
#define SEARCHES_WAITING_MAX 96 /* in each queue */
#define SEARCH_BURST_MS 1000

/* One search. It lies on the stack of its thread. */
struct queued_search {
    TAILQ_ENTRY(queued_search) link;
    const char *space;
    int64_t arrived_ms;
    bool is_running;
    pthread_cond_t admitted;
};

TAILQ_HEAD(queued_searches, queued_search);

struct queue_figures {
    int running, waiting;
    uint64_t refused;
};

struct search_queue {
    int running_max;
    int64_t burst_ms; /* how long a search may wait beyond its space's share: a burst of fast ones is not refused */
    pthread_mutex_t lock;
    struct queued_searches running, waiting; /* in the order of arrival */
    struct queue_figures figures;
};

void search_queue_init(struct search_queue *queue, int running_max, int64_t burst_ms);

/* Waits until the search may run; 503 if too many wait already. The space is borrowed until the search leaves. */
int search_queue_enter(struct search_queue *queue, const char *space, struct queued_search *search,
                       struct problem *problem);
void search_queue_leave(struct search_queue *queue, struct queued_search *search);

struct queue_figures search_queue_figures(struct search_queue *queue);

#endif
