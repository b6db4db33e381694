/* backoff.h - the pauses between tries, and their number */
#ifndef CORE_BASE_BACKOFF_H
#define CORE_BASE_BACKOFF_H

#include <stdint.h>

/* Whether a failure with `code` (MEMORIES_…) may pass by itself. */
bool backoff_may_help(int32_t code);

/* How often to try in all, if the last try ended with `code` (MEMORIES_…). After MEMORIES_THROTTLED the tries go on for
 * minutes: the limit may belong to an account that others use too, and it always passes. */
uint32_t backoff_tries(int32_t code);

/* The pause before try n + 1. told_ms: what the other side has asked for. If it is 0, the pause is random, up to
 * min(cap, base * 2^(n-1)), with a longer base for MEMORIES_THROTTLED. chance: a random number from the caller; tasks
 * with the same number wait together. */
uint32_t backoff_ms(uint32_t attempt, int32_t code, uint32_t told_ms, uint32_t chance);

#endif
