/* probe.h - chooses the notes that are compared with a query: all, or those of the nearest clusters */
#ifndef SERVER_SEARCH_PROBE_H
#define SERVER_SEARCH_PROBE_H

#include "server/search/comparison.h"

/* How many notes a collector has to keep for so many hits. Clusters are calibrated for the tenth. */
static inline size_t probe_limit(const struct comparison *comparison, size_t limit)
{
    return comparison->may_approximate && limit < 10 ? 10 : limit;
}

/* Offers no note twice, and each one unless it sets `is_approximate`. */
int probe_view(struct comparison *comparison, struct collector *collector, struct problem *problem);

#endif
