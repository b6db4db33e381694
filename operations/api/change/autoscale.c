/*
 * autoscale.c - the number of nodes follows the load
 *
 * Target tracking: there are as many nodes as would bring the mean load to the target. While the load is within a tenth
 * of the target nothing changes, so that the number does not swing. Nodes are removed only if the load would still be
 * below the target afterwards.
 */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/api/change/scale.h"
#include "operations/api/inspect/metrics.h"

#define INTERVAL_S 15
#define PERIOD_S 60
#define COOLDOWN_S 300
#define TOLERANCE 0.1

/* The measurements that a decision is made from, and the decision. */
struct decision {
    const char *group;
    int64_t count, wanted, min, max;
    double target, utilization;
    int64_t up_cooldown_s, down_cooldown_s;
    int64_t up_ms, down_ms; /* when nodes were last added, and last removed */
    size_t measured;        /* number of nodes that have a measurement */
    uint32_t period_s;
    int64_t now_ms;
    const char *action; /* "none", "up", "down" */
    const char *reason;
};

/* ---- Looking ---- */

static int not_scaled(json_object *record, const char *what, const char *hint, memories_error **error)
{
    return error_with_hint(error, MEMORIES_INVALID, hint, "%s can't be autoscaled: %s", record_id(record), what);
}

/* A time in the future is from before the clock was set back. It would hold up all scaling until it has come again. */
static int64_t past_ms(json_object *scaled, const char *key, int64_t now_ms)
{
    int64_t ms = json_get_int(scaled, key, 0);
    return ms > now_ms + COOLDOWN_S * 1000 ? 0 : ms;
}

static int read_wish(json_object *record, struct decision *decision, memories_error **error)
{
    json_object *scaling = json_get_object(record_spec(record), "scaling");
    json_object *scaled = record_scaled(record);
    decision->group = json_get_string(scaling, "automatic");
    if (!decision->group)
        return not_scaled(record, "the deployment's topology has no scalable group of nodes",
                          "use a topology that scales: see man memories-autoscale", error);
    json_object *group = json_get_object(json_get_object(scaling, "groups"), decision->group);
    json_object *target = json_get(scaling, "target_cpu_utilization");
    decision->count = json_get_int(group, "count", 0);
    decision->min = json_get_int(group, "min", 1);
    decision->max = json_get_int(group, "max", 0);
    decision->target = target ? json_object_get_double(target) : 0;
    decision->up_cooldown_s = json_get_int(scaling, "scale_up_cooldown", COOLDOWN_S);
    decision->down_cooldown_s = json_get_int(scaling, "scale_down_cooldown", COOLDOWN_S);
    decision->up_ms = past_ms(scaled, "up_ms", decision->now_ms);
    decision->down_ms = past_ms(scaled, "down_ms", decision->now_ms);
    if (!target)
        return not_scaled(record, "the deployment has no target CPU utilization",
                          "set config.scaling.target_cpu_utilization (memories update)", error);
    const char *key = json_get_string(group, "max_config");
    AUTO_FREE char *hint = text_format("set config.%s (memories update)", key ? key : "swarm.max_nodes");
    return decision->max ? 0
           : hint        ? not_scaled(record, "the deployment has no maximum number of nodes", hint, error)
                         : error_no_memory(error);
}

/* {name: true} of the group's nodes. */
static json_object *group_nodes(json_object *record, const char *group)
{
    AUTO_JSON json_object *names = json_object_new_object();
    json_each(record_nodes(record), node)
        if (!strcmp(json_get_string(node, "role"), group) && json_set_bool(names, json_get_string(node, "name"), true))
            return NULL;
    return STEAL(names);
}

static double mean_of(json_object *points)
{
    double sum = 0;
    json_each(points, point)
        sum += json_get_double(point, "value");
    return sum / (double)json_count(points);
}

