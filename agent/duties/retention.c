/*
 * retention.c - the duty that keeps `logging.retention_days` where no node runs that would
 *
 * A provider that keeps logs on this machine deletes what has expired before it reads them. So this reads a line.
 */
#include <memories/logs.h>

#include "agent/duties/duties.h"

#define EVERY_MS HOUR_MS

static int ignore_text(const char *node, const char *text, size_t count, void *unused)
{
    return 0;
}

void retention_run(struct visit *visit)
{
    if (!json_get(visit->care, "log_keep_s")) {
        json_object_object_del(visit->state, "last_ms");
        return;
    }
    if (!clock_has_passed(json_get_int(visit->state, "last_ms", 0), visit->now_ms, EVERY_MS))
        return;
    json_set_int(visit->state, "last_ms", visit->now_ms);
    AUTO_ERROR memories_error *error = NULL;
    if (memories_logs(visit->context, visit->id, NULL, 1, false, ignore_text, NULL, &error) && !*visit->is_ending)
        log_error(visit->id, error);
}
