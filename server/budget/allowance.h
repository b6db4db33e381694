/*
 * allowance.h - the memory of the work that a thread is doing: one search, or the building of one segment
 *
 * Whatever grows with the query, the notes or the answer is declared here, before or just after it is allocated. All
 * threads share a third of SHARE_WORK. One that finds this used up takes the other two thirds for itself, or waits for
 * either. As that one never waits here, all get their turn. So a thread that has taken memory must not wait for a lock
 * which another may hold while taking some.
 */
#ifndef SERVER_BUDGET_ALLOWANCE_H
#define SERVER_BUDGET_ALLOWANCE_H

#include <stddef.h>

/* The most that one thread can take. */
size_t allowance_bytes_max(void);

/* It may wait. False if the work needs more than that: it has to end as if memory had run out. */
bool allowance_take(size_t bytes);

/* Whether that has happened since the last release. */
bool allowance_is_exceeded(void);

/* The thread has freed all that it took. */
void allowance_release(void);

#endif
