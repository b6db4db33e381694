/*
 * copy.c - the duty that hands each backup to the command of `backup.copy`, the oldest first
 *
 * A backup counts as copied when the command has ended well, so after a kill it may get the same one again. The state
 * has "revision": the deployment's at the last attempt.
 */
#include <errno.h>
#include <string.h>

#include <memories/backups.h>

#include "agent/backups/backups.h"
#include "agent/backups/command.h"
#include "agent/backups/series.h"
#include "agent/visit/act.h"
#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "common/base/fs.h"
#include "common/base/path.h"
#include "common/base/text.h"

static struct slots slots = SLOTS_INIT;

/* ---- The command ---- */

char *copy_expand(const char *word, const char *path)
{
    struct buffer text = { 0 };
    for (const char *at = word; *at; at++) {
        bool is_placeholder = at[0] == '%' && (at[1] == 'f' || at[1] == '%');
        if (is_placeholder && *++at == 'f')
            buffer_add(&text, path);
        else
            buffer_add_bytes(&text, at, 1);
    }
    return buffer_take(&text);
}

static void cleanup_words(char ***words)
{
    text_free_list(*words);
}
#define AUTO_WORDS __attribute__((cleanup(cleanup_words)))

static char **expand_all(json_object *command, const char *path)
{
    AUTO_WORDS char **words = calloc(json_count(command) + 1, sizeof *words);
    for (size_t i = 0; words && i < json_count(command); i++)
        if (!(words[i] = copy_expand(json_string_at(command, i), path)))
            return NULL;
    return STEAL(words);
}

/* It names no argument: they may be secrets. */
static char *explain(const char *program, const struct command_result *result, int64_t limit_ms)
{
    switch (result->end) {
    case COMMAND_NOT_STARTED:
        return text_format("can't run %s: %s (install the program in the agent's PATH, or use its absolute path in "
                           "backup.copy)",
                           program, strerror(result->number));
    case COMMAND_LATE:
        return text_format("%s timed out after %s (if copying a backup takes longer, raise `backup.copy_timeout`)",
                           program, clock_duration_text(limit_ms).text);
    case COMMAND_SIGNALLED:
        return text_format("%s was terminated by signal %d", program, result->number);
    default:
        return text_format("%s exited with code %d", program, result->number);
    }
}

/* Ends the act. path: of the backup on this machine. */
static bool hand_over(struct visit *visit, const struct series_file *file, const char *path, int64_t limit_ms)
{
    AUTO_WORDS char **words = expand_all(json_get_array(backups_wish(visit), "copy"), path);
    if (!words) {
        report_failure(visit, NULL, NULL);
        return false;
    }
    visit_expect(visit, limit_ms);
    struct command_result result;
    command_run((const char *const *)words, limit_ms, visit->is_ending, &result);
    if (result.end == COMMAND_CANCELLED) {
        act_postpone(visit, *visit->why_ending);
        return false;
    }
    if (result.end != COMMAND_EXITED || result.number != 0) {
        AUTO_FREE char *why = explain(words[0], &result, limit_ms);
        report_failure(visit, why, result.output);
        return false;
    }
    json_fill(backups_done(visit), JSON_INT("copied_ms", clock_ms()), JSON_INT("copied_number", file->number),
              JSON_INT("sent_number", file->number));
    act_succeed(visit, "copied the backup %s with the program %s, as configured in backup.copy", file->path, words[0]);
    report_forget(visit);
    return true;
}

/* Under its own name, which the command may pass on. Returns its path, or NULL with *why. */
static char *download(const struct visit *visit, const char *url, const char *directory, char **why)
{
    const char *end = strchrnul(url, '?'), *slash = memrchr(url, '/', (size_t)(end - url));
    AUTO_FREE char *path = text_format("%s%.*s", directory, (int)(end - slash), slash);
    AUTO_ERROR memories_error *error = NULL;
    fs_remove_tree(directory, NULL); /* of an agent that was killed */
    int failed = path ? fs_make_directory(directory, 0700, FS_SYNC_NAME, NULL) : ENOMEM;
    if (!failed && memories_backups_download(visit->context, url, path, &error) == 0)
        return STEAL(path);
    *why = failed ? text_format("can't create %s: %s", directory, strerror(failed)) : text_of_error(error);
    return NULL;
}

static bool copy_file(struct visit *visit, const struct series_file *file, int64_t limit_ms)
{
    AUTO_FREE char *directory = text_format("%s/deployments/%s/copy", visit->settings->directory, visit->id);
    if (!directory || !act_begin(visit, "copying %s", file->path))
        return false;
    if (!path_is_url(file->path))
        return hand_over(visit, file, file->path, limit_ms);
    visit_expect(visit, limit_ms);
    AUTO_FREE char *why = NULL, *path = download(visit, file->path, directory, &why);
    if (!path && *visit->is_ending)
        act_postpone(visit, *visit->why_ending);
    else if (!path)
        report_failure(visit, why, NULL);
    bool is_copied = path && hand_over(visit, file, path, limit_ms);
    fs_remove_tree(directory, NULL);
    return is_copied;
}

/* ---- The duty ---- */

bool copy_is_due(json_object *wish, json_object *done)
{
    return json_count(json_get(wish, "copy")) && json_get_string(done, "directory") &&
           json_get_int(done, "copied_number", 0) < json_get_int(done, "last_number", 0);
}

/* With one file for each turn the copies might never catch up. But the next backup is not to wait for all of them, so
 * none begins after the time that one may take. */
static void copy_missing(struct visit *visit, json_object *done)
{
    AUTO_SERIES struct series series;
    AUTO_FREE char *why = NULL;
    if (!series_read(&series, visit->context, json_get_string(done, "directory"), visit->record, &why)) {
        incident_begin(visit_subject(visit), visit->duty, "the backups can't be copied: %s",
                       why ? why : "out of memory");
        return;
    }
    int64_t limit_ms = json_get_int(backups_wish(visit), "copy_timeout_s", 0) * SECOND_MS;
    int64_t deadline_ms = clock_monotonic_ms() + limit_ms, last = json_get_int(done, "last_number", 0);
    for (size_t i = 0; i < series.count && series.files[i].number <= last; i++) {
        if (series.files[i].number <= json_get_int(done, "copied_number", 0))
            continue;
        if (!copy_file(visit, &series.files[i], limit_ms) || clock_monotonic_ms() >= deadline_ms)
            return;
    }
    if (json_get_int(done, "copied_number", 0) < last)
        visit_remark(visit, "the backup %s can't be copied, because the file no longer exists",
                     json_get_string(done, "last_file"));
    json_set_int(done, "copied_number", last);
}

void copy_run(struct visit *visit)
{
    json_object *done = backups_done(visit);
    if (!json_count(json_get(backups_wish(visit), "copy")) || visit_has_goal(visit, "deleted")) {
        json_object_object_del(visit->state, "revision");
        report_forget(visit);
        return;
    }
    if (!copy_is_due(backups_wish(visit), done))
        return;
    visit_again_within(visit, BACKUPS_RETRY_MS);
    int64_t revision = json_get_int(visit->record, "revision", 0);
    if (revision != json_get_int(visit->state, "revision", 0) && !visit_follows_own_work(visit))
        act_end_pause(visit); /* somebody may have corrected the command */
    json_set_int(visit->state, "revision", revision);
    if (act_is_paused(visit) || !backups_are_reachable(visit) || !slots_take(&slots, visit))
        return;
    copy_missing(visit, done);
    slots_give_back(&slots);
}
