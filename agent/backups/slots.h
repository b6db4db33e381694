/*
 * slots.h - keeps all deployments from beginning the same costly work at once, as they would after a downtime
 *
 * A few may work at a time. Slow ones don't hold up the rest: one more may begin whenever none has for a while.
 */
#ifndef AGENT_BACKUPS_SLOTS_H
#define AGENT_BACKUPS_SLOTS_H

#include <pthread.h>

#include "agent/visit/visit.h"

struct slots {
    pthread_mutex_t lock;
    unsigned taken;
    int64_t taken_ms; /* of the last */
};
#define SLOTS_INIT                        \
    {                                     \
        .lock = PTHREAD_MUTEX_INITIALIZER \
    }

/* false: not now; the visit is repeated soon. */
bool slots_take(struct slots *slots, struct visit *visit);
void slots_give_back(struct slots *slots);

#endif
