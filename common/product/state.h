/* state.h - the names of the states MEMORIES_STATE_… in documents, records and traces */
#ifndef COMMON_PRODUCT_STATE_H
#define COMMON_PRODUCT_STATE_H

#include <stdint.h>

#include <memories/plugin.h>

/* A state of a later ABI is called broken, because this version can't work with it. */
static inline const char *state_name(uint32_t state)
{
    static const char *const names[] = { "absent", "pending", "ready", "stopped", "broken", "unknown" };
    return state <= MEMORIES_STATE_UNKNOWN ? names[state] : names[MEMORIES_STATE_BROKEN];
}

#endif
