/* host_changes.c - the duty that tells how machines have changed below their nodes, until that is mended */
#include "agent/duties/duties.h"

#define PREFIX "host/"

void host_changes_run(struct visit *visit)
{
    bool runs = visit_has_goal(visit, "running");
    AUTO_JSON json_object *kept = json_object_new_object();
    json_object *changes = runs ? json_get_array(visit->status, "host_changes") : NULL;
    json_each(changes, change) {
        AUTO_FREE char *key =
            text_format(PREFIX "%s/%s", json_get_string(change, "node"), json_get_string(change, "kind"));
        if (!key || json_set_bool(kept, key, true))
            return;
        incident_begin(visit_subject(visit), key, "%s", json_get_string(change, "warning"));
    }
    /* A node that is unwell may have told nothing. */
    if (kept && (!runs || text_equals(visit_status_word(visit->status), "running")))
        incidents_dismiss(visit_subject(visit), PREFIX, kept,
                          runs
                              ? "the node no longer reports the change to its host machine that this incident was about"
                              : "the deployment is no longer supposed to be running");
}
