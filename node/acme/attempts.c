/* attempts.c - a set of attempts that gateways can merge in any order, see schedule.h */
#include "node/acme/schedule.h"

#include <string.h>

static struct attempt *find(struct attempts *attempts, uint32_t id)
{
    for (size_t i = 0; i < attempts->count; i++)
        if (attempts->items[i].id == id)
            return &attempts->items[i];
    return NULL;
}

static void insert(struct attempts *attempts, struct attempt attempt)
{
    size_t place = attempts->count++;
    for (; place && attempts->items[place - 1].at > attempt.at; place--)
        attempts->items[place] = attempts->items[place - 1];
    attempts->items[place] = attempt;
}

static void drop_oldest(struct attempts *attempts, enum outcome outcome)
{
    for (size_t i = attempts->count, seen = 0; i--;)
        if (attempts->items[i].outcome == outcome && ++seen > ATTEMPTS_KEPT)
            memmove(&attempts->items[i], &attempts->items[i + 1], (--attempts->count - i) * sizeof *attempts->items);
}

bool attempts_note(struct attempts *attempts, struct attempt attempt)
{
    struct attempt *known = find(attempts, attempt.id);
    if (known && known->outcome >= attempt.outcome)
        return false;
    if (known)
        known->outcome = attempt.outcome;
    else
        insert(attempts, attempt);
    drop_oldest(attempts, attempt.outcome);
    return known || find(attempts, attempt.id);
}

bool attempts_merge(struct attempts *attempts, const struct attempts *others)
{
    bool has_news = false;
    for (size_t i = 0; i < others->count; i++)
        has_news |= attempts_note(attempts, others->items[i]);
    return has_news;
}

bool attempts_clamp(struct attempts *attempts, int64_t now)
{
    size_t past = attempts->count;
    while (past && attempts->items[past - 1].at > now)
        attempts->items[--past].at = now;
    return past < attempts->count;
}

struct attempts attempts_of_subset(const struct attempts *attempts, uint32_t subset)
{
    struct attempts same = { 0 };
    for (size_t i = 0; i < attempts->count; i++)
        if (attempts->items[i].subset == subset)
            insert(&same, attempts->items[i]);
    return same;
}

const struct attempt *attempts_last(const struct attempts *attempts)
{
    return attempts->count ? &attempts->items[attempts->count - 1] : NULL;
}

unsigned attempts_count_failures(const struct attempts *attempts)
{
    unsigned count = 0;
    while (count < attempts->count && attempts->items[attempts->count - 1 - count].outcome != OUTCOME_ISSUED)
        count++;
    return count;
}
