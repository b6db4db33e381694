/* delays.c - how long a trial has waited for what, see trial_steps.h */
#include "operations/tools/trial/trial_steps.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "core/base/json.h"

static const struct delay {
    const char *name;
    const char *step;
    const char *operation; /* the step's longest phase of this kind; NULL: the whole step */
} delays[] = {
    { "create", "deploy", "create" },  { "first_boot", "deploy", "converge" }, { "health", "deploy", "balance" },
    { "visibility", "marks", NULL },   { "drain", "drain", "release" },        { "logs", "logs", NULL },
    { "disappearance", "left", NULL },
};

/* Brings the duration of the last phase up to date, and returns that phase. */
static json_object *measure_last(struct phases *phases)
{
    size_t count = json_count(phases->list);
    json_object *last = count ? json_at(phases->list, count - 1) : NULL;
    if (last)
        json_set_int(last, "ms", clock_monotonic_ms() - phases->began_ms);
    return last;
}

void phases_note(struct phases *phases, const struct memories_event *event)
{
    if (!event->operation || (event->kind != MEMORIES_EVENT_PHASE && event->kind != MEMORIES_EVENT_STARTED))
        return;
    if (!strcmp(event->operation, "trial")) /* announces the step itself */
        return;
    if (json_says(measure_last(phases), "operation", event->operation) && event->kind == MEMORIES_EVENT_STARTED)
        return;
    if (!phases->list)
        phases->list = json_object_new_array();
    json_set_string(json_add_new_object(phases->list), "operation", event->operation);
    phases->began_ms = clock_monotonic_ms();
}

json_object *phases_take(struct phases *phases)
{
    measure_last(phases);
    return STEAL(phases->list);
}

/* -1: it was not measured. */
static int64_t measured_ms(json_object *step, const char *operation)
{
    if (!json_says(step, "status", "ok"))
        return -1;
    if (!operation)
        return json_get_int(step, "ms", -1);
    int64_t longest_ms = -1;
    json_each(json_get_array(step, "phases"), phase) {
        int64_t ms = json_get_int(phase, "ms", -1);
        if (json_says(phase, "operation", operation) && ms > longest_ms)
            longest_ms = ms;
    }
    return longest_ms;
}

json_object *delays_of(json_object *steps)
{
    AUTO_JSON json_object *found = json_object_new_object();
    for (size_t i = 0; i < ARRAY_COUNT(delays); i++) {
        int64_t ms = measured_ms(json_find(steps, "name", delays[i].step), delays[i].operation);
        if (ms >= 0 && json_set_int(found, delays[i].name, ms))
            return NULL;
    }
    return STEAL(found);
}
