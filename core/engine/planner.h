/* planner.h - the state that the stages of plan_make share */
#ifndef CORE_ENGINE_PLANNER_H
#define CORE_ENGINE_PLANNER_H

#include "core/base/json.h"
#include "core/engine/plan.h"
#include "core/store/resource.h"

/* Why a resource is not left as it is. */
struct plan_cause {
    enum plan_reason why;
    const char *text; /* for people */
    bool shrinks;     /* as in struct plan_operation */
};

enum fate { FATE_KEEP, FATE_CREATE, FATE_REPLACE, FATE_UPDATE };

/* The position of an operation that is not in the plan. */
#define NO_OPERATION ((size_t)-1)

/* A key that is desired, recorded or both, with the positions of its operations in the plan. */
struct plan_item {
    const char *key;
    json_object *wanted;
    json_object *recorded;
    json_object *depends_on; /* keys of the resources that the desired one depends on */

    /* Written by plan_diff.c */
    bool is_judged;
    enum fate fate;
    bool repeats;       /* its creation is repeated with the recorded token */
    bool needs_restart; /* its update interrupts it */
    bool resizes;       /* its update changes a number in `grows` */
    struct plan_cause cause;

    /* Written by plan.c */
    size_t remove, create, update, power;
};

struct planner {
    const struct plan_request *request;
    struct plan *plan;
    /* {key: position in items}: first the desired resources in their order, then those that are only recorded. */
    json_object *index;
    struct plan_item *items;
    size_t count;
    memories_error **error;
};

static inline json_object *planner_type_of(const struct planner *planner, json_object *resource)
{
    return json_get_object(planner->request->resource_types, resource_type(resource));
}

static inline struct plan_item *planner_find(struct planner *planner, const char *key)
{
    json_object *position = json_get(planner->index, key);
    return position ? &planner->items[json_object_get_int64(position)] : NULL;
}

static inline bool plan_item_is_created(const struct plan_item *item)
{
    return item && (item->fate == FATE_CREATE || item->fate == FATE_REPLACE);
}

#endif
