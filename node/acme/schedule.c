/* schedule.c - renewal, backoff, limits and ranks; see schedule.h */
#include "node/acme/schedule.h"

#include <sys/param.h>

#define MINUTE INT64_C(60)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)

#define SHORT_LIFE_S (10 * DAY)
#define BACKDATED_MAX_S DAY
#define CLOCK_SKEW_MAX_S (5 * MINUTE)
#define WAIT_MIN_S 2

/* Let's Encrypt issues 5 certificates for a set of names, and then one each 34 hours. It allows 5 failures an hour. One
 * of each is left for a deployment that has lost all its disks. */
#define CERTIFICATES_AT_ONCE 4
#define CERTIFICATES_OF_ALL_SUBSETS 8 /* of the 50 that a domain gets in a week */
#define CERTIFICATE_EVERY_S (42 * HOUR)
#define FAILURES_AN_HOUR 4
#define FAILURES_A_DAY 12
#define FLAPPING_FAILURES_A_DAY 2 /* an account is paused after 1152 in a row, of which one a day is forgiven */

#define ISOLATED_ORDERERS_MAX 3
#define FIRST_ORDER_STEP_S 8

/* wait_s, but at most life_s / parts, so that short-lived certificates get short waits. */
static int64_t scaled(int64_t wait_s, int64_t life_s, int parts)
{
    return life_s ? MIN(wait_s, MAX(life_s / parts, WAIT_MIN_S)) : wait_s;
}

int64_t schedule_life_s(const struct lifetime *lifetime)
{
    int64_t stated_s = lifetime->validity.not_after - lifetime->validity.not_before;
    int64_t backdated_s = lifetime->obtained_at - lifetime->validity.not_before;
    return backdated_s > 0 && backdated_s < stated_s ? stated_s - MIN(backdated_s, BACKDATED_MAX_S) : stated_s;
}

int64_t schedule_renewal(const struct lifetime *lifetime, int64_t now)
{
    int64_t life_s = schedule_life_s(lifetime);
    int64_t due = lifetime->validity.not_after - life_s / (life_s < SHORT_LIFE_S ? 2 : 3);
    if (lifetime->obtained_at > now + CLOCK_SKEW_MAX_S)
        return due;
    /* To a clock that is far ahead, each new certificate looks old. */
    return MAX(due, lifetime->obtained_at + life_s / 4);
}

bool schedule_is_urgent(const struct lifetime *lifetime, int64_t now)
{
    return lifetime->validity.not_after && lifetime->validity.not_after - now <= schedule_life_s(lifetime) / 6;
}

int64_t schedule_grace_s(enum grace grace, int64_t life_s)
{
    static const int waits[][2] = { [GRACE_DOUBTFUL] = { 30, 24 },
                                    [GRACE_WRONG] = { 3 * MINUTE, 8 },
                                    [GRACE_SUBSET] = { 45, 16 },
                                    [GRACE_SERVED] = { 15 * MINUTE, 4 } };
    return scaled(waits[grace][0], life_s, waits[grace][1]);
}

static int64_t grow(int64_t first_s, int factor, unsigned failures, int64_t most_s)
{
    int64_t wait_s = first_s;
    for (unsigned i = 1; i < failures && wait_s < most_s; i++)
        wait_s *= factor;
    return MIN(wait_s, most_s);
}

static bool may_be(const struct attempt *attempt, enum outcome outcome)
{
    return attempt->outcome == outcome || attempt->outcome == OUTCOME_UNKNOWN;
}

/* A token bucket, like the authority's. */
static int64_t allow_certificate(const struct attempts *attempts, int at_once, int64_t every_s)
{
    int64_t full_at = 0;
    for (size_t i = 0; i < attempts->count; i++)
        if (may_be(&attempts->items[i], OUTCOME_ISSUED))
            full_at = MAX(full_at, attempts->items[i].at) + every_s;
    return full_at - (at_once - 1) * every_s;
}

