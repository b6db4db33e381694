/*
 * scaling.c - the number of nodes follows the load
 *
 * The library decides as for `memories autoscale`, with the cooldowns that are on record, in a dry run that writes
 * nothing. The decision is carried out as an act, so that it is refused if a person has changed something meanwhile.
 *
 * State, each only while it applies:
 *
 *     "is_growing"    the way in which the last attempts went
 *     "calm_ms"       since when no change is wanted after these
 *     "blind_ms"      since when the load is not known
 *     "at_limit_ms"   when the last remark said that the load is too high for the largest number of nodes
 *     "waiting_ms"    when the last remark said that a change waits for unhealthy members
 */
#include <inttypes.h>
#include <stdio.h>

#include "agent/duties/duties.h"
#include "agent/visit/act.h"

/* The load is the mean over this time. A cloud's values come minutes late, and EC2 has one for five minutes. */
#define CHEAP_PERIOD_S 60
#define CLOUD_PERIOD_S 600
/* A load that swings around a threshold neither ends an incident nor shortens a pause. */
#define CALM_MS (10 * MINUTE_MS)
/* Longer than new nodes of a cloud take for their first values. */
#define BLIND_MS (30 * MINUTE_MS)
#define REMARK_AGAIN_MS DAY_MS
#define LOAD_INCIDENT "scaling/load"

/* ---- Asking ---- */

static int keep_decision(const char *text, void *user_data)
{
    *(json_object **)user_data = json_tokener_parse(text);
    return 0;
}

/* The document of memories_autoscale_fn. New reference. */
static json_object *ask_decision(const struct visit *visit, memories_error **error)
{
    json_object *decision = NULL;
    struct memories_autoscale_options options = MEMORIES_AUTOSCALE_OPTIONS_INIT;
    options.flags = MEMORIES_AUTOSCALE_ONCE | MEMORIES_AUTOSCALE_DRY_RUN;
    options.period_s = json_get_bool(visit->care, "is_cheap", false) ? CHEAP_PERIOD_S : CLOUD_PERIOD_S;
    options.on_decision = keep_decision;
    options.user_data = &decision;
    memories_autoscale(visit->context, visit->id, &options, error);
    return decision;
}

struct load_text {
    char text[96];
};

static struct load_text describe_load(json_object *decision)
{
    struct load_text load;
    snprintf(load.text, sizeof load.text, "the load is %.1f %% and the autoscaling target is %g %%",
             json_get_double(decision, "utilization"), json_get_double(decision, "target"));
    return load;
}

/* ---- Times in the state ---- */

/* Whether a remark of this kind may be made now. If so, the next one has to wait. */
static bool may_remark(struct visit *visit, const char *key)
{
    if (!clock_has_passed(json_get_int(visit->state, key, 0), visit->now_ms, REMARK_AGAIN_MS))
        return false;
    json_set_int(visit->state, key, visit->now_ms);
    return true;
}

static void forget_attempts(struct visit *visit)
{
    json_object_object_del(visit->state, "is_growing");
    json_object_object_del(visit->state, "calm_ms");
    act_forget(visit);
}

static void forget_blindness(struct visit *visit)
{
    json_object_object_del(visit->state, "blind_ms");
    incident_end(visit_subject(visit), LOAD_INCIDENT);
}

/* ---- What follows from a decision ---- */

/* error: NULL if the provider has answered, but without values. */
static void note_blindness(struct visit *visit, const memories_error *error)
{
    int code = memories_error_code(error);
    bool is_lasting = code == MEMORIES_INVALID || code == MEMORIES_UNSUPPORTED;
    if (code == MEMORIES_CANCELLED || (!is_lasting && !visit_has_lasted(visit, "blind_ms", BLIND_MS)))
        return;
    AUTO_FREE char *why = error ? text_of_error(error) : NULL;
    incident_begin(visit_subject(visit), LOAD_INCIDENT, "autoscaling is not working: %s",
                   why ? why : "the provider reports no values for the load metric (check with: memories metrics)");
}

static void stay(struct visit *visit, json_object *decision)
{
    int64_t count = json_get_int(decision, "count", 0);
    bool is_at_limit = count >= json_get_int(decision, "max", 0) &&
                       json_get_double(decision, "utilization") > json_get_double(decision, "target");
    if (is_at_limit && may_remark(visit, "at_limit_ms"))
        visit_remark(visit, "%s, but the configuration allows no more than the current %" PRId64 " nodes",
                     describe_load(decision).text, count);
    if (!act_attempts(visit) || visit_has_lasted(visit, "calm_ms", CALM_MS))
        forget_attempts(visit);
}

static void change(struct visit *visit, json_object *decision)
{
    const struct memories_group_size size = { json_get_string(decision, "group"),
                                              (uint32_t)json_get_int(decision, "wanted", 0) };
    int64_t count = json_get_int(decision, "count", 0);
    bool is_growing = size.count > count;
    /* That nodes could not leave must not hold up those that are needed. */
    if (json_get_bool(visit->state, "is_growing", is_growing) != is_growing)
        forget_attempts(visit);
    json_object_object_del(visit->state, "calm_ms");
    json_set_bool(visit->state, "is_growing", is_growing);
    if (!act_begin(visit, "scaling the %s nodes from %" PRId64 " to %" PRIu32 ", because %s", size.group, count,
                   size.count, describe_load(decision).text))
        return;
    memories_error *error = NULL;
    memories_deployment_free(memories_scale(visit->context, visit->id, &size, 1, 0, &error));
    /* The others have no room for the tasks of the nodes that would leave, or data would be lost. */
    if (!is_growing && memories_error_code(error) == MEMORIES_CONFLICT)
        act_refused(visit, error);
    else if (act_end(visit, error) == ACT_DONE)
        forget_attempts(visit);
}

static void follow(struct visit *visit, json_object *decision)
{
    /* A change would also start or replace the nodes that have failed, which is for the rules of healing. */
    if (json_get_int(decision, "wanted", 0) == json_get_int(decision, "count", 0))
        stay(visit, decision);
    else if (visit_is_undisturbed(visit))
        change(visit, decision);
    else if (may_remark(visit, "waiting_ms"))
        visit_remark(visit, "%s, but the deployment is not scaled until all of its nodes are healthy",
                     describe_load(decision).text);
}

void scaling_run(struct visit *visit)
{
    if (visit->care && (!json_get_bool(visit->care, "scaling", false) || !visit_has_goal(visit, "running"))) {
        forget_blindness(visit);
        forget_attempts(visit);
        return;
    }
    if (!visit->status || !visit_is_settled(visit))
        return;
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *decision = ask_decision(visit, &error);
    if (!json_get(decision, "utilization")) {
        note_blindness(visit, error);
        return;
    }
    forget_blindness(visit);
    follow(visit, decision);
}
