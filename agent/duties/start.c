/*
 * start.c - the duty that starts a deployment which is meant to run, and whose nodes are all off
 *
 * After a reboot it does so at once. If something else has switched the nodes off, that is a fault like any other, and
 * `healing` says whether and when it is repaired. `memories stop` changes the goal, so such a deployment stays off.
 *
 * Its state:
 *
 *     "off_since_ms"     when it has noticed that the nodes are off
 *     "reboot_revision"  of the record, when it has noticed a reboot: the record tells of that only until an attempt
 *     "on_since_ms"      when it has noticed that an attempt has helped
 */
#include "agent/duties/duties.h"
#include "agent/visit/act.h"
#include "common/base/json.h"

/* Nodes that go off again sooner are started with growing pauses. */
#define STEADY_MS (15 * MINUTE_MS)

/* A node may have been lost in the reboot, or before it; the others are to run all the same. A person's change that has
 * failed and left the nodes off is tried again only by the rules of resume.c. */
static bool is_off(const struct visit *visit)
{
    if (visit_follows_reboot(visit))
        return !json_find_true(json_get(visit->status, "members"), "healthy");
    return json_says(visit->status, "status", "stopped") &&
           (!json_says(visit->record, "status", "failed") || visit_follows_own_work(visit));
}

static void rest(struct visit *visit)
{
    json_object_object_del(visit->state, "off_since_ms");
    json_object_object_del(visit->state, "reboot_revision");
    if (json_says(visit->record, "status", "failed"))
        return;
    incident_end(visit_subject(visit), visit->duty);
    if (act_attempts(visit) && !visit_has_lasted(visit, "on_since_ms", STEADY_MS))
        return;
    json_object_object_del(visit->state, "on_since_ms");
    act_forget(visit);
}

static bool is_off_since_reboot(const struct visit *visit)
{
    return visit_follows_reboot(visit) ||
           (json_get(visit->state, "reboot_revision") && json_says(visit->record, "status", "failed"));
}

static bool begin_after_reboot(struct visit *visit)
{
    int64_t revision = json_get_int(visit->record, "revision", 0);
    if (visit_follows_reboot(visit) && json_get_int(visit->state, "reboot_revision", 0) != revision) {
        json_set_int(visit->state, "reboot_revision", revision);
        act_start_over(visit);
    }
    return act_begin(visit, "starting the nodes, which were running before this machine was restarted");
}

static bool begin_healing(struct visit *visit)
{
    json_object *healing = json_get(visit->care, "healing");
    if (!healing)
        return false;
    int64_t after_ms = json_get_int(healing, "after_s", 0) * SECOND_MS;
    if (!visit_has_lasted(visit, "off_since_ms", after_ms)) {
        visit_again_within(visit, json_get_int(visit->state, "off_since_ms", 0) + after_ms - visit->now_ms);
        return false;
    }
    return act_begin(visit, "starting the nodes, which have been off for %s although nobody ran `memories stop`",
                     clock_duration_text(llabs(visit->now_ms - json_get_int(visit->state, "off_since_ms", 0))).text);
}

void start_run(struct visit *visit)
{
    if (visit->error) {
        json_object_object_del(visit->state, "off_since_ms");
        return;
    }
    if (!visit->status || !is_off(visit)) {
        rest(visit);
        return;
    }
    visit->is_claimed = true; /* any other act would start the nodes too */
    json_object_object_del(visit->state, "on_since_ms");
    if (!(is_off_since_reboot(visit) ? begin_after_reboot(visit) : begin_healing(visit)))
        return;
    memories_error *error = NULL;
    memories_deployment_free(memories_start(visit->context, visit->id, 0, &error));
    if (act_end(visit, error) == ACT_DONE)
        rest(visit);
}
