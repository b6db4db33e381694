/*
 * series.h - the result of a provider's `metrics`, out of the points that a cloud's service gives
 *
 * A service has values for times and steps of its own, and may have several that make up one of ours: a machine's
 * disks, both directions of its network. All that falls into one period of the request is added up.
 */
#ifndef PLUGINS_COMMON_CLOUD_SERIES_H
#define PLUGINS_COMMON_CLOUD_SERIES_H

#include <json-c/json.h>

#include "sdk/kit/plugin.h"

struct series {
    struct memories_call *call;
    int64_t start_ms, end_ms, period_s; /* of the request */
    json_object *metrics;               /* the names that are wanted; borrowed from the request */
    json_object *sums;                  /* owned */
    int failed;                         /* memory ran out */
};

/* Reads the request, and reports an invalid period or time. Call series_clear afterwards, also after a failure. */
int32_t series_begin(struct series *series, struct memories_call *call, json_object *request);
void series_clear(struct series *series);

bool series_is_wanted(const struct series *series, const char *metric);

/* The step to ask the service for, when it has none below `least_s`: whole ones of them, no shorter than the period. */
int64_t series_step_s(const struct series *series, int64_t least_s);

/* Adds a value to the period that at_ms is in. */
void series_add(struct series *series, const char *metric, const char *node, int64_t at_ms, double value);

/* Gives the slot's result. */
int32_t series_finish(struct series *series);

/* The slot, with all of the above. `ask` adds the values of the request's resources, and reports its failures. */
int32_t series_run(struct memories_call *call, const char *request,
                   int32_t (*ask)(struct series *series, json_object *resources, void *context), void *context);

#endif
