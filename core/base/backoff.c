/* backoff.c - the pauses between tries, see backoff.h */
#include "core/base/backoff.h"

#include <memories/plugin.h>

#define TRIES 6
#define BASE_MS 200
/* With the pauses below, this takes two and a half minutes on average. */
#define THROTTLED_TRIES 20
#define THROTTLED_BASE_MS 1000
#define CAP_MS 20000

bool backoff_may_help(int32_t code)
{
    return code == MEMORIES_THROTTLED || code == MEMORIES_TRANSIENT || code == MEMORIES_TIMEOUT;
}

uint32_t backoff_tries(int32_t code)
{
    return code == MEMORIES_THROTTLED ? THROTTLED_TRIES : TRIES;
}

uint32_t backoff_ms(uint32_t attempt, int32_t code, uint32_t told_ms, uint32_t chance)
{
    uint64_t most = code == MEMORIES_THROTTLED ? THROTTLED_BASE_MS : BASE_MS;
    for (uint32_t i = 1; i < attempt && most < CAP_MS; i++)
        most *= 2;
    most = most < CAP_MS ? most : CAP_MS;
    return told_ms ? told_ms : (uint32_t)((most + 1) * chance >> 32);
}
