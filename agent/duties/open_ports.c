/*
 * open_ports.c - the duty that reports ports which were opened outside of memories, until they are closed
 *
 * State: "last_ms", the time of the last comparison; "failed_ms", since when comparisons have failed.
 */
#include "agent/duties/duties.h"

#include "common/base/buffer.h"

#define EVERY_MS (10 * MINUTE_MS)
#define UNKNOWN_AFTER_MS HOUR_MS
#define OPEN_INCIDENT "ports/open"
#define UNKNOWN_INCIDENT "ports/unknown"
#define NAMED_MAX 5

static void report_open(struct visit *visit, json_object *changes)
{
    struct buffer list = { 0 };
    size_t count = 0;
    json_each(changes, change)
        if (json_get_bool(change, "opens_port", false) && count++ < NAMED_MAX)
            buffer_printf(&list, "%s: %s; ", json_get_string(change, "key"), json_get_string(change, "text"));
    if (count > NAMED_MAX)
        buffer_printf(&list, "and %zu more; ", count - NAMED_MAX);

    AUTO_FREE char *text = buffer_take(&list);
    if (!count)
        incident_end(visit_subject(visit), OPEN_INCIDENT);
    else if (text)
        incident_begin(visit_subject(visit), OPEN_INCIDENT,
                       "a firewall port was opened outside of memories: %sto close the port, run: memories update %s "
                       "--repair",
                       text, visit->id);
}

static void report_unknown(struct visit *visit, const memories_error *error)
{
    AUTO_FREE char *why = error ? text_of_error(error) : NULL;
    if (why && visit_has_lasted(visit, "failed_ms", UNKNOWN_AFTER_MS))
        incident_begin(visit_subject(visit), UNKNOWN_INCIDENT, "can't check the firewall for opened ports: %s", why);
}

void open_ports_run(struct visit *visit)
{
    bool is_due = clock_has_passed(json_get_int(visit->state, "last_ms", 0), visit->now_ms, EVERY_MS);
    if (!json_get_bool(visit->care, "reports_drift", false) || !visit->status || !is_due)
        return;

    json_set_int(visit->state, "last_ms", visit->now_ms);
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *changes = document_take(memories_drift(visit->context, visit->id, &error));
    if (*visit->is_ending)
        return;
    if (!changes) {
        report_unknown(visit, error);
        return;
    }

    json_object_object_del(visit->state, "failed_ms");
    incident_end(visit_subject(visit), UNKNOWN_INCIDENT);
    report_open(visit, changes);
}
