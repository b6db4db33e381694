/* majority.h - how many members a cluster can do without: one count for the commands and for the agent */
#ifndef COMMON_PRODUCT_MAJORITY_H
#define COMMON_PRODUCT_MAJORITY_H

#include "common/base/json.h"

struct majority {
    size_t voters; /* 0: the topology has no majority, or does not tell of it */
    size_t voting; /* voters that take part in a majority now */
};

/* members: those of a status. */
static inline struct majority majority_count(json_object *members)
{
    struct majority majority = { 0 };
    json_each(members, member) {
        majority.voters += json_get(member, "voting") != NULL;
        majority.voting += json_get_bool(member, "voting", false);
    }
    return majority;
}

static inline bool majority_is_lost(struct majority majority)
{
    return majority.voters && majority.voting <= majority.voters / 2;
}

/* How many of the voting members can be switched off without loss of the majority. */
static inline size_t majority_spare(struct majority majority)
{
    size_t needed = majority.voters / 2 + 1;
    return majority.voting > needed ? majority.voting - needed : 0;
}

#endif
