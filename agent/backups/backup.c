/*
 * backup.c - the duty that makes a backup whenever one is due
 *
 * Beside what backups.h tells, its state has "writing" (the file, while it is made), "unwell_ms" (since when a backup
 * waits for the deployment), "asked_ms" (when a cloud has last said so), "keep_too" (what people were told to
 * keep), and "timeouts" (how many attempts in a row were broken off).
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "agent/backups/backups.h"
#include "agent/backups/directory.h"
#include "agent/backups/maker.h"
#include "agent/backups/series.h"
#include "agent/visit/act.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "common/base/path.h"
#include "common/product/conditions.h"

/* How long a backup waits for a deployment that is not well: starting and healing go first. */
#define GRACE_MS (10 * MINUTE_MS)
/* An attempt counts as hung after this time, or after so many times what the last backup took, whichever is longer. */
#define LIMIT_MS HOUR_MS
#define LIMIT_FACTOR 4
#define FIRST_LIMIT_MS (6 * HOUR_MS)
#define REAL_LIMIT_LEAST_MS (2 * MINUTE_MS)
#define DOUBLINGS_MAX 8

#define DIRECTORY_INCIDENT BACKUP_DUTY "/directory"
#define INCOMPLETE_INCIDENT BACKUP_DUTY "/incomplete"
#define OMISSIONS_NAMED 3

static struct slots slots = SLOTS_INIT;

/* A backup that is about to be made. */
struct draft {
    const char *directory;
    char *path;
    int64_t number;
    int64_t began_ms;
    int64_t losses; /* as its name tells them: at first those of the last one */
};

/* ---- Whether ---- */

static bool is_same_directory(json_object *wish, json_object *done)
{
    return json_says(done, "directory", json_get_string(wish, "to"));
}

int64_t backup_due_in_ms(json_object *wish, json_object *done, int64_t now_ms)
{
    int64_t last_ms = json_get_int(done, "last_ms", 0), every_ms = json_get_int(wish, "every_s", 0) * SECOND_MS;
    if (!is_same_directory(wish, done) || clock_has_passed(last_ms, now_ms, every_ms))
        return 0;
    return last_ms + every_ms - now_ms;
}

/* A backup that stops services starts them again by the record. So it would switch on what is off, and go on with a
 * change that was interrupted: that is for other duties to decide. */
enum readiness backup_readiness(const char *recorded, const char *seen, bool has_waited)
{
    bool is_settled = strcmp(recorded, "running") == 0, is_well = seen && strcmp(seen, "running") == 0;
    if (is_settled && is_well)
        return BACKUP_NOW;
    if (!has_waited)
        return BACKUP_LATER;

    bool has_ended = is_settled || strcmp(recorded, "failed") == 0;
    return has_ended && !text_equals(seen, "stopped") ? BACKUP_NOW : BACKUP_IMPOSSIBLE;
}

static bool is_ready(struct visit *visit)
{
    int64_t unwell_ms = json_get_int(visit->state, "unwell_ms", visit->now_ms);
    if (!clock_has_passed(json_get_int(visit->state, "asked_ms", 0), visit->now_ms, GRACE_MS))
        return false;
    AUTO_JSON json_object *status = visit_ask_status(visit, memories_status);
    if (json_get(status, "holder") || *visit->is_ending)
        return false;
    const char *recorded = json_get_string(visit->record, "status"), *seen = visit_status_word(status);
    if (strcmp(recorded, "failed") == 0 && visit_follows_own_work(visit))
        recorded = "running"; /* as when a program that keeps crashing did not come up after the last backup */
    bool awaits_healing = !conditions_need_operator(status) && !clock_has_passed(unwell_ms, visit->now_ms, GRACE_MS);
    enum readiness readiness = backup_readiness(recorded, seen, !awaits_healing);
    if (readiness == BACKUP_NOW) {
        if (backup_readiness(recorded, seen, false) == BACKUP_NOW)
            json_object_object_del(visit->state, "unwell_ms");
        json_object_object_del(visit->state, "asked_ms");
        return true;
    }
    json_set_int(visit->state, "unwell_ms", unwell_ms);
    if (!json_get_bool(visit->care, "is_cheap", false))
        json_set_int(visit->state, "asked_ms", visit->now_ms);
    bool is_off = strcmp(recorded, "running") == 0;
    if (readiness == BACKUP_IMPOSSIBLE)
        incident_begin(visit_subject(visit), visit->duty,
                       "scheduled backups are paused while the deployment's status is %s (they continue after: "
                       "memories %s %s)",
                       is_off ? "stopped" : recorded, is_off ? "start" : "resume", visit->id);
    return false;
}

