/* space.c - the duty that tells of low disk space, in one incident. State: "low", {node: {mount point: true}}. */
#include "agent/duties/duties.h"

/* A disk that hovers around the limit is told of once. */
#define RELIEVED_BELOW_PERCENT 80

void space_run(struct visit *visit)
{
    json_object *disks = json_get_array(visit->status, "space");
    bool runs = visit_has_goal(visit, "running"), is_over = disks || !runs;
    json_each(disks, disk) {
        const char *node = json_get_string(disk, "node"), *path = json_get_string(disk, "path");
        if (json_get(disk, "low"))
            json_set_bool(json_ensure_object(json_ensure_object(visit->state, "low"), node), path, true);
        if (json_get(disk, "warning"))
            incident_begin(visit_subject(visit), visit->duty, "%s", json_get_string(disk, "warning"));
        json_object *were_low = json_get(json_get(visit->state, "low"), node);
        if (path ? json_get(were_low, path) && json_get_int(disk, "used_percent", 0) >= RELIEVED_BELOW_PERCENT
                 : !!were_low)
            is_over = false;
    }
    if (is_over)
        json_object_object_del(visit->state, "low");
    if (is_over && runs)
        incident_end(visit_subject(visit), visit->duty);
    else if (is_over)
        incidents_dismiss(visit_subject(visit), visit->duty, NULL,
                          "the deployment is no longer supposed to be running");
}
