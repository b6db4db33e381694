/*
 * sites.c - the duty that tells of sites whose gateways get no certificate, or can't renew it
 *
 * State: "waiting", with a condition for each name that has no certificate yet.
 */
#include "agent/duties/duties.h"

#define PREFIX "sites/"
/* Whoever has just deployed is still creating the DNS record. */
#define WAITING_MS (15 * MINUTE_MS)

static void judge_site(struct visit *visit, json_object *site, const char *key, json_object *waiting)
{
    if (json_says(site, "status", "unknown"))
        return;
    const struct condition condition = { key, WAITING_MS, 0 };
    const char *warning = json_get_string(site, "warning");
    enum verdict verdict = condition_judge(&condition, waiting, json_says(site, "status", "waiting"), visit->now_ms);
    if (!warning)
        incident_end(visit_subject(visit), key);
    else if (verdict != VERDICT_OPEN)
        incident_begin(visit_subject(visit), key, "%s", warning);
}

void sites_run(struct visit *visit)
{
    bool runs = visit_has_goal(visit, "running");
    AUTO_JSON json_object *kept = json_object_new_object(), *waiting = json_object_new_object();
    if ((runs && !visit->status) || !kept || !waiting)
        return;
    json_object *told = runs ? json_get_array(visit->status, "sites") : NULL;
    AUTO_JSON json_object *sites = json_object_new_array();
    json_each(told, group)
        if (json_add_all(sites, json_get_array(group, "by_name")))
            return;
    json_each(sites, site) {
        AUTO_FREE char *key = text_format(PREFIX "%s", json_get_string(site, "name"));
        if (!key || json_set_bool(kept, key, true) ||
            json_take_members(waiting, json_get(visit->state, "waiting"), (const char *const[]){ key, NULL }))
            return;
        judge_site(visit, site, key, waiting);
    }
    incidents_dismiss(visit_subject(visit), PREFIX, kept,
                      runs ? "the site was removed" : "the deployment is no longer supposed to be running");
    json_object_object_del(visit->state, "waiting");
    if (json_object_object_length(waiting))
        json_set(visit->state, "waiting", STEAL(waiting));
}
