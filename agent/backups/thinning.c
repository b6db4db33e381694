/* thinning.c - removes the backups that a new one has made superfluous, see series.h */
#include "agent/backups/series.h"

#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>

#include "agent/backups/backups.h"
#include "common/base/json.h"
#include "common/base/path.h"

#define REMOVAL_INCIDENT BACKUP_DUTY "/removal"
#define EMPTY_INCIDENT BACKUP_DUTY "/empty"
#define SMALLER_INCIDENT BACKUP_DUTY "/smaller"

static bool is_far_smaller(int64_t bytes, const struct series_file *than)
{
    return bytes < than->bytes / 2;
}

static const char *const periods[] = { "hourly", "daily", "weekly", "monthly", "yearly" };

/* Which of these a time lies in, in UTC. Weeks begin on Monday, three days before 1970 did. */
static int64_t period_of(time_t seconds, size_t kind)
{
    struct tm tm = { 0 };
    gmtime_r(&seconds, &tm);
    return (int64_t[]){ seconds / 3600, seconds / 86400, (seconds / 86400 + 3) / 7, tm.tm_year * 12 + tm.tm_mon,
                        tm.tm_year }[kind];
}

/* As restic does: the last backup of each of so many periods that have one, and the oldest while there are fewer. */
static void keep_periods(const struct series *series, size_t kind, int64_t count, bool *is_kept)
{
    int64_t newer = -1;
    for (size_t i = series->count; count && i-- > 0;) {
        int64_t period = period_of((time_t)series->files[i].time_s, kind);
        if (series->files[i].is_empty || (i && period == newer))
            continue;
        newer = period;
        is_kept[i] = true;
        count--;
    }
}

/* Empty backups take no place of those with data, and only the newest is worth anything. Of data that were lost the
 * last backup stays; a restore takes the count of losses back, and so ends that. A far smaller backup may
 * follow a loss that no lineage shows. */
void thinning_choose(const struct series *series, const struct retention *retention, bool *is_kept)
{
    const struct series_file *newest = &series->files[series->count - 1];
    int64_t newer_with_data = 0, fewest_losses = INT64_MAX, most_bytes = 0; /* of the newer ones with data */
    int64_t next_s = newest->time_s;                                        /* a backup serves until the next one */
    for (size_t i = series->count; i-- > 0;) {
        const struct series_file *file = &series->files[i];
        if (file->is_empty) {
            is_kept[i] = file == newest;
            continue;
        }
        bool ends_lineage = file->losses < fewest_losses;
        bool may_be_needed = newest->is_empty || (retention->are_lost && file->losses < newest->losses) ||
                             is_far_smaller(most_bytes, file);
        is_kept[i] = newer_with_data++ < retention->keep || file->number == retention->proven_number || ends_lineage ||
                     may_be_needed || (retention->keep_s && newest->time_s - next_s < retention->keep_s);
        next_s = file->time_s;
        fewest_losses = MIN(fewest_losses, file->losses);
        most_bytes = MAX(most_bytes, file->bytes);
    }
    for (size_t kind = 0; kind < ARRAY_COUNT(periods); kind++)
        keep_periods(series, kind, json_get_int(retention->keep_by, periods[kind], 0), is_kept);
}

/* A name proves nothing. Of a sealed backup only its form can be checked, and at a URL that would cost a download. */
static bool is_own_backup(const struct visit *visit, struct series_file *named)
{
    struct stat info;
    if (path_is_url(named->path))
        return named->bytes > 0;
    if (lstat(named->path, &info) != 0 || !S_ISREG(info.st_mode))
        return false;
    named->bytes = info.st_size;
    memories_backup_file *file = memories_backup_file_open(visit->context, named->path, NULL);
    const char *text = memories_backup_file_json(file);
    AUTO_JSON json_object *header = text ? json_tokener_parse(text) : NULL;
    named->losses = json_get_int(header, "losses", named->losses);
    bool is_own = text ? json_says(header, "deployment_id", visit->id) : file != NULL;
    memories_backup_file_free(file);
    return is_own;
}

