/* slots.c - limits how many deployments do the same costly work at once, see backups.h */
#include "agent/backups/backups.h"

#define SLOT_COUNT 4
#define ONE_MORE_AFTER_MS (15 * SECOND_MS)
#define ASK_AGAIN_MS (2 * SECOND_MS)

bool slots_take(struct slots *slots, struct visit *visit)
{
    pthread_mutex_lock(&slots->lock);
    int64_t now_ms = clock_ms();
    bool is_free = slots->taken < SLOT_COUNT || clock_has_passed(slots->taken_ms, now_ms, ONE_MORE_AFTER_MS);
    if (is_free) {
        slots->taken++;
        slots->taken_ms = now_ms;
    }
    pthread_mutex_unlock(&slots->lock);
    if (!is_free)
        visit_again_within(visit, ASK_AGAIN_MS);
    return is_free;
}

void slots_give_back(struct slots *slots)
{
    LOCK_SCOPE(&slots->lock);
    slots->taken--;
}