/* Measures the load since the last change: earlier values say nothing about the nodes that exist now. */
static int measure(struct session *session, struct decision *decision, memories_error **error)
{
    int64_t changed = MAX(decision->up_ms, decision->down_ms);
    int64_t begin = MAX(decision->now_ms - (int64_t)decision->period_s * 1000, changed);
    if (begin >= decision->now_ms)
        return 0;
    AUTO_JSON json_object *names = group_nodes(session->record, decision->group);
    AUTO_JSON json_object *nodes =
        metrics_of_nodes(session, "cpu_utilization", begin, decision->now_ms, decision->period_s, error);
    double sum = 0;
    json_each_while(nodes, node, names) {
        json_object *points = json_get_array(node, "points");
        if (!json_count(points) || !json_get(names, json_get_string(node, "node")))
            continue;
        sum += mean_of(points);
        decision->measured++;
    }
    if (decision->measured)
        decision->utilization = sum / (double)decision->measured;
    return nodes ? (names ? 0 : error_no_memory(error)) : MEMORIES_FAILED;
}

/* ---- Deciding: pure ---- */

static void none(struct decision *decision, const char *reason)
{
    decision->action = "none";
    decision->wanted = decision->count;
    decision->reason = reason;
}

static int64_t seconds_since(const struct decision *decision, int64_t ms)
{
    return ms ? (decision->now_ms - ms) / 1000 : INT64_MAX;
}

static void decide(struct decision *decision)
{
    double ratio = decision->utilization / decision->target;
    int64_t last = decision->up_ms > decision->down_ms ? decision->up_ms : decision->down_ms;
    if (!decision->measured || fabs(ratio - 1) <= TOLERANCE) {
        none(decision, decision->measured ? "the load is near the target" : "nothing is measured yet");
        return;
    }
    decision->wanted = (int64_t)ceil((double)decision->count * ratio);
    decision->wanted = MIN(MAX(decision->wanted, decision->min), decision->max);
    if (decision->wanted == decision->count)
        none(decision,
             ratio > 1 ? "the load is above the target, but the deployment already has the largest number of nodes "
                         "allowed"
                       : "the load is below the target, but removing a node would raise the load above the target or "
                         "leave fewer nodes than the minimum");
    else if (decision->wanted > decision->count && seconds_since(decision, decision->up_ms) < decision->up_cooldown_s)
        none(decision, "the load is above the target, but nodes were added recently, and scale_up_cooldown has not "
                       "passed yet");
    else if (decision->wanted < decision->count && seconds_since(decision, last) < decision->down_cooldown_s)
        none(decision, "the load is below the target, but the number of nodes changed recently, and "
                       "scale_down_cooldown has not passed yet");
    else {
        decision->action = decision->wanted > decision->count ? "up" : "down";
        decision->reason = ratio > 1 ? "the load is above the target" : "the load is below the target";
    }
}

/* A percentage with one decimal. */
static json_object *percent(double value)
{
    return json_object_new_double_s(value, SHORT_TEXT(32, "%.1f", value));
}

static json_object *decision_json(const struct decision *decision, bool dry_run)
{
    AUTO_JSON json_object *json = json_build(
        JSON_TEXT("at", CLOCK_TEXT(decision->now_ms, false)), JSON_TEXT("action", decision->action),
        JSON_TEXT("reason", decision->reason), JSON_TEXT("group", decision->group), JSON_INT("count", decision->count),
        JSON_INT("wanted", decision->wanted), JSON_INT("min", decision->min), JSON_INT("max", decision->max));
    int failed = !json || json_set(json, "utilization", decision->measured ? percent(decision->utilization) : NULL) ||
                 json_set(json, "target", percent(decision->target)) ||
                 json_fill(json, JSON_INT("nodes", (int64_t)decision->measured),
                           JSON_INT("period_s", decision->period_s), JSON_BOOL("dry_run", dry_run));
    return failed ? NULL : STEAL(json);
}

/* ---- Acting ---- */

struct loop {
    memories_context *context;
    const char *id;
    struct memories_autoscale_options options;
    const char *last; /* the last reason in the audit trail: one of the literals above, or `refusal` */
    bool is_dry_run, is_once;
    bool ended;               /* the caller's on_decision has asked for the end */
    char *refusal;            /* owned: why the topology refused the last change; NULL: it accepted it */
    int64_t refused;          /* the number of nodes that it refused */
    int64_t refused_until_ms; /* the topology is not asked for this number again before that time */
};

static bool acts(const struct decision *decision)
{
    return strcmp(decision->action, "none") != 0;
}

/* Writes to the audit trail: every change of the number, and every other decision whose reason is new. */
static int record_decision(struct loop *loop, struct session *session, const struct decision *decision,
                           json_object *json, memories_error **error)
{
    if (loop->is_dry_run || (!acts(decision) && loop->last == decision->reason))
        return 0;
    loop->last = decision->reason;
    return store_audit_add(session->store, session->id, "autoscale", json, error);
}

