/* series.c - the names of a deployment's backups, see series.h */
#include "agent/backups/series.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "agent/base/clock.h"
#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

#define DIGITS "0123456789"
#define NUMBER_DIGITS_LEAST 6
#define NUMBER_DIGITS_MAX 15
/* What follows the number; a 9 stands for any digit. */
#define TIME_FORM ".99999999T999999Z"
#define ENDING ".backup"
#define EMPTY_ENDING ".empty" ENDING
#define AFTER_LOSS ".after-loss-"

static char *prefix_of(json_object *record)
{
    const char *name = json_get_string(record, "name");
    return text_format("%s%s%s.", name ? name : "", name ? "." : "", json_get_string(record, "id"));
}

char *series_path(const char *directory, json_object *record, int64_t number, int64_t time_ms, bool is_empty,
                  int64_t losses)
{
    AUTO_FREE char *prefix = prefix_of(record);
    char stamp[sizeof TIME_FORM];
    time_t seconds = (time_t)(time_ms / SECOND_MS);
    struct tm parts;
    if (!prefix || !gmtime_r(&seconds, &parts) || !strftime(stamp, sizeof stamp, ".%Y%m%dT%H%M%SZ", &parts))
        return NULL;
    AUTO_FREE char *after = losses && !is_empty ? text_format(AFTER_LOSS "%" PRId64, losses) : strdup("");
    if (!after)
        return NULL;
    return text_format("%s/%s%0*" PRId64 "%s%s%s", directory, prefix, NUMBER_DIGITS_LEAST, number, stamp, after,
                       is_empty ? EMPTY_ENDING : ENDING);
}

/* Sets what the name tells. false: it is not the name of a backup with this prefix. */
static bool parse_name(const char *name, const char *prefix, struct series_file *file)
{
    if (strncmp(name, prefix, strlen(prefix)) != 0)
        return false;
    const char *at = name + strlen(prefix);
    size_t digits = strspn(at, DIGITS);
    if (digits < NUMBER_DIGITS_LEAST || digits > NUMBER_DIGITS_MAX)
        return false;
    file->number = strtoll(at, NULL, 10);
    at += digits;
    for (const char *form = TIME_FORM; *form; form++, at++)
        if (*form == '9' ? *at < '0' || *at > '9' : *at != *form)
            return false;
    file->is_empty = strcmp(at, EMPTY_ENDING) == 0;
    const char *losses = text_after(at, AFTER_LOSS);
    digits = losses ? strspn(losses, DIGITS) : 0;
    if (digits && digits <= NUMBER_DIGITS_MAX) {
        file->losses = strtoll(losses, NULL, 10);
        at = losses + digits;
    }
    return file->is_empty || strcmp(at, ENDING) == 0;
}

static int add_entries(struct series *series, DIR *entries, const char *directory, const char *prefix)
{
    for (size_t room = 0;;) {
        errno = 0;
        const struct dirent *entry = readdir(entries);
        if (!entry)
            return errno;
        struct series_file file = { 0 };
        if (!parse_name(entry->d_name, prefix, &file))
            continue;
        if (series->count == room) {
            room = 2 * room + 1;
            struct series_file *files = reallocarray(series->files, room, sizeof *files);
            if (!files)
                return ENOMEM;
            series->files = files;
        }
        if (!(file.path = text_format("%s/%s", directory, entry->d_name)))
            return ENOMEM;
        series->files[series->count++] = file;
    }
}

static int compare_files(const void *first, const void *second)
{
    const struct series_file *a = first, *b = second;
    return a->number == b->number ? strcmp(a->path, b->path) : a->number < b->number ? -1 : 1;
}

int series_read(struct series *series, const char *directory, json_object *record)
{
    *series = (struct series){ 0 };
    AUTO_FREE char *prefix = prefix_of(record);
    DIR *entries = prefix ? opendir(directory) : NULL;
    if (!entries)
        return prefix ? errno : ENOMEM;
    int failed = add_entries(series, entries, directory, prefix);
    closedir(entries);
    if (series->count)
        qsort(series->files, series->count, sizeof *series->files, compare_files);
    return failed;
}

void series_clear(struct series *series)
{
    for (size_t i = 0; i < series->count; i++)
        free(series->files[i].path);
    free(series->files);
    *series = (struct series){ 0 };
}