/* Before anything else touches the directory. */
static bool disk_answers(const struct visit *visit, const char *directory)
{
    enum disk_answer answer = stall_probe(directory);
    if (answer == DISK_STALLED)
        incident_begin(visit_subject(visit), DIRECTORY_INCIDENT,
                       "can't create, copy or test backups: the disk of %s has not responded for %s (check the disk "
                       "or its file server)",
                       directory, clock_duration_text(STALL_MS).text);
    return answer == DISK_ANSWERS;
}

bool backups_are_reachable(const struct visit *visit)
{
    const char *directory = json_get_string(backups_done(visit), "directory");
    if (!disk_answers(visit, directory))
        return false;
    AUTO_FREE char *why = NULL;
    AUTO_SERIES struct series series = { 0 };
    if (path_is_url(directory) ? series_read(&series, visit->context, directory, visit->record, &why)
                               : directory_is_marked(directory, &why)) {
        incident_end(visit_subject(visit), DIRECTORY_INCIDENT);
        return true;
    }
    if (!*visit->is_ending)
        incident_begin(visit_subject(visit), DIRECTORY_INCIDENT, "can't create, copy or test backups: %s",
                       why ? why : "out of memory");
    return false;
}

/* Before anything stops. No older backup is removed to make room: the new one may fail. */
static bool can_take_backup(const struct visit *visit, const char *directory, char **why)
{
    bool is_url = path_is_url(directory);
    if (!is_url && !is_same_directory(backups_wish(visit), visit->state) && !directory_claim(directory, why))
        return false;
    const char *interrupted = json_get_string(visit->state, "writing");
    if (interrupted && stall_probe(interrupted) == DISK_ANSWERS) /* it may be in a former directory */
        directory_remove_drafts(interrupted);
    json_object_object_del(visit->state, "writing");
    return directory_has_room(is_url ? visit->settings->state_dir : directory,
                              json_get_int(visit->state, "last_bytes", 0), why);
}

/* The numbers go on in a directory that was emptied, and also if the state was lost. */
static bool choose_name(const struct visit *visit, struct draft *draft, char **why)
{
    AUTO_SERIES struct series series;
    if (!series_read(&series, visit->context, draft->directory, visit->record, why))
        return false;
    int64_t found = series.count ? series.files[series.count - 1].number : 0;
    int64_t remembered = json_get_int(visit->state, "last_number", 0);
    draft->number = 1 + (found > remembered ? found : remembered);
    /* At a URL the library adds them to the name. */
    draft->losses = path_is_url(draft->directory) ? 0 : json_get_int(visit->state, "losses", 0);
    draft->path = series_path(draft->directory, visit->record, draft->number, draft->began_ms, false, draft->losses);
    return draft->path != NULL;
}

/* ---- Making one ---- */

/* What the backup has is known only when it is made. */
static void name_by_content(const struct visit *visit, struct draft *draft, bool is_empty, int64_t losses)
{
    if (!is_empty && losses == draft->losses)
        return;
    draft->losses = losses;
    AUTO_FREE char *path =
        series_path(draft->directory, visit->record, draft->number, draft->began_ms, is_empty, losses);
    if (!path || rename(draft->path, path) != 0) {
        log_line(LOG_WARNING, visit->id,
                 "can't rename the backup %s, whose file name should show that it is empty or follows a data "
                 "loss: %s",
                 draft->path, strerror(errno));
        return;
    }
    fs_sync_name(path);
    free(draft->path);
    draft->path = STEAL(path);
}

static void note_made(struct visit *visit, const struct draft *draft, int64_t bytes, bool is_empty)
{
    if (!is_same_directory(backups_wish(visit), visit->state)) /* the new one is to have a proven backup too */
        json_object_object_del(visit->state, "proven_of_ms");
    incident_end(visit_subject(visit), DIRECTORY_INCIDENT); /* of the former one */
    json_fill(visit->state, JSON_TEXT("directory", draft->directory), JSON_INT("last_ms", draft->began_ms),
              JSON_TEXT("last_file", draft->path), JSON_INT("last_bytes", bytes),
              JSON_INT("last_number", draft->number), JSON_BOOL("last_is_empty", is_empty),
              JSON_INT("losses", draft->losses));
}

