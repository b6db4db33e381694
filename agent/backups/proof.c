/*
 * proof.c - the duty that now and then restores the newest backup, to see that it works
 *
 * Its state has "isolation": the one that was asked for at the last attempt, and "gone_number": the last backup
 * that was gone before its proof.
 */
#include <errno.h>
#include <sys/param.h>

#include "agent/backups/backups.h"
#include "agent/backups/directory.h"
#include "agent/backups/replica.h"
#include "agent/backups/report.h"
#include "agent/backups/sandbox.h"
#include "agent/backups/series.h"
#include "agent/visit/act.h"
#include "common/base/path.h"

/* Room for the decrypted file, the data that are taken out of it, and three nodes. */
#define ROOM_IN_BACKUPS 5

/* The times of the backups decide, not the present one. So a proof follows its backup at once, and has the passphrase
 * that this was sealed with. */
bool proof_is_due(json_object *wish, json_object *done)
{
    int64_t prove_every_ms = json_get_int(wish, "prove_every_s", 0) * SECOND_MS;
    if (!json_get_string(done, "last_file") || json_get_bool(done, "last_is_empty", false) ||
        json_get_int(done, "last_number", 0) == json_get_int(done, "proven_number", 0))
        return false;
    int64_t nearest_ms = json_get_int(done, "last_ms", 0) + json_get_int(wish, "every_s", 0) * SECOND_MS / 2;
    return !json_get(done, "proven_of_ms") ||
           clock_has_passed(json_get_int(done, "proven_of_ms", 0), nearest_ms, prove_every_ms);
}

static void note_proven(struct visit *visit, const struct replica *replica)
{
    json_object *done = backups_done(visit);
    json_set_int(done, "proven_ms", clock_ms());
    json_set_int(done, "proven_number", json_get_int(done, "last_number", 0));
    json_set_int(done, "proven_of_ms", json_get_int(done, "last_ms", 0));
    act_succeed(visit, "tested %s: %s", replica->path,
                replica->has_only_data ? "its data were restored on this machine, without the application, whose "
                                         "runtime is in no backup"
                                       : "it was restored on this machine, and worked");
    report_forget(visit);
}

static bool restore(struct visit *visit, struct replica *replica)
{
    json_object *done = backups_done(visit);
    struct sandbox *sandbox = sandbox_open(visit->settings, visit->is_ending, &replica->why);
    if (!sandbox)
        return false;
    int64_t bytes = ROOM_IN_BACKUPS * json_get_int(done, "last_bytes", 0);
    bool works = directory_has_room(visit->settings->state_dir, bytes, &replica->why) &&
                 replica_deploy(replica, sandbox_context(sandbox));
    sandbox_close(sandbox);
    return works;
}

static void prove(struct visit *visit)
{
    json_object *wish = backups_wish(visit);
    struct replica replica = { .path = json_get_string(backups_done(visit), "last_file"),
                               .passphrase = json_get_string(wish, "passphrase"),
                               .isolation = json_get_string(wish, "prove_isolation") };
    replica.opener = path_is_url(replica.path) ? visit->context : NULL;
    if (!act_begin(visit, "testing the restore of %s", replica.path))
        return;
    visit_expect(visit, MAX(json_get_int(wish, "prove_every_s", 0) * SECOND_MS, HOUR_MS));
    if (restore(visit, &replica)) {
        note_proven(visit, &replica);
    } else if (*visit->is_ending) {
        act_postpone(visit, *visit->why_ending);
    } else {
        report_failure(visit, replica.why, replica.output);
    }
    replica_clear(&replica);
}

static bool may_exist(const struct visit *visit, const char *path)
{
    if (!path_is_url(path))
        return access(path, F_OK) == 0 || errno != ENOENT;
    json_object *done = backups_done(visit);
    AUTO_SERIES struct series series;
    AUTO_FREE char *why = NULL;
    return !series_read(&series, visit->context, json_get_string(done, "directory"), visit->record, &why) ||
           series_find(&series, json_get_int(done, "last_number", 0));
}

/* That says nothing against the backups, so the next one is proven in its place. */
static bool is_gone(struct visit *visit)
{
    const char *path = json_get_string(backups_done(visit), "last_file");
    if (may_exist(visit, path))
        return false;
    int64_t number = json_get_int(backups_done(visit), "last_number", 0);
    if (number != json_get_int(visit->state, "gone_number", 0))
        visit_remark(visit, "%s gets no restore test, because it is gone", path);
    json_set_int(visit->state, "gone_number", number);
    return true;
}

void proof_run(struct visit *visit)
{
    json_object *wish = backups_wish(visit);
    if (!json_get(wish, "prove_every_s") || visit_has_goal(visit, "deleted")) {
        json_object_object_del(visit->state, "isolation");
        json_object_object_del(visit->state, "gone_number");
        report_forget(visit);
        return;
    }
    if (!visit_has_goal(visit, "running") || !proof_is_due(wish, backups_done(visit)))
        return;
    visit_again_within(visit, BACKUPS_RETRY_MS);
    json_object *isolation = json_get(wish, "prove_isolation");
    if (!json_object_equal(isolation, json_get(visit->state, "isolation")))
        act_end_pause(visit);
    json_set(visit->state, "isolation", json_ref(isolation));
    visit->longest_act_pause_ms = json_get_int(wish, "prove_every_s", 0) * SECOND_MS;
    if (act_is_paused(visit) || !backups_are_reachable(visit) || is_gone(visit) || !sandbox_reserve())
        return;
    prove(visit);
    sandbox_release();
}
