/* series.c - the names of a deployment's backups, see series.h */
#include "agent/backups/series.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include <memories/backups.h>

#include "agent/base/clock.h"
#include "agent/base/document.h"
#include "agent/base/text.h"
#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/json.h"
#include "common/base/path.h"
#include "common/product/backup_name.h"
#include "common/product/own_files.h"

#define EMPTY_ENDING BACKUP_MARK_EMPTY BACKUP_ENDING

static char *prefix_of(json_object *record)
{
    const char *name = json_get_string(record, "name");
    return text_format("%s%s%s.", name ? name : "", name ? "." : "", json_get_string(record, "id"));
}

char *series_path(const char *directory, json_object *record, int64_t number, int64_t time_ms, bool is_empty,
                  int64_t losses)
{
    AUTO_FREE char *prefix = prefix_of(record);
    char stamp[CLOCK_TEXT_BYTES];
    time_t seconds = (time_t)(time_ms / SECOND_MS);
    struct tm parts;
    if (!prefix || !gmtime_r(&seconds, &parts) || !strftime(stamp, sizeof stamp, BACKUP_TIME_FORM, &parts))
        return NULL;
    AUTO_FREE char *after = losses && !is_empty ? text_format(BACKUP_MARK_LOSS "%" PRId64, losses) : strdup("");
    if (!after)
        return NULL;
    AUTO_FREE char *name = text_format("%s%0*" PRId64 "%s%s%s", prefix, BACKUP_NUMBER_DIGITS, number, stamp, after,
                                       is_empty ? EMPTY_ENDING : BACKUP_ENDING);
    return name ? path_below(directory, name) : NULL;
}

struct reading {
    struct series *series;
    size_t room;
    const char *directory, *prefix;
};

/* Passes over the names of other files. false: no memory. */
static bool add_file(struct reading *reading, const char *name, int64_t bytes)
{
    struct series *series = reading->series;
    struct backup_name told;
    if (!text_begins_with(name, reading->prefix) || !backup_name_parse(name, &told) ||
        told.prefix_length != strlen(reading->prefix))
        return true;
    struct series_file file = { NULL, told.number, told.is_empty, told.losses, bytes, told.time_s };
    if (!ARRAY_RESERVE(series->files, reading->room, series->count + 1))
        return false;
    if (!(file.path = path_below(reading->directory, name)))
        return false;
    series->files[series->count++] = file;
    return true;
}

/* Returns 0 or an errno. */
static int add_entries(struct reading *reading, DIR *entries)
{
    for (;;) {
        errno = 0;
        const struct dirent *entry = readdir(entries);
        if (!entry)
            return errno;
        if (!add_file(reading, entry->d_name, 0))
            return ENOMEM;
    }
}

static bool read_directory(struct reading *reading, char **why)
{
    AUTO_DIR DIR *entries = opendir(reading->directory);
    int failed = entries ? add_entries(reading, entries) : errno;
    if (failed)
        *why = text_format("can't read %s: %s", reading->directory, strerror(failed));
    return !failed;
}

static bool read_url(struct reading *reading, memories_context *context, char **why)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *objects = document_take(memories_backups_list(context, reading->directory, &error));
    if (error)
        *why = text_of_error(error);
    json_each(objects, object)
        if (!add_file(reading, json_get_string(object, "name"), json_get_int(object, "bytes", 0)))
            return false;
    return objects != NULL;
}

static int compare_files(const void *first, const void *second)
{
    const struct series_file *a = first, *b = second;
    return a->number == b->number ? strcmp(a->path, b->path) : a->number < b->number ? -1 : 1;
}

bool series_read(struct series *series, memories_context *context, const char *directory, json_object *record,
                 char **why)
{
    *series = (struct series){ 0 };
    AUTO_FREE char *prefix = prefix_of(record);
    struct reading reading = { .series = series, .directory = directory, .prefix = prefix };
    bool is_read =
        prefix && (path_is_url(directory) ? read_url(&reading, context, why) : read_directory(&reading, why));
    array_sort(series->files, series->count, sizeof *series->files, compare_files);
    return is_read;
}

const struct series_file *series_find(const struct series *series, int64_t number)
{
    for (size_t i = series->count; i-- > 0;)
        if (series->files[i].number == number)
            return &series->files[i];
    return NULL;
}

bool series_remove(memories_context *context, const struct series_file *file, char **why)
{
    AUTO_ERROR memories_error *error = NULL;
    if (path_is_url(file->path) ? memories_backups_remove(context, file->path, &error) == 0
                                : unlink(file->path) == 0 || errno == ENOENT)
        return true;
    *why = error ? text_of_error(error)
                 : text_format("%s (remove the file, or allow the agent's user to remove it)", strerror(errno));
    return false;
}

void series_clear(struct series *series)
{
    for (size_t i = 0; i < series->count; i++)
        free(series->files[i].path);
    free(series->files);
    *series = (struct series){ 0 };
}
