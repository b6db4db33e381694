/*
 * probe_queue.h - a priority queue of clusters or notes, by cosine
 *
 * Priorities are rounded to grades, with a list for each. The functions are inline for the search's inner loops.
 */
#ifndef SERVER_SEARCH_PROBE_QUEUE_H
#define SERVER_SEARCH_PROBE_QUEUE_H

#include <stdint.h>
#include <stdlib.h>
#include <sys/param.h>

#include "common/base/array.h"

#define GRADES 1024 /* between the cosines -1 and 1 */

/* A cluster or a note. */
struct item {
    struct probed_layer *probed;
    uint32_t number; /* or slot */
    float cosine;    /* of the centre; or the most that is likely for the note */
};

struct link {
    struct item item;
    uint32_t next; /* an index from 1; or 0 */
};

/* An empty queue is all zero. */
struct queue {
    struct link *links;
    size_t count, capacity;
    uint32_t firsts[GRADES + 1];
    int top; /* the highest grade of an item; 0 if there is none */
    bool failed;
};

static inline int grade_of(double cosine)
{
    double grade = (cosine + 1) * (GRADES / 2);
    return grade > 1 ? (int)MIN(grade, GRADES) : 1;
}

static inline void queue_push(struct queue *queue, float priority, struct item item)
{
    if (queue->count == queue->capacity && !ARRAY_RESERVE(queue->links, queue->capacity, queue->count + 512)) {
        queue->failed = true;
        return;
    }

    int grade = grade_of(priority);
    queue->links[queue->count++] = (struct link){ item, queue->firsts[grade] };
    queue->firsts[grade] = (uint32_t)queue->count;
    queue->top = MAX(queue->top, grade);
}

/* The queue must not be empty. */
static inline struct item queue_pop(struct queue *queue)
{
    const struct link *link = &queue->links[queue->firsts[queue->top] - 1];
    queue->firsts[queue->top] = link->next;

    while (queue->top && !queue->firsts[queue->top])
        queue->top--;
    return link->item;
}

static inline void queue_free(struct queue *queue)
{
    free(queue->links);
}

#endif
