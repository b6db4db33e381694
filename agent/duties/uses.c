/*
 * uses.c - the duties for a deployment that uses others
 *
 * A firewall that was busy when a node came is opened later. Of variables that are out of date the agent only tells:
 * to read them again makes a new release.
 */
#include "agent/duties/duties.h"
#include "agent/visit/act.h"

#define PREFIX "uses/"

void uses_run(struct visit *visit)
{
    bool runs = visit_has_goal(visit, "running");
    AUTO_JSON json_object *kept = json_object_new_object();
    if ((runs && !visit->status) || !kept)
        return;
    json_each(json_get_array(visit->status, "uses"), other) {
        const char *warning = json_get_string(other, "warning");
        AUTO_FREE char *key = text_format(PREFIX "%s", json_get_string(other, "name"));
        if (!key || json_set_bool(kept, key, true))
            return;
        if (warning)
            incident_begin(visit_subject(visit), key, "%s", warning);
        else
            incident_end(visit_subject(visit), key);
    }
    incidents_dismiss(visit_subject(visit), PREFIX, kept,
                      runs ? "this deployment no longer uses the deployment that this incident was about"
                           : "the deployment is no longer supposed to be running");
}

void admission_run(struct visit *visit)
{
    const char *name = json_get_string(json_find_true(json_get(visit->status, "uses"), "shut_out"), "name");
    if (!name && (visit->status || !visit_has_goal(visit, "running")))
        act_forget(visit);
    if (!name || !visit_is_settled(visit) ||
        !act_begin(visit, "opening the firewall of %s to this deployment's nodes", name))
        return;
    memories_error *error = NULL;
    memories_deployment_free(memories_resume(visit->context, visit->id, 0, &error));
    act_end(visit, error);
}
