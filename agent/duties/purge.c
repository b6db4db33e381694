/*
 * purge.c - has a cluster take what was deleted or replaced out of its members' files
 *
 * It notes the cluster's revision, and purges up to that one when it is old enough. So younger revisions stay readable,
 * and a cluster at rest is purged once and then left alone.
 *
 * State: "lineage" of the data; "revision", seen at "seen_ms"; "purged_revision".
 */
#include <inttypes.h>
#include <stdio.h>

#include "agent/duties/duties.h"
#include "agent/visit/act.h"

static void purge(struct visit *visit, int64_t revision)
{
    if (!act_begin(
            visit,
            "purging old copies of deleted or overwritten data from the cluster's files, up to revision %" PRId64,
            revision))
        return;
    char arguments[64];
    snprintf(arguments, sizeof arguments, "{\"revision\":%" PRId64 "}", revision);
    memories_error *error = NULL;
    visit_expect(visit, HOUR_MS);
    char *text = memories_action(visit->context, visit->id, "purge", arguments, 0, &error);
    AUTO_JSON json_object *answer = text ? json_tokener_parse(text) : NULL;
    memories_free(text);
    if (act_end(visit, error) != ACT_DONE)
        return;
    /* The purge may have written a revision itself, which is no reason for another. */
    json_set_int(visit->state, "purged_revision", json_get_int(json_get(answer, "result"), "revision", revision));
    json_object_object_del(visit->state, "seen_ms");
    act_forget(visit);
}

/* The revisions of other data say nothing about these. */
static void follow_lineage(json_object *state, const char *lineage)
{
    if (json_says(state, "lineage", lineage))
        return;
    json_set_string(state, "lineage", lineage);
    json_object_object_del(state, "purged_revision");
    json_object_object_del(state, "seen_ms");
}

void purge_run(struct visit *visit)
{
    json_object *told = json_get_object(visit->status, "purge"), *state = visit->state;
    const char *lineage = json_get_string(told, "lineage");
    if (!visit_has_goal(visit, "running") || (!lineage && visit_is_undisturbed(visit)))
        act_forget(visit);
    if (!lineage)
        return;
    follow_lineage(state, lineage);
    int64_t latest = json_get_int(told, "revision", 0);
    if (latest <= json_get_int(state, "purged_revision", 0))
        return;
    if (!json_get(state, "seen_ms"))
        json_set_int(state, "revision", latest);
    if (visit_has_lasted(visit, "seen_ms", json_get_int(told, "after_s", 0) * 1000) && visit_is_undisturbed(visit))
        purge(visit, json_get_int(state, "revision", 0));
}