/* Tells what `memories backup` prints as "Keep Too", when it is news. */
static void tell_what_to_keep(struct visit *visit, json_object *files)
{
    if (json_object_equal(files, json_get(visit->state, "keep_too")))
        return;
    json_each(files, file)
        visit_remark(visit, "keep a copy of %s too, in addition to the backups: %s", json_get_string(file, "path"),
                     json_get_string(file, "why"));
    json_set(visit->state, "keep_too", json_ref(files));
}

static void report_omissions(struct visit *visit, json_object *result)
{
    if (!json_get_bool(result, "incomplete", false)) {
        if (!json_get_bool(result, "unchecked", false))
            incident_end(visit_subject(visit), INCOMPLETE_INCIDENT);
        return;
    }

    AUTO_FREE char *omitted = json_join(json_get(result, "not_backed_up"), NULL, "; ", OMISSIONS_NAMED);
    incident_begin(visit_subject(visit), INCOMPLETE_INCIDENT, "the backups omit %s", omitted ? omitted : "some data");
}

/* A backup for which nothing stops takes no lease. It fails if somebody stops or changes the nodes meanwhile. */
static bool was_disturbed(const struct visit *visit)
{
    AUTO_JSON json_object *records = document_take(memories_records(visit->context, NULL));
    json_each(records, record)
        if (json_says(record, "id", visit->id))
            return json_get(record, "holder") || !json_says(record, "goal", "running");
    return records != NULL;
}

/* In real time. */
static int64_t limit_of(json_object *state)
{
    int64_t least_ms = clock_at_least_ms(json_get(state, "took_ms") ? LIMIT_MS : FIRST_LIMIT_MS, REAL_LIMIT_LEAST_MS);
    int64_t ms = MAX(clock_real_ms(least_ms), LIMIT_FACTOR * json_get_int(state, "took_ms", 0));
    return ms << MIN(MAX(json_get_int(state, "timeouts", 0), 0), DOUBLINGS_MAX);
}

/* A backup after which the services did not start has no result. The status tells as much of its data. */
static json_object *guess_content(const struct visit *visit, const struct draft *draft)
{
    AUTO_JSON json_object *status = *visit->is_ending ? NULL : visit_ask_status(visit, memories_status);
    return json_build(JSON_INT("losses", status ? json_get_int(status, "losses", 0) : draft->losses),
                      JSON_BOOL("lost", true)); /* as far as is known: so no backup of earlier data goes */
}

static bool set_path(struct draft *draft, const char *path)
{
    char *copy = strdup(path);
    if (!copy)
        return false;
    free(draft->path);
    draft->path = copy;
    return true;
}

/* These two give the draft its final name, and return its size; -1: there is no such backup. */

static int64_t find_in_directory(const struct visit *visit, struct draft *draft, json_object *content)
{
    struct stat info;
    if (stat(draft->path, &info) != 0)
        return -1;
    name_by_content(visit, draft, json_get_bool(content, "empty", false), json_get_int(content, "losses", 0));
    return info.st_size;
}

static int64_t find_at_url(const struct visit *visit, struct draft *draft, json_object *content)
{
    draft->losses = json_get_int(content, "losses", 0);
    if (json_get_string(content, "file"))
        return set_path(draft, json_get_string(content, "file")) ? json_get_int(content, "bytes", 0) : -1;
    AUTO_SERIES struct series series;
    AUTO_FREE char *why = NULL;
    series_read(&series, visit->context, draft->directory, visit->record, &why);
    const struct series_file *file = series_find(&series, draft->number);
    return file && set_path(draft, file->path) ? file->bytes : -1;
}

/* The file is whole if it exists, also if the services did not start again. Returns whether it does. */
static bool take_file(struct visit *visit, struct draft *draft, const struct making *making, json_object *content,
                      int64_t took_ms)
{
    if (making->end == MAKING_STALLED)
        return false;
    int64_t bytes = (path_is_url(draft->path) ? find_at_url : find_in_directory)(visit, draft, content);
    if (bytes < 0)
        return false;
    note_made(visit, draft, bytes, json_get_bool(content, "empty", false));
    json_set_int(visit->state, "took_ms", took_ms);
    json_object_object_del(visit->state, "writing");
    json_object_object_del(visit->state, "timeouts");
    /* The data may be what makes a program crash, or be those of a copy that is behind. Such backups push out only
     * each other. */
    if (making->end == MAKING_DONE && !json_get_bool(content, "unconfirmed", false))
        json_object_object_del(visit->state, "ailing_number");
    else if (!json_get(visit->state, "ailing_number"))
        json_set_int(visit->state, "ailing_number", draft->number);
    return true;
}

