/*
 * long_work.c - the duty that tells of work that has held a deployment for so long that it may hang
 *
 * State, only if that work seems to begin in the future: "noticed_s", when it has first seen that.
 */
#include <inttypes.h>
#include <sys/param.h>
#include <time.h>

#include "agent/duties/duties.h"

#define KEY "long-work"
/* In real time, as the library keeps it. */
#define LONGEST_USUAL_MS HOUR_MS

static int64_t find_lasted_ms(struct visit *visit, json_object *holder)
{
    int64_t now_s = time(NULL), since_s = clock_time_parse(json_get_string(holder, "since"));
    int64_t noticed_s = json_get_int(visit->state, "noticed_s", since_s);
    if (noticed_s > now_s)
        json_set_int(visit->state, "noticed_s", now_s);
    return since_s < 0 ? 0 : (now_s - MIN(noticed_s, now_s)) * SECOND_MS;
}

void long_work_run(struct visit *visit)
{
    json_object *holder = json_get(visit->record, "holder");
    if (!holder) {
        json_object_object_del(visit->state, "noticed_s");
        incident_end(visit_subject(visit), KEY);
        return;
    }
    int64_t lasted_ms = find_lasted_ms(visit, holder);
    if (lasted_ms >= LONGEST_USUAL_MS)
        incident_begin(visit_subject(visit), KEY,
                       "process %" PRId64 " of %s@%s has worked on it for %s, and meanwhile it is neither healed nor "
                       "backed up; see memories events %s, and end that process if it hangs",
                       json_get_int(holder, "pid", 0), json_get_string(holder, "user"), json_get_string(holder, "host"),
                       clock_duration_text(lasted_ms).text, visit->id);
}
