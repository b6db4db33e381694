/* long_work.c - tells of work that has held a deployment for so long that it may hang, see duties.h */
#include <inttypes.h>
#include <time.h>

#include "agent/duties/duties.h"

#define KEY "long-work"
/* In real time, as the library keeps it. */
#define LONGEST_USUAL_MS HOUR_MS

void long_work_judge(const struct visit *visit)
{
    json_object *holder = json_get(visit->record, "holder");
    if (!holder) {
        incident_end(visit_subject(visit), KEY);
        return;
    }
    int64_t since_s = clock_time_parse(json_get_string(holder, "since"));
    int64_t lasted_ms = since_s < 0 ? 0 : (time(NULL) - since_s) * SECOND_MS;
    if (lasted_ms >= LONGEST_USUAL_MS)
        incident_begin(visit_subject(visit), KEY,
                       "process %" PRId64 " of %s@%s has worked on it for %s, and meanwhile it is neither healed nor "
                       "backed up; see memories events %s, and end that process if it hangs",
                       json_get_int(holder, "pid", 0), json_get_string(holder, "user"), json_get_string(holder, "host"),
                       clock_duration_text(lasted_ms).text, visit->id);
}
