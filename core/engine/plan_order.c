/* plan_order.c - the edges between operations, see plan_order.h */
#include "core/engine/plan_order.h"

#include <stdlib.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"

static int add_edge(struct planner *planner, size_t first, size_t then)
{
    if (first == NO_OPERATION || then == NO_OPERATION)
        return 0;

    struct plan_operation *before = &planner->plan->operations[first];
    if (!ARRAY_RESERVE(before->successors, before->successor_capacity, before->successor_count + 1))
        return error_no_memory(planner->error);

    before->successors[before->successor_count++] = then;
    planner->plan->operations[then].wait_count++;
    return 0;
}

struct edge_search {
    struct planner *planner;
    const struct plan_item *item;
};

/* `item` depends on `key`: it is created, updated and started after it, and stopped before it. */
static int order_after(const char *key, void *user_data)
{
    struct edge_search *search = user_data;
    struct planner *planner = search->planner;
    const struct plan_item *item = search->item, *needed = planner_find(planner, key);
    if (!needed)
        return 0;

    const bool stopping = planner->request->stopped;
    const size_t before[] = { needed->create, needed->update, stopping ? NO_OPERATION : needed->power };
    const size_t after[] = { item->create, item->update, stopping ? NO_OPERATION : item->power };
    for (size_t i = 0; i < ARRAY_COUNT(before); i++)
        for (size_t k = 0; k < ARRAY_COUNT(after); k++)
            if (add_edge(planner, before[i], after[k]))
                return MEMORIES_NO_MEMORY;
    return stopping ? add_edge(planner, item->power, needed->power) : 0;
}

/* The recorded `item` depends on `key`. So `key` can only be deleted after `item` was deleted or updated. */
static int order_removal(const char *key, void *user_data)
{
    struct edge_search *search = user_data;
    const struct plan_item *item = search->item, *needed = planner_find(search->planner, key);
    if (!needed || needed->remove == NO_OPERATION)
        return 0;

    int failed = add_edge(search->planner, item->remove, needed->remove);
    if (!failed && needed->create == NO_OPERATION)
        failed = add_edge(search->planner, item->update, needed->remove);
    return failed;
}

static int order(struct planner *planner, const struct plan_item *item)
{
    struct edge_search search = { planner, item };
    return FIRST_FAILURE(add_edge(planner, item->remove, item->create), add_edge(planner, item->update, item->power),
                         graph_each_key(item->depends_on, order_after, &search),
                         graph_each_key(resource_dependencies(item->recorded), order_removal, &search));
}

size_t *plan_execution_order(const struct plan *plan, size_t *ordered)
{
    AUTO_FREE size_t *order_of = calloc(plan->count + 1, sizeof *order_of);
    AUTO_FREE size_t *waiting = calloc(plan->count + 1, sizeof *waiting);
    size_t head = 0, tail = 0;
    if (!order_of || !waiting)
        return NULL;

    for (size_t i = 0; i < plan->count; i++) {
        waiting[i] = plan->operations[i].wait_count;
        if (!waiting[i])
            order_of[tail++] = i;
    }

    for (; head < tail; head++) {
        const struct plan_operation *done = &plan->operations[order_of[head]];
        for (size_t k = 0; k < done->successor_count; k++)
            if (--waiting[done->successors[k]] == 0)
                order_of[tail++] = done->successors[k];
    }

    *ordered = tail;
    return STEAL(order_of);
}

/* The desired graph has no circle, but the operations that lead to it may: a resource must be deleted before another is
 * replaced, and can only be deleted after a third one was updated, which depends on the second. */
static int check_order(const struct plan *plan, memories_error **error)
{
    size_t ordered;
    AUTO_FREE size_t *order_of = plan_execution_order(plan, &ordered);
    if (!order_of)
        return error_no_memory(error);
    if (ordered == plan->count)
        return 0;

    AUTO_FREE bool *can_run = calloc(plan->count, sizeof *can_run);
    if (!can_run)
        return error_no_memory(error);

    for (size_t i = 0; i < ordered; i++)
        can_run[order_of[i]] = true;
    struct buffer text = { 0 };
    for (size_t i = 0; i < plan->count; i++)
        if (!can_run[i])
            buffer_printf(&text, "%s%s %s", text.length ? ", " : "", operation_name(plan->operations[i].kind),
                          plan->operations[i].key);

    AUTO_FREE char *listed = buffer_take(&text);
    return error_with_hint(error, MEMORIES_UNSUPPORTED,
                           "apply the changes in two updates: first update without the new dependency between the "
                           "resources, and then add that dependency in a second update",
                           "the planned changes can't be ordered, because they depend on each other: %s",
                           listed ? listed : "");
}

int plan_order(struct planner *planner)
{
    for (size_t i = 0; i < planner->count; i++) {
        int failed = order(planner, &planner->items[i]);
        if (failed)
            return failed;
    }

    return check_order(planner->plan, planner->error);
}
