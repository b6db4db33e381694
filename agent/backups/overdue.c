/*
 * overdue.c - the duty that tells when a backup, its copy or its restore test stays away, whatever the cause
 *
 * It reads only what the other duties have saved. The time counts from when it has first seen a result to be due, so
 * after a stop or a downtime they get their chance. For each result that is due its state has {"since_ms", "after"}:
 * that time, and the number of the backup with the last result.
 */
#include <string.h>
#include <sys/param.h>

#include "agent/backups/backups.h"
#include "common/base/path.h"

#define PREFIX "overdue/"
#define ADDRESS_INCIDENT BACKUP_DUTY "/address"

/* A backup may wait ten minutes for healing, and restore tests for each other. */
#define BACKUP_LEAST_MS (15 * MINUTE_MS)
#define PROOF_LEAST_MS HOUR_MS
#define REAL_LEAST_MS 30000

struct promise {
    const char *key; /* of its incident and its state */
    const char *result;
    bool is_wanted, is_due;
    int64_t grace_ms;
    int64_t last_ms, last_number; /* 0: there has been no result */
};

static void tell(const struct visit *visit, const struct promise *promise, int64_t since_ms)
{
    const char *status = json_get_string(visit->record, "status");
    incident_begin(visit_subject(visit), promise->key,
                   "no %s has succeeded %s %s (the deployment's status is %s; for details, run: memories events "
                   "%s)",
                   promise->result, promise->last_ms ? "for" : "yet, in",
                   clock_duration_text(visit->now_ms - (promise->last_ms ? promise->last_ms : since_ms)).text, status,
                   visit->id);
}

static void judge(struct visit *visit, const struct promise *promise)
{
    json_object *wait = json_get_object(visit->state, promise->key);
    if (!promise->is_wanted)
        incidents_dismiss(visit_subject(visit), promise->key, NULL,
                          "the configuration no longer requests the backup task that this incident was about");
    if (!promise->is_wanted || !promise->is_due || json_get_int(wait, "after", -1) != promise->last_number) {
        json_object_object_del(visit->state, promise->key);
        incident_end(visit_subject(visit), promise->key);
        if (!promise->is_wanted || !promise->is_due)
            return;
        wait = json_set_new_object(visit->state, promise->key);
        json_fill(wait, JSON_INT("since_ms", visit->now_ms), JSON_INT("after", promise->last_number));
    }
    visit_again_within(visit, BACKUPS_RETRY_MS);
    int64_t since_ms = json_get_int(wait, "since_ms", visit->now_ms);
    if (visit->now_ms - since_ms >= clock_at_least_ms(promise->grace_ms, REAL_LEAST_MS))
        tell(visit, promise, since_ms);
}

static int64_t wished_ms(json_object *wish, const char *key)
{
    return json_get_int(wish, key, 0) * SECOND_MS;
}

/* Earlier versions have taken a URL for a relative path. */
static void judge_place(const struct visit *visit, const char *directory)
{
    if (directory && !path_is_url(directory) && strstr(directory, "://"))
        incident_begin(visit_subject(visit), ADDRESS_INCIDENT,
                       "the key backup.to looks like a URL, but was treated as a local path, so the backups are "
                       "stored on this machine (set the key again with: memories update %s --set backup.to=URL)",
                       visit->id);
    else
        incident_end(visit_subject(visit), ADDRESS_INCIDENT);
}

void overdue_run(struct visit *visit)
{
    json_object *wish = backups_wish(visit), *done = json_get_object(visit->backups, BACKUP_DUTY);
    if (!visit->care)
        return;
    bool runs = wish && visit_has_goal(visit, "running");
    int64_t due_in_ms = backup_due_in_ms(wish, done, visit->now_ms), last_ms = json_get_int(done, "last_ms", 0);
    int64_t copied_ms = json_get_int(done, "copied_ms", 0);
    int64_t period_ms = MAX(wished_ms(wish, "every_s"), BACKUP_LEAST_MS) + 2 * json_get_int(done, "took_ms", 0);
    json_object *archive = json_get(visit->care, "archive"), *tested = json_get(visit->backups, ARCHIVE_PROOF_DUTY);
    int64_t tested_ms = json_get_int(tested, "proven_ms", 0);
    const struct promise promises[] = {
        { PREFIX "backup", "backup", runs, !due_in_ms, period_ms, last_ms, json_get_int(done, "last_number", 0) },
        { PREFIX "copy", "copy of a backup", json_count(json_get(wish, "copy")) && !visit_has_goal(visit, "deleted"),
          copy_is_due(wish, done) || (runs && copied_ms < last_ms), period_ms + wished_ms(wish, "copy_timeout_s"),
          copied_ms, json_get_int(done, "sent_number", 0) },
        { PREFIX "proof", "restore test", runs && json_get(wish, "prove_every_s"), proof_is_due(wish, done),
          MAX(wished_ms(wish, "prove_every_s"), PROOF_LEAST_MS), json_get_int(done, "proven_ms", 0),
          json_get_int(done, "proven_number", 0) },
        { PREFIX ARCHIVE_PROOF_DUTY, "restore test of the archive",
          json_get(archive, "prove_every_s") && visit_has_goal(visit, "running"),
          archive_proof_is_due(archive, tested, visit->now_ms),
          MAX(wished_ms(archive, "prove_every_s"), PROOF_LEAST_MS), tested_ms, tested_ms },
    };
    for (size_t i = 0; i < ARRAY_COUNT(promises); i++)
        judge(visit, &promises[i]);
    judge_place(visit, json_get_string(wish, "to"));
    if (wish || archive)
        visit_again_within(visit, runs && due_in_ms ? MIN(due_in_ms, BACKUPS_LOOK_MS) : BACKUPS_LOOK_MS);
}
