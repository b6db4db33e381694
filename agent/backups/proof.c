/*
 * proof.c - the duties that now and then restore the newest backup and the archive's last moment, as a test
 *
 * Their state has "isolation": the one that was asked for at the last attempt, and "gone_number": the last backup
 * that was gone before its proof. That of the archive has "proven_ms", and "to": its address then.
 */
#include <errno.h>
#include <sys/param.h>

#include <memories/backups.h>

#include "agent/backups/backups.h"
#include "agent/backups/directory.h"
#include "agent/backups/replica.h"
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
    json_object *done = replica->archived ? visit->state : backups_done(visit);
    json_set_int(done, "proven_ms", clock_ms());
    if (replica->archived) {
        json_set_string(done, "to", replica->path);
    } else {
        json_set_int(done, "proven_number", json_get_int(done, "last_number", 0));
        json_set_int(done, "proven_of_ms", json_get_int(done, "last_ms", 0));
    }
    act_succeed_silently(visit);

    const char *result = "the backup was restored on this machine, and the restored deployment worked";
    if (replica->has_only_data)
        result =
            "the backup's data was restored on this machine; the application was not started, because backups don't "
            "contain its runtime or image";
    visit_remark_about(visit, MEMORIES_REMARK_RESTORE_TEST, replica->path, "tested %s: %s", replica->path, result);
    report_forget(visit);
}

static bool restore(struct visit *visit, struct replica *replica)
{
    AUTO_JSON json_object *archive =
        replica->archived ? document_take(memories_archive_describe(visit->context, visit->id, NULL, NULL)) : NULL;
    struct sandbox *sandbox = sandbox_open(visit->settings, visit->is_ending, &replica->why);
    if (!sandbox)
        return false;
    int64_t bytes =
        ROOM_IN_BACKUPS * json_get_int(archive, "data_bytes", json_get_int(backups_done(visit), "last_bytes", 0));
    bool works = directory_has_room(visit->settings->state_dir, bytes, &replica->why) &&
                 replica_deploy(replica, sandbox_context(sandbox));
    sandbox_close(sandbox);
    return works;
}

static void prove(struct visit *visit, json_object *wish, struct replica replica)
{
    replica.isolation = json_get_string(wish, "prove_isolation");
    replica.opener = replica.archived || path_is_url(replica.path) ? visit->context : NULL;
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
        visit_remark(visit, "the restore test of %s is skipped, because the backup no longer exists", path);
    json_set_int(visit->state, "gone_number", number);
    return true;
}

static bool may_prove(struct visit *visit, json_object *wish, bool is_due)
{
    if (!json_get(wish, "prove_every_s") || visit_has_goal(visit, "deleted")) {
        json_object_object_del(visit->state, "isolation");
        json_object_object_del(visit->state, "gone_number");
        report_forget(visit);
        return false;
    }
    if (!visit_has_goal(visit, "running") || !is_due)
        return false;
    visit_again_within(visit, BACKUPS_RETRY_MS);
    json_object *isolation = json_get(wish, "prove_isolation");
    if (!json_object_equal(isolation, json_get(visit->state, "isolation")))
        act_end_pause(visit);
    json_set(visit->state, "isolation", json_ref(isolation));
    visit->longest_act_pause_ms = json_get_int(wish, "prove_every_s", 0) * SECOND_MS;
    return !act_is_paused(visit);
}

void proof_run(struct visit *visit)
{
    json_object *wish = backups_wish(visit), *done = backups_done(visit);
    if (!may_prove(visit, wish, proof_is_due(wish, done)) || !backups_are_reachable(visit) || is_gone(visit) ||
        !sandbox_reserve())
        return;
    prove(visit, wish,
          (struct replica){ .path = json_get_string(done, "last_file"),
                            .passphrase = json_get_string(wish, "passphrase") });
    sandbox_release();
}

bool archive_proof_is_due(json_object *wish, json_object *state, int64_t now_ms)
{
    return !json_says(state, "to", json_get_string(wish, "to")) ||
           clock_has_passed(json_get_int(state, "proven_ms", 0), now_ms,
                            json_get_int(wish, "prove_every_s", 0) * SECOND_MS);
}

/* A new archive has nothing until its first base backup has ended. Asking for that may cost something. */
static bool archive_has_begun(struct visit *visit, const char *address)
{
    if (json_says(visit->state, "to", address))
        return true;
    if (!clock_has_passed(json_get_int(visit->state, "asked_ms", 0), visit->now_ms, BACKUPS_LOOK_MS))
        return false;
    json_set_int(visit->state, "asked_ms", visit->now_ms);
    AUTO_JSON json_object *status = visit_ask_status(visit, memories_status);
    return json_get(json_get(status, "archive"), "at_risk_s");
}

void archive_proof_run(struct visit *visit)
{
    json_object *wish = json_get_object(visit->care, "archive");
    const char *address = json_get_string(wish, "to");
    if (wish)
        visit_again_within(visit, BACKUPS_LOOK_MS);
    if (!may_prove(visit, wish, archive_proof_is_due(wish, visit->state, visit->now_ms)) ||
        !archive_has_begun(visit, address) || !sandbox_reserve())
        return;
    prove(visit, wish, (struct replica){ .path = address, .archived = visit->id });
    sandbox_release();
}