/* Leaves the files that may be counted and removed. Returns whether the new backup is the last of them. */
static bool drop_strangers(const struct visit *visit, struct series *series)
{
    int64_t last_number = json_get_int(backups_done(visit), "last_number", 0);
    size_t count = 0;
    for (size_t i = 0; i < series->count; i++) {
        if (series->files[i].number <= last_number && is_own_backup(visit, &series->files[i]))
            series->files[count++] = series->files[i];
        else
            free(series->files[i].path);
    }
    series->count = count;
    return count && series->files[count - 1].number == last_number;
}

static void tell_of_lost_data(const struct visit *visit, const struct series *series)
{
    size_t end = series->count;
    while (end && series->files[end - 1].is_empty)
        end--;
    if (!end || end == series->count)
        incident_end(visit_subject(visit), EMPTY_INCIDENT);
    else
        incident_begin(visit_subject(visit), EMPTY_INCIDENT,
                       "the new backup contains no data, unlike earlier backups, which are kept (if data was lost, "
                       "restore it with: memories restore %s %s)",
                       visit->id, series->files[end - 1].path);
}

static void tell_of_shrinking(const struct visit *visit, const struct series *series)
{
    const struct series_file *newest = &series->files[series->count - 1];
    const struct series_file *before = series->count > 1 ? newest - 1 : newest;
    if (newest->is_empty || newest->losses != before->losses || !is_far_smaller(newest->bytes, before))
        incident_end(visit_subject(visit), SMALLER_INCIDENT);
    else
        incident_begin(
            visit_subject(visit), SMALLER_INCIDENT,
            "the new backup has %lld bytes, less than half the size of the previous backup, which is kept (if data "
            "was lost, restore it with: memories restore %s %s)",
            (long long)newest->bytes, visit->id, before->path);
}

static void remove_files(const struct visit *visit, const struct series *series, const bool *is_kept)
{
    size_t removed = 0;
    bool has_failed = false;
    for (size_t i = 0; i < series->count; i++) {
        if (is_kept[i] || series->files[i].number < json_get_int(backups_done(visit), "ailing_number", 0))
            continue;
        AUTO_FREE char *why = NULL;
        if (series_remove(visit->context, &series->files[i], &why)) {
            removed++;
            continue;
        }
        has_failed = true;
        incident_begin(visit_subject(visit), REMOVAL_INCIDENT, "can't remove the old backup %s: %s",
                       series->files[i].path, why ? why : "out of memory");
        if (path_is_url(series->files[i].path)) /* each of the others might wait for the same timeout */
            break;
    }
    if (!has_failed)
        incident_end(visit_subject(visit), REMOVAL_INCIDENT);
    if (removed)
        visit_remark(visit, "removed %zu old backup%s after a new backup was completed; %zu left", removed,
                     removed == 1 ? "" : "s", series->count - removed);
}

void thinning_run(struct visit *visit, json_object *result)
{
    json_object *done = backups_done(visit);
    const char *directory = json_get_string(done, "directory");
    AUTO_SERIES struct series series = { 0 };
    AUTO_FREE char *why = NULL;
    bool failed = directory && !series_read(&series, visit->context, directory, visit->record, &why);
    if (failed && !*visit->is_ending)
        incident_begin(visit_subject(visit), REMOVAL_INCIDENT, "can't list old backups: %s",
                       why ? why : "out of memory");
    if (failed || !drop_strangers(visit, &series))
        return;
    json_object *wish = backups_wish(visit), *keep_by = json_get(wish, "keep_by");
    bool goes_by_age = keep_by || json_get(wish, "keep_s");
    const struct retention retention = { .keep = goes_by_age ? json_get_int(keep_by, "last", 1)
                                                             : json_get_int(wish, "keep", INT64_MAX),
                                         .keep_s = json_get_int(wish, "keep_s", 0),
                                         .keep_by = keep_by,
                                         .proven_number = json_get_int(done, "proven_number", 0),
                                         .are_lost = json_get_bool(result, "lost", false) };
    tell_of_lost_data(visit, &series);
    tell_of_shrinking(visit, &series);
    AUTO_FREE bool *is_kept = calloc(series.count, sizeof *is_kept);
    if (!is_kept)
        return;
    thinning_choose(&series, &retention, is_kept);
    remove_files(visit, &series, is_kept);
}

void thinning_forget(struct visit *visit)
{
    incident_end(visit_subject(visit), REMOVAL_INCIDENT);
    incident_end(visit_subject(visit), EMPTY_INCIDENT);
    incident_end(visit_subject(visit), SMALLER_INCIDENT);
}
