/*
 * certificates.c - renews a deployment's certificates, and tells of those that it can't renew
 *
 * Each call that brings the nodes up to date renews what is in the last third of its life, and restarts the nodes for
 * it. The agent leaves most of that time to a command of a person, who can choose the moment. How much is left is the
 * library's judgement, which corrects this machine's clock by the cloud's.
 *
 * State: "renewed_ms", when a renewal has succeeded, until the status shows that it has helped.
 */
#include <string.h>

#include "agent/duties/duties.h"
#include "agent/visit/act.h"

/* Two months for further attempts, before the status begins to warn. */
#define RENEWAL_DAYS 90
/* After a renewal that has changed nothing, as without the authority's key. */
#define IN_VAIN_PAUSE_MS DAY_MS
#define END_INCIDENT "certificates/end"
#define SITE_INCIDENT "certificates/site"

/* Only the user can get another one from its authority. */
static void tell_of_site(struct visit *visit)
{
    json_object *ending = json_get_array(visit->status, "site_certificates");
    const char *warning = json_count(ending) ? json_get_string(json_object_array_get_idx(ending, 0), "warning") : NULL;
    if (warning)
        incident_begin(visit_subject(visit), SITE_INCIDENT, "%s", warning);
    else
        incident_end(visit_subject(visit), SITE_INCIDENT);
}

/* Nodes take turns only while all of them work. Once their certificates have ended none seems to, and nothing else can
 * help; but what somebody has switched off stays off. */
static bool may_renew(const struct visit *visit, bool have_ended)
{
    if (!clock_has_passed(json_get_int(visit->state, "renewed_ms", 0), visit->now_ms, IN_VAIN_PAUSE_MS))
        return false;
    const char *status = json_get_string(visit->status, "status");
    return have_ended ? visit_is_settled(visit) && status && strcmp(status, "stopped") != 0
                      : visit_is_undisturbed(visit);
}

/* Returns whether it has tried. */
static bool renew(struct visit *visit, const char *end, bool have_ended)
{
    if (!may_renew(visit, have_ended) ||
        !act_begin(visit, "renewing the certificates, which %s at %s", have_ended ? "expired" : "expire", end))
        return false;
    memories_error *error = NULL;
    /* After a start the topology has more patience, which nodes need that are all restarted at once. */
    memories_deployment_free(have_ended ? memories_start(visit->context, visit->id, 0, &error)
                                        : memories_resume(visit->context, visit->id, 0, &error));
    if (act_end(visit, error) == ACT_DONE)
        json_set_int(visit->state, "renewed_ms", clock_ms());
    return true;
}

void certificates_run(struct visit *visit)
{
    if (!visit->status && visit_has_goal(visit, "running"))
        return;
    tell_of_site(visit);
    json_object *certificates = json_get_object(visit->status, "certificates");
    int64_t days_left = json_get_int(certificates, "days_left", INT64_MAX);
    if (days_left >= RENEWAL_DAYS) {
        json_object_object_del(visit->state, "renewed_ms");
        incident_end(visit_subject(visit), END_INCIDENT);
        act_forget(visit);
        return;
    }
    const char *warning = json_get_string(certificates, "warning");
    if (!renew(visit, json_get_string(certificates, "valid_until"), days_left < 0) && warning)
        incident_begin(visit_subject(visit), END_INCIDENT, "a certificate renewal is overdue: %s", warning);
}