static int make_decision(struct session *session, struct decision *decision, memories_error **error)
{
    int failed = read_wish(session->record, decision, error);
    const char *status = record_status(session->record);
    if (failed)
        return failed;
    if (record_is_leased(session->record)) {
        none(decision, "another operation on the deployment is in progress");
    } else if (strcmp(status, "running")) {
        none(decision, "the deployment is not running");
    } else {
        failed = measure(session, decision, error);
        if (!failed)
            decide(decision);
    }
    return failed;
}

static int act(struct loop *loop, const struct decision *decision, memories_error **error)
{
    const struct memories_group_size size = { decision->group, (uint32_t)decision->wanted };
    AUTO_ERROR memories_error *problem = NULL;
    memories_deployment *deployment = scale_nodes(loop->context, loop->id, &size, 1, 0, &problem);
    memories_deployment_free(deployment);
    if (deployment)
        return 0;
    int code = memories_error_code(problem);
    /* another process has changed the deployment at the same time; the next look sees the result */
    if (code == MEMORIES_BUSY && !loop->is_once)
        return 0;
    /* The nodes that would leave can't: the others have no room for their tasks, or data would be lost. This may
     * change, so the loop goes on. */
    if (code == MEMORIES_CONFLICT && !loop->is_once) {
        free(loop->refusal);
        loop->refusal = strdup(memories_error_message(problem));
        loop->refused = decision->wanted;
        loop->refused_until_ms = decision->now_ms + decision->down_cooldown_s * 1000;
        return loop->refusal ? 0 : error_no_memory(error);
    }
    return error_move(error, STEAL(problem));
}

static bool was_refused(const struct loop *loop, const struct decision *decision)
{
    return acts(decision) && loop->refusal && loop->refused == decision->wanted &&
           decision->now_ms < loop->refused_until_ms;
}

static int take_turn(struct loop *loop, struct session *session, memories_error **error)
{
    struct decision decision = { .period_s = loop->options.period_s, .now_ms = clock_now_ms() };
    int failed = make_decision(session, &decision, error);
    if (failed)
        return failed;
    if (was_refused(loop, &decision))
        none(&decision, loop->refusal);
    AUTO_JSON json_object *json = decision_json(&decision, loop->is_dry_run);
    AUTO_FREE char *text = json_text(json);
    failed = text ? record_decision(loop, session, &decision, json, error) : error_no_memory(error);
    if (!failed && loop->options.on_decision)
        loop->ended = loop->options.on_decision(text, loop->options.user_data) != 0;
    return !failed && acts(&decision) && !loop->is_dry_run ? act(loop, &decision, error) : failed;
}

int memories_autoscale(memories_context *context, const char *id, const struct memories_autoscale_options *options,
                       memories_error **error)
{
    struct loop loop = { .context = context, .id = id, .options = MEMORIES_AUTOSCALE_OPTIONS_INIT };
    context_begin(context);
    if (ARGUMENT_OPTIONS(memories_autoscale_options, user_data, &loop.options, options, error) ||
        argument_flags(loop.options.flags, MEMORIES_AUTOSCALE_ONCE | MEMORIES_AUTOSCALE_DRY_RUN, error))
        return MEMORIES_INVALID;
    loop.is_dry_run = loop.options.flags & MEMORIES_AUTOSCALE_DRY_RUN;
    loop.is_once = loop.options.flags & MEMORIES_AUTOSCALE_ONCE;
    if (!loop.options.interval_s)
        loop.options.interval_s = INTERVAL_S;
    if (!loop.options.period_s)
        loop.options.period_s = PERIOD_S;
    for (;;) {
        context_set_limit(context, context->patience_ms); /* for each turn */
        struct session *session = session_find(context, id, error);
        int failed = session ? take_turn(&loop, session, error) : MEMORIES_FAILED;
        bool last = failed || loop.ended || loop.is_once;
        if (!last)
            clock_wait((int64_t)loop.options.interval_s * 1000, &session->context->cancel);
        session_free(session);
        if (last || atomic_load(&loop.context->cancel) != 0) {
            free(loop.refusal);
            return failed;
        }
    }
}
