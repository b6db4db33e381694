/*
 * schedule.h - when a certificate is ordered, and by which gateway
 *
 * Pure functions. Times are seconds since 1970, and 0 is "at once". A `life_s` of 0 is unknown, and counts as long.
 */
#ifndef NODE_ACME_SCHEDULE_H
#define NODE_ACME_SCHEDULE_H

#include <stddef.h>
#include <stdint.h>

#include "node/acme/x509.h"

/* ---- attempts.c: the latest orders of one certificate, by all gateways of a deployment ---- */

enum outcome {
    OUTCOME_UNKNOWN, /* under way, or cut off: it may have counted for any of the authority's limits */
    OUTCOME_UNSENT,  /* lego has ended before there was an order */
    OUTCOME_REFUSED,
    OUTCOME_ISSUED,
    OUTCOME_COUNT,
};

/* So many attempts are kept of each outcome, so that many cheap attempts do not push out those that count. */
#define ATTEMPTS_KEPT 16

struct attempt {
    uint32_t id; /* random */
    enum outcome outcome;
    int64_t at;      /* seconds since 1970 */
    uint32_t subset; /* a digest of the names that were ordered; 0 for all of the certificate's */
};

/* All zero is the empty set. */
struct attempts {
    struct attempt items[OUTCOME_COUNT * ATTEMPTS_KEPT + 1]; /* the latest is last */
    size_t count;
};

/* Adds an attempt, or the outcome of one that is known. Returns whether the set has changed. */
bool attempts_note(struct attempts *attempts, struct attempt attempt);
bool attempts_merge(struct attempts *attempts, const struct attempts *others);

/* Dates attempts of the future to now, so that a clock which was wrong blocks nothing. Returns whether there were any.
 */
bool attempts_clamp(struct attempts *attempts, int64_t now);

struct attempts attempts_of_subset(const struct attempts *attempts, uint32_t subset);

/* NULL if the set is empty. */
const struct attempt *attempts_last(const struct attempts *attempts);

/* How many attempts there were since the last certificate. */
unsigned attempts_count_failures(const struct attempts *attempts);

/* ---- schedule.c ---- */

/* The first gateways, by address, are the leaders: every gateway asks them. */
#define SCHEDULE_LEADERS 32

/* Of a certificate; all zero if there is none. */
struct lifetime {
    struct validity validity;
    int64_t obtained_at; /* by the clock of the gateway that has ordered it */
};

/* A gateway's place among its peers, in the order of their addresses. */
struct rank {
    unsigned position;                      /* among all, from 0 */
    unsigned heard, silent;                 /* how many of the others have answered, and have not */
    unsigned contenders, contenders_before; /* the leaders among those heard that want the same certificate */
    unsigned foreign;                       /* others that answer with another key, or have none yet */
    bool is_leader;
};

/* The certificate's life, without the time by which the authority has backdated it. */
int64_t schedule_life_s(const struct lifetime *lifetime);

int64_t schedule_renewal(const struct lifetime *lifetime, int64_t now);

/* Whether the certificate's end is so near that its order waits neither for peers nor for further names. */
bool schedule_is_urgent(const struct lifetime *lifetime, int64_t now);

/* How long a name waits whose check is doubtful, or finds another server; how long an order waits for the names that it
 * would leave out, and how long if former certificates serve the others well. */
enum grace { GRACE_DOUBTFUL, GRACE_WRONG, GRACE_SUBSET, GRACE_SERVED };
int64_t schedule_grace_s(enum grace grace, int64_t life_s);

/* The end of the backoff after failures. `changed_at`: when DNS or the settings have last changed. `not_after`: the end
 * of the certificate that serves, or 0. */
int64_t schedule_retry(const struct attempts *attempts, int64_t life_s, int64_t changed_at, int64_t not_after);

/* From when on another order stays below the authority's rate limits. Unlike a backoff, no change shortens this. */
int64_t schedule_rate_limit(const struct attempts *attempts, uint32_t subset, int64_t life_s);

/* False for a gateway whose certificate would not reach the others. */
bool schedule_may_order(const struct rank *rank, bool is_urgent);

/* How long an order waits for foreign peers to get this gateway's keys, without which they would fail the challenge.
 * `serving`: the lifetime of the certificate that serves meanwhile. */
int64_t schedule_rollout_s(const struct lifetime *serving, int64_t now);

/* How long a gateway leaves an order that is due to others. `is_reached`: port 80 has answered its own request. */
int64_t schedule_delay_s(const struct rank *rank, const struct lifetime *lifetime, unsigned failures, bool is_reached);

/* The pause between two passes over peers and DNS. `due_for_s` is negative until a certificate is due. */
int64_t schedule_pause_s(int64_t life_s, int64_t due_for_s);

#endif
