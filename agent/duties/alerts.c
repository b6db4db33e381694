/*
 * alerts.c - the duty that tells of `monitoring.alerts` where the provider does not
 *
 * Each alert of the configuration is one incident, on however many nodes it is raised. Its state has, under the
 * incident's key, the condition (condition.c) with the "node" on which it was seen last.
 */

#include "agent/duties/duties.h"
#include "common/base/json.h"

#define KEY_PREFIX "alerts/"
/* Metrics come late and with gaps. Nodes that raise alerts themselves have waited already before they end one. */
#define METRICS_END_AFTER_MS (5 * MINUTE_MS)

static const struct condition unwatched = { KEY_PREFIX "unwatched", 10 * MINUTE_MS, MINUTE_MS };

/* "alerts/cpu/80/300", for a rule of the configuration and for an alert that it has raised. */
static char *key_of(json_object *alert)
{
    return text_format(KEY_PREFIX "%s/%.10g/%lld", json_get_string(alert, "type"), json_get_double(alert, "threshold"),
                       (long long)json_get_int(alert, "duration_s", 0));
}

/* {key: [alerts]}. New reference; NULL: no memory. */
static json_object *group_by_key(json_object *alerts)
{
    AUTO_JSON json_object *groups = json_object_new_object();
    json_each(alerts, alert) {
        AUTO_FREE char *key = key_of(alert);
        if (!key || json_add(json_ensure_array(groups, key), json_ref(alert)))
            return NULL;
    }
    return STEAL(groups);
}

/* A node that hangs or is lost reports no alert, which does not mean that it has none. */
static bool is_silent(json_object *status, const char *node)
{
    json_object *member = json_find(json_get(status, "members"), "name", node);
    return json_has_string(json_get(status, "silent_nodes"), node) || !json_get_bool(member, "healthy", true);
}

/* rules: those with this key, which differ only in who is told. */
static void tell(struct visit *visit, const char *key, json_object *rules, json_object *raised)
{
    const char *message = json_get_string(json_object_array_get_idx(raised, 0), "message");
    size_t others = json_count(raised) / json_count(rules);
    others -= others > 0;
    struct subject subject = visit_subject(visit);
    json_each(rules, rule) {
        subject.addresses = json_get_array(rule, "notify");
        if (others)
            incident_begin(subject, key, "%s; the same alert was raised on %zu more node%s", message, others,
                           others > 1 ? "s" : "");
        else
            incident_begin(subject, key, "%s", message);
    }
}

static void judge(struct visit *visit, const char *key, json_object *rules, json_object *raised)
{
    const char *node = json_get_string(json_get(visit->state, key), "node");
    bool is_space = json_find(rules, "type", "space"); /* a status has these at once, whatever their duration */
    json_object *disk = is_space && node ? json_find(json_get(visit->status, "space"), "node", node) : NULL;
    if (!raised && (is_space ? disk && !json_get(disk, "path") : is_silent(visit->status, node)))
        return;
    bool wavers = is_space || json_get_bool(visit->care, "alerts_need_metrics", false);
    const struct condition condition = { key, is_space ? json_get_int(json_at(rules, 0), "duration_s", 0) * 1000 : 0,
                                         wavers ? METRICS_END_AFTER_MS : 0 };
    enum verdict verdict = condition_judge(&condition, visit->state, raised != NULL, visit->now_ms);
    if (verdict == VERDICT_FINE)
        incident_end(visit_subject(visit), key);
    if (verdict != VERDICT_TROUBLE)
        return;
    json_set_string(json_get(visit->state, key), "node", json_get_string(json_object_array_get_idx(raised, 0), "node"));
    tell(visit, key, rules, raised);
}

/* The document of memories_alerts, or NULL. What keeps alerts from being watched is an incident itself. */
static json_object *ask_metrics(struct visit *visit)
{
    AUTO_ERROR memories_error *error = NULL;
    json_object *answer = document_take(memories_alerts(visit->context, visit->id, &error));
    AUTO_FREE char *failure = error ? text_of_error(error) : NULL;
    const char *why = error ? failure : json_get_string(answer, "warning");
    enum verdict verdict = condition_judge(&unwatched, visit->state, why != NULL, visit->now_ms);
    if (verdict == VERDICT_TROUBLE)
        incident_begin(visit_subject(visit), unwatched.name, "some alerts in monitoring.alerts can't be evaluated: %s",
                       why);
    if (verdict == VERDICT_FINE)
        incident_end(visit_subject(visit), unwatched.name);
    return answer;
}

/* wanted: {key: anything}, or NULL. */
static void forget_others(struct visit *visit, json_object *wanted, const char *ending)
{
    incidents_dismiss(visit_subject(visit), KEY_PREFIX, wanted, ending);
    json_each_member(visit->state, key, unused)
        if (!json_get(wanted, key))
            json_object_object_del(visit->state, key);
}

void alerts_run(struct visit *visit)
{
    if (!visit_has_goal(visit, "running"))
        forget_others(visit, NULL, "the deployment is no longer supposed to be running");
    AUTO_JSON json_object *wanted = visit->status ? group_by_key(json_get_array(visit->care, "alerts")) : NULL;
    bool needs_metrics = json_get_bool(visit->care, "alerts_need_metrics", false);
    if (!wanted || (needs_metrics && json_set_bool(wanted, unwatched.name, true)))
        return;
    forget_others(visit, wanted, "the configuration no longer has this alert");
    json_object_object_del(wanted, unwatched.name);

    AUTO_JSON json_object *report = needs_metrics ? ask_metrics(visit) : json_ref(visit->status);
    AUTO_JSON json_object *raised = report ? group_by_key(json_get_array(report, "alerts")) : NULL;
    AUTO_JSON json_object *in_status = group_by_key(json_get_array(visit->status, "alerts"));
    json_each_member(wanted, key, rules) {
        json_object *source = json_find(rules, "type", "space") ? in_status : raised;
        if (source)
            judge(visit, key, rules, json_get(source, key));
    }
}