static void end_act(struct visit *visit, const struct draft *draft, const struct making *making, bool exists)
{
    const char *why = making->why ? making->why : "out of memory";
    if (making->end == MAKING_DONE && exists) {
        act_succeed(visit, "created the backup %s", draft->path);
        act_forget(visit);
        tell_what_to_keep(visit, json_get_array(making->result, "keep"));
        report_omissions(visit, making->result);
    } else if (making->end == MAKING_DONE) {
        act_fail(visit, "the backup %s disappeared right after it was written", draft->path);
    } else if (making->end == MAKING_CALLED_OFF) {
        act_postpone(visit, why);
    } else if (exists) {
        incident_begin(visit_subject(visit), visit->duty, "the agent failed while %s: %s", visit->reason, why);
        act_succeed(visit, "created the backup %s, and then failed: %s", draft->path, why);
        act_start_over(visit); /* the next one is due by its time, not by a backoff */
    } else if (making->end == MAKING_FAILED && was_disturbed(visit)) {
        act_postpone(visit, "another process is working on the deployment");
    } else {
        act_fail(visit, "%s", why);
    }
}

static void write_backup(struct visit *visit, struct draft *draft)
{
    json_object *wish = backups_wish(visit);
    json_set_string(visit->state, "writing", draft->path);
    if (!act_begin(visit, "creating the backup that is due every %s",
                   clock_duration_text(json_get_int(wish, "every_s", 0) * SECOND_MS).text))
        return;
    AUTO_MAKING struct making making = { .directory = draft->directory,
                                         .path = draft->path,
                                         .passphrase = json_get_string(wish, "passphrase"),
                                         .limit_ms = limit_of(visit->state) };
    int64_t began_ms = clock_monotonic_ms();
    maker_run(visit, &making);
    if (making.end == MAKING_LATE)
        json_set_int(visit->state, "timeouts", json_get_int(visit->state, "timeouts", 0) + 1);
    AUTO_JSON json_object *content = making.result ? json_ref(making.result) : guess_content(visit, draft);
    bool exists = take_file(visit, draft, &making, content, clock_monotonic_ms() - began_ms);
    end_act(visit, draft, &making, exists);
    if (exists)
        thinning_run(visit, content);
}

/* Trouble with the directory is no attempt: it costs nothing to look, and the backup follows as soon as it is over. */
static void back_up(struct visit *visit)
{
    struct draft draft = { .directory = json_get_string(backups_wish(visit), "to"), .began_ms = visit->now_ms };
    bool is_known = is_same_directory(backups_wish(visit), visit->state);
    if (!(is_known ? backups_are_reachable(visit) : disk_answers(visit, draft.directory)))
        return;
    AUTO_FREE char *why = NULL;
    if (!can_take_backup(visit, draft.directory, &why) || !choose_name(visit, &draft, &why))
        incident_begin(visit_subject(visit), visit->duty, "can't create a backup: %s", why ? why : "out of memory");
    else if (is_ready(visit))
        write_backup(visit, &draft);
    free(draft.path);
}

/* ---- The duty ---- */

/* The files stay. */
static void forget_backups(struct visit *visit)
{
    act_forget(visit);
    incident_end(visit_subject(visit), DIRECTORY_INCIDENT);
    incident_end(visit_subject(visit), INCOMPLETE_INCIDENT);
    thinning_forget(visit);
    json_each_member(visit->state, key, value)
        json_object_object_del(visit->state, key);
}

void backup_run(struct visit *visit)
{
    if (!backups_wish(visit)) {
        forget_backups(visit);
        return;
    }
    int64_t every_ms = json_get_int(backups_wish(visit), "every_s", 0) * SECOND_MS;
    if (visit->set_back_ms > every_ms && json_get(visit->state, "last_ms")) /* nobody knows how old it is */
        json_set_int(visit->state, "last_ms", visit->now_ms - every_ms);
    if (!visit_has_goal(visit, "running")) {
        json_object_object_del(visit->state, "unwell_ms");
        json_object_object_del(visit->state, "asked_ms");
        act_forget(visit);
        if (!copy_is_due(backups_wish(visit), visit->state))
            incident_end(visit_subject(visit), DIRECTORY_INCIDENT);
        return;
    }
    int64_t due_in_ms = backup_due_in_ms(backups_wish(visit), visit->state, visit->now_ms);
    visit_again_within(visit, due_in_ms ? MIN(due_in_ms, BACKUPS_LOOK_MS) : BACKUPS_RETRY_MS);
    if (due_in_ms || act_is_paused(visit) || !slots_take(&slots, visit))
        return;
    back_up(visit);
    slots_give_back(&slots);
}
