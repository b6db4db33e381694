/* contexts.h - lends a bounded number of contexts to the threads of requests */
#ifndef AGENT_WEB_CONTEXTS_H
#define AGENT_WEB_CONTEXTS_H

#include <pthread.h>

#include "agent/base/settings.h"
#include "common/service/support/problem.h"

/* Each has a limit of its own, so that a slow cloud or many open tabs keep nobody from the store. */
enum context_use {
    CONTEXT_FOR_STORE,
    CONTEXT_FOR_PROVIDER,
    CONTEXT_FOR_LOGS,
    CONTEXT_USE_COUNT,
};

void contexts_open(const struct settings *settings);
/* When all have come back. */
void contexts_close(void);

/* NULL with a problem, which is 503 if too many are lent for this use. */
memories_context *contexts_borrow(enum context_use use, struct problem *problem);
void contexts_give_back(memories_context *context);
size_t contexts_count_lent(enum context_use use);

/* Cancels the calls of a context that is lent, or with NULL of all, until the thread has ended; and joins it. */
void contexts_cancel_until(memories_context *context, pthread_t thread);

/* Frees those that nobody has borrowed lately. */
void contexts_expire(void);

#endif
