/* condition.c - tells a trouble that lasts from one that passes by itself, see duties.h */
#include "agent/duties/duties.h"

#include "common/base/json.h"

#define LOOKS_LEAST 3

/* Counts a look into a run of alike ones, {"since_ms", "looks"}. Once that is long enough, it changes no more. */
static bool has_lasted(json_object *run, int64_t ms, int64_t now_ms)
{
    int64_t looks = json_get_int(run, "looks", 0);
    if (!looks || json_get_int(run, "since_ms", 0) > now_ms)
        json_set_int(run, "since_ms", now_ms);
    if (looks < LOOKS_LEAST)
        json_set_int(run, "looks", ++looks);
    return !ms || (looks >= LOOKS_LEAST && now_ms - json_get_int(run, "since_ms", now_ms) >= ms);
}

enum verdict condition_judge(const struct condition *condition, json_object *state, bool has_trouble, int64_t now_ms)
{
    json_object *trouble =
        has_trouble ? json_ensure_object(state, condition->name) : json_get_object(state, condition->name);
    if (!trouble)
        return has_trouble ? VERDICT_OPEN : VERDICT_FINE;
    if (has_trouble) {
        json_object_object_del(trouble, "break");
        return has_lasted(trouble, condition->begins_after_ms, now_ms) ? VERDICT_TROUBLE : VERDICT_OPEN;
    }
    if (!has_lasted(json_ensure_object(trouble, "break"), condition->ends_after_ms, now_ms))
        return VERDICT_OPEN;
    json_object_object_del(state, condition->name);
    return VERDICT_FINE;
}

int64_t condition_since_ms(const struct condition *condition, json_object *state)
{
    return json_get_int(json_get(state, condition->name), "since_ms", 0);
}