static int64_t allow_failure(const struct attempts *attempts, unsigned most, int64_t window_s)
{
    for (size_t i = attempts->count; i--;)
        if (may_be(&attempts->items[i], OUTCOME_REFUSED) && !--most)
            return attempts->items[i].at + window_s;
    return 0;
}

int64_t schedule_retry(const struct attempts *attempts, int64_t life_s, int64_t changed_at, int64_t not_after)
{
    unsigned failures = attempts_count_failures(attempts), sent = 0;
    if (!failures)
        return 0;
    const struct attempt *last = attempts_last(attempts);
    for (size_t i = attempts->count - failures; i < attempts->count; i++)
        sent += attempts->items[i].outcome != OUTCOME_UNSENT;
    /* A change ends the backoff. After very many failures it may be DNS that flaps, which gets few orders a day. */
    if (changed_at > last->at)
        return sent < ATTEMPTS_KEPT ? 0 : allow_failure(attempts, FLAPPING_FAILURES_A_DAY, scaled(DAY, life_s, 4));
    int64_t first_s = scaled(MINUTE, life_s, 24);
    int64_t wait_s = last->outcome == OUTCOME_UNSENT
                         ? grow(MIN(first_s, 10), 2, failures - sent, scaled(10 * MINUTE, life_s, 8))
                         : grow(first_s, 10, sent, scaled(sent < ATTEMPTS_KEPT ? 6 * HOUR : DAY, life_s, 4));
    if (not_after > last->at)
        wait_s = MIN(wait_s, MAX((not_after - last->at) / 4, first_s));
    return last->at + wait_s;
}

int64_t schedule_rate_limit(const struct attempts *attempts, uint32_t subset, int64_t life_s)
{
    const struct attempts same = attempts_of_subset(attempts, subset);
    int64_t every_s = scaled(CERTIFICATE_EVERY_S, life_s, 4);
    int64_t by_certificates = MAX(allow_certificate(&same, CERTIFICATES_AT_ONCE, every_s),
                                  allow_certificate(attempts, CERTIFICATES_OF_ALL_SUBSETS, every_s));
    int64_t by_hour = allow_failure(attempts, FAILURES_AN_HOUR, scaled(HOUR, life_s, 3));
    int64_t by_day = allow_failure(attempts, FAILURES_A_DAY, scaled(DAY, life_s, 1));
    return MAX(by_certificates, MAX(by_hour, by_day));
}

bool schedule_may_order(const struct rank *rank, bool is_urgent)
{
    if (!rank->heard)
        return rank->position < ISOLATED_ORDERERS_MAX || is_urgent;
    return rank->is_leader || !rank->contenders;
}

int64_t schedule_rollout_s(const struct lifetime *serving, int64_t now)
{
    return MAX(MIN((serving->validity.not_after - now) / 3, 15 * MINUTE), 2 * FIRST_ORDER_STEP_S);
}

int64_t schedule_delay_s(const struct rank *rank, const struct lifetime *lifetime, unsigned failures, bool is_reached)
{
    /* After a failure the next gateway is first: the fault may be a node's own. */
    unsigned count = rank->contenders + 1, steps = (rank->contenders_before + count - failures % count) % count;
    /* A silent peer may be starting, with the certificate on its disk; a balancer may not have found its members yet.
     */
    steps += (rank->silent ? 1 : 0) + (is_reached ? 0 : 2);
    int64_t life_s = schedule_life_s(lifetime);
    return steps * (life_s ? scaled(MINUTE, life_s, 24) : FIRST_ORDER_STEP_S);
}

int64_t schedule_pause_s(int64_t life_s, int64_t due_for_s)
{
    if (due_for_s < 0)
        return MIN(scaled(MINUTE, life_s, 12), -due_for_s);
    return scaled(due_for_s < 10 * MINUTE ? 5 : 20, life_s, 24);
}
