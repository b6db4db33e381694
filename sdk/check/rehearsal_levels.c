/* rehearsal_levels.c - takes all objects through a slot, level by level, and waits for them, see rehearsal.h */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "core/base/json.h"
#include "core/loader/slot.h"
#include "sdk/check/rehearsal.h"
#include "sdk/check/watch/guard.h"
#include "sdk/check/watch/watch.h"

#define DEFAULT_POLL_MS 200
#define POLL_MS_MAX 1000 /* the check never waits longer than this, whatever the provider asks for */

size_t rehearsal_gather(struct rehearsal *rehearsal, size_t level, bool *taken, struct object **objects)
{
    json_object *types = json_get_object(rehearsal->check->plugin->description, "resource_types");
    size_t count = 0, limit = 0;
    for (size_t i = 0; i < rehearsal->count; i++) {
        struct object *object = &rehearsal->objects[i];
        if (taken[i] || object->level != level || (count && strcmp(object->type, objects[0]->type)))
            continue;
        if (!count)
            limit = (size_t)json_get_int(json_get_object(types, object->type), "batch_max", 0);
        if (limit && count == limit)
            break;
        objects[count++] = object;
        taken[i] = true;
    }
    return count;
}

static bool for_level(struct rehearsal *rehearsal, const struct batch_request *request, size_t level)
{
    AUTO_FREE bool *taken = calloc(rehearsal->count + 1, sizeof *taken);
    AUTO_FREE struct object **objects = calloc(rehearsal->count + 1, sizeof *objects);
    if (!taken || !objects)
        return check_no_memory(rehearsal->check);
    bool only_power = !strcmp(request->slot, "power"), good = true;
    for (size_t count; good && (count = rehearsal_gather(rehearsal, level, taken, objects));)
        if (!only_power || objects[0]->power)
            good = rehearsal_batch(rehearsal, request, objects, count, NULL);
    return good;
}

/* The pending objects of one type. */
static size_t gather_pending(struct rehearsal *rehearsal, struct object **objects, uint32_t *wait_ms)
{
    size_t count = 0;
    *wait_ms = POLL_MS_MAX;
    array_each(rehearsal->objects, rehearsal->count, object) {
        if (object->state != MEMORIES_STATE_PENDING || (count && strcmp(object->type, objects[0]->type)))
            continue;
        uint32_t wanted_ms = object->poll_after_ms ? object->poll_after_ms : DEFAULT_POLL_MS;
        *wait_ms = wanted_ms < *wait_ms ? wanted_ms : *wait_ms;
        objects[count++] = object;
    }
    return count;
}

bool rehearsal_wait(struct rehearsal *rehearsal)
{
    AUTO_FREE struct object **objects = calloc(rehearsal->count + 1, sizeof *objects);
    if (!objects)
        return check_no_memory(rehearsal->check);
    int64_t began_ms = clock_monotonic_ms();
    uint32_t wait_ms;
    for (size_t count; (count = gather_pending(rehearsal, objects, &wait_ms));) {
        if (clock_monotonic_ms() - began_ms > rehearsal_timeout_ms(rehearsal, objects[0]->type))
            return check_fail(
                rehearsal->check, "read",
                "report the state \"ready\" or \"broken\" in time, or raise the resource type's `timeout_s`",
                "%s is still pending after the %lld s that its type allows in `timeout_s`", objects[0]->key,
                (long long)rehearsal_timeout_ms(rehearsal, objects[0]->type) / 1000);
        if (objects[0]->poll_after_ms > rehearsal_timeout_ms(rehearsal, objects[0]->type))
            check_break(rehearsal->check, RULE_WAITING, NULL, NULL,
                        "the `poll_after_ms` of %s exceeds the `timeout_s` of its resource type", objects[0]->key);
        guard_await(objects[0]->key);
        clock_wait(wait_ms, NULL);
        struct batch_request request = { .slot = "read", .known = true, .under_way = true, .record = true };
        bool good = rehearsal_batch(rehearsal, &request, objects, count, NULL);
        guard_await(NULL);
        if (!good)
            return false;
    }
    return true;
}

bool rehearsal_expect(struct rehearsal *rehearsal, const char *slot, uint32_t state, bool nodes_only)
{
    bool good = true;
    array_each(rehearsal->objects, rehearsal->count, object) {
        if ((nodes_only && !object->power) || object->state == state)
            continue;
        check_fail(rehearsal->check, slot, NULL, "%s is %s, expected %s", object->key, state_name(object->state),
                   state_name(state));
        good = false;
    }
    return good;
}

bool rehearsal_all(struct rehearsal *rehearsal, const struct batch_request *request, bool down)
{
    bool waits = request->record && strcmp(request->slot, "read") != 0, good = true;
    for (size_t i = 0; good && i < rehearsal->levels; i++)
        good = for_level(rehearsal, request, down ? rehearsal->levels - 1 - i : i) &&
               (!waits || rehearsal_wait(rehearsal));
    return good;
}

bool rehearsal_create_below(struct rehearsal *rehearsal, size_t levels)
{
    struct batch_request request = { .slot = "create", .record = true, .power_on = rehearsal->power_on };
    if (!rehearsal_assign(rehearsal))
        return false;
    for (size_t level = 0; level < levels; level++)
        if (!for_level(rehearsal, &request, level) ||
            (rehearsal->every_twice && !for_level(rehearsal, &request, level)) || !rehearsal_wait(rehearsal))
            return false;
    return true;
}

bool rehearsal_create(struct rehearsal *rehearsal)
{
    return rehearsal_assign(rehearsal) && rehearsal_create_below(rehearsal, rehearsal->levels);
}

bool rehearsal_is_free(struct rehearsal *rehearsal)
{
    if (watch_is_self_contained() && !rehearsal_create(rehearsal))
        return false;
    if (!watch_is_self_contained())
        check_not_applicable(
            rehearsal->check,
            "the check creates no objects, because they might cost money: the plugin contacts a service "
            "or starts processes");
    return watch_is_self_contained();
}

bool rehearsal_apply(struct rehearsal *rehearsal, const char *slot, bool power_on)
{
    struct batch_request request = { .slot = slot, .known = true, .record = true, .power_on = power_on };
    return !slot_invocation(rehearsal->check->plugin, slot).slot.any ||
           rehearsal_all(rehearsal, &request, !power_on && strcmp(slot, "read"));
}

bool rehearsal_destroy(struct rehearsal *rehearsal)
{
    return rehearsal_apply(rehearsal, "destroy", false);
}
