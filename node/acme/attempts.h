/* attempts.h - the latest orders of one certificate, by all gateways of a deployment */
#ifndef NODE_ACME_ATTEMPTS_H
#define NODE_ACME_ATTEMPTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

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

#endif
