/* conditions.h - what each part of a deployment reports about its health (docs/operating/status.md) */
#ifndef COMMON_PRODUCT_CONDITIONS_H
#define COMMON_PRODUCT_CONDITIONS_H

#include "common/base/json.h"

/* The field of a status: [{"part", "state", "message", "needs_operator"}] */
#define CONDITIONS_FIELD "health_conditions"

#define PART_SERVICE "service"
#define PART_NODE "node"
#define PART_DATABASE "database"
#define PART_CACHE "cache"
#define PART_DATA "data"
#define PART_ARCHIVE "archive"
#define PART_CERTIFICATE "certificate"
#define PART_DISK "disk"
#define PART_GATEWAY "gateway"
#define PART_USES "uses"

#define CONDITION_OK "ok"
#define CONDITION_WARNING "warning"
#define CONDITION_STARTING "starting"
#define CONDITION_DEGRADED "degraded"
#define CONDITION_UNKNOWN "unknown"

static inline json_object *conditions_of_status(json_object *status)
{
    return json_get_array(status, CONDITIONS_FIELD);
}

/* A missing or unrecognized state is not healthy. */
static inline bool condition_is_healthy(json_object *condition)
{
    return json_says(condition, "state", CONDITION_OK) || json_says(condition, "state", CONDITION_WARNING);
}

static inline bool condition_is(json_object *condition, const char *part, const char *state)
{
    return json_says(condition, "part", part) && json_says(condition, "state", state);
}

/* NULL if the status has no such condition. Borrowed. */
static inline json_object *conditions_find(json_object *status, const char *part, const char *state)
{
    json_each(conditions_of_status(status), condition)
        if (condition_is(condition, part, state))
            return condition;
    return NULL;
}

/* Whether the status has a fault that no restart fixes. A warning is no fault. */
static inline bool conditions_need_operator(json_object *status)
{
    json_each(conditions_of_status(status), condition)
        if (!condition_is_healthy(condition) && json_get_bool(condition, "needs_operator", false))
            return true;
    return false;
}

#endif
